import {
  type KeyValue,
  type KeyValueWrite,
  LARGE_VALUE_BYTES,
  splitPut,
} from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import type { StateStage } from "../../types.ts";
import { changeKey, changeRowValue, decodeChange } from "../rows/change-rows.ts";
import { decodeCompaction, NO_COMPACTION } from "../rows/compaction.ts";
import {
  COMPACTION_KEY,
  keyOfLatest,
  KV_ROW_FORMAT_FIRST,
  RECORD_IN_CHANGE,
  REVISION_KEY,
  TABLE_CHANGES,
  TABLE_HISTORY,
  TABLE_LATEST,
  TABLE_META,
} from "../rows/layout.ts";
import { decodeRecord, encodeRecord, referenceTo } from "../rows/stored-record.ts";
import { decodeRevision, encodeRevision, FIRST_REVISION } from "../rows/stored-state.ts";

/**
 * When a snapshot is received, a large record in the first release's row layout is moved to the
 * CHANGES table. That needs the sequence number of its put within the revision, which that layout
 * does not store. So it gets a number from this one upwards, which no real change has. Two
 * snapshots never assign numbers in the same revision, because the first moves all of its large
 * records.
 */
const FIRST_INVENTED_SUB: number = 2 ** 31;

type Put = Extract<KeyValueWrite, { readonly op: "put" }>;

/**
 * Wraps a `StateStage` (the destination of a snapshot's rows), and splits large values off their
 * rows, so that the store writes them to separate value files. Each split-off part (tail) is the
 * value of exactly one record. Once the row of the compaction has arrived, no row of the LATEST
 * table may be written twice.
 *
 * A row of LATEST is never split: counting keys would read its value, and the record cache would
 * copy it before its tail is read. If such a row has a large record, the record moves to a row of
 * CHANGES and leaves a reference, as on a member that applied the log. That is only possible once
 * compaction has removed the put's own change, because watches and that cleanup would otherwise
 * take the new row for a change.
 */
export class LargeValueStage implements StateStage {
  readonly #stage: StateStage;
  #revision = FIRST_REVISION;
  /**
   * The first revision of the received snapshot whose changes the cleanup after compaction may not
   * have removed yet. Only records from before it may be moved to the CHANGES table.
   */
  #unsweptRevision = NO_COMPACTION.next.revision;
  #nextSub = FIRST_INVENTED_SUB;

  constructor(stage: StateStage) {
    this.#stage = stage;
  }

  async write(writes: readonly KeyValueWrite[]): Promise<void> {
    const laidOut: KeyValueWrite[] = [];
    for (const write of writes) {
      if (write.op === "put" && write.key[0] === TABLE_META) {
        this.#noteMeta(write);
      }
      if (write.op === "put" && write.value.length > LARGE_VALUE_BYTES) {
        laidOut.push(...this.#layOut(write));
      } else {
        laidOut.push(write);
      }
    }
    await this.#stage.write(laidOut);
  }

  /**
   * Completes a received snapshot; call it after the last row. If any large record was moved to the
   * CHANGES table while it was received, this marks the store as using the newer row layout, which
   * stores each value only once.
   */
  async finish(): Promise<void> {
    if (this.#nextSub > FIRST_INVENTED_SUB) {
      const value = encodeRevision(this.#revision, RECORD_IN_CHANGE);
      await this.#stage.write([{ op: "put", key: REVISION_KEY, value }]);
    }
  }

  #noteMeta({ key, value }: KeyValue): void {
    if (compareBytes(key, REVISION_KEY) === 0) {
      this.#revision = decodeRevision(value);
    } else if (compareBytes(key, COMPACTION_KEY) === 0) {
      this.#unsweptRevision = decodeCompaction(value).next.revision;
    }
  }

  #layOut(row: Put): readonly KeyValueWrite[] {
    const isPlain = row.value[0] === KV_ROW_FORMAT_FIRST;
    switch (row.key[0]) {
      case TABLE_LATEST:
        return isPlain ? this.#moveToChange(row) : [row];
      case TABLE_HISTORY:
        return [isPlain ? splitAtValue(row, row.value) : row];
      case TABLE_CHANGES: {
        const { revision, record } = decodeChange(row);
        // A large value is split off its row, to be stored in a separate file. The row at revision
        // 0 is left whole, because it holds the summary of compacted deletions instead of a key's
        // record.
        return [record === null || revision === 0 ? row : splitAtValue(row, record)];
      }
      default:
        return [row];
    }
  }

  #moveToChange(row: Put): readonly KeyValueWrite[] {
    const record = decodeRecord(row.value);
    const { modRevision: revision, value: tail } = record;
    if (tail.length < LARGE_VALUE_BYTES || revision >= this.#unsweptRevision) {
      return [row];
    }
    const sub = this.#nextSub;
    this.#nextSub += 1;
    const moved = encodeRecord(record, sub);
    const start = moved.subarray(0, moved.length - tail.length);
    const key = keyOfLatest(row.key);
    const head = changeRowValue({ key, record: start, replaced: null, hasHistory: false });
    return [
      { op: "put", key: row.key, value: referenceTo(moved) },
      splitPut(changeKey({ revision, sub }), { head, tail }),
    ];
  }
}

/**
 * Splits a large value off its row, so that the store writes it to a separate file. `record` is the
 * encoded record (metadata, then value) with which the row's bytes end.
 */
function splitAtValue(row: Put, record: Uint8Array): KeyValueWrite {
  const tail = decodeRecord(record).value;
  return tail.length < LARGE_VALUE_BYTES
    ? row
    : splitPut(row.key, { head: row.value.subarray(0, row.value.length - tail.length), tail });
}
