/**
 * A store has its records in the order of their keys, and etcd's file in the order of their
 * revisions. Looking up each record would read the disk at random, so the records are read in key
 * order and sorted in temporary files. A sorted row has an event's position and key as its key, and
 * the stored record as its value, which is empty for a deletion.
 */
import { Buffer } from "node:buffer";
import { changeKey, decodeChange } from "../../state-machine/kv/rows/change-rows.ts";
import { ALL_KEYS } from "../../state-machine/kv/rows/key-bounds.ts";
import { TABLE_CHANGES, UINT32_BYTES, UINT64_BYTES } from "../../state-machine/kv/rows/layout.ts";
import { scanPages } from "../../state-machine/kv/rows/pages.ts";
import { wholeRecord } from "../../state-machine/kv/rows/record-rows.ts";
import { type PastRecords, recordAt, recordsAt } from "../../state-machine/kv/rows/records-at.ts";
import { decodeHead, decodeRecord } from "../../state-machine/kv/rows/stored-record.ts";
import type { PastEvent } from "../../state-machine/kv/snapshots/imported-history.ts";
import type { KeyValueWrite } from "../../model/key-value.ts";
import { readUint32, readUint64 } from "../../utils/bytes.ts";
import { SortedRows, type SortedRowsOptions } from "../sorted-rows.ts";

/** A position is encoded as by `changeKey`: a table, the revision, and the number within it. */
const SUB_AT = 1 + UINT64_BYTES;
const POSITION_BYTES = SUB_AT + UINT32_BYTES;
const EMPTY = new Uint8Array(0);

/** The compacted records of a store that can still be read, and every change after them. */
export class ExportedHistory implements Disposable {
  readonly #options: SortedRowsOptions;
  readonly #events: SortedRows;
  #compactedRevision = -1;

  constructor(options: SortedRowsOptions) {
    this.#options = options;
    this.#events = new SortedRows(options);
  }

  /** Copies the history of a store. `compactedRevision` is -1 if there was no compaction. */
  async read(past: PastRecords, compactedRevision: number): Promise<void> {
    this.#compactedRevision = compactedRevision;
    if (compactedRevision >= 0) {
      await this.#readCompacted(past);
    }
    await this.#readChanges(past);
  }

  /** Yields the events in the order of their revisions. The store need not be open any more. */
  *events(): Generator<PastEvent, void, void> {
    let before: PastEvent | null = null;
    for (const { key, value } of this.#events.sorted()) {
      const revision = readUint64(key, 1);
      // Compacted records do not always have their original number, so they get new ones.
      const next: number = before?.revision === revision ? before.sub + 1 : 0;
      before = {
        revision,
        sub: revision > this.#compactedRevision ? readUint32(key, SUB_AT) : next,
        key: key.subarray(POSITION_BYTES),
        record: value.length === 0 ? null : decodeRecord(value),
      };
      yield before;
    }
  }

  [Symbol.dispose](): void {
    this.#events[Symbol.dispose]();
  }

  async #readCompacted(past: PastRecords): Promise<void> {
    for (const page of recordsAt(past, { bounds: ALL_KEYS, revision: this.#compactedRevision })) {
      await this.#events.write(
        page.map((found) => {
          const position = changeKey({ revision: decodeHead(found.record).modRevision, sub: 0 });
          return putRow([position, found.key], wholeRecord(past.view, found));
        }),
      );
    }
  }

  /** The changes have no records, so they are sorted by key before their records are looked up. */
  async #readChanges(past: PastRecords): Promise<void> {
    using byKey = new SortedRows(this.#options);
    const start = changeKey({ revision: this.#compactedRevision + 1, sub: 0 });
    for (const page of scanPages(past.view, { start, end: Uint8Array.of(TABLE_CHANGES + 1) })) {
      await byKey.write(page.map((row) => putRow([decodeChange(row).key, row.key], EMPTY)));
    }
    for (const row of byKey.sorted()) {
      const key = row.key.subarray(0, -POSITION_BYTES);
      const position = row.key.subarray(-POSITION_BYTES);
      const record = recordAt(past, { key, revision: readUint64(position, 1) });
      await this.#events.write([putRow([position, key], record ?? EMPTY)]);
    }
  }
}

function putRow(keyParts: readonly Uint8Array[], value: Uint8Array): KeyValueWrite {
  return { op: "put", key: Buffer.concat(keyParts), value };
}
