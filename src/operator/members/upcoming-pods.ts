/**
 * During a scale-up, the pods of later members start while an earlier member is still being added.
 * Such an *upcoming* pod has no identity, is never ready, and waits on an empty volume. Its ordinal
 * is listed in `status.upcomingPods` before the pod is created, and only while it has no volume, so
 * that a cancelled scale-up knows which volumes it has created.
 */
import type { UpcomingPod } from "../crd/api-types.ts";
import { keepsClientsOut } from "../crd/admission.ts";
import { activeRestore, isIrreversible } from "../crd/restore.ts";
import { hasPlace } from "../facts/placement.ts";
import { type MembershipDecision, waitIn } from "./decision.ts";
import { deleteVolume } from "./delete-volume.ts";
import type { MembershipView, PlanFacts } from "./membership-view.ts";
import { neededOrdinals } from "./needed-ordinals.ts";
import { wantedOrdinals } from "./ordinals.ts";
import { volumeChangeOf } from "./volume-change.ts";

/**
 * Returns the next value of `status.upcomingPods`. The list exists from the change of the spec that
 * asks for more members until they are there. A cluster that grows back after a recovery or a
 * restore in place therefore has none, and starts one pod at a time.
 */
export function nextUpcomingPods(facts: PlanFacts): readonly UpcomingPod[] | undefined {
  const { cluster } = facts.observation;
  const { metadata, spec, status = {} } = cluster;
  const restore = activeRestore(cluster);
  const isAbandoning =
    status.recovery !== undefined || (restore !== null && isIrreversible(restore));
  const isNewSpec = status.observedGeneration !== metadata.generation;
  if (isAbandoning || (status.upcomingPods === undefined && !isNewSpec)) {
    return undefined;
  }
  const pods = revised(status.upcomingPods ?? [], facts);
  return pods.length > 0 || facts.assessment.quorum.voters < spec.replicas ? pods : undefined;
}

function revised(listed: readonly UpcomingPod[], facts: PlanFacts): readonly UpcomingPod[] {
  const { pods, volumes, workload } = facts.observation;
  const first = Math.max(-1, ...neededOrdinals(facts)) + 1;
  const wanted = volumeChangeOf(facts) === null ? wantedOrdinals(facts) : [];
  const result: UpcomingPod[] = [];
  let next = first;
  // The lower ordinals have been handed over to the addition of their member.
  for (const before of listed.filter(({ ordinal }) => ordinal >= first)) {
    const { ordinal, cancelled = false } = before;
    const volume = volumes.find((one) => one.ordinal === ordinal);
    const isRequested = ordinal < (workload?.size ?? 0);
    if (volume !== undefined && before.volumeUID === undefined && !isRequested && !cancelled) {
      // Somebody else has created this volume before the StatefulSet could.
      continue;
    }
    const volumeUID = before.volumeUID ?? volume?.uid;
    const pod = { ordinal, ...(volumeUID === undefined ? {} : { volumeUID }) };
    const hasOwnVolume = volume !== undefined && volume.uid === volumeUID;
    // A StatefulSet has no gaps, so a pod also goes if the one below it has to.
    if (!cancelled && ordinal === next && wanted.includes(ordinal)) {
      result.push(pod);
      next += 1;
    } else if (isRequested || hasOwnVolume || pods.some((seen) => seen.pod.ordinal === ordinal)) {
      result.push({ ...pod, cancelled: true });
    }
  }
  const isDue =
    wanted.includes(next) && result.length === next - first && mayStart(next, result, facts);
  return isDue ? [...result, { ordinal: next }] : result;
}

/**
 * Whether the pod at this ordinal may be created now. The scheduler has to place the new pods in
 * the order of their ordinals. Scaling in removes the highest ones, and the others would not be
 * spread over the zones if a later pod had taken the zone of an earlier one.
 */
function mayStart(
  ordinal: number,
  earlier: readonly UpcomingPod[],
  { view, observation }: PlanFacts,
): boolean {
  const operation = view?.operation;
  if (view === null || operation?.type !== "AddMember") {
    return false;
  }
  const isHeldUp =
    view.spec.paused ||
    view.tooOld !== null ||
    activeRestore(observation.cluster) !== null ||
    keepsClientsOut(observation.admission);
  // An older volume may turn out to be a removed member's, and its pod then has to go again.
  const isOnOlderVolume =
    operation.storeID === undefined &&
    view.volumeAt(operation.ordinal)?.uid === operation.volumeUID;
  return (
    !isHeldUp &&
    !isOnOlderVolume &&
    observation.workload?.size === ordinal &&
    view.volumeAt(ordinal) === null &&
    view.podAt(ordinal) === null &&
    [operation, ...earlier].every((one) => hasPlace(view.podAt(one.ordinal)?.pod))
  );
}

/**
 * Returns the next step of removing the cancelled pods and their volumes, or null if none is left.
 * A cancellation is recorded first and is final, so a deletion that arrives late hits no member.
 */
export function clearCancelledPods(
  view: MembershipView,
  { observation: { workload } }: PlanFacts,
): MembershipDecision | null {
  const decisions = view.upcomingPods
    .filter(({ cancelled }) => cancelled === true)
    .map(({ ordinal, volumeUID }) => {
      const name = view.podNameAt(ordinal);
      const volume = view.volumeAt(ordinal);
      const message = `${name} is not going to become a member: waiting until it is gone`;
      if (view.podAt(ordinal) !== null) {
        return view.waitUntilGone(ordinal, { phase: null, message });
      }
      return volume === null || volume.uid !== volumeUID || ordinal < (workload?.size ?? 0)
        ? waitIn(null, message)
        : deleteVolume(volume, {
            phase: "DeletingVolume",
            because: `it was made for ${name}, which did not become a member`,
          });
    });
  return decisions.find(({ kind }) => kind === "act") ?? decisions[0] ?? null;
}
