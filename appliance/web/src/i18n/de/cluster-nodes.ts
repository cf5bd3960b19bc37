import type en from "../en/cluster-nodes";
import type { Same } from "../texts";

const texts: Same<typeof en> = {
  list: "Knoten",
  rack: "Proxmox-VE-Knoten und die VMs darauf",
  noPlace: "Noch nicht platziert",
  state: "Phase",
  node: "Knoten",
  role: "Rolle",
  controlPlane: "Control Plane",
  worker: "Worker",
  workerOf: "Worker, {pool}",
  vm: "VM",
  vmNumber: "VM {vmid}",
  on: "Proxmox-VE-Knoten",
  address: "Adresse",
  cpuMemory: "vCPU / RAM",
  cpuMemoryOf: "{cpu} / {memory}",
  disk: "Disk",
  size: "{cpu} vCPU, {memory}, {disk} Disk",
  version: "Version",
  age: "Dauer",
  madeBy: "Commit",
  ready: "Bereit",
  free: "{free} frei",
  placeLine: "{role}, VM {vmid} auf {node}",
  none: "Noch keine Knoten",
  noneHint: "Knoten erscheinen hier, sobald Cluster API sie anlegt.",
  deleted: "Alle Knoten sind gelöscht",
  lossSurvives: {
    one: "Fällt ein Proxmox-VE-Knoten aus, fehlen höchstens ein Control-Plane-Knoten und {n} Worker. Die API bleibt erreichbar.",
    other: "Fällt ein Proxmox-VE-Knoten aus, fehlen höchstens ein Control-Plane-Knoten und {n} Worker. Die API bleibt erreichbar.",
  },
  lossStops: "Fällt ein Proxmox-VE-Knoten aus, ist die API möglicherweise nicht erreichbar, bis seine VMs wieder laufen.",
  console: "VM {vmid} in Proxmox VE",
};
export default texts;
