import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import type { NodeId } from "../../raft/types.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import type { Clock } from "../../utils/clock.ts";
import { createDeferred } from "../../utils/deferred.ts";
import { toError } from "../../utils/thrown.ts";
import type { LeaseQuestion, LeaseTime } from "./lessor.ts";

/** Questions that are asked together, for an answer of limited size. */
const BATCH_MAX = 10_000;
/** Questions that may wait for an answer. */
const WAITING_MAX = 100_000;
/** How often the time for the same leader is doubled while it does not answer. */
const DOUBLED_MAX = 3;
/** While no leader answers, and for a lease that is about to end. */
const RETRY_MS = 50;
/**
 * While many clients ask, the leader is asked for many of them together: it has to ask a majority
 * each time, which costs more than all else that a renewal needs. This is how long the first of
 * them waits at most.
 */
const SHARED_MS = 5;
/** How soon a change of leader is noticed while the last one does not answer. */
const LOOK_INTERVAL_MS = 200;

/** A source of answers: this node's lessor, or that of another member. */
export interface LeaseSource {
  answer(
    questions: readonly LeaseQuestion[],
    options: { readonly deadlineMs: number },
  ): Promise<readonly LeaseTime[]>;
}

export interface LeaseTimesDependencies {
  readonly node: Pick<RaftNode, "status">;
  readonly lessor: LeaseSource;
  readonly member: (nodeId: NodeId) => LeaseSource;
  readonly clock: Pick<Clock, "now" | "after" | "every">;
}

interface Waiting {
  readonly question: LeaseQuestion;
  readonly deadlineMs: number;
  readonly resolve: (leftMs: number | null) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Asks the leader for the times of leases, wherever it is. All questions that arrive during one
 * request are sent together in the next one, so that any number of leases is kept alive by one
 * request after another. Questions outlive a change of leader.
 */
export class LeaseTimes implements Disposable {
  /** How long one member is waited for at first; then the leader may be another one. */
  readonly #attemptMs: number;
  /** Attempts since the last answer, and whom they asked. */
  #failed: { readonly leader: NodeId; readonly count: number } | null = null;
  readonly #dependencies: LeaseTimesDependencies;
  #waiting: Waiting[] = [];
  #isAsking = false;
  #gathering: { readonly count: number; readonly resolve: () => void } | null = null;
  #isClosed = false;

  constructor(
    { electionTimeoutMs }: { readonly electionTimeoutMs: number },
    dependencies: LeaseTimesDependencies,
  ) {
    this.#attemptMs = electionTimeoutMs;
    this.#dependencies = dependencies;
  }

  /** All questions fail with STOPPED. */
  [Symbol.dispose](): void {
    this.#isClosed = true;
    fail(this.#waiting, stopped());
    this.#waiting = [];
  }

  /** Gives the lease its full time again. Resolves with that, or with null for an unknown lease. */
  async renew(id: LeaseId, options: { readonly deadlineMs: number }): Promise<number | null> {
    return await this.#ask({ id, isRenewal: true }, options);
  }

  /** What the lease has left, in milliseconds; null for an unknown lease. */
  async left(id: LeaseId, options: { readonly deadlineMs: number }): Promise<number | null> {
    return await this.#ask({ id, isRenewal: false }, options);
  }

  /** @throws RaftError NOT_LEADER at the deadline, PROPOSAL_DROPPED (queueFull), STOPPED. */
  async #ask(
    question: LeaseQuestion,
    { deadlineMs }: { readonly deadlineMs: number },
  ): Promise<number | null> {
    if (this.#isClosed) {
      throw stopped();
    }
    if (this.#waiting.length >= WAITING_MAX) {
      throw new RaftError(
        `${WAITING_MAX} lease requests are already waiting for the leader: try again later`,
        {
          code: "PROPOSAL_DROPPED",
          reason: "queueFull",
        },
      );
    }
    const answer = new Promise<number | null>((resolve, reject) => {
      this.#waiting.push({ question, deadlineMs, resolve, reject });
    });
    if (!this.#isAsking) {
      void this.#askAll();
    } else if (this.#gathering !== null && this.#waiting.length >= this.#gathering.count) {
      this.#gathering.resolve();
    }
    return await answer;
  }

  async #askAll(): Promise<void> {
    this.#isAsking = true;
    while (this.#waiting.length > 0) {
      const batch = this.#waiting.splice(0, BATCH_MAX);
      const left = await this.#askLeader(batch);
      if (this.#isClosed) {
        fail(left, stopped());
      } else if (left.length > 0) {
        this.#waiting.push(...left);
        await this.#pause();
      } else {
        // As many as are being answered now come back soon. Half of them are enough, so that the
        // others can be answered meanwhile.
        await this.#gather(Math.floor(batch.length / 2));
      }
    }
    this.#isAsking = false;
  }

  /** Returns those that must be asked again. */
  async #askLeader(batch: readonly Waiting[]): Promise<readonly Waiting[]> {
    const { node, clock, lessor, member } = this.#dependencies;
    const { leader, nodeId } = node.status();
    try {
      if (leader === null) {
        throw new RaftError("no leader is known at the moment", { code: "NOT_LEADER", leader });
      }
      const count = this.#failed?.leader === leader ? this.#failed.count : 0;
      this.#failed = { leader, count: count + 1 };
      // A leader that is only slow gets more time at each attempt. Otherwise leases would end.
      const attemptMs = this.#attemptMs * 2 ** Math.min(count, DOUBLED_MAX);
      const askedMs = clock.now();
      const answer = (leader === nodeId ? lessor : member(leader)).answer(
        batch.map(({ question }) => question),
        { deadlineMs: askedMs + attemptMs },
      );
      const times = await this.#whileLeading(leader, answer);
      this.#failed = null;
      const tookMs = clock.now() - askedMs;
      // A new leader gives clients an election timeout more, so a shorter delay does no harm.
      const lateMs = tookMs > this.#attemptMs ? tookMs : 0;
      const unanswered = batch.filter((waiting, at) => {
        const leftMs = leftOf(times[at] ?? "unknown", lateMs);
        if (leftMs !== "later") {
          waiting.resolve(leftMs);
        }
        return leftMs === "later";
      });
      return this.#failLate(unanswered, {
        leader,
        cause: new Error("the lease has run out, or would before the answer arrives"),
      });
    } catch (error) {
      return this.#failLate(batch, { leader, cause: toError(error) });
    }
  }

  /** Rejects as soon as this node knows of a change: a new leader counts the leases already. */
  async #whileLeading<Answer>(leader: NodeId, answer: Promise<Answer>): Promise<Answer> {
    const { node, clock } = this.#dependencies;
    const { promise: deposed, reject } = createDeferred<never>();
    using _looking = clock.every(LOOK_INTERVAL_MS, () => {
      if (node.status().leader !== leader) {
        reject(new Error(`node ${leader} does not lead any more`));
      }
    });
    return await Promise.race([answer, deposed]);
  }

  /** Returns those that may still wait. */
  #failLate(
    waiting: readonly Waiting[],
    { leader, cause }: { readonly leader: NodeId | null; readonly cause: Error },
  ): readonly Waiting[] {
    const nowMs = this.#dependencies.clock.now();
    fail(
      waiting.filter(({ deadlineMs }) => deadlineMs <= nowMs),
      new RaftError(
        `the leader did not answer in time: ${cause.message}`,
        { code: "NOT_LEADER", leader },
        { cause },
      ),
    );
    return waiting.filter(({ deadlineMs }) => deadlineMs > nowMs);
  }

  /** Until so many questions wait, but not long. */
  async #gather(count: number): Promise<void> {
    if (this.#waiting.length < count) {
      const { promise, resolve } = createDeferred<void>();
      this.#gathering = { count, resolve };
      using _late = this.#dependencies.clock.after(SHARED_MS, resolve);
      await promise;
      this.#gathering = null;
    }
  }

  async #pause(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#dependencies.clock.after(RETRY_MS, resolve);
    });
  }
}

/**
 * Clients count a lease's time from the answer, and take 0 seconds for a lease that is gone. So the
 * time that a late answer took is subtracted. "later": the question must be asked again.
 */
function leftOf(time: LeaseTime, lateMs: number): number | null | "later" {
  if (time === "unknown") {
    return null;
  }
  return time === "ending" || (lateMs > 0 && time - lateMs < 1000) ? "later" : time - lateMs;
}

function fail(waiting: readonly Waiting[], error: Error): void {
  for (const { reject } of waiting) {
    reject(error);
  }
}

function stopped(): RaftError {
  return new RaftError("the node stopped before the leader reported the lease's remaining time", {
    code: "STOPPED",
  });
}
