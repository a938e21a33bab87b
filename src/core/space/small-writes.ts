import type { TightestVolume } from "./cluster-space.ts";
import { COPIES } from "./volume-space.ts";

/**
 * The largest proposal that counts as small. A kube-apiserver compares and writes a key of its own
 * before each compaction, in about 120 bytes; the objects that it stores are larger.
 */
export const SMALL_BYTES_MAX = 256;

/** Each small write is counted as the largest one, with all its copies. */
const COUNTED_BYTES: number = COPIES * SMALL_BYTES_MAX;
/** Share of the margin that all members together may accept before space must be freed. */
const ALLOWANCE_SHARE = 1 / 16;
/** With this share of the margin free, there is enough to begin a new allowance. */
const RENEW_SHARE = 3 / 4;
/**
 * What is left of the allowance is spread over this time, as long as an apiserver waits from one
 * compaction to the next. So other clients can slow it down, but not use it up before its turn.
 */
const SPREAD_MS = 5 * 60 * 1000;
/** Share of the allowance that may be used at once after a pause. */
const BURST_SHARE = 1 / 16;
const WAITING_MAX = 256;
/** So that one client cannot take all places. */
const WAITING_PER_CLIENT_MAX = 8;
/** Clients whose turns are remembered. One that is forgotten counts as new. */
const CLIENTS_MAX = 1024;

/** A small write that waits for its turn. */
export interface SmallWrite {
  readonly client: string;
}

/**
 * Accepts small writes at a limited rate while a volume is nearly full, the client first that has
 * waited longest since its last one. What they use is limited, too, until space is freed, so they
 * leave enough for deletions and compactions.
 */
export class SmallWrites {
  #leftBytes = Infinity;
  #readyBytes = Infinity;
  #countedAtMs = -Infinity;
  #turn = 0;
  /** The last turn of each client, the oldest first. */
  readonly #turns = new Map<string, number>();
  readonly #waiting = new Set<SmallWrite>();

  /** False if too many wait already. */
  enter(write: SmallWrite): boolean {
    const own = [...this.#waiting].filter(({ client }) => client === write.client);
    if (this.#waiting.size >= WAITING_MAX || own.length >= WAITING_PER_CLIENT_MAX) {
      return false;
    }
    this.#waiting.add(write);
    return true;
  }

  leave(write: SmallWrite): void {
    this.#waiting.delete(write);
  }

  /** True if it is the turn of this write; it must then be proposed. */
  take(write: SmallWrite, volume: TightestVolume, { nowMs }: { readonly nowMs: number }): boolean {
    this.#renew(volume, nowMs);
    if (this.#readyBytes < COUNTED_BYTES || !this.#isNext(write)) {
      return false;
    }
    this.#readyBytes -= COUNTED_BYTES;
    this.#leftBytes -= COUNTED_BYTES;
    this.#turn += 1;
    this.#turns.delete(write.client);
    this.#turns.set(write.client, this.#turn);
    const [oldest] = this.#turns.keys();
    if (this.#turns.size > CLIENTS_MAX && oldest !== undefined) {
      this.#turns.delete(oldest);
    }
    return true;
  }

  #renew({ freeBytes, marginBytes, members }: TightestVolume, nowMs: number): void {
    const allowanceBytes = (marginBytes * ALLOWANCE_SHARE) / Math.max(1, members);
    this.#leftBytes =
      freeBytes >= marginBytes * RENEW_SHARE
        ? allowanceBytes
        : Math.min(this.#leftBytes, allowanceBytes);
    const passedMs = Math.max(0, nowMs - this.#countedAtMs);
    this.#countedAtMs = nowMs;
    this.#readyBytes = Math.min(
      this.#readyBytes + (this.#leftBytes * passedMs) / SPREAD_MS,
      Math.max(COUNTED_BYTES, allowanceBytes * BURST_SHARE),
      this.#leftBytes,
    );
  }

  /** Of several clients that have waited equally long, the one that asked first is next. */
  #isNext(write: SmallWrite): boolean {
    const turnOf = ({ client }: SmallWrite): number => this.#turns.get(client) ?? 0;
    let next: SmallWrite | null = null;
    for (const other of this.#waiting) {
      next = next === null || turnOf(other) < turnOf(next) ? other : next;
    }
    return next === write;
  }
}
