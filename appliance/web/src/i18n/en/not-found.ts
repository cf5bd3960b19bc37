import type { Section } from "../texts";

export default {
  title: "Not found",
  clusters: "Clusters",
  noPage: "Page not found",
  noPageHint: "{path} does not exist.",
  noCluster: "There is no cluster {cluster}, or you cannot see it",
  noClusterHint: "To see a cluster, you need VM.Audit on its pool in Proxmox VE.",
  clustersYouSee: "Clusters you can see",
  home: "Home",
  command: "the command",
  askToRun: "Ask a Proxmox VE administrator to run this:",
  helps: "How to get access",
  orClick: "Or under Datacenter, Permissions, Add. It takes effect here within 30 seconds.",
} as const satisfies Section;
