import type { ClusterEvent, Summary } from "@/api";

export type Severity = "normal" | "past" | "warning" | "error";

/**
 * How much an event matters now. Cluster API warns of unhealthy nodes during normal starts, so a warning is an error only while the cluster is failing, and is
 * past once the cluster has become healthy after it.
 */
export function severityOf(event: Pick<ClusterEvent, "type" | "time">, cluster: Pick<Summary, "phase" | "messageSince">): Severity {
  if (event.type !== "Warning") return "normal";
  if (cluster.phase === "Error" || cluster.phase === "Degraded") return "error";
  const healthySince = cluster.phase === "Running" ? cluster.messageSince : undefined;
  return healthySince !== undefined && Date.parse(event.time) <= Date.parse(healthySince) ? "past" : "warning";
}
