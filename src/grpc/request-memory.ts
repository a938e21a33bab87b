import { FairBudget, type FairBudgetDependencies } from "../fairness/fair-budget.ts";
import type { Reservation } from "../fairness/reservations.ts";
import type { Party } from "../fairness/party.ts";
import { CallCharge, type ClientMemory } from "./client-memory.ts";
import { type CallPrice, CLIENT_PRICES } from "./client-prices.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";

/** Each call counts for this besides its headers and its messages, so that none is free. */
export const CALL_BYTES = 2048;
/**
 * An open stream may always grow to this size, so that a user who has reached its share can still
 * renew leases and cancel watches.
 */
const SMALL_CALL_BYTES = 64 * 1024;

/**
 * A request that has only partly arrived, so that nobody can work on it yet. `older` and
 * `newer` link it into RequestMemory's list, which saves allocating a list node.
 */
export interface Arriving {
  older: Arriving | null;
  newer: Arriving | null;
  /** Fails this incomplete request, and frees its memory at once. */
  giveUp(error: RpcError): void;
}

interface Shares {
  readonly budget: FairBudget;
  readonly fairness: FairBudgetDependencies;
}

/**
 * The memory budget that all requests on one listening port share. A request counts from its first
 * byte until it is answered. When the budget is used up, the oldest incomplete requests are
 * evicted. Complete requests free their memory by themselves, but a client that never finishes its
 * requests could lock others out indefinitely. A call also counts against its user's share, as soon
 * as the user is known.
 */
export class RequestMemory {
  readonly #bytesMax: number;
  #bytes = 0;
  #oldest: Arriving | null = null;
  #newest: Arriving | null = null;
  /** What users and guests hold of the memory, or null on a port without users. */
  readonly #shares: Shares | null;
  readonly #clients: ClientMemory | undefined;

  constructor(
    options: { readonly bytesMax: number },
    sharing?: {
      readonly name: string;
      readonly fairness: FairBudgetDependencies;
      readonly clients?: ClientMemory | undefined;
    },
  ) {
    this.#clients = sharing?.clients;
    this.#bytesMax = options.bytesMax;
    this.#shares =
      sharing === undefined
        ? null
        : {
            budget: new FairBudget(
              { name: sharing.name, unit: "bytes", capacity: options.bytesMax },
              sharing.fairness,
            ),
            fairness: sharing.fairness,
          };
  }

  get bytesMax(): number {
    return this.#bytesMax;
  }

  /** The number of bytes that are reserved now. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Pays for the objects of a new call from the memory for clients. If that is used up, incomplete
   * requests give way here too. Returns null on a port that is not for clients.
   *
   * @throws RpcError if there is no room for the call.
   */
  admit(kind: CallPrice["kind"], bytes: number): CallCharge | null {
    const clients = this.#clients;
    if (clients === undefined) {
      return null;
    }
    // An evicted call may return its memory only a moment later, so its price is taken as free.
    for (
      let freedBytes = 0;
      freedBytes < bytes && !clients.hasRoomForCall(kind, bytes);
      freedBytes += CLIENT_PRICES.call
    ) {
      const oldest = this.#oldest;
      if (oldest === null) {
        throw clients.refusal(kind);
      }
      this.leave(oldest);
      oldest.giveUp(clients.refusal("call"));
    }
    return new CallCharge(clients, kind, bytes);
  }

  /**
   * Reserves `bytes` of memory, or releases memory if the number is negative.
   *
   * @param by The request that needs the memory. It is never evicted to make room for itself.
   * @throws RpcError RESOURCE_EXHAUSTED if too little is left. Nothing is reserved in that case.
   */
  take(bytes: number, by: Arriving | null = null): void {
    if (bytes > 0) {
      this.#makeRoom(bytes, by);
    }
    this.#bytes += bytes;
  }

  /**
   * Counts bytes that are already reserved against a party's share. A user may evict the streams of
   * one who holds more. Returns null on a port without users.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if the party has used up its share.
   */
  share(party: Party, bytes: number): Reservation | null {
    if (this.#shares === null) {
      return null;
    }
    const { budget } = this.#shares;
    const reservation =
      party.kind === "guests" ? budget.takeNow(party, bytes) : budget.seize(party, bytes);
    if (reservation === null) {
      this.#refuse(party, this.#shares);
    }
    return reservation;
  }

  /** @throws RpcError RESOURCE_EXHAUSTED if a large message does not fit into the party's share. */
  resizeShare(reservation: Reservation, bytes: number): void {
    if (this.#shares !== null && bytes > Math.max(reservation.amount, SMALL_CALL_BYTES)) {
      const { budget } = this.#shares;
      const isOnlyCall =
        budget.heldBy(reservation.party) === reservation.amount &&
        reservation.party.kind === "user";
      if (!isOnlyCall && bytes - reservation.amount > budget.roomFor(reservation.party)) {
        this.#refuse(reservation.party, this.#shares);
      }
    }
    reservation.resize(bytes);
  }

  #refuse(party: Party, { budget, fairness }: Shares): never {
    const { name, capacity } = budget.options;
    fairness.report(name, { kind: "queueFull", party });
    throw new RpcError(
      RPC_CODE.RESOURCE_EXHAUSTED,
      `no more of this member's ${name} is left for ${party.name} (${budget.heldBy(party)} of ${capacity} bytes already): make fewer calls at once`,
    );
  }

  #makeRoom(bytes: number, by: Arriving | null): void {
    while (this.#bytes + bytes > this.#bytesMax) {
      const oldest = this.#oldest;
      if (oldest === null || oldest === by || bytes > this.#bytesMax) {
        throw this.#exhausted();
      }
      this.leave(oldest);
      oldest.giveUp(this.#exhausted());
    }
  }

  /** Adds an incomplete request to the list of those that can be evicted. */
  enter(request: Arriving): void {
    request.older = this.#newest;
    if (this.#newest === null) {
      this.#oldest = request;
    } else {
      this.#newest.newer = request;
    }
    this.#newest = request;
  }

  /**
   * Removes a request that is complete or has ended from the list of incomplete requests, which can
   * be evicted when memory runs out. It does nothing if the request is not in that list.
   */
  leave(request: Arriving): void {
    const { older, newer } = request;
    if (older !== null) {
      older.newer = newer;
    } else if (this.#oldest === request) {
      this.#oldest = newer;
    } else {
      return;
    }
    if (newer === null) {
      this.#newest = older;
    } else {
      newer.older = older;
    }
    request.older = null;
    request.newer = null;
  }

  #exhausted(): RpcError {
    return new RpcError(
      RPC_CODE.RESOURCE_EXHAUSTED,
      `the requests of all clients take more than ${this.#bytesMax} bytes: try again later`,
    );
  }
}
