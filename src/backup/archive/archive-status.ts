import type { ArchiveFolder } from "./archive-index.ts";
import type { ArchiveState } from "./archiver.ts";
import { timelineText } from "./timeline.ts";

/**
 * The most restorable time periods, or gaps between them, that the `/status` HTTP endpoint lists.
 * They are copied into the status of a RaftCluster, which must stay small.
 */
const PERIODS_MAX = 20;

/**
 * Builds the JSON document that the archiver (the continuous backup process) serves at `/status`.
 */
export function statusOf(state: ArchiveState, { destination, key }: ArchiveFolder): object {
  const { reason, message, revision, clusterRevision, bufferedBytes, oldestKept } = state;
  const { periods, byRevisionOnly, gaps } = timelineText(state);
  return {
    folder: destination.locationOf(key),
    recoverableFrom: periods.map(({ from }) => from).sort()[0] ?? null,
    recoverableUntil: periods.at(-1)?.until ?? null,
    revision,
    clusterRevision,
    bufferedBytes,
    reason,
    message,
    periods: periods.slice(-PERIODS_MAX),
    byRevisionOnly: byRevisionOnly.slice(-PERIODS_MAX),
    gaps: gaps.slice(-PERIODS_MAX),
    oldestKept: oldestKept === null ? null : destination.locationOf(`${key}${oldestKept}`),
  };
}
