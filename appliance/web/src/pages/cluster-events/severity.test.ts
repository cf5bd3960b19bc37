import { expect, test } from "vitest";
import { severityOf } from "./severity";

test.each([
  ["Normal", "11:59", "Error", "normal"],
  ["Warning", "11:59", "Running", "past"],
  ["Warning", "12:01", "Running", "warning"],
  ["Warning", "11:59", "Provisioning", "warning"],
  ["Warning", "11:59", "Degraded", "error"],
  ["Warning", "12:01", "Error", "error"],
] as const)("%s at %s, with the cluster %s since noon, is %s", (type, at, phase, want) => {
  expect(severityOf({ type, time: `2026-01-01T${at}:00Z` }, { phase, messageSince: "2026-01-01T12:00:00Z" })).toBe(want);
});
