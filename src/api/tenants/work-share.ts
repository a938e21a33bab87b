import {
  BudgetError,
  FairBudget,
  type FairBudgetDependencies,
  type WaitLimit,
} from "../../fairness/fair-budget.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import type { Party } from "../../fairness/party.ts";
import { restingPermit } from "../../fairness/resting-permit.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { CallTrace } from "../../model/call-trace.ts";
import type { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import { assert } from "../../utils/assert.ts";
import type { Clock } from "../../utils/clock.ts";
import { TokenBucket } from "../../utils/token-bucket.ts";
import { BUDGET_TRAILER, NOT_DONE_TRAILER } from "../status.ts";
import { BYTES_A_CALL, waitDeadlineMs } from "./call-limit.ts";

/** Work is measured in small calls. Reading this many rows takes about as long as one of them. */
export const ROWS_A_CALL = 25;
/** The work that a user may cause each second, and at once, without exceeding its share. */
export const SHARE_CALLS = 1000;
/** The most work that is remembered against a user, which is five seconds of its share. */
export const DEBT_CALLS_MAX: number = 5 * SHARE_CALLS;
/** A call is expensive if it is expected to read or write this many rows. */
export const EXPENSIVE_ROWS = 2000;

/** The total weight of the users' running calls. A small call within its user's share weighs 1. */
const RUNNING_WEIGHT_MAX = 1024;
/** A user whose running calls weigh less than this never waits, however busy the others are. */
const RUNNING_WEIGHT_FLOOR = 8;
/**
 * The weight of a small call whose user has exceeded its share. One such user can run 51 calls at
 * once, which gives most of the throughput but keeps each turn of the run loop short.
 */
const BUSY_WEIGHT = 16;
/**
 * The rows that running transactions and deletions may cover together. Their log entries can be
 * applied in one batch, for which everybody else has to wait.
 */
const BATCHED_ROWS_MAX = 5000;
/** Calls up to this many rows, such as Kubernetes' transactions, are only limited by number. */
const FEW_ROWS = 50;
/**
 * The lists that one user may read at once. A few rows can hold megabytes, which is not known
 * before they are read, so even a list that seems cheap needs a permit.
 */
const LISTS_AT_ONCE = 3;
/** The shortest and the longest rest after a list or an expensive call. */
const REST = { minMs: 2, maxMs: 2000 };
/** A member counts as shared for this long after the calls of two different users. */
const SHARED_MS = 10_000;

assert(FEW_ROWS < EXPENSIVE_ROWS, "the rows of an expensive call must count against the batch");
assert(2 * EXPENSIVE_ROWS <= BATCHED_ROWS_MAX, "one expensive call must leave rows for another");
assert(EXPENSIVE_ROWS <= SHARE_CALLS * ROWS_A_CALL, "an idle user must afford an expensive call");
assert(RUNNING_WEIGHT_FLOOR <= BUSY_WEIGHT, "the floor must admit only one call of a busy user");

type WaitingCall = WaitLimit & { readonly trace?: CallTrace | undefined };

/** Returns true if the cluster has several users besides root. */
export function isShared({ users }: Pick<AuthState, "users">): boolean {
  return users.size - (users.has("root") ? 1 : 0) > 1;
}

export interface WorkSharesDependencies {
  readonly fairness: FairBudgetDependencies;
  /** Returns true if the cluster has several users besides root. */
  readonly hasSeveralUsers: () => boolean;
}

/** The budgets through which the users of one member share its main thread and its proposals. */
export class WorkShares {
  readonly clock: Clock;
  readonly running: FairBudget;
  readonly expensive: FairBudget;
  readonly lists: FairBudget;
  readonly rows: FairBudget;
  readonly #hasSeveralUsers: () => boolean;
  #lastParty: Party | null = null;
  #sharedUntilMs = Number.NEGATIVE_INFINITY;

  constructor({ fairness, hasSeveralUsers }: WorkSharesDependencies) {
    this.clock = fairness.clock;
    this.#hasSeveralUsers = hasSeveralUsers;
    this.running = new FairBudget(
      {
        name: "running calls",
        unit: "places",
        capacity: RUNNING_WEIGHT_MAX,
        floor: RUNNING_WEIGHT_FLOOR,
      },
      fairness,
    );
    this.rows = new FairBudget(
      { name: "rows of running transactions", unit: "rows", capacity: BATCHED_ROWS_MAX },
      fairness,
    );
    // Each user gets one permit, whatever the others hold, because a list keeps its permit while it
    // waits for the memory of its user's unread responses.
    this.expensive = new FairBudget(
      { name: "turns for expensive calls", unit: "turns", capacity: 1, floor: 1 },
      fairness,
    );
    this.lists = new FairBudget(
      { name: "turns for lists", unit: "turns", capacity: LISTS_AT_ONCE + 1, floor: LISTS_AT_ONCE },
      fairness,
    );
  }

  /**
   * Notes a call of `party`, and returns true if it has neighbours. Users that this member never
   * sees count too, because every member applies each write.
   */
  hasNeighbours(party: Party): boolean {
    if (this.#hasSeveralUsers()) {
      return true;
    }
    const nowMs = this.clock.now();
    if (this.#lastParty !== null && this.#lastParty !== party) {
      this.#sharedUntilMs = nowMs + SHARED_MS;
    }
    this.#lastParty = party;
    return nowMs < this.#sharedUntilMs;
  }
}

/**
 * Charges one user for the work that it causes at this member, and makes its calls wait when it has
 * exceeded its share. A user without neighbours never waits.
 */
export class UserWork {
  /** All work that was charged to the user, in small calls. */
  total = 0;
  /** The number of the user's calls, and of the requests on its streams. */
  requests = 0;
  readonly #party: Party;
  readonly #shares: WorkShares;
  readonly #credit: TokenBucket;

  constructor(party: Party, shares: WorkShares) {
    this.#party = party;
    this.#shares = shares;
    this.#credit = new TokenBucket(
      { perSecond: SHARE_CALLS, debtMax: DEBT_CALLS_MAX },
      shares.clock,
    );
  }

  chargeRows(rows: number): void {
    this.#spend(rows / ROWS_A_CALL);
  }

  /** Charges the bytes of a response or an event. */
  chargeBytes(bytes: number): void {
    this.#spend(bytes / BYTES_A_CALL);
  }

  /** Charges a request, and returns true if the user was within its share before. */
  chargeRequest(bytes: number): boolean {
    this.requests += 1;
    return this.#spend(1 + bytes / BYTES_A_CALL) > 0;
  }

  /**
   * Charges a call with a request of `bytes`, and admits it. Release the reservation when the call
   * ends. The result is null if the user has no neighbours, and a promise only if the call must
   * wait.
   */
  enter(bytes: number, call: WaitingCall): Reservation | Promise<Reservation> | null {
    const weight = (this.chargeRequest(bytes) ? 1 : BUSY_WEIGHT) + Math.floor(bytes / BYTES_A_CALL);
    const { running } = this.#shares;
    if (!this.#shares.hasNeighbours(this.#party)) {
      return null;
    }
    return running.takeNow(this.#party, weight) ?? this.#wait(running, weight, call);
  }

  /**
   * Charges the rows that a call is expected to read or write. Returns null if the call may run at
   * once, and otherwise a promise for its permit, to be disposed of when the work is done.
   */
  afford(rows: number, call: WaitingCall): Promise<Disposable> | null {
    const permit = this.#affordExpensive(rows, call);
    return rows > FEW_ROWS && this.#shares.hasNeighbours(this.#party)
      ? this.#takeRows(Math.min(rows, EXPENSIVE_ROWS), permit, call)
      : permit;
  }

  async #takeRows(
    rows: number,
    before: Promise<Disposable> | null,
    call: WaitingCall,
  ): Promise<Disposable> {
    const permit = await before;
    try {
      const reservation = await this.#wait(this.#shares.rows, rows, call);
      return {
        [Symbol.dispose]: () => {
          reservation.release();
          permit?.[Symbol.dispose]();
        },
      };
    } catch (error) {
      permit?.[Symbol.dispose]();
      throw error;
    }
  }

  /**
   * Charges the rows, and returns a promise for a permit if the call is expensive and the user
   * cannot afford it. The user's next such call then waits for as long as this one took, so that
   * the user gets at most half of the time.
   */
  #affordExpensive(rows: number, call: WaitingCall): Promise<Disposable> | null {
    const calls = rows / ROWS_A_CALL;
    const credit = this.#spend(calls);
    return rows < EXPENSIVE_ROWS || credit >= calls || !this.#shares.hasNeighbours(this.#party)
      ? null
      : this.#takePermit(this.#shares.expensive, call);
  }

  /** Like `afford`, for a call that only reads, and returns the values of a key range. */
  affordList(rows: number, call: WaitingCall): Promise<Disposable> | null {
    return (
      this.#affordExpensive(rows, call) ??
      (this.#shares.hasNeighbours(this.#party) ? this.#takePermit(this.#shares.lists, call) : null)
    );
  }

  async #takePermit(budget: FairBudget, call: WaitingCall): Promise<Disposable> {
    const reservation = budget.takeNow(this.#party, 1) ?? (await this.#wait(budget, 1, call));
    return restingPermit(reservation, this.#shares.clock, REST);
  }

  async #wait(budget: FairBudget, amount: number, call: WaitingCall): Promise<Reservation> {
    const deadlineMs = waitDeadlineMs(this.#shares.clock.now(), call.deadlineMs);
    call.trace?.enter("queue");
    try {
      return await budget.take(this.#party, amount, { signal: call.signal, deadlineMs });
    } catch (error) {
      // etcd's clients recognize this text, so the explanation goes into a trailer.
      throw error instanceof BudgetError
        ? new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, "etcdserver: too many requests", {
            trailers: { [NOT_DONE_TRAILER]: "true", [BUDGET_TRAILER]: error.budget },
            cause: error,
          })
        : error;
    } finally {
      call.trace?.enter("other");
    }
  }

  /** Returns the credit that the user had before. */
  #spend(calls: number): number {
    this.total += calls;
    return this.#credit.spend(calls);
  }
}
