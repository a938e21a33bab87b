import { assert } from "../../../utils/assert.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import type { KeyBounds } from "../rows/key-bounds.ts";
import type { LocatedRecord } from "../rows/records-at.ts";

/**
 * A key that a batch has written, with its new record. The record is null if the key was deleted.
 */
interface WrittenKey {
  readonly keyString: string;
  readonly record: Uint8Array | null;
}

/**
 * What a batch of commands had written for a key, saved for undoing a transaction. `record` and
 * `moved` (the change in the number of rows) are undefined if the batch had not changed them.
 */
interface WrittenState {
  readonly keyString: string;
  readonly record: Uint8Array | null | undefined;
  readonly moved: number | undefined;
}

/**
 * The new record of each key that a batch has changed, before the batch is written. Keys are byte
 * strings; a null record means that the key was deleted.
 */
export class WrittenRecords {
  readonly #records = new Map<string, Uint8Array | null>();
  /**
   * For each key, how this batch of commands has changed its number of rows: 1 if it created the
   * key, -1 if it deleted it, and otherwise 0 or no entry.
   */
  readonly #moved = new Map<string, number>();
  /**
   * The undo log of the open transaction: for each of its writes, what this batch of commands held
   * for that key before. It is null outside a transaction.
   */
  #before: WrittenState[] | null = null;

  entries(): Iterable<readonly [string, Uint8Array | null]> {
    return this.#records;
  }

  /**
   * Returns the key's new record: null if this batch of commands deleted the key, undefined if it
   * has not changed it.
   */
  get(keyString: string): Uint8Array | null | undefined {
    return this.#records.get(keyString);
  }

  /**
   * Returns, for each key, whether this batch of commands has added its row (1), removed it (-1),
   * or neither (0).
   */
  moved(): Iterable<readonly [string, number]> {
    return this.#moved;
  }

  /**
   * Returns the total change in the number of rows within `bounds` that this batch of commands has
   * caused.
   */
  movedWithin(bounds: KeyBounds): number {
    const start = toByteString(bounds.start);
    const end = bounds.end === null ? null : toByteString(bounds.end);
    let total = 0;
    for (const [keyString, by] of this.#moved) {
      total += keyString >= start && (end === null || keyString < end) ? by : 0;
    }
    return total;
  }

  /**
   * Sets the new record of a key, or null to delete it. `hadRow` says whether the key had a row
   * before; the row of a key that was deleted with its range does not count.
   */
  set(keyString: string, record: Uint8Array | null, hadRow: boolean): void {
    this.#before?.push({
      keyString,
      record: this.#records.get(keyString),
      moved: this.#moved.get(keyString),
    });
    this.#records.set(keyString, record);
    const by = Number(record !== null) - Number(hadRow);
    if (by !== 0) {
      this.#moved.set(keyString, (this.#moved.get(keyString) ?? 0) + by);
    }
  }

  /**
   * Starts an undo log for a transaction, so that its writes can be taken back if it is refused.
   */
  begin(): void {
    assert(this.#before === null, "one transaction at a time");
    this.#before = [];
  }

  keep(): void {
    this.#before = null;
  }

  takeBack(): void {
    for (const { keyString, record, moved } of this.#before?.reverse() ?? []) {
      restore(this.#records, { keyString, value: record });
      restore(this.#moved, { keyString, value: moved });
    }
    this.#before = null;
  }

  /**
   * Merges the records that this batch of commands has written into `stored`, which must be the
   * stored records within `bounds` in key order.
   */
  *merged(
    stored: Iterable<readonly LocatedRecord[]>,
    bounds: KeyBounds,
  ): Generator<readonly LocatedRecord[], void, void> {
    const written = this.#within(bounds);
    let at = 0;
    for (const page of stored) {
      if (at >= written.length) {
        yield page;
        continue;
      }
      const merged: LocatedRecord[] = [];
      for (const located of page) {
        const keyString = toByteString(located.key);
        let next = written[at];
        while (next !== undefined && next.keyString < keyString) {
          pushWritten(merged, next);
          at += 1;
          next = written[at];
        }
        if (next?.keyString === keyString) {
          pushWritten(merged, next);
          at += 1;
        } else {
          merged.push(located);
        }
      }
      yield merged;
    }
    const rest: LocatedRecord[] = [];
    for (const row of written.slice(at)) {
      pushWritten(rest, row);
    }
    yield rest;
  }

  /** Returns the written keys within `bounds` in key order, including deleted keys. */
  #within(bounds: KeyBounds): readonly WrittenKey[] {
    const start = toByteString(bounds.start);
    const end = bounds.end === null ? null : toByteString(bounds.end);
    const written: WrittenKey[] = [];
    for (const [keyString, record] of this.#records) {
      if (keyString >= start && (end === null || keyString < end)) {
        written.push({ keyString, record });
      }
    }
    return written.sort((left, right) => (left.keyString < right.keyString ? -1 : 1));
  }
}

function restore<Value>(
  map: Map<string, Value>,
  { keyString, value }: { readonly keyString: string; readonly value: Value | undefined },
): void {
  if (value === undefined) {
    map.delete(keyString);
  } else {
    map.set(keyString, value);
  }
}

function pushWritten(rows: LocatedRecord[], { keyString, record }: WrittenKey): void {
  if (record !== null) {
    rows.push({ key: fromByteString(keyString), record });
  }
}
