import { assert } from "../../../utils/assert.ts";
import {
  type KeyValue,
  type KeyValueWrite,
  LARGE_VALUE_BYTES,
  splitPut,
} from "../../../model/key-value.ts";
import type { StateBatch } from "../../types.ts";
import type { KvChange } from "../reading/changes.ts";
import {
  changeKey,
  type ChangePosition,
  changeRowValue,
  changeValue,
} from "../rows/change-rows.ts";
import { CHAIN_LENGTH_MAX, historyKey } from "../rows/layout.ts";
import {
  encodeRecord,
  changeOf,
  recordSize,
  referenceTo,
  type StoredRecord,
} from "../rows/stored-record.ts";
import { DELETE_BYTES_MAX, DELETE_KEYS_MAX } from "./deletion-rules.ts";
import type { WrittenRecords } from "./written-records.ts";

/**
 * The approximate heap memory of a row or record besides its bytes (measured: 200 and more). It is
 * added to each, so that many short ones count too.
 */
const ROW_OVERHEAD_BYTES = 256;

/** An existing key with its stored record. */
export interface LiveRow {
  readonly keyString: string;
  readonly key: Uint8Array;
  readonly record: Uint8Array;
}

/** A write of one key: its new record, or its deletion. */
export interface KeyWrite {
  readonly keyString: string;
  readonly key: Uint8Array;
  /** The new record; null to delete the key. */
  readonly record: Uint8Array | null;
  /**
   * The new value as a view of the bytes of the put command; null for a deletion, or for a put that
   * keeps the key's old value.
   */
  readonly value: Uint8Array | null;
  /** The key's record before this write; null if the key did not exist. */
  readonly previous: Uint8Array | null;
  /** The revision that wrote the key's previous record; 0 if the key did not exist. */
  readonly previousRevision: number;
  /** The version of the new record; 0 for a deletion. */
  readonly version: number;
  /**
   * Set for a copied record that is not the next version of the previous one. Readers would not
   * look behind such a record, so the previous one gets a row in the history.
   */
  readonly breaksChain?: boolean;
}

/** The writes of a transaction so far, which are dropped if it is refused. */
interface OpenTxn {
  readonly rows: KeyValueWrite[];
  /**
   * For each written key, the record that it had before the transaction. Records that the
   * transaction itself overwrites are never visible to readers.
   */
  readonly replaced: Map<string, Uint8Array | null>;
  readonly revisionBefore: number;
  readonly changesBefore: number;
  /**
   * How many records, and how many bytes, the transaction has overwritten or deleted, which moves
   * them to the history.
   */
  movedKeys: number;
  movedBytes: number;
}

/**
 * Writes the changes of one batch of log entries. For each changed key, it moves the old record to
 * the history, writes a row for the change, and keeps the new record in memory for later commands
 * of the batch. It gives each command or transaction one revision.
 */
export class ChangeWriter {
  readonly #batch: StateBatch;
  readonly #written: WrittenRecords;
  readonly #storesOnce: boolean;
  /**
   * The puts and deletions of this batch of log entries, for watches; null if they are not
   * collected.
   */
  readonly #changes: KvChange[] | null;
  #revision: number;
  /**
   * How many keys have been put or deleted so far at the current revision. It is the sequence
   * number of the next change within that revision.
   */
  #subCount = 0;
  #txn: OpenTxn | null = null;
  #heldBytes = 0;
  /**
   * The number of puts and deletions of single keys in this batch of log entries, including those
   * of transactions that were then refused and undone.
   */
  changeCount = 0;

  constructor(
    options: {
      readonly revision: number;
      readonly collectsChanges: boolean;
      /**
       * Whether to use the newer row layout, which stores each value only once, in the row of the
       * put that wrote it.
       */
      readonly storesOnce: boolean;
    },
    dependencies: { readonly batch: StateBatch; readonly written: WrittenRecords },
  ) {
    this.#revision = options.revision;
    this.#storesOnce = options.storesOnce;
    this.#changes = options.collectsChanges ? [] : null;
    this.#batch = dependencies.batch;
    this.#written = dependencies.written;
  }

  get revision(): number {
    return this.#revision;
  }

  /**
   * The puts and deletions of this batch of log entries, in order; null if they are not collected.
   */
  get changes(): readonly KvChange[] | null {
    return this.#changes;
  }

  /** The approximate memory that this batch of commands holds until it is written to the store. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  get isInTxn(): boolean {
    return this.#txn !== null;
  }

  /**
   * Adds memory that a command holds elsewhere, such as its result, to the estimate of how much
   * memory this batch of log entries uses.
   */
  hold(bytes: number): void {
    this.#heldBytes += bytes;
  }

  /** All writes until `commitTxn` or `undoTxn` belong to one transaction. */
  beginTxn(): void {
    this.#txn = {
      rows: [],
      replaced: new Map(),
      revisionBefore: this.#revision,
      changesBefore: this.#changes?.length ?? 0,
      movedKeys: 0,
      movedBytes: 0,
    };
    this.#written.begin();
  }

  commitTxn(): void {
    for (const row of this.#endTxn().rows) {
      this.#batch.write(row);
    }
    this.#written.keep();
  }

  undoTxn(): void {
    const { revisionBefore, changesBefore } = this.#endTxn();
    this.#revision = revisionBefore;
    this.#changes?.splice(changesBefore);
    this.#written.takeBack();
  }

  #endTxn(): OpenTxn {
    const txn = this.#txn;
    assert(txn !== null, "a transaction must be open");
    this.#txn = null;
    return txn;
  }

  /**
   * Counts a record that a command is about to overwrite or delete, which moves it to the history.
   * Returns false if the open transaction has exceeded its limit on the number or size of such
   * records. Outside of a transaction it always returns true, since a put moves only one record,
   * and a deletion has limits of its own.
   */
  countMoved(key: Uint8Array, record: Uint8Array): boolean {
    const txn = this.#txn;
    if (txn === null) {
      return true;
    }
    txn.movedKeys += 1;
    txn.movedBytes += key.length + recordSize(record);
    return txn.movedKeys <= DELETE_KEYS_MAX && txn.movedBytes <= DELETE_BYTES_MAX;
  }

  /**
   * Returns the revision for the next put or deletion. It increases the store's revision, unless an
   * earlier write of the same transaction has already done so.
   */
  openRevision(): number {
    if (this.#txn === null || this.#revision === this.#txn.revisionBefore) {
      assert(this.#revision < Number.MAX_SAFE_INTEGER, "the revision has reached 2^53 - 1");
      this.#revision += 1;
      this.#subCount = 0;
    }
    return this.#revision;
  }

  /** Skips ahead to `revision`, unless the store has already reached it. */
  raiseTo(revision: number): void {
    this.#revision = Math.max(this.#revision, revision);
  }

  /** Lets the next write join the current revision, which already has this many changes. */
  continueRevision(changes: number): void {
    this.#subCount = changes;
  }

  /**
   * Encodes the record of the put that is written next. In the row layout that stores each value
   * once, the record includes that put's sequence number within the revision.
   */
  encode(record: StoredRecord): Uint8Array {
    return encodeRecord(record, this.#storesOnce ? this.#subCount : null);
  }

  /** Changes a key at the current revision. */
  writeKey(write: KeyWrite): void {
    const { keyString, key, record, value: tail, previous, previousRevision, version } = write;
    const revision = this.#revision;
    const change = { revision, sub: this.#subCount };
    this.#subCount += 1;
    this.changeCount += 1;
    // If the key's previous record has the current revision, the same transaction wrote it. No
    // reader ever saw that record, so it is not added to the history.
    const isUndone = previousRevision === revision;
    const replaced = isUndone ? this.#replacedByTxn(keyString) : previous;
    this.#txn?.replaced.set(keyString, replaced);
    if (this.#storesOnce) {
      const undone = isUndone && previous !== null ? changeOf(previous) : null;
      if (undone !== null) {
        this.write({ key: changeKey(undone), value: changeValue("put", key) });
      }
      const isLink =
        record === null || write.breaksChain === true || version % CHAIN_LENGTH_MAX === 0;
      this.#writeChange(change, { key, record, tail, replaced, isLink });
    } else {
      if (previous !== null && !isUndone) {
        this.write({ key: historyKey(key, revision), value: previous });
      }
      const value = changeValue(record === null ? "delete" : "put", key);
      this.write({ key: changeKey(change), value });
    }
    const kind = record === null ? "delete" : "put";
    this.#changes?.push({
      revision,
      sub: change.sub,
      kind,
      key: keyString,
      record,
      previous: replaced,
    });
    this.#setLatest(keyString, record, previous !== null);
  }

  /**
   * Writes the deletion of one key that already counts as deleted, as part of a large range or
   * lease whose rows are removed in the background.
   *
   * @param isCounted is false if `KeyCounts` no longer counts the key's row.
   */
  writeLateDeletion(
    { keyString, key, record }: LiveRow,
    change: ChangePosition,
    isCounted: boolean,
  ): void {
    if (this.#storesOnce) {
      this.#writeChange(change, {
        key,
        record: null,
        tail: null,
        replaced: record,
        isLink: true,
      });
    } else {
      this.write({ key: historyKey(key, change.revision), value: record });
      this.write({ key: changeKey(change), value: changeValue("delete", key) });
    }
    this.#changes?.push({
      ...change,
      kind: "delete",
      key: keyString,
      record: null,
      previous: record,
    });
    this.#setLatest(keyString, null, isCounted);
  }

  /**
   * Writes a put or deletion to the CHANGES table (the revision history), together with the record
   * that it wrote. The change normally just points to the earlier change that holds the replaced
   * record. If `isLink` is set, the HISTORY table (the overwritten records, by key) gets a row for
   * the replaced record even if there is such a pointer.
   */
  #writeChange(
    change: ChangePosition,
    row: {
      readonly key: Uint8Array;
      readonly record: Uint8Array | null;
      /**
       * The value that was put, as a view of the command's bytes; null if not available. The
       * encoded record ends with the same bytes, so a large value can be split off its row and
       * stored in a separate file.
       */
      readonly tail: Uint8Array | null;
      readonly replaced: Uint8Array | null;
      readonly isLink: boolean;
    },
  ): void {
    const { key, record, tail } = row;
    const replaced = row.replaced === null ? null : changeOf(row.replaced);
    const hasHistory = row.replaced !== null && (row.isLink || replaced === null);
    if (row.replaced !== null && hasHistory) {
      this.write({ key: historyKey(key, change.revision), value: referenceTo(row.replaced) });
    }
    if (record !== null && tail !== null && tail.length >= LARGE_VALUE_BYTES) {
      const start = record.subarray(0, record.length - tail.length);
      const head = changeRowValue({ key, record: start, replaced, hasHistory });
      this.#heldBytes += head.length + ROW_OVERHEAD_BYTES;
      this.#add(splitPut(changeKey(change), { head, tail }));
      return;
    }
    const value = changeRowValue({ key, record, replaced, hasHistory });
    this.write({ key: changeKey(change), value });
  }

  write({ key, value }: KeyValue): void {
    this.#heldBytes += key.length + value.length + ROW_OVERHEAD_BYTES;
    this.#add({ op: "put", key, value });
  }

  remove(key: Uint8Array): void {
    this.#heldBytes += key.length + ROW_OVERHEAD_BYTES;
    this.#add({ op: "delete", key });
  }

  #add(write: KeyValueWrite): void {
    if (this.#txn === null) {
      this.#batch.write(write);
    } else {
      this.#txn.rows.push(write);
    }
  }

  #setLatest(keyString: string, record: Uint8Array | null, hadRow: boolean): void {
    this.#heldBytes += keyString.length + (record?.length ?? 0) + ROW_OVERHEAD_BYTES;
    this.#written.set(keyString, record, hadRow);
  }

  /**
   * Returns the record that a key had before the open transaction. A transaction may put a key and
   * then delete it with a range, and watches must not see the record of that put as the previous
   * one.
   */
  #replacedByTxn(keyString: string): Uint8Array | null {
    return this.#txn?.replaced.get(keyString) ?? null;
  }
}
