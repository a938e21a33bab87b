import { hasCustomMachine, whyUnsupported } from "../crd/custom-machine.ts";
import type { AssignedNodeStatus } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { no, type VerdictOf, yes } from "./verdict.ts";

/**
 * Returns true for a member with a custom state machine whose release cannot authenticate. Such a
 * release does not report its kind of state machine, but a key-value store never has revision 0.
 */
export function isOlderCustom(node: AssignedNodeStatus): boolean {
  const { memberAuth, auth, ready, lastTerm = 0, revision } = node;
  return memberAuth === undefined && auth === undefined && ready && lastTerm > 0 && revision === 0;
}

/** Returns true if the cluster runs a custom state machine. The leader's answer counts first. */
export function runsCustomMachine(observation: ClusterObservation): boolean {
  const members = assignedPods(observation);
  const leader = leaderOf(members);
  for (const { node } of leader === null ? members : [leader, ...members]) {
    if (node.memberAuth !== undefined || isOlderCustom(node)) {
      return true;
    }
    if (node.auth !== undefined || (node.revision ?? 0) > 0) {
      return false;
    }
  }
  return (
    hasCustomMachine(observation.cluster) ||
    observation.pods.some(({ report }) => report.kind === "answered" && report.status.memberAuth)
  );
}

/** Computes the condition SpecSupported, which only a cluster with a custom state machine has. */
export function specSupportedVerdict(
  observation: ClusterObservation,
): VerdictOf<"SpecSupported"> | null {
  if (!runsCustomMachine(observation)) {
    return null;
  }
  const why = whyUnsupported(observation.cluster.spec);
  return why === null
    ? yes("AllFieldsSupported", "the spec asks for nothing that a custom state machine lacks")
    : no("KeyValueOnly", why);
}
