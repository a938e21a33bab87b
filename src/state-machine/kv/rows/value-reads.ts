import { Buffer } from "node:buffer";
import { type KeyValueView, readEnds, type RowEnd } from "../../../model/key-value.ts";
import { varintBytes } from "../../../utils/bytes.ts";
import { changeKey } from "./change-rows.ts";
import { corruptRow, historyKey, historyKeyAfter, RECORD_IN_CHANGE } from "./layout.ts";
import { PAGE_BYTES_MAX } from "./pages.ts";
import type { LocatedRecord } from "./record-rows.ts";
import { changeOf, decodeHead, isReference } from "./stored-record.ts";

// These functions serve clients. A reference has all of a record except its value, and the value is
// the end of the row that it points to, so the rest of that row need not be read. Commands, hashes
// and snapshots read the whole row instead (record-rows.ts), and never depend on cached places.

/** The head of a key's record, and the memory that is to receive the record's value. */
export interface WantedValue extends LocatedRecord {
  readonly target: Uint8Array;
}

/** Writes each value to its target. The view may postpone the reads of large values. */
export function readValues(view: KeyValueView, wanted: readonly WantedValue[]): void {
  const ends: RowEnd[] = [];
  for (const one of wanted) {
    const { record, target } = one;
    if (isReference(record)) {
      ends.push({ key: rowWithValue(view, one), target });
    } else {
      target.set(record.subarray(record.length - target.length));
    }
  }
  if (ends.length > 0 && !readEnds(view, ends)) {
    throw corruptRow("a record is missing from its change");
  }
}

/** Returns the key of the row that ends with the value of a reference. */
function rowWithValue(view: KeyValueView, { key, record }: LocatedRecord): Uint8Array {
  const position = changeOf(record);
  if (position !== null) {
    return changeKey(position);
  }
  const start = historyKey(key, decodeHead(record).modRevision + 1);
  const [row] = view.scan({ start, end: historyKeyAfter(key), limit: 1, areHeadsEnough: true });
  if (row === undefined) {
    throw corruptRow("a record is missing from the history");
  }
  return row.key;
}

/** Divides items into runs whose values together just reach the size of a page. */
export function* byPageBytes<Item>(
  items: readonly Item[],
  bytesOf: (item: Item) => number,
): Generator<readonly Item[], void, void> {
  let [start, bytes] = [0, 0];
  for (const [at, item] of items.entries()) {
    if (bytes >= PAGE_BYTES_MAX) {
      yield items.slice(start, at);
      [start, bytes] = [at, 0];
    }
    bytes += bytesOf(item);
  }
  yield items.slice(start);
}

export function valueBytesOf({ record }: LocatedRecord): number {
  return decodeHead(record).valueBytes;
}

/** Replaces the references among `rows` with whole records, which share one buffer. */
export function withValues(
  view: KeyValueView,
  rows: readonly LocatedRecord[],
): readonly LocatedRecord[] {
  const sizes = rows.map((row) => (isReference(row.record) ? valueBytesOf(row) : null));
  const memory = Buffer.allocUnsafe(
    rows.reduce((bytes, { record }, at) => bytes + record.length + (sizes[at] ?? 0), 0),
  );
  const wanted: WantedValue[] = [];
  let end = 0;
  const whole = rows.map((row, at) => {
    const { key, record } = row;
    const valueBytes = sizes[at] ?? null;
    if (valueBytes === null) {
      return row;
    }
    // The value overwrites the last field of the reference, which is the value's length.
    const start = end;
    memory.set(record, start);
    memory[start] = RECORD_IN_CHANGE;
    end += record.length - varintBytes(valueBytes) + valueBytes;
    wanted.push({ key, record, target: memory.subarray(end - valueBytes, end) });
    return { key, record: memory.subarray(start, end) };
  });
  readValues(view, wanted);
  return whole;
}
