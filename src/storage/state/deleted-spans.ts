import { Buffer } from "node:buffer";
import type { KeyValueWrite } from "../../model/key-value.ts";

/**
 * One in this many deleted keys is kept as a sample. The number is a prime, so that commands which
 * delete from several tables in turn leave samples in all of them.
 */
export const DELETIONS_PER_SPAN = 4093;
/** These limits bound the memory. The start of a long key divides the keys just as well. */
const SAMPLES_MAX = 2048;
const KEY_BYTES_MAX = 1024;
/**
 * A span that still has rows may lose them later, as when keys are deleted in random order. It is
 * due again after a wait that doubles each time, so that each span costs a limited amount of work.
 */
const WAIT_MS_FIRST = 2000;
const WAIT_MS_MAX = 3_600_000;

export interface DeletedSpan {
  readonly start: Uint8Array;
  /** The span ends before this key. */
  readonly end: Uint8Array;
}

interface Sample {
  readonly key: Uint8Array;
  /** Says how many samples were taken before this one. */
  readonly number: number;
  /** Says when the span from this sample to the next one is due, or is Infinity for never. */
  dueAtMs: number;
  waitMs: number;
}

/**
 * Knows roughly where rows were deleted. Two neighbouring samples of the deleted keys enclose a
 * span with about DELETIONS_PER_SPAN tombstones, in whichever order the keys were deleted. So
 * reading one span takes only milliseconds.
 */
export class DeletedSpans {
  /** The samples in key order. */
  readonly #samples: Sample[] = [];
  #deletions = 0;
  /** No span is due before this time. */
  #dueAtMs = Infinity;

  /** Takes note of the deletions among these writes. */
  wrote(writes: readonly KeyValueWrite[]): void {
    for (const { op, key } of writes) {
      if (op === "delete") {
        this.#deletions += 1;
        if (this.#deletions % DELETIONS_PER_SPAN === 0) {
          this.#add(Buffer.from(key.subarray(0, KEY_BYTES_MAX)));
        }
      }
    }
  }

  /**
   * Passes one span that is due to `examine`, which returns true if it has finished with that span.
   * Returns false if none is due.
   */
  examineNext(nowMs: number, examine: (span: DeletedSpan) => boolean): boolean {
    if (nowMs < this.#dueAtMs) {
      return false;
    }
    let dueAtMs = Infinity;
    for (const [at, sample] of this.#samples.entries()) {
      const next = this.#samples[at + 1];
      if (next === undefined) {
        break;
      }
      if (sample.dueAtMs <= nowMs) {
        const isFinished = examine({ start: sample.key, end: next.key });
        sample.dueAtMs =
          isFinished || sample.waitMs > WAIT_MS_MAX ? Infinity : nowMs + sample.waitMs;
        sample.waitMs *= 2;
        return true;
      }
      dueAtMs = Math.min(dueAtMs, sample.dueAtMs);
    }
    this.#dueAtMs = dueAtMs;
    return false;
  }

  #add(key: Uint8Array): void {
    const samples = this.#samples;
    const at = samples.findLastIndex((sample) => Buffer.compare(sample.key, key) < 0) + 1;
    const after = samples[at];
    const isKnown = after !== undefined && Buffer.compare(after.key, key) === 0;
    const fresh = { dueAtMs: 0, waitMs: WAIT_MS_FIRST };
    const number = this.#deletions / DELETIONS_PER_SPAN;
    samples.splice(at, isKnown ? 1 : 0, { key, number, ...fresh });
    // The new sample ends the span before it, so that one has changed too.
    Object.assign(samples[at - 1] ?? {}, fresh);
    this.#dueAtMs = 0;
    const expired = samples.findIndex((sample) => sample.number <= number - SAMPLES_MAX);
    if (expired >= 0) {
      samples.splice(expired, 1);
    }
  }
}
