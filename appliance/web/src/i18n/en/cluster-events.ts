import type { Section } from "../texts";

export default {
  title: "Events",
  time: "Time",
  type: "Type",
  reason: "Reason",
  object: "Object",
  message: "Message",
  count: "Count",
  phoneLine: { one: "{reason}, {object}", other: "{reason}, {object}, {n} times" },
  warning: "Warning",
  past: "Past warning",
  normal: "Normal",
  onlyWarnings: "Warnings only",
  all: "All",
  which: "Event filter",
  none: "No events",
  noneHint: "Kubernetes keeps events for an hour. The cluster's current status is under Overview.",
  noWarnings: "No warnings",
} as const satisfies Section;
