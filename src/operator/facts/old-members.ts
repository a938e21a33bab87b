/**
 * The one rule for members that run a release before 0.7.0. The operator changes neither who the
 * members of such a cluster are nor which volumes they have, and begins no rotation, recovery or
 * restore in place. It still does what keeps the cluster alive, and what upgrades it.
 */
import { PEER_FORMAT_MIN } from "../../model/format-versions.ts";
import type { NodeStatus } from "../admin/admin-client.ts";
import type { ClusterObservation } from "./ask.ts";
import type { PodObservation } from "./host.ts";

/** This release works beside both earlier and later ones, which refuse each other. */
const BRIDGE_RELEASE = "0.7.0";
const MANUAL = "see docs/operating/upgrading.md#clusters-older-than-070";

export type OldMemberFacts = Pick<ClusterObservation, "cluster" | "pods" | "setsVolumesAside">;

export interface OldMembers {
  /** The pods that respond with a release before 0.7.0. It is empty while they are silent. */
  readonly old: readonly PodObservation[];
  /** The pods that respond with a release after 0.7.0, and therefore refuse the old ones. */
  readonly refusing: readonly PodObservation[];
  /** Says which members are too old, and how to upgrade them. */
  readonly message: string;
}

export function isTooOld({ formatVersionMax }: NodeStatus): boolean {
  return formatVersionMax < PEER_FORMAT_MIN;
}

/** Returns null unless a pod runs a release before 0.7.0, or did so before it fell silent. */
export function findOldMembers(facts: OldMemberFacts): OldMembers | null {
  const answers = facts.pods.flatMap(({ pod, report }) =>
    report.kind === "answered" ? [{ pod, node: report.status }] : [],
  );
  const old = answers.filter(({ node }) => isTooOld(node));
  if (old.length === 0) {
    const message = `members that do not respond now last ran a release before ${BRIDGE_RELEASE}: ${howToUpgrade(facts, [])}`;
    return mayStillBeOld(facts) ? { old: [], refusing: [], message } : null;
  }
  const refusing = answers
    .filter(({ node }) => !isTooOld(node) && node.version !== BRIDGE_RELEASE)
    .map(({ pod }) => pod);
  const releases = old.map(({ pod, node }) => `${pod.name} runs ${node.version}`).join(", ");
  return {
    old: old.map(({ pod }) => pod),
    refusing,
    message: `the operator manages only members of release ${BRIDGE_RELEASE} or newer, but ${releases}: ${howToUpgrade(facts, refusing)}`,
  };
}

/** Returns the answer to a request that must wait for an upgrade, or null if none is needed. */
export function whyTooOld(facts: OldMemberFacts): string | null {
  return findOldMembers(facts)?.message ?? null;
}

/**
 * Whether the status reports old members that a silent or missing pod may still be. A pod with an
 * outdated spec may have any image. All other pods have the wanted image, which is the old one
 * unless one of them responds, or `spec.image` names an image that no member has run yet.
 */
function mayStillBeOld({ cluster: { spec, status }, pods }: OldMemberFacts): boolean {
  if (status?.conditions?.some(({ type }) => type === "MembersTooOld") !== true) {
    return false;
  }
  const isOutdated = (pod: PodObservation): boolean => !pod.upToDate && pod.outdatedBy === "spec";
  const isSameImage =
    (spec.image ?? status.image) === status.image &&
    !pods.some(({ pod, report }) => report.kind === "answered" && !isOutdated(pod));
  return (
    isSameImage || pods.some(({ pod, report }) => report.kind === "unreachable" && isOutdated(pod))
  );
}

function howToUpgrade(
  { setsVolumesAside: isLocal }: OldMemberFacts,
  refusing: readonly PodObservation[],
): string {
  if (isLocal) {
    return "to upgrade them, run raftctl local stop, and then raftctl local up";
  }
  const bySuspension =
    "set spec.suspend to true, wait for the phase Suspended, and resume the cluster with the new spec.image";
  const names = refusing.map(({ name }) => name).join(", ");
  return refusing.length === 0
    ? `to upgrade without downtime, set spec.image to release ${BRIDGE_RELEASE} first, and wait until the cluster is Ready. Or ${bySuspension}; ${MANUAL}`
    : `these members and the newer release of ${names} refuse each other, but no data is lost. Set spec.image to release ${BRIDGE_RELEASE} first, or back to the old image. Or ${bySuspension}; ${MANUAL}`;
}

/**
 * Whether a rolling update has skipped release 0.7.0, while the old members are still a quorum.
 * They keep serving as long as none of them is restarted. Without that quorum, as in a cluster of
 * two, only finishing the update brings the cluster back.
 */
export function isUpgradeStopped(
  { old, refusing }: OldMembers,
  members: readonly { readonly podName: string; readonly role: "Voter" | "Learner" }[],
): boolean {
  const voters = members.filter(({ role }) => role === "Voter");
  const serving = voters.filter(({ podName }) => old.some(({ name }) => name === podName));
  return refusing.length > 0 && serving.length > voters.length / 2;
}
