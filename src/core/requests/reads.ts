import type { LogIndex, NodeId, ReadState } from "../../raft/index.ts";
import type { DeadlineTimers } from "../../utils/deadline.ts";
import type { NodeMetrics } from "../node-metrics.ts";
import { NumberMap } from "../../utils/number-map.ts";
import { RaftError } from "../errors.ts";
import { RequestIds } from "./request-id.ts";
import { type GiveUpReason, type WaitLimits, Waiter } from "./waiter.ts";

interface ReadWaiter {
  readonly key: number;
  readonly caller: Waiter<LogIndex>;
  /**
   * The first ReadIndex round that includes this read; null until one begins. A response to that
   * round or a later one confirms the read, and a response to an earlier round never does.
   */
  joinedRound: number | null;
  /**
   * The confirmed read index, which must be applied before the read is answered; null until a round
   * confirms it.
   */
  readIndex: LogIndex | null;
}

export interface ReadsOptions {
  readonly nodeId: NodeId;
  readonly startNonce: number;
  readonly pendingMax: number;
  /** The ticks after which an unanswered ReadIndex round is repeated with a new sequence number. */
  readonly retryTicks: number;
}

export interface ReadsDependencies {
  readonly deadlines: DeadlineTimers;
  readonly metrics: NodeMetrics;
}

/**
 * Linearizable reads by ReadIndex (thesis 6.4). Waiting reads share a round, and at most one round
 * is in progress. Rounds have sequence numbers that are never reused, not even after a restart: a
 * late response to a reused number would allow a stale read.
 */
export class Reads {
  readonly #options: ReadsOptions;
  readonly #deadlines: DeadlineTimers;
  readonly #count: (outcome: string) => void;
  readonly #ids: RequestIds;
  readonly #waiters = new NumberMap<ReadWaiter>();
  /** The sequence number of the ReadIndex round in progress, or null if there is none. */
  #round: number | null = null;
  #roundAgeTicks = 0;
  #unconfirmedCount = 0;
  #isRoundRequested = false;
  #lastBegunRound = 0;
  readonly #lastConfirmed = { round: 0, index: 0 };

  constructor(options: ReadsOptions, dependencies: ReadsDependencies) {
    this.#options = options;
    this.#deadlines = dependencies.deadlines;
    this.#count = dependencies.metrics.readsTotal.tallyBy("outcome");
    this.#ids = new RequestIds(options);
  }

  get pendingCount(): number {
    return this.#waiters.size;
  }

  /** True if a round is needed and none is in progress. */
  get isRoundDue(): boolean {
    return this.#round === null && (this.#isRoundRequested || this.#unconfirmedCount > 0);
  }

  /** The newest round that was confirmed, with its read index. Both are 0 at first. */
  get lastConfirmed(): { readonly round: number; readonly index: LogIndex } {
    return this.#lastConfirmed;
  }

  /**
   * Asks for one ReadIndex round, even if no read waits. Returns the number of the latest round
   * that has already begun.
   */
  requestRound(): number {
    this.#isRoundRequested = true;
    return this.#lastBegunRound;
  }

  /**
   * Registers a linearizable read. Resolves with its read index once the state machine has applied
   * that index.
   *
   * @throws RaftError PROPOSAL_DROPPED (queueFull) if too many reads wait.
   */
  open(request: WaitLimits): Promise<LogIndex> {
    if (this.#waiters.size >= this.#options.pendingMax) {
      this.#count("refused");
      throw new RaftError(
        `${this.#waiters.size} reads are already waiting, allowed are ${this.#options.pendingMax}: try again later`,
        { code: "PROPOSAL_DROPPED", reason: "queueFull" },
      );
    }
    if (request.signal?.aborted === true) {
      throw createCancelled();
    }
    const giveUp = (reason: GiveUpReason): void =>
      reason === "expired"
        ? this.#fail(waiter, createTimedOut(waiter.readIndex), "timedOut")
        : this.#fail(waiter, createCancelled(), "cancelled");
    const waiter: ReadWaiter = {
      key: this.#waiters.nextKey(),
      caller: new Waiter(request, { deadlines: this.#deadlines, giveUp }),
      joinedRound: null,
      readIndex: null,
    };
    this.#waiters.set(waiter.key, waiter);
    this.#unconfirmedCount += 1;
    return waiter.caller.answer;
  }

  /**
   * Starts a ReadIndex round for all reads that have no read index yet. Returns the context that
   * identifies the round.
   */
  beginRound(): Uint8Array {
    const round = this.#ids.nextSequence();
    for (const waiter of this.#waiters.values()) {
      waiter.joinedRound ??= round;
    }
    this.#round = round;
    this.#lastBegunRound = round;
    this.#isRoundRequested = false;
    this.#roundAgeTicks = 0;
    return this.#ids.encode(round);
  }

  /**
   * Gives up the current ReadIndex round, because it could not be started or the leader that was
   * asked is gone. The next round gets a new number.
   */
  abandonRound(): void {
    this.#round = null;
  }

  /** Replaces the round in progress, if any, because its response may have been dropped. */
  restartRound(): void {
    if (this.#round !== null) {
      this.abandonRound();
      this.requestRound();
    }
  }

  tick(): void {
    if (this.#round === null) {
      return;
    }
    this.#roundAgeTicks += 1;
    if (this.#roundAgeTicks >= this.#options.retryTicks) {
      this.abandonRound();
    }
  }

  /**
   * Handles the responses to ReadIndex rounds. A late response to an abandoned round still counts,
   * because that round was started after its reads had begun.
   */
  confirmed(readStates: readonly ReadState[], appliedIndex: LogIndex): void {
    for (const { index, context } of readStates) {
      const round = this.#ids.sequenceOf(context);
      if (round !== null) {
        this.#confirmRound(round, index);
      }
    }
    this.applied(appliedIndex);
  }

  /**
   * Answers the confirmed reads whose read index is at most `index`, which the state machine has
   * now applied.
   */
  applied(index: LogIndex): void {
    if (this.#waiters.size === this.#unconfirmedCount) {
      return;
    }
    for (const waiter of this.#waiters.values()) {
      if (waiter.readIndex !== null && waiter.readIndex <= index) {
        this.#close(waiter, "confirmed");
        waiter.caller.resolve(waiter.readIndex);
      }
    }
  }

  /** Fails the reads whose callers can turn to another member. */
  failFast(refusal: RaftError): void {
    for (const waiter of this.#waiters.values()) {
      if (waiter.caller.failsFast) {
        this.#fail(waiter, refusal, "timedOut");
      }
    }
  }

  stop(cause: Error | null): void {
    const options = cause === null ? {} : { cause };
    for (const waiter of this.#waiters.values()) {
      this.#fail(
        waiter,
        new RaftError("the node stopped before the read", { code: "STOPPED" }, options),
        "stopped",
      );
    }
  }

  #confirmRound(round: number, index: LogIndex): void {
    if (this.#round !== null && round >= this.#round) {
      this.#round = null;
    }
    if (round > this.#lastConfirmed.round) {
      this.#lastConfirmed.round = round;
      this.#lastConfirmed.index = index;
    }
    for (const waiter of this.#waiters.values()) {
      if (waiter.readIndex === null && waiter.joinedRound !== null && waiter.joinedRound <= round) {
        waiter.readIndex = index;
        this.#unconfirmedCount -= 1;
      }
    }
  }

  #fail(waiter: ReadWaiter, error: RaftError, outcome: string): void {
    this.#close(waiter, outcome);
    waiter.caller.reject(error);
  }

  #close(waiter: ReadWaiter, outcome: string): void {
    if (this.#waiters.delete(waiter.key)) {
      this.#unconfirmedCount -= waiter.readIndex === null ? 1 : 0;
    }
    this.#count(outcome);
  }
}

function createTimedOut(readIndex: LogIndex | null): RaftError {
  if (readIndex === null) {
    return new RaftError(
      "no quorum confirmed a leader for the read before its deadline: try again later",
      { code: "NOT_LEADER", leader: null },
    );
  }
  return new RaftError(
    `this node did not apply the log up to index ${readIndex} before the read's deadline: try again later, or ask another node`,
    { code: "PROPOSAL_DROPPED", reason: "expired" },
  );
}

function createCancelled(): RaftError {
  return new RaftError("the caller cancelled the read", {
    code: "PROPOSAL_DROPPED",
    reason: "cancelled",
  });
}
