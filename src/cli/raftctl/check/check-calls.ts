import type { CHECKS } from "../../../gen/methods.ts";
import { AdminError, type AssignedNodeStatus, call } from "../../../operator/admin/admin-client.ts";
import type { Clock } from "../../../utils/clock.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { askNodes } from "../status/node-answers.ts";
import { pause } from "../../../utils/pause.ts";

const CALL_MAX_MS = 10_000;
/**
 * The polling interval grows from `firstMs` to `lastMs`: an integrity check of a small database
 * finishes quickly, and a check of a large one need not be polled so often.
 */
const POLL = { firstMs: 100, lastMs: 1000 };

/**
 * The settings that both phases of one `raftctl check` share: the scrubs (each member verifies its
 * stored data) and the comparison of the members' state hashes.
 */
export interface CheckRun {
  /** How long to wait for a member that does not answer, or that makes no progress. */
  readonly patienceMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * Reports what one part of `raftctl check` is doing. Each new `phase` gets a line in the log,
 * whereas `detail` may change all the time.
 */
export type ReportProgress = (phase: string, detail?: string) => void;

export async function ask(
  endpoints: readonly AdminEndpoint[],
  { patienceMs, signal }: CheckRun,
): Promise<readonly NodeAnswer[]> {
  return await askNodes(endpoints, { deadlineMs: Math.min(CALL_MAX_MS, patienceMs), signal });
}

/**
 * Returns a node's status, or null if the node did not respond or has not been assigned to a
 * cluster.
 */
export function assignedOf(answer: NodeAnswer | undefined): AssignedNodeStatus | null {
  return answer?.status?.state === "Assigned" ? answer.status : null;
}

/**
 * Asks a member to start a scrub (a full check of its stored data) or a comparison of all members'
 * state hashes. Returns null if the member accepted the request, and otherwise the reason why the
 * check may not have started.
 */
export async function startCheck(
  endpoint: AdminEndpoint,
  { method, id }: { readonly method: typeof CHECKS.StartScrub; readonly id: string },
  { patienceMs, signal }: CheckRun,
): Promise<string | null> {
  try {
    await call(endpoint, method, { id }, { deadlineMs: Math.min(CALL_MAX_MS, patienceMs), signal });
    return null;
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof AdminError) {
      return error.message;
    }
    throw error;
  }
}

/**
 * Returns true if a member's integrity check (a scrub or a hash comparison) was requested after
 * this command began. `check.ids` are the ids of all requests that the check answers, and `oldIds`
 * are those that existed before this command sent its own. Such a check has read recent enough
 * data, so its result is accepted even if another user requested it. A member keeps only its last
 * result, so if each command insisted on its own request id, two concurrent commands could
 * overwrite each other's results for ever.
 */
export function isNewerThan(
  oldIds: ReadonlySet<string>,
  check: { readonly ids: readonly string[] },
): boolean {
  return check.ids.some((id) => !oldIds.has(id));
}

/** Paces a loop that polls a member, and notices when nothing has changed for too long. */
export class Polling {
  readonly #run: CheckRun;
  #pauseMs = POLL.firstMs;
  #state: string | null = null;
  #changedMs: number;

  constructor(run: CheckRun) {
    this.#run = run;
    this.#changedMs = run.clock.now();
  }

  /**
   * Waits until a member should be polled again. `state` summarizes the member's progress so far.
   * If it has stayed the same for the whole timeout, returns false without waiting. Throws the
   * abort signal's reason after Ctrl-C.
   */
  async next(state: string): Promise<boolean> {
    const { clock, patienceMs, signal } = this.#run;
    if (state !== this.#state) {
      this.#state = state;
      this.#changedMs = clock.now();
    } else if (clock.now() - this.#changedMs >= patienceMs) {
      return false;
    }
    await pause(this.#pauseMs, signal);
    signal.throwIfAborted();
    this.#pauseMs = Math.min(POLL.lastMs, 1.5 * this.#pauseMs);
    return true;
  }

  /**
   * Returns the error message for the case that a member's integrity check has made no progress for
   * the whole `--timeout`. `phase` says what was going on, such as "waiting for repairs".
   */
  gaveUp(phase: string): string {
    return `gave up after ${this.#run.patienceMs / 1000} s (--timeout) without progress while ${phase}`;
  }
}
