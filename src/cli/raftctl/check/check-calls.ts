import {
  AdminError,
  type AssignedNodeStatus,
  call,
  type START_SCRUB,
} from "../../../operator/facts/admin-client.ts";
import type { Clock } from "../../../utils/clock.ts";
import type { NodeAnswer } from "../status/cluster-view.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { askNodes } from "../status/node-answers.ts";
import { pause } from "../shell/pause.ts";

const CALL_MAX_MS = 10_000;
/** A small store is checked within moments, and a large one need not be asked that often. */
const POLL = { firstMs: 100, lastMs: 1000 };

/** What the scrubs and the comparison of one `raftctl check` share. */
export interface CheckRun {
  /** How long to wait for a member that does not answer, or that makes no progress. */
  readonly patienceMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * Says what a part of the check is doing. A change of `phase` is worth a line in a log, whereas
 * `detail` changes all the time.
 */
export type ReportProgress = (phase: string, detail?: string) => void;

export async function ask(
  endpoints: readonly AdminEndpoint[],
  { patienceMs, signal }: CheckRun,
): Promise<readonly NodeAnswer[]> {
  return await askNodes(endpoints, { deadlineMs: Math.min(CALL_MAX_MS, patienceMs), signal });
}

/** Returns null if the node did not answer or has no identity. */
export function assignedOf(answer: NodeAnswer | undefined): AssignedNodeStatus | null {
  return answer?.status?.state === "Assigned" ? answer.status : null;
}

/** Returns why the check may not have started, or null if the member accepted the request. */
export async function startCheck(
  endpoint: AdminEndpoint,
  { method, id }: { readonly method: typeof START_SCRUB; readonly id: string },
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
 * Tells checks that were requested after a certain moment from older ones. Any such check has read
 * all data after that moment, so it is as good as our own. Insisting on our own id would let two
 * users who check at once overwrite each other's results for ever.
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
   * Waits until the next poll. Returns false instead if `state` has stayed the same for the whole
   * patience. Throws the signal's reason after Ctrl-C.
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

  /** Says that the patience ran out while the loop was in this phase. */
  gaveUp(phase: string): string {
    return `gave up after ${this.#run.patienceMs / 1000} s (--timeout) without progress while ${phase}`;
  }
}
