import type { ClusterEvent, RaftCluster } from "../crd/api-types.ts";
import {
  isStageOverdue,
  STAGE_LIMITS_MS,
  type SuspensionStage,
} from "../crd/archive-suspension.ts";
import type { ArchiveReport } from "./archive-report.ts";

export interface LastUploads {
  /**
   * The new `status.archive`, which is the state of the continuous backup. If its reason is
   * `Suspended`, the wait for the last uploads is over, and the next reconcile stops the backup
   * pod.
   */
  readonly report: ArchiveReport;
  readonly events: readonly ClusterEvent[];
}

interface Facts {
  readonly stage: SuspensionStage;
  /**
   * The status that the continuous backup's pod currently reports or, if it does not respond, a
   * status that says why.
   */
  readonly seen: ArchiveReport;
  readonly nowMs: number;
}

/**
 * Decides whether the continuous backup needs more time to upload the last changes of a cluster
 * that is being suspended (scaled to zero pods). Has no side effects.
 */
export function judgeLastUploads(cluster: RaftCluster, facts: Facts): LastUploads {
  const { stage, seen, nowMs } = facts;
  const { progress, ...known } = seen;
  const { revision = 0, clusterRevision = Infinity, bufferedBytes = 0 } = progress ?? {};
  const targetRevision = cluster.status?.archive?.targetRevision;
  const isConnected = seen.reason === "Archiving";
  if (stage === "CatchingUp" && isConnected && revision >= (targetRevision ?? Infinity)) {
    return { report: { ...known, ...FINISHING }, events: [] };
  }
  const haveStopped = stage === "Finishing" && cluster.status?.replicas === 0;
  if (haveStopped && revision >= clusterRevision && bufferedBytes === 0) {
    const message = `the cluster is suspended, and its changes up to revision ${revision} are archived`;
    return ended(known, { type: "Normal", reason: "ArchiveComplete", message });
  }
  if (isStageOverdue(cluster, { stage, nowMs })) {
    const message = whyIncomplete(facts, haveStopped);
    return ended(known, { type: "Warning", reason: "ArchiveIncomplete", message });
  }
  if (stage === "Finishing") {
    return { report: { ...known, ...FINISHING }, events: [] };
  }
  // Before a cluster is suspended, its continuous backup must catch up to a target revision. The
  // target is the cluster's revision when it was first reported, and is not raised later. Otherwise
  // clients that continue to write could keep the backup from ever reaching it.
  const target = targetRevision ?? (isConnected ? progress?.clusterRevision : undefined);
  const trouble = isConnected ? "" : `; ${seen.message ?? ""}`;
  const message = `the members stop once the archive has their last changes${trouble}`;
  const waiting = {
    reason: stage,
    message,
    ...(target !== undefined && { targetRevision: target }),
  };
  return { report: { ...known, ...waiting }, events: [] };
}

const FINISHING = {
  reason: "Finishing",
  message: "the members are stopping, and the archive uploads what is left",
} as const;

function ended(report: ArchiveReport, event: Omit<ClusterEvent, "action">): LastUploads {
  return {
    report: { ...report, reason: "Suspended", message: event.message },
    events: [{ ...event, action: "Archive" }],
  };
}

function whyIncomplete({ stage, seen }: Facts, haveStopped: boolean): string {
  const reached = seen.periods?.at(-1)?.untilRevision;
  const missing = reached === undefined ? "changes" : `changes after revision ${reached}`;
  const hasProblem = seen.reason !== "Archiving";
  const slow = stage === "Finishing" && !haveStopped ? "members still run" : "it is still behind";
  return `the archive has not received the last changes within ${STAGE_LIMITS_MS[stage] / 1000} s of the cluster becoming unavailable (${hasProblem ? seen.message : slow}): ${missing} may be only on the volumes, so keep those until the cluster has been resumed`;
}
