import type { TightestVolume } from "./cluster-space.ts";
import { COPIES } from "./volume-space.ts";

/**
 * A nearly full volume still accepts proposals of up to this size, at a limited rate. The reason is
 * that a kube-apiserver starts each compaction by comparing and writing a key of its own, in about
 * 120 bytes, and must be able to do so in order to free space. The Kubernetes objects that it
 * stores are larger than this limit.
 */
export const SMALL_BYTES_MAX = 256;

/**
 * A nearly full volume accepts small writes only up to a byte budget, and charges this much to that
 * budget for each. It is the size of the largest small write, multiplied by the number of times
 * that its data may be on disk at once.
 */
const COUNTED_BYTES: number = COPIES * SMALL_BYTES_MAX;
/**
 * The share of a nearly full volume's margin (its reserve of free space) that the small writes of
 * all members together may use before space must be freed.
 */
const ALLOWANCE_SHARE = 1 / 16;
/**
 * The byte budget for small writes on a nearly full volume is refilled while at least this share of
 * the volume's margin (its reserve of free space) is free.
 */
const RENEW_SHARE = 3 / 4;
/**
 * A nearly full volume still accepts a limited budget of small writes, and releases what is left of
 * that budget gradually over this time. It is the interval between a kube-apiserver's compactions,
 * each of which starts with a small write. So other clients can delay that write, but cannot use up
 * the budget before it comes.
 */
const SPREAD_MS = 5 * 60 * 1000;
/**
 * The share of the byte budget for small writes on a nearly full volume that may be used in one
 * burst after an idle period.
 */
const BURST_SHARE = 1 / 16;
const WAITING_MAX = 256;
/**
 * The most small writes of one client that may wait, so that one client cannot take all queue
 * slots.
 */
const WAITING_PER_CLIENT_MAX = 8;
/**
 * The most clients for which the order of their last small writes is remembered, to serve them
 * round-robin on a nearly full volume. A forgotten client counts as new.
 */
const CLIENTS_MAX = 1024;

/** A small write that waits to be accepted on a nearly full volume. */
export interface SmallWrite {
  readonly client: string;
}

/**
 * Accepts small writes at a limited rate while a volume is nearly full. Clients are served
 * round-robin: the one whose last write is longest ago goes first. The total size of these writes
 * is limited too, until space is freed, so that enough remains for deletions and compactions.
 */
export class SmallWrites {
  #leftBytes = Infinity;
  #readyBytes = Infinity;
  #countedAtMs = -Infinity;
  #sequence = 0;
  /**
   * For each client, the sequence number of its last small write that was accepted on a nearly full
   * volume, with the oldest first. It is used to serve the clients round-robin.
   */
  readonly #lastSequences = new Map<string, number>();
  readonly #waiting = new Set<SmallWrite>();

  /**
   * Adds a write to the queue. Returns false if too many writes wait already, in total or from its
   * client.
   */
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

  /**
   * Decides whether a queued small write may be proposed now on a nearly full volume. Returns true
   * if the write's client is next and the rate limit allows it. The write is then
   * deducted from the byte budget for small writes, and the caller must propose it.
   */
  take(write: SmallWrite, volume: TightestVolume, { nowMs }: { readonly nowMs: number }): boolean {
    this.#renew(volume, nowMs);
    if (this.#readyBytes < COUNTED_BYTES || !this.#isNext(write)) {
      return false;
    }
    this.#readyBytes -= COUNTED_BYTES;
    this.#leftBytes -= COUNTED_BYTES;
    this.#sequence += 1;
    this.#lastSequences.delete(write.client);
    this.#lastSequences.set(write.client, this.#sequence);
    const [oldest] = this.#lastSequences.keys();
    if (this.#lastSequences.size > CLIENTS_MAX && oldest !== undefined) {
      this.#lastSequences.delete(oldest);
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

  /**
   * Returns true if `write` belongs to the client whose last accepted write is longest ago. In a
   * tie, the write that entered the queue first wins.
   */
  #isNext(write: SmallWrite): boolean {
    const sequenceOf = ({ client }: SmallWrite): number => this.#lastSequences.get(client) ?? 0;
    let next: SmallWrite | null = null;
    for (const other of this.#waiting) {
      next = next === null || sequenceOf(other) < sequenceOf(next) ? other : next;
    }
    return next === write;
  }
}
