import { RaftError } from "../../core/errors.ts";
import type { RaftNode } from "../../node.ts";
import type { NodeId } from "../../raft/types.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import type { Clock } from "../../utils/clock.ts";
import { createDeferred } from "../../utils/deferred.ts";
import { toError } from "../../utils/thrown.ts";
import { pause } from "../../utils/pause.ts";
import type { LeaseQuestion, LeaseTime } from "./lessor.ts";

/**
 * The most lease renewals and TTL lookups in one request to the leader. This limits the size of the
 * response.
 */
const BATCH_MAX = 10_000;
/**
 * The most lease renewals and TTL lookups that may be queued for the leader. Further ones are
 * refused.
 */
const WAITING_MAX = 100_000;
/**
 * How many times, at most, the timeout of a lease request to the leader is doubled while the same
 * leader does not respond.
 */
const DOUBLED_MAX = 3;
/**
 * The pause before a lease renewal or TTL lookup is retried when no leader responds, or when the
 * lease is about to expire.
 */
const RETRY_MS = 50;
/**
 * The longest that a lease renewal or TTL lookup waits for others to join its batch. Batching pays
 * off because the leader must contact a majority for each request, which is the main cost of a
 * renewal.
 */
const SHARED_MS = 5;
/**
 * How often a lease renewal or TTL lookup that waits for the leader's response checks whether the
 * leader has changed.
 */
const LOOK_INTERVAL_MS = 200;

/**
 * Renews leases and reports their remaining time. It is either this node's lessor (the component
 * that tracks lease expiry on the leader) or a connection to another member's lessor.
 */
export interface LeaseSource {
  answer(
    questions: readonly LeaseQuestion[],
    options: { readonly deadlineMs: number },
  ): Promise<readonly LeaseTime[]>;
}

export interface LeaseTimesDependencies {
  readonly node: Pick<RaftNode, "leadership">;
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
 * Renews leases and queries their remaining time at the leader, whichever member that is. All
 * renewals and lookups that arrive during one request are batched into the next, so one request at
 * a time keeps any number of leases alive. After a leader change, the unanswered ones go to the new
 * leader.
 */
export class LeaseTimes implements Disposable {
  /**
   * The timeout of the first attempt to send lease renewals and TTL lookups to a leader. It is one
   * election timeout, because after that time another member may be the leader.
   */
  readonly #attemptMs: number;
  /**
   * The leader to which lease renewals and TTL lookups were last sent, and how many requests it has
   * left unanswered in a row. The count lengthens the timeout of the next request.
   */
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

  /** Fails all pending and future lease renewals and TTL lookups with STOPPED. */
  [Symbol.dispose](): void {
    this.#isClosed = true;
    fail(this.#waiting, stopped());
    this.#waiting = [];
  }

  /**
   * Renews a lease. Resolves with its remaining milliseconds, or with null for an unknown lease.
   */
  renew(id: LeaseId, options: { readonly deadlineMs: number }): Promise<number | null> {
    return this.#ask({ id, isRenewal: true }, options);
  }

  /** Resolves with the lease's remaining milliseconds, or with null for an unknown lease. */
  left(id: LeaseId, options: { readonly deadlineMs: number }): Promise<number | null> {
    return this.#ask({ id, isRenewal: false }, options);
  }

  /**
   * Queues one lease renewal or TTL lookup for the leader. Resolves with the lease's remaining
   * milliseconds, or with null for an unknown lease.
   *
   * @throws RaftError NOT_LEADER at the deadline, PROPOSAL_DROPPED (queueFull), STOPPED.
   */
  #ask(
    question: LeaseQuestion,
    { deadlineMs }: { readonly deadlineMs: number },
  ): Promise<number | null> {
    if (this.#isClosed) {
      return Promise.reject(stopped());
    }
    if (this.#waiting.length >= WAITING_MAX) {
      return Promise.reject(
        new RaftError(
          `${WAITING_MAX} lease requests are already waiting for the leader: try again later`,
          {
            code: "PROPOSAL_DROPPED",
            reason: "queueFull",
          },
        ),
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
    return answer;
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
        await pause(RETRY_MS, null, this.#dependencies.clock);
      } else {
        // A batch of lease renewals has just been answered, and its clients will renew again soon.
        // Before sending the next batch to the leader, wait for only half as many requests, so that
        // one half of the clients can be answered while the other half prepares its next requests.
        await this.#gather(Math.floor(batch.length / 2));
      }
    }
    this.#isAsking = false;
  }

  /**
   * Sends one batch of lease renewals and TTL lookups to the leader. Returns those that must be
   * sent again.
   */
  async #askLeader(batch: readonly Waiting[]): Promise<readonly Waiting[]> {
    const { node, clock, lessor, member } = this.#dependencies;
    const { leader, nodeId } = node.leadership();
    try {
      if (leader === null) {
        throw new RaftError("no leader is known at the moment", { code: "NOT_LEADER", leader });
      }
      const count = this.#failed?.leader === leader ? this.#failed.count : 0;
      this.#failed = { leader, count: count + 1 };
      // The timeout for sending lease renewals to the leader doubles with each failed attempt, up
      // to a limit. Otherwise a slow leader could never respond in time, and leases would expire.
      const attemptMs = this.#attemptMs * 2 ** Math.min(count, DOUBLED_MAX);
      const askedMs = clock.now();
      const answer = (leader === nodeId ? lessor : member(leader)).answer(
        batch.map(({ question }) => question),
        { deadlineMs: askedMs + attemptMs },
      );
      const times = await this.#whileLeading(leader, answer);
      this.#failed = null;
      const tookMs = clock.now() - askedMs;
      // If the leader's response about leases was slow, its delay is subtracted from the TTLs that
      // clients are told. A delay of up to one election timeout is ignored, because a new leader
      // extends every lease by that much.
      const lateMs = tookMs > this.#attemptMs ? tookMs : 0;
      const unanswered = batch.filter((waiting, at) => {
        const leftMs = leftOf(times[at] ?? "unknown", lateMs);
        if (leftMs !== "later") {
          waiting.resolve(leftMs);
        }
        return leftMs === "later";
      });
      if (unanswered.length === 0) {
        // The errors below collect stack traces, which would cost more than the batch itself.
        return unanswered;
      }
      return this.#failLate(unanswered, {
        leader,
        cause: new Error("the lease has run out, or would before the answer arrives"),
      });
    } catch (error) {
      return this.#failLate(batch, { leader, cause: toError(error) });
    }
  }

  /**
   * Waits for `answer`, but rejects as soon as this node sees that `leader` no longer leads,
   * because the new leader is already counting down the leases.
   */
  async #whileLeading<Answer>(leader: NodeId, answer: Promise<Answer>): Promise<Answer> {
    const { node, clock } = this.#dependencies;
    const { promise: deposed, reject } = createDeferred<never>();
    using _looking = clock.every(LOOK_INTERVAL_MS, () => {
      if (node.leadership().leader !== leader) {
        reject(new Error(`node ${leader} does not lead any more`));
      }
    });
    return await Promise.race([answer, deposed]);
  }

  /**
   * Rejects the waiting lease renewals and TTL lookups whose deadline has passed, and returns the
   * others.
   */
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

  /**
   * Waits until `count` lease renewals or TTL lookups are queued, but no longer than `SHARED_MS`.
   */
  async #gather(count: number): Promise<void> {
    if (this.#waiting.length < count) {
      const { promise, resolve } = createDeferred<void>();
      this.#gathering = { count, resolve };
      using _late = this.#dependencies.clock.after(SHARED_MS, resolve);
      await promise;
      this.#gathering = null;
    }
  }
}

/**
 * Returns the remaining time to report to a client, null for an unknown lease, or "later" if the
 * leader must be asked again. Clients count from the moment they get the response, so the delay of
 * a late response is subtracted. If less than a second would remain, the result is "later", because
 * clients take a TTL of 0 to mean that the lease is gone.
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
