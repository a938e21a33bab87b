import { isSuspended, type RaftCluster } from "./api-types.ts";

/**
 * A cluster with a continuous backup is suspended in two stages, which `status.archive.reason`
 * shows. First the members keep running until the archive has reached their revision. Then they
 * stop, and the archive's pod uploads what clients wrote in the meantime.
 */
export type SuspensionStage = "CatchingUp" | "Finishing";

/**
 * The timeout of each stage of suspending a cluster (scaling it to zero), counted from the moment
 * at which the cluster became unavailable.
 */
export const STAGE_LIMITS_MS: Readonly<Record<SuspensionStage, number>> = {
  CatchingUp: 60_000,
  Finishing: 120_000,
};

/**
 * Returns the stage that the suspension of a cluster with a continuous backup is in. Returns null
 * if the cluster is not suspended, or if its continuous backup has nothing left to upload.
 */
export function suspensionStage({ spec, status }: RaftCluster): SuspensionStage | null {
  const { folder, reason } = status?.archive ?? {};
  const isArchived = spec.backup?.continuous !== undefined && !spec.backup.suspend;
  const isOver = folder === undefined || reason === "Suspended";
  if (!isSuspended(spec) || spec.paused || !isArchived || isOver) {
    return null;
  }
  return reason === "Finishing" ? "Finishing" : "CatchingUp";
}

/**
 * Whether a stage of suspending the cluster (scaling it to zero) has exceeded its timeout.
 *
 * The first status written during a suspension sets the status condition Available to False, so
 * that condition tells every operator when the suspension began. A cluster that was already
 * unavailable gets less time or none, since its continuous backup cannot read from it.
 */
export function isStageOverdue(
  { status }: RaftCluster,
  { stage, nowMs }: { readonly stage: SuspensionStage; readonly nowMs: number },
): boolean {
  const available = status?.conditions?.find(({ type }) => type === "Available");
  return (
    available?.status === "False" &&
    nowMs - Date.parse(available.lastTransitionTime) >= STAGE_LIMITS_MS[stage]
  );
}

/**
 * Returns the stage of the continuous backup that a suspension still has to wait for, or null if
 * there is none or the stage has timed out.
 */
export function awaitedStage(cluster: RaftCluster, nowMs: number): SuspensionStage | null {
  const stage = suspensionStage(cluster);
  return stage === null || isStageOverdue(cluster, { stage, nowMs }) ? null : stage;
}
