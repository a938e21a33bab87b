import type { FairBudget } from "../../fairness/fair-budget.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { isLimited, type Party } from "../../fairness/party.ts";
import { CLIENT_PRICES } from "../../grpc/client-prices.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { KeyRange } from "../../utils/range-tree.ts";

const PREPAID_BYTES: number = CLIENT_PRICES.watch + 512;
const TOO_MANY_WATCHES = "etcdserver: too many watches for the memory of this node";

/** Ends a stream or call whose memory another party needs. */
type Evict = (error: RpcError) => void;

/**
 * Pays for watches from the memory for clients. Its errors have the code
 * UNAVAILABLE, which makes etcd's clients resume their watches at another member.
 */
export class WatchMemory {
  /** Calls that wait for a lock or an election are charged to this budget too. */
  readonly budget: FairBudget;

  constructor(budget: FairBudget) {
    this.budget = budget;
  }

  /** Opens the account for the watches of a stream. The server has paid for the stream itself. */
  openStream(party: Party, evict: Evict): WatchAccount {
    return new WatchAccount(this.budget, this.budget.reserve(party, 0), evict);
  }

  /**
   * Opens the account of a call that watches `ranges`, or returns null if there is no memory. An
   * observer does that after each event, so its stream has paid for a short key in advance.
   */
  openCall(party: Party, ranges: readonly KeyRange[], evict: Evict): WatchAccount | null {
    const bytes = ranges.reduce((sum, range) => sum + watchBytes(range), -PREPAID_BYTES);
    const reservation = bytes > 0 ? this.budget.seize(party, bytes) : this.budget.reserve(party, 0);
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
      return refusal(this.#budget, party);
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

function refusal(budget: FairBudget, party: Party): string {
  const share = isLimited(party)
    ? ` (the share of ${party.name} is used up at ${budget.heldBy(party)} of ${budget.options.capacity} bytes)`
    : "";
  return `${TOO_MANY_WATCHES}${share}: cancel some, or use another member`;
}

function watchBytes({ start, end }: KeyRange): number {
  return CLIENT_PRICES.watch + start.length + end.length;
}
