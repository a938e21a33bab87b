import { type PodObservation, RAN_WELL_MS } from "./host.ts";

/** The exit code of a node whose storage has failed or is full. */
const STORAGE_EXIT_CODE = 74;
/**
 * Matches the words of the C library and of Node.js for EIO. RocksDB's own prefix "IO error" does
 * not match, because RocksDB also uses it for a full volume and for missing permissions.
 */
const IO_ERROR = /\bInput\/output error\b|\bI\/O error\b|\bEIO\b/i;
/** A disk only counts as failing after this many restarts, because one error may be a glitch. */
const RESTARTS_MIN = 3;

/** Whether a node has exited because of an I/O error of its disk. */
export function isIoErrorExit({ code, reason }: NonNullable<PodObservation["lastExit"]>): boolean {
  return code === STORAGE_EXIT_CODE && IO_ERROR.test(reason);
}

/** Whether the pod's node keeps exiting, and named an I/O error of its disk the last time. */
export function hasFailingDisk(
  { lastExit, restarts, runsSince }: PodObservation,
  nowMs: number,
): boolean {
  return (
    lastExit !== undefined &&
    isIoErrorExit(lastExit) &&
    restarts >= RESTARTS_MIN &&
    (runsSince === null || nowMs - Date.parse(runsSince) < RAN_WELL_MS)
  );
}
