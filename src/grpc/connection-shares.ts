import { FairBudget, type FairBudgetDependencies } from "../fairness/fair-budget.ts";
import type { Reservation } from "../fairness/reservations.ts";
import { createParty, GUESTS, type Party } from "../fairness/party.ts";
import { CallPacer } from "./call-pacer.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";

/**
 * The fraction of a port's connections that users cannot take. A client must connect before it can
 * say who it is, so it needs a free connection even if another user then has to give one back.
 */
const RESERVE = 1 / 16;
/**
 * How long a new connection may take to log in before it counts as a guest's. After a restart all
 * clients log in at once, and their passwords are checked one at a time.
 */
export const LOGIN_MS = 30_000;
/** The time to log in while the reserve is in use, so that the port does not stay full. */
export const CROWDED_LOGIN_MS = 5000;
const CHECK_INTERVAL_MS = 1000;

/** A client's connection, as its calls see it. */
export interface CallerConnection {
  /** The party of the calls whose caller is not known. */
  readonly party: Party;
  /**
   * Tells the connection on whose account its latest call runs.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if that user has too many connections. The connection is
   * then being closed.
   */
  assign(party: Party): void;
  /**
   * Counts a call or a stream's request that arrived in a burst. Returns false if the rest of the
   * burst must wait for `resume`. It is missing on a port without users.
   */
  readonly mayContinue?: (resume: () => void) => boolean;
  /** Closes a connection to a full member. It is removed once the connection has got a stream. */
  onStreamRefused?: ((sentence: string) => void) | undefined;
}

/** Returns a connection of a port that has no users, and so shares nothing among them. */
export function unsharedConnection(): CallerConnection {
  return { party: createParty("connection", "a connection"), assign: () => undefined };
}

export interface SharedConnection extends CallerConnection {
  /** Counts the connection against the limit of TLS connections too. */
  secured(): void;
  closed(): void;
}

export interface ConnectionSharesOptions {
  readonly connectionsMax: number;
  readonly tlsConnectionsMax: number;
}

/** Counts the open connections of a port. */
export interface ConnectionCounts {
  all(): number;
  of(party: Party): number;
}

export interface ConnectionSharesDependencies {
  readonly fairness: FairBudgetDependencies;
  readonly isLoginRequired: () => boolean;
  /** Returns true if the cluster has several users besides root. */
  readonly hasSeveralUsers: () => boolean;
  readonly onOpened?: (counts: ConnectionCounts) => void;
}

/** One of the port's limits on connections. */
interface Limit {
  readonly budget: FairBudget;
  /** The open connections, including the new ones that the budget does not count yet. */
  open: number;
}

interface Seat {
  readonly own: Party;
  readonly openedAtMs: number;
  readonly limits: Limit[];
  readonly dismiss: (sentence: string) => void;
  /** On whose account the connection is, or null while it still has time to log in. */
  owner: Party | null;
  reservations: Reservation[];
  isOver: boolean;
}

/**
 * Shares the connections of the client port among users. A connection belongs to the user of its
 * latest call. The listener enforces the limit itself, so nothing is refused here without users.
 */
export class ConnectionShares implements Disposable {
  readonly #dependencies: ConnectionSharesDependencies;
  readonly #all: Limit;
  /** Null if the limit of all connections is always reached first. */
  readonly #tls: Limit | null;
  /** The connections that belong to no user and are not counted as guests, oldest first. */
  readonly #unknown = new Set<Seat>();
  readonly #checks: Disposable;
  readonly #pacer = new CallPacer();

  constructor(options: ConnectionSharesOptions, dependencies: ConnectionSharesDependencies) {
    const { connectionsMax, tlsConnectionsMax } = options;
    const { fairness } = dependencies;
    const limit = (name: string, max: number): Limit => {
      const capacity = max - Math.floor(max * RESERVE);
      return { budget: new FairBudget({ name, unit: "connections", capacity }, fairness), open: 0 };
    };
    this.#dependencies = dependencies;
    this.#all = limit("connections", connectionsMax);
    this.#tls =
      tlsConnectionsMax < connectionsMax ? limit("TLS connections", tlsConnectionsMax) : null;
    dependencies.onOpened?.({
      all: () => this.#all.open,
      of: (party) => this.#all.budget.heldBy(party),
    });
    this.#checks = fairness.clock.every(CHECK_INTERVAL_MS, () => this.#findGuests());
  }

  /** Counts a new connection. `dismiss` must close it, and tell the client why if it can. */
  open(dismiss: (sentence: string) => void): SharedConnection {
    const seat: Seat = {
      own: createParty("connection", "a connection"),
      openedAtMs: this.#dependencies.fairness.clock.now(),
      limits: [],
      dismiss,
      owner: null,
      reservations: [],
      isOver: false,
    };
    this.#unknown.add(seat);
    this.#count(seat, this.#all);
    return {
      party: seat.own,
      assign: (party) => {
        if (party !== seat.owner && !seat.isOver) {
          this.#assign(seat, party);
        }
      },
      secured: () => {
        if (this.#tls !== null && !seat.isOver) {
          this.#count(seat, this.#tls);
        }
      },
      mayContinue: (resume) => {
        const party = seat.owner ?? GUESTS;
        const isPaced =
          party.kind === "guests" ||
          (party.kind === "user" && this.#dependencies.hasSeveralUsers());
        return !isPaced || this.#pacer.mayContinue(party, resume);
      },
      closed: () => this.#end(seat),
    };
  }

  [Symbol.dispose](): void {
    this.#checks[Symbol.dispose]();
  }

  #count(seat: Seat, limit: Limit): void {
    limit.open += 1;
    seat.limits.push(limit);
    const owner = seat.owner ?? (this.#dependencies.isLoginRequired() ? null : seat.own);
    if (owner !== null) {
      this.#move(seat, owner);
    }
  }

  #assign(seat: Seat, party: Party): void {
    if (seat.owner?.kind === "cluster") {
      return;
    }
    if (party.kind === "connection" || party.kind === "guests") {
      // A login, or a call whose token has expired, does not take a connection from its user.
      if (seat.owner !== seat.own && !this.#dependencies.isLoginRequired()) {
        this.#move(seat, seat.own);
        this.#unknown.add(seat);
      }
      return;
    }
    this.#unknown.delete(seat);
    if (party.kind === "cluster" || seat.owner?.kind === "user") {
      // A proxy's connection serves many users, and must not be closed for one of them.
      this.#move(seat, party);
      return;
    }
    const refusal = this.#take(seat, party, (budget) =>
      budget.heldBy(party) === 0
        ? (budget.seize(party, 1) ?? budget.reserve(party, 1))
        : budget.seize(party, 1),
    );
    if (refusal !== null) {
      throw new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, refusal);
    }
  }

  /** Counts connections that have had their time to log in as guests, who never evict others. */
  #findGuests(): void {
    if (this.#unknown.size === 0 || !this.#dependencies.isLoginRequired()) {
      return;
    }
    const now = this.#dependencies.fairness.clock.now();
    const isCrowded = [this.#all, this.#tls].some(
      (limit) => limit !== null && limit.open > limit.budget.options.capacity,
    );
    for (const seat of this.#unknown) {
      if (now - seat.openedAtMs < (isCrowded ? CROWDED_LOGIN_MS : LOGIN_MS)) {
        return;
      }
      this.#unknown.delete(seat);
      this.#take(seat, GUESTS, (budget) => budget.takeNow(GUESTS, 1));
    }
  }

  #move(seat: Seat, party: Party): void {
    this.#take(seat, party, (budget) => budget.reserve(party, 1));
  }

  /** Puts the connection on the party's account. If that fails, closes it and returns why. */
  #take(seat: Seat, party: Party, take: (budget: FairBudget) => Reservation | null): string | null {
    release(seat);
    seat.owner = party;
    for (const { budget } of seat.limits) {
      const reservation = take(budget);
      if (reservation === null) {
        const { name, capacity } = budget.options;
        const advice = party.kind === "guests" ? "log in" : "close those that are not used";
        const sentence = `no more of this member's ${name} are left for ${party.name} (${budget.heldBy(party)} of ${capacity} already): ${advice}`;
        this.#dependencies.fairness.report(name, { kind: "evicted", party, sentence });
        this.#dismiss(seat, sentence);
        return sentence;
      }
      reservation.setEvictable((sentence) => this.#dismiss(seat, sentence));
      seat.reservations.push(reservation);
    }
    return null;
  }

  #dismiss(seat: Seat, sentence: string): void {
    this.#end(seat);
    seat.dismiss(sentence);
  }

  #end(seat: Seat): void {
    seat.isOver = true;
    release(seat);
    this.#unknown.delete(seat);
    for (const limit of seat.limits.splice(0)) {
      limit.open -= 1;
    }
  }
}

function release(seat: Seat): void {
  for (const reservation of seat.reservations.splice(0)) {
    reservation.release();
  }
}
