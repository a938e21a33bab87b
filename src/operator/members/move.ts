import type { MoveStatus } from "../crd/api-types.ts";
import type { PodObservation } from "../facts/host.ts";
import { countByMachine } from "../facts/placement.ts";
import { isMemberless } from "./memberless.ts";
import { majorityOf, type PlanFacts } from "./membership-view.ts";
import { deletedClaims } from "./deleted-claims.ts";

/** The next step of moving a member to another Kubernetes node. */
export interface Move {
  /**
   * The stage of moving a member's pod to another Kubernetes node. With `reserve`, the move still
   * has to be recorded in the resource's status. With `due`, it is recorded, and the pod can be
   * deleted so that it is scheduled again.
   */
  readonly kind: "reserve" | "due";
  readonly pod: PodObservation;
  readonly machine: string;
  readonly because: string;
}

/**
 * Plans to move one member off a Kubernetes node that hosts so many members that its loss would
 * cost the quorum. Members end up together like that after drains. A cluster that was recovered
 * from quorum loss has grown on the few Kubernetes nodes that were left, so its members are also
 * moved if they merely share one. The member's pod is deleted, and the scheduler chooses the new
 * Kubernetes node.
 *
 * A member is only moved while all members are healthy, and if its volume can follow it. If a move
 * did not spread the members, it stays recorded in the resource's status, and no other move follows
 * until they are spread by other means.
 */
export function planMove(facts: PlanFacts): Move | null {
  const { observation, assessment } = facts;
  const { cluster, pods } = observation;
  const { members, quorum, leader } = assessment;
  const canSpareOne = quorum.voters - 1 >= majorityOf(quorum.voters);
  const isCalm =
    members.every(({ ready }) => ready) &&
    deletedClaims(facts).length === 0 &&
    pods.every(({ pod }) => !pod.terminating || isMemberless(pod.ordinal, facts)) &&
    cluster.status?.operation === undefined;
  const isRecovered = cluster.status?.abandoned !== undefined;
  const tolerance = quorum.machineFaultTolerance;
  if (!isCalm || !canSpareOne || tolerance === undefined || (tolerance > 0 && !isRecovered)) {
    return null;
  }
  const voters = members.filter(({ role }) => role === "Voter");
  const counts = countByMachine(voters.map(({ machine = null }) => machine));
  const votersMax = tolerance === 0 ? quorum.voters - quorum.required : 1;
  const isCrowded = ({ machine }: PodObservation): boolean =>
    (counts.get(machine) ?? 0) > votersMax;
  const moveFrom = (machine: string, pod: PodObservation): Omit<Move, "kind"> => ({
    pod,
    machine,
    because: `${machine} has ${counts.get(machine) ?? 0} of ${quorum.voters} voters${tolerance === 0 ? ", and its loss would stop all writes" : ""}`,
  });
  const last = cluster.status?.move;
  const moved = pods.find(({ pod }) => pod.name === last?.podName)?.pod;
  if (last !== undefined && moved !== undefined && isCrowded(moved)) {
    // The status records that this pod is to be moved off a Kubernetes node with too many members.
    // The pod is only deleted if that has not happened yet and a better Kubernetes node still
    // exists, which may have disappeared since the move was recorded.
    const isDue = moved.uid === last.podUID && moved.hasBetterMachine === true;
    return isDue ? { kind: "due", ...moveFrom(last.machine, moved) } : null;
  }
  const next = pods
    .map(({ pod }) => pod)
    .findLast(
      (pod) =>
        pod.hasBetterMachine === true &&
        pod.uid !== leader?.pod.uid &&
        voters.some(({ podName }) => podName === pod.name) &&
        isCrowded(pod),
    );
  const machine = next?.machine ?? null;
  return next === undefined || machine === null
    ? null
    : { kind: "reserve", ...moveFrom(machine, next) };
}

/**
 * Returns the value to keep in `status.move`, or null to clear it. That field records that the
 * operator has deleted a member's pod so that it is scheduled on another Kubernetes node, and it
 * prevents further attempts. It is cleared once the quorum depends on no single Kubernetes node. It
 * is also cleared if no better Kubernetes node was left when the pod came back, because then the
 * attempt had no chance to succeed.
 */
export function openMove({
  observation,
  assessment,
}: Pick<PlanFacts, "observation" | "assessment">): MoveStatus | null {
  const { members, quorum } = assessment;
  const move = observation.cluster.status?.move;
  const moved = observation.pods.find(({ pod }) => pod.name === move?.podName)?.pod;
  // A member is moved to another Kubernetes node by deleting its pod. Whether a better Kubernetes
  // node was available for that move is judged only when the new pod has just appeared and is not
  // ready yet, because Kubernetes nodes that are lost later say nothing about the move.
  const isJustBack = moved !== undefined && moved.uid !== move?.podUID && !moved.ready;
  const couldSpreadFurther = observation.pods.some(
    ({ pod }) =>
      pod.hasBetterMachine === true && members.some(({ podName }) => podName === pod.name),
  );
  const isSpread =
    members.length > 0 &&
    members.every(({ ready }) => ready) &&
    (quorum.machineFaultTolerance ?? 0) > 0 &&
    (observation.cluster.status?.abandoned === undefined || !couldSpreadFurther);
  return isSpread || (isJustBack && moved.hasBetterMachine === false) ? null : (move ?? null);
}
