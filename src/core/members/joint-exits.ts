import type { LogIndex } from "../../raft/index.ts";
import type { DeadlineTimers } from "../../utils/deadline.ts";
import { RaftError } from "../errors.ts";
import { type GiveUpReason, type WaitLimits, Waiter } from "../requests/waiter.ts";

interface ExitWaiter {
  /** The log index of the joint configuration whose end the caller is waiting for. */
  readonly index: LogIndex;
  readonly caller: Waiter<LogIndex>;
}

/**
 * Callers that wait until a joint configuration has been left. While it is in force, both halves
 * must agree and the leaving members still count, so a change of several members is complete only
 * afterwards. The next configuration is always the one that leaves it, because no other change is
 * accepted in between (Raft section 6).
 */
export class JointExits {
  readonly #deadlines: DeadlineTimers;
  readonly #waiters = new Set<ExitWaiter>();

  constructor(dependencies: { readonly deadlines: DeadlineTimers }) {
    this.#deadlines = dependencies.deadlines;
  }

  /**
   * Resolves with the index of the configuration that replaced the joint one at `index`.
   *
   * @throws RaftError OUTCOME_UNKNOWN at the deadline, when the signal aborts, and when the node
   * stops. The leader still leaves the joint configuration as soon as it can.
   */
  async wait(request: WaitLimits & { readonly index: LogIndex }): Promise<LogIndex> {
    const giveUp = (reason: GiveUpReason): void =>
      this.#fail(waiter, reason === "expired" ? "its deadline passed" : "the caller cancelled it");
    const waiter: ExitWaiter = {
      index: request.index,
      caller: new Waiter(request, { deadlines: this.#deadlines, giveUp }),
    };
    this.#waiters.add(waiter);
    if (request.signal?.aborted === true) {
      giveUp("cancelled");
    }
    return await waiter.caller.answer;
  }

  /**
   * Reports that the configuration at `configurationIndex` is in force and on disk. This answers
   * the callers that wait for an earlier joint configuration to end.
   */
  observe(configurationIndex: LogIndex): void {
    for (const waiter of this.#waiters) {
      if (configurationIndex > waiter.index) {
        this.#waiters.delete(waiter);
        waiter.caller.resolve(configurationIndex);
      }
    }
  }

  /** Fails all waiting callers with OUTCOME_UNKNOWN, because the node is stopping. */
  stop(cause: Error | null): void {
    for (const waiter of this.#waiters) {
      this.#fail(waiter, "the node stopped", cause === null ? {} : { cause });
    }
  }

  #fail(waiter: ExitWaiter, why: string, options: ErrorOptions = {}): void {
    this.#waiters.delete(waiter);
    waiter.caller.reject(
      new RaftError(
        `the membership change at index ${waiter.index} is in force as a joint configuration, and the wait for its completion ended because ${why}: read Status to see when it is complete`,
        { code: "OUTCOME_UNKNOWN", index: waiter.index },
        options,
      ),
    );
  }
}
