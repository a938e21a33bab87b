import { FairBudget, type FairBudgetDependencies, roomInShare } from "../fairness/fair-budget.ts";
import { createParty, isLimited, type Party } from "../fairness/party.ts";
import type { Evict, Reservation } from "../fairness/reservations.ts";
import type { Logger } from "../utils/logger.ts";
import { type CallPrice, CLIENT_PRICES } from "./client-prices.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";

/** The part of the budget that streams and watches never get, so that their clients can call. */
const RESERVE = 1 / 10;
/** The parts of that reserve that others than calls may use. */
const OF_RESERVE = {
  /** A user must connect before it can make the largest user give something back. */
  connections: 1 / 8,
  /** Renewals may fill the reserve up to this part, and calls can count on the rest. */
  renewals: 1 / 2,
  /** Calls leave this much free, so that a flood of them does not keep renewals out. */
  besideCalls: 1 / 16,
};
const LOG_INTERVAL_MS = 60_000;
/** Connections are shared by their number instead, and leases belong to the whole cluster. */
const NOBODY = createParty("connection", "a connection");

/** Returns the part of a budget for clients that is for things that stay open. */
export function lastingBytesOf(bytesMax: number): number {
  return Math.floor(bytesMax * (1 - RESERVE));
}

export interface ClientMemoryOptions {
  readonly bytesMax: number;
  readonly tlsConnectionBytes: number;
  /** The prices that differ from the usual ones, by the path of their method. */
  readonly methodPrices?: ReadonlyMap<string, CallPrice>;
}

export interface ClientMemoryDependencies {
  readonly fairness: FairBudgetDependencies;
  readonly logger: Logger;
  readonly leaseCount: () => number;
  /** Tell the client of a refused call that nothing was done. */
  readonly trailers: Readonly<Record<string, string>>;
}

/** What a connection holds of the memory for clients. */
export interface ConnectionCharge {
  /** True if the member had hardly any room for streams when the connection was opened. */
  readonly isLate: boolean;
  /** Adds the price of TLS. Returns false if there is no room for it. */
  readonly secure: () => boolean;
  /** Counts bytes that have arrived but are not processed. Returns false if they overdraw. */
  readonly hold: (bytes: number) => boolean;
  readonly release: () => void;
}

/**
 * The one budget for everything that clients keep open in the heap. As a `FairBudget`, it holds
 * what lasts: connections, streams, watches, waiters and leases. Calls in progress use whatever
 * these leave, which is at least a reserve. They are only counted, because every request pays for
 * that.
 */
export class ClientMemory extends FairBudget {
  readonly bytesMax: number;
  readonly methodPrices: ClientMemoryOptions["methodPrices"];
  readonly #reserveBytes: number;
  readonly #tlsBytes: number;
  readonly #dependencies: ClientMemoryDependencies;
  readonly #leases: Reservation;
  #callBytes = 0;
  readonly #callBytesOfUsers = new Map<number, number>();
  #nextLogAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: ClientMemoryOptions, dependencies: ClientMemoryDependencies) {
    const capacity = lastingBytesOf(options.bytesMax);
    super({ name: "memory for clients", unit: "bytes", capacity }, dependencies.fairness);
    this.bytesMax = options.bytesMax;
    this.methodPrices = options.methodPrices;
    this.#reserveBytes = options.bytesMax - capacity;
    this.#tlsBytes = options.tlsConnectionBytes;
    this.#dependencies = dependencies;
    this.#leases = this.reserve(NOBODY, 0);
  }

  /** The bytes of all lasting things and calls. */
  get bytes(): number {
    this.#countLeases();
    return this.used + this.#callBytes;
  }

  override seize(party: Party, amount: number): Reservation | null {
    if (party.kind === "cluster") {
      return this.reserve(party, amount);
    }
    this.#countLeases();
    // Nobody is evicted for memory that calls are about to return.
    const withCallsBytes = Math.min(this.used + amount, this.options.capacity) + this.#callBytes;
    const reservation = withCallsBytes <= this.bytesMax ? super.seize(party, amount) : null;
    if (reservation === null) {
      this.#noteRefusal(party);
    }
    return reservation;
  }

  /** Returns null if there is no room for another connection. */
  openConnection(): ConnectionCharge | null {
    let price: number = CLIENT_PRICES.connection;
    if (!this.#admitsConnection(price)) {
      return null;
    }
    const reservation = this.reserve(NOBODY, price);
    return {
      isLate: this.used + CLIENT_PRICES.tlsConnection.whole > this.options.capacity,
      secure: () => {
        if (!this.#admitsConnection(this.#tlsBytes - price)) {
          return false;
        }
        price = this.#tlsBytes;
        reservation.resize(price);
        return true;
      },
      hold: (bytes) => {
        reservation.resize(price + bytes);
        return this.used <= this.bytesMax;
      },
      release: () => reservation.release(),
    };
  }

  /** A stream also begins as a call, because its user is not known yet. */
  hasRoomForCall(kind: CallPrice["kind"], bytes: number): boolean {
    const besideBytes = kind === "renewal" ? 0 : OF_RESERVE.besideCalls * this.#reserveBytes;
    return bytes + besideBytes <= this.#freeForCalls();
  }

  /** Counts the bytes of a call, or releases them if they are negative. */
  addCall(bytes: number): void {
    this.#callBytes += bytes;
  }

  /**
   * Counts bytes of `addCall` against the share of a user or the guests too, or releases them.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if the party has used up its share.
   */
  shareCall(party: Party, bytes: number): void {
    const held = this.#callBytesOfUsers.get(party.id) ?? 0;
    if (bytes > 0 && held > 0) {
      const free = this.#freeForCalls() + bytes;
      if (bytes > roomInShare(party, { held, free, capacity: this.bytesMax })) {
        throw this.refusal("call", party);
      }
    }
    if (held + bytes === 0) {
      this.#callBytesOfUsers.delete(party.id);
    } else {
      this.#callBytesOfUsers.set(party.id, held + bytes);
    }
  }

  /** Takes memory from the reserve for a stream of lease renewals, or returns null. */
  takeForRenewals(party: Party, bytes: number): Reservation | null {
    return this.#fits(bytes, OF_RESERVE.renewals) ? this.reserve(party, bytes) : null;
  }

  /** Like `seize`, for a client that has not logged in and so must not evict anybody. */
  takeUnused(party: Party, bytes: number): Reservation | null {
    return this.#fits(bytes, 0) ? this.takeNow(party, bytes) : null;
  }

  /** A stream fails with UNAVAILABLE, after which clients open it again at another member. */
  refusal(kind: CallPrice["kind"], party: Party = NOBODY): RpcError {
    this.#noteRefusal(party);
    const whose = isLimited(party) ? ` for ${party.name}` : "";
    const details = `${whose} (${this.bytes} of ${this.bytesMax} bytes are in use)`;
    const sentence = `no more of this member's memory for clients is left${details}`;
    const [code, advice] =
      kind === "call" || kind === "waiter"
        ? [RPC_CODE.RESOURCE_EXHAUSTED, "make fewer calls at once"]
        : [RPC_CODE.UNAVAILABLE, "continue at another member"];
    return new RpcError(code, `${sentence}: ${advice}`, { trailers: this.#dependencies.trailers });
  }

  #freeForCalls(): number {
    const promisedBytes = (1 - OF_RESERVE.renewals) * this.#reserveBytes;
    return Math.max(this.bytesMax - this.used, promisedBytes) - this.#callBytes;
  }

  #fits(bytes: number, partOfReserve: number): boolean {
    const lastingMax = this.options.capacity + partOfReserve * this.#reserveBytes;
    return this.bytes + bytes <= this.bytesMax && this.used + bytes <= lastingMax;
  }

  #admitsConnection(bytes: number): boolean {
    const fits = this.#fits(bytes, OF_RESERVE.connections);
    if (!fits) {
      this.#noteRefusal(NOBODY);
    }
    return fits;
  }

  /**
   * A member cannot refuse the leases that other members grant. So they take room before any
   * newcomer, but never the reserve. The rest of them fits into what the heap keeps for commands.
   */
  #countLeases(): void {
    const freeBytes = Math.max(0, this.options.capacity - this.used);
    const bytes = this.#dependencies.leaseCount() * CLIENT_PRICES.lease;
    this.#leases.resize(Math.min(bytes, this.#leases.amount + freeBytes));
  }

  #noteRefusal(party: Party): void {
    const { fairness, logger } = this.#dependencies;
    fairness.report(this.options.name, { kind: "queueFull", party });
    const nowMs = fairness.clock.now();
    if (nowMs >= this.#nextLogAtMs) {
      this.#nextLogAtMs = nowMs + LOG_INTERVAL_MS;
      logger.warn("a client was refused: the memory for clients, or its share of it, is used up", {
        client: party.name,
        usedBytes: this.bytes,
        bytesMax: this.bytesMax,
        advice: "raise the member's memory limit, or spread the clients over more members",
      });
    }
  }
}

/** What one call or stream holds of the memory for clients. */
export class CallCharge {
  readonly #memory: ClientMemory;
  readonly #kind: CallPrice["kind"];
  /** The bytes that count as a call's. They are 0 once they last, or have been released. */
  #bytes: number;
  #user: Party | null = null;
  #lasting: Reservation | null = null;

  constructor(memory: ClientMemory, kind: CallPrice["kind"], bytes: number) {
    this.#memory = memory;
    this.#kind = kind;
    this.#bytes = bytes;
    memory.addCall(bytes);
  }

  /**
   * Puts the call on a party's account. The renewals of an exempt call may use the reserve, and are
   * never evicted.
   *
   * @throws RpcError if the party has used up its share, or nothing is left for streams.
   */
  assign(party: Party, isExempt: boolean): void {
    const memory = this.#memory;
    if (this.#kind !== "call") {
      const isSpared = this.#kind === "renewal" && (isExempt || !isLimited(party));
      this.#last(party, (bytes) => {
        const spared = isSpared ? memory.takeForRenewals(party, bytes) : null;
        const take = party.kind === "guests" ? "takeUnused" : "seize";
        return spared ?? memory[take](party, bytes);
      });
    } else if (this.#user === null && isLimited(party) && this.#bytes > 0) {
      memory.shareCall(party, this.#bytes);
      this.#user = party;
    }
  }

  /** Keeps a stream that belongs to no user. @throws RpcError if nothing is left for streams. */
  keepWithoutUser(): void {
    this.#last(NOBODY, (bytes) => this.#memory.takeUnused(NOBODY, bytes));
  }

  get isLasting(): boolean {
    return this.#lasting !== null;
  }

  setEvictable(evict: Evict): void {
    this.#lasting?.setEvictable(evict);
  }

  /** Calling it again has no effect. */
  release(): void {
    this.#lasting?.release();
    this.#memory.addCall(-this.#bytes);
    if (this.#user !== null) {
      this.#memory.shareCall(this.#user, -this.#bytes);
    }
    this.#bytes = 0;
  }

  #last(party: Party, take: (bytes: number) => Reservation | null): void {
    const bytes = this.#bytes;
    if (bytes > 0) {
      this.release();
      this.#lasting = take(bytes);
      if (this.#lasting === null) {
        throw this.#memory.refusal(this.#kind, party);
      }
    }
  }
}
