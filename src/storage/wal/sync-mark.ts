import { Buffer } from "node:buffer";
import { checkSafeInteger } from "../../raft/types.ts";
import { readUint64, writeUint64 } from "../../utils/bytes.ts";
import { SYNC_MARK_KEY } from "../key-layout.ts";

/**
 * The size of the number in a sync mark. The store begins every RocksDB write batch with such a
 * mark, which holds the sequence number up to which all writes were synced at that time. If a start
 * finds data missing in the middle of the write-ahead log, the marks in later batches tell whether
 * that data had been synced (corruption) or not (a harmless result of a power failure).
 */
const VALUE_BYTES = 8;
/**
 * The bytes that precede the value of a sync mark (our record of how far the write-ahead log is
 * synced) in a RocksDB batch: the tag of a put into the default column family, the key's length,
 * the key, and the value's length.
 */
const PREFIX = Uint8Array.of(1, SYNC_MARK_KEY.byteLength, ...SYNC_MARK_KEY, VALUE_BYTES);
export const SYNC_MARK_BYTES: number = PREFIX.byteLength + VALUE_BYTES;

/**
 * Reads the sync mark (the sequence number up to which the write-ahead log was synced) from the
 * first SYNC_MARK_BYTES of a batch's operations; null if there is none.
 */
export function readSyncMark(operations: Uint8Array): number | null {
  return operations.byteLength === SYNC_MARK_BYTES &&
    PREFIX.every((byte, at) => operations[at] === byte)
    ? checkSafeInteger(readUint64(operations, PREFIX.byteLength), "sync mark")
    : null;
}

/**
 * The RocksDB sequence number of the last synced write, in memory that is shared by the threads
 * that have the same database open. It needs no atomic operations, because a thread that still sees
 * an earlier number only claims less than is true.
 */
export class SyncedSequence {
  readonly shared: SharedArrayBuffer;
  readonly #value: Float64Array;
  readonly #mark: Uint8Array = Buffer.alloc(VALUE_BYTES);
  #marked = 0;

  constructor(shared: SharedArrayBuffer = new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT)) {
    this.shared = shared;
    this.#value = new Float64Array(shared);
  }

  /**
   * Records that all writes up to `sequence` are synced. It never lowers the number, because an
   * earlier sync may finish after a later one.
   */
  raise(sequence: number): void {
    this.#value[0] = Math.max(this.#value[0] ?? 0, sequence);
  }

  /**
   * Returns the encoded sync mark (the sequence number of the last synced write) for the next
   * batch. The buffer is only valid until the next call.
   */
  mark(): Uint8Array {
    const sequence = this.#value[0] ?? 0;
    if (sequence !== this.#marked) {
      writeUint64(this.#mark, 0, sequence);
      this.#marked = sequence;
    }
    return this.#mark;
  }
}
