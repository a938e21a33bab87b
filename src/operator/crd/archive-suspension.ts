import { isSuspended, type RaftCluster } from "./api-types.ts";

/**
 * A cluster with a continuous backup is suspended in two stages, which `status.archive.reason`
 * shows. First the members keep running until the archive has reached their revision. Then they
 * stop, and the archive's pod uploads what clients wrote in the meantime.
 */
export type SuspensionStage = "CatchingUp" | "Finishing";

/**
 * How long the suspension of a cluster (scaling it to zero) waits for the continuous backup to save
 * the last writes: before the members stop (`CatchingUp`) and afterwards (`Finishing`). Both
 * timeouts count from the moment at which the cluster became unavailable.
 */
export const STAGE_LIMITS_MS: Readonly<Record<SuspensionStage, number>> = {
  CatchingUp: 60_000,
  Finishing: 120_000,
};

/**
 * Returns how far the continuous backup of a suspended (scaled to zero) cluster is with saving the
 * last writes: "CatchingUp" before the members stop, and "Finishing" afterwards. Returns null if
 * the cluster is not suspended, or if its continuous backup has nothing left to upload.
 */
export function suspensionStage({ spec, status }: RaftCluster): SuspensionStage | null {
  const { folder, reason } = status?.archive ?? {};
  const isArchived = spec.backup?.continuous !== undefined && !spec.backup.suspend;
  const isOver = folder === undefined || isArchiveStopped(reason);
  if (!isSuspended(spec) || spec.paused || !isArchived || isOver) {
    return null;
  }
  return reason === "Finishing" ? "Finishing" : "CatchingUp";
}

/**
 * Whether the operator has waited too long for the continuous backup to save the last writes, in
 * this stage of suspending the cluster (scaling it to zero).
 *
 * The timeout counts from when the status condition Available became False. The first status
 * written during a suspension sets that, so even a restarted operator knows when the suspension
 * began. A cluster that was already unavailable gets less time or none, since its continuous backup
 * cannot read from it.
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
 * When a cluster is suspended (scaled to zero), the operator waits for its continuous backup to
 * save the last writes: before the members stop ("CatchingUp") and afterwards ("Finishing").
 * Returns the stage that is being waited for, or null if there is nothing to wait for or that stage
 * has timed out.
 */
export function awaitedStage(cluster: RaftCluster, nowMs: number): SuspensionStage | null {
  const stage = suspensionStage(cluster);
  return stage === null || isStageOverdue(cluster, { stage, nowMs }) ? null : stage;
}

/** Whether `status.archive.reason` says that the continuous backup has no pod on purpose. */
export function isArchiveStopped(reason: string | undefined): boolean {
  return reason === "Suspended" || reason === "ClusterClosed";
}
