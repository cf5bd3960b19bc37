import type en from "../en/cluster-access";
import type { Same } from "../texts";

const texts: Same<typeof en> = {
  youHave: "Ihre Rechte auf {cluster}",
  privilege: "Privileg",
  may: "Erlaubt",
  action: "Aktion",
  see: "Ansehen",
  change: "Skalieren, Upgrade, ändern, rückgängig machen, löschen",
  kubeconfig: "Kubeconfig des Administrators herunterladen",
  yes: "Erlaubt",
  no: "Nicht erlaubt",
  onPool: "Diese Rechte ergeben sich aus Ihren Privilegien auf {path} in Proxmox VE.",
  mayLook: "Sie haben nur Lesezugriff auf {cluster}.",
  mayNotAll: "Sie können {cluster} ändern, aber die Kubeconfig nicht herunterladen.",
  share: "Freigabe",
  shareText: "Wer eine Rolle auf dem Pool hat, sieht den Cluster hier und seine VMs in Proxmox VE. Die Rolle ersetzt geerbte Rollen und muss deshalb VM.Audit enthalten.",
  shareLook: "Lesezugriff geben:",
  shareChange: "Änderungen und die Kubeconfig erlauben:",
  someone: "BENUTZER@REALM",
  kubeconfigTitle: "Kubeconfig",
  kubeconfigText: "Gibt vollen Administratorzugriff auf den Cluster. Jeder Download wird im Audit-Log erfasst; die Kubeconfig wird hier nicht gespeichert.",
  download: "Kubeconfig herunterladen",
  done: "Kubeconfig von {cluster} heruntergeladen. Der Download ist im Audit-Log erfasst.",
  terminal: "Kommandozeile",
  build: "Das Programm kubehenge in einem Checkout seines Quellcodes bauen:",
  signIn: "Einmal anmelden:",
  getKubeconfig: "Kubeconfig herunterladen und verwenden:",
  look: "Cluster anzeigen, skalieren und ein Upgrade starten:",
  clone: "Oder die Datei bearbeiten und pushen:",
};
export default texts;
