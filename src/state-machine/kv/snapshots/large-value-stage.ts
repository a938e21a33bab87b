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
import { decodeRecord, encodeRecord, referenceIfCut } from "../rows/stored-record.ts";
import { decodeRevision, encodeRevision, FIRST_REVISION } from "../rows/stored-state.ts";

/**
 * When a snapshot is received, a large record in the first release's row layout is moved to a row
 * of the CHANGES table. That row's key needs the sequence number of the record's put within its
 * revision, which the old layout does not store. So the record gets a made-up number from this one
 * upwards, which no real change has.
 *
 * The numbers cannot collide with those made up for an earlier snapshot in the same revision,
 * because that snapshot has moved all large records of the revision.
 */
const FIRST_INVENTED_SUB: number = 2 ** 31;
const NO_VALUE = new Uint8Array(0);

type Put = Extract<KeyValueWrite, { readonly op: "put" }>;

/**
 * Wraps a `StateStage` (the destination of a snapshot's rows), and splits large values off their
 * rows, so that the store writes them to separate value files. Each split-off part (tail) is the
 * value of exactly one record. Once the row that stores the compacted revision has arrived, no row
 * of the LATEST table (the current records) may be written twice.
 *
 * A row of LATEST is never split: counting keys would read its value, and the record cache would
 * copy the row before its tail is read. If such a row has a large record, the record moves to a new
 * row of the CHANGES table (the revision history) and leaves a reference behind, as on a member
 * that applied the log. That is only possible once the cleanup after compaction has removed the
 * original CHANGES row of the put that wrote the record. Otherwise watches and that cleanup would
 * mistake the new row for another change.
 */
export class LargeValueStage implements StateStage {
  readonly #stage: StateStage;
  #revision = FIRST_REVISION;
  /**
   * The first revision of the received snapshot whose changes the cleanup after compaction may not
   * have removed yet. A large current record may be moved to a new row of the CHANGES table only if
   * it was written before this revision, because watches would otherwise mistake that row for a
   * change.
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
    const start = encodeRecord({ ...record, value: NO_VALUE }, sub);
    const key = keyOfLatest(row.key);
    const head = changeRowValue({ key, record: start, replaced: null, hasHistory: false });
    return [
      { op: "put", key: row.key, value: referenceIfCut(start, tail.length) },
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
