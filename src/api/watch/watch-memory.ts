import { FairBudget, type FairBudgetDependencies } from "../../fairness/fair-budget.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { isLimited, type Party } from "../../fairness/party.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { KeyRange } from "../../utils/range-tree.ts";

/**
 * The approximate heap memory of one watch, not counting its key range, and of one watch stream.
 */
const WATCH_OVERHEAD_BYTES = 1024;
const STREAM_OVERHEAD_BYTES = 10 * 1024;

const TOO_MANY_WATCHES = "etcdserver: too many watches for the memory of this node";

/** Ends a stream or call whose memory another party needs. */
type Evict = (error: RpcError) => void;

/**
 * Shares the memory for watches and their streams among parties. Its errors have the code
 * UNAVAILABLE, which makes etcd's clients resume their watches at another member.
 */
export class WatchMemory {
  /** Calls that wait for a lock or an election are charged to this budget too. */
  readonly budget: FairBudget;

  constructor({ bytesMax }: { readonly bytesMax: number }, dependencies: FairBudgetDependencies) {
    this.budget = new FairBudget(
      { name: "memory for watches", unit: "bytes", capacity: Math.floor(bytesMax) },
      dependencies,
    );
  }

  /**
   * Opens the account of a watch stream.
   *
   * @throws RpcError UNAVAILABLE if the party gets no memory for the stream.
   */
  openStream(party: Party, evict: Evict): WatchAccount {
    const reservation = this.budget.seize(party, STREAM_OVERHEAD_BYTES);
    if (reservation === null) {
      const advice = party.kind === "guests" ? "log in" : "use another member";
      throw new RpcError(RPC_CODE.UNAVAILABLE, refusal(this.budget, party, advice));
    }
    return new WatchAccount(this.budget, reservation, evict);
  }

  /** Opens the account of a call that watches `ranges`, or returns null if there is no memory. */
  openCall(party: Party, ranges: readonly KeyRange[], evict: Evict): WatchAccount | null {
    const bytes = ranges.reduce((sum, range) => sum + watchBytes(range), 0);
    const reservation = this.budget.seize(party, bytes);
    return reservation === null ? null : new WatchAccount(this.budget, reservation, evict);
  }
}

/**
 * The memory of one stream or call and of all its watches. It is evicted as a whole, because
 * clients resume a stream that has failed, but not a single watch that was canceled.
 */
export class WatchAccount implements Disposable {
  readonly #budget: FairBudget;
  readonly #reservation: Reservation;

  constructor(budget: FairBudget, reservation: Reservation, evict: Evict) {
    this.#budget = budget;
    this.#reservation = reservation;
    reservation.setEvictable((sentence) => {
      const message = `etcdserver: ${sentence}: use fewer watches, or another member`;
      evict(new RpcError(RPC_CODE.UNAVAILABLE, message));
    });
  }

  /** Takes the memory for one more watch and returns null, or returns why there is none. */
  reserve(range: KeyRange): string | null {
    const { party } = this.#reservation;
    const bytes = watchBytes(range);
    const seized = this.#budget.seize(party, bytes);
    if (seized === null) {
      return refusal(this.#budget, party, "cancel some, or use another member");
    }
    seized.release();
    this.#reservation.resize(this.#reservation.amount + bytes);
    return null;
  }

  free(range: KeyRange): void {
    this.#reservation.resize(this.#reservation.amount - watchBytes(range));
  }

  [Symbol.dispose](): void {
    this.#reservation.release();
  }
}

function refusal(budget: FairBudget, party: Party, advice: string): string {
  const share = isLimited(party)
    ? ` (the share of ${party.name} is used up at ${budget.heldBy(party)} of ${budget.options.capacity} bytes)`
    : "";
  return `${TOO_MANY_WATCHES}${share}: ${advice}`;
}

function watchBytes({ start, end }: KeyRange): number {
  return WATCH_OVERHEAD_BYTES + start.length + end.length;
}
