/** The API's types: those that `npm run check` generates from appliance/openapi.json, some under clearer names, and what the page adds to them. */

import type * as api from "./schemas";

export type * from "./schemas";
export type {
  Change as ChangeRequest,
  ChangeChange as Change,
  ChangeCluster as Touched,
  ClusterNode as Node,
  Endpoints as Range,
  Event as ClusterEvent,
  List as ChangesAnswer,
  PlanNeed as Resources,
  Result as Committed,
} from "./schemas";
export type { Told } from "@/i18n/told";

/** The server's phases, and Degraded, which api/shown.ts makes of a running cluster that lacks nodes. */
export type Phase = api.Summary["phase"] | "Degraded";
export type Summary = Omit<api.Summary, "phase"> & { phase: Phase };
export type Detail = Omit<api.Detail, "phase"> & { phase: Phase };
export type ClustersAnswer = Omit<api.Clusters, "clusters"> & { clusters: Summary[] };
export type ClusterAnswer = Omit<api.Cluster, "cluster"> & { cluster: Detail };

export type ClusterName = Pick<Summary, "namespace" | "name">;
export type FactorKind = keyof api.Factors;
export type MachineSize = Omit<api.Workers, "replicas">;
export type MirrorState = api.Mirror["state"];

/** What a person asks for; what is left out is completed by the server. */
export type SpecDraft = Partial<Omit<api.ClusterClaimSpec, "controlPlane">> & { controlPlane?: Partial<api.ControlPlane> };

/** What the stream of events says has changed. */
export type Topic = "clusters" | "fleet" | "changes" | "tasks";
