import type en from "../en/not-found";
import type { Same } from "../texts";

const texts: Same<typeof en> = {
  title: "Nicht gefunden",
  clusters: "Cluster",
  noPage: "Seite nicht gefunden",
  noPageHint: "{path} existiert nicht.",
  noCluster: "Es gibt keinen Cluster {cluster}, oder Sie können ihn nicht sehen",
  noClusterHint: "Um einen Cluster zu sehen, benötigen Sie VM.Audit auf seinem Pool in Proxmox VE.",
  clustersYouSee: "Cluster, die Sie sehen",
  home: "Start",
  command: "den Befehl",
  askToRun: "Bitten Sie einen Proxmox-VE-Administrator, diesen Befehl auszuführen:",
  helps: "So erhalten Sie Zugriff",
  orClick: "Oder unter Rechenzentrum, Rechte, Hinzufügen. Es gilt hier nach höchstens 30 Sekunden.",
};
export default texts;
