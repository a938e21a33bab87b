import { sized } from "./test-size.ts";

/**
 * How long to wait for a condition before it counts as one that never comes. No test measures how
 * fast the machine is: `poll` counts only the time in which its process could run. The limit is
 * below a test's time limit, so that the failure names the missing condition.
 */
export const WAIT_MAX_MS = 240_000;

/** When a test counts as hanging. It may wait for several conditions, or move gigabytes. */
export const HANGS_AFTER_MS: number = sized({ short: 3, full: 8 }) * WAIT_MAX_MS;

/**
 * For a node that a test starts: a busy machine answers late, not wrongly. Shorter than the wait
 * for a condition, so that a request that was lost is sent again within that.
 */
export const PATIENT_NODE = "--request-timeout-ms=150000";
