import { CLOSED_REASONS, CLOSED_TEXTS, type ClosedAs, closedAs } from "../crd/closed-cluster.ts";
import { isFitToServe } from "../facts/admission-host.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { copied } from "../crd/reasons.ts";
import { conditionOf, no, yes, type VerdictOf } from "./verdict.ts";

const ADVICE: Readonly<Record<ClosedAs, string>> = {
  target:
    "open it with raftctl promote or, if the mirror was deleted, empty it with raftctl reopen --discard",
  fenced:
    "clients must use the mirror's target; to go back, delete the mirror and run raftctl reopen",
};

/** Returns why the cluster is closed, or null. Without a ready leader, the last status holds. */
export function closedNow(observation: ClusterObservation): ClosedAs | null {
  const leader = leaderOf(assignedPods(observation))?.node;
  return leader && isFitToServe(leader) ? (leader.closedAs ?? null) : closedAs(observation.cluster);
}

/** Computes the status condition Closed, which a cluster has only once a mirror has closed it. */
export function closedVerdict(observation: ClusterObservation): VerdictOf<"Closed"> | null {
  const now = closedNow(observation);
  if (now !== null) {
    return yes(CLOSED_REASONS[now].closed, `the cluster is ${CLOSED_TEXTS[now]}: ${ADVICE[now]}`);
  }
  const { cluster } = observation;
  const before = closedAs(cluster);
  if (before !== null) {
    return no(CLOSED_REASONS[before].opened, "the cluster is open to clients");
  }
  const stored = conditionOf(cluster, "Closed");
  return stored === undefined ? null : no(copied(stored.reason), "the cluster is open to clients");
}
