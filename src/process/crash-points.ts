import { NODE_CRASH_POINTS } from "../core/crash-points.ts";
import { STORAGE_CRASH_POINTS } from "../storage/crash-points.ts";

/**
 * The named points at which tests can kill the process (`RAFT_CRASH_AT`). The storage and core
 * modules define further points.
 */
export const SERVER_CRASH_POINTS = [
  "after-open",
  "after-listen",
  "before-bootstrap",
  "after-bootstrap-durable",
  "before-bootstrap-answer",
  "before-join",
  "after-join-durable",
  "before-join-answer",
  "before-recover-answer",
  "after-start",
  "before-close",
] as const;

/** The names of all crash points, as `--list-crash-points` prints them. */
export const ALL_CRASH_POINTS: readonly string[] = [
  ...new Set<string>([...SERVER_CRASH_POINTS, ...NODE_CRASH_POINTS, ...STORAGE_CRASH_POINTS]),
].sort();
