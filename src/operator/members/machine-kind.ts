import { hasCustomMachine } from "../crd/custom-machine.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods, leaderOf } from "./identity.ts";

/** Returns true if the cluster runs a custom state machine. The leader's answer counts first. */
export function runsCustomMachine(observation: ClusterObservation): boolean {
  const members = assignedPods(observation);
  const leader = leaderOf(members);
  for (const { node } of leader === null ? members : [leader, ...members]) {
    if (node.memberAuth !== undefined) {
      return true;
    }
    if (node.auth !== undefined || node.revision > 0) {
      return false;
    }
  }
  return (
    hasCustomMachine(observation.cluster) ||
    observation.pods.some(({ report }) => report.kind === "answered" && report.status.memberAuth)
  );
}
