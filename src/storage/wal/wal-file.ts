import { type FileHandle, open } from "node:fs/promises";
import { viewOf } from "../../utils/bytes.ts";
import { readSyncMark, SYNC_MARK_BYTES } from "./sync-mark.ts";
import {
  BLOCK_BYTES,
  findRecord,
  HEADER_BYTES,
  PARTS,
  readRecord,
  type WalRecord,
} from "./wal-records.ts";

/**
 * A RocksDB write batch begins with its sequence number (u64) and its count (u32). Our sync mark,
 * which records how far the log was synced, follows.
 */
const BATCH_HEADER_BYTES = 12;
const BATCH_HEAD_BYTES = BATCH_HEADER_BYTES + SYNC_MARK_BYTES;

/** The contents of one file of the write-ahead log. */
export interface WalFile {
  readonly file: string;
  /**
   * The sequence number of the first complete batch before any torn or corrupt write, or null if
   * there is none.
   */
  readonly firstSequence: number | null;
  /**
   * The sequence number that follows the last complete batch before any torn or corrupt write, or
   * null if there is none.
   */
  readonly nextSequence: number | null;
  /**
   * The highest sequence number that any batch in the file records as already synced; null if no
   * batch records one.
   */
  readonly syncedTo: number | null;
  /**
   * The offset in the write-ahead log file at which its valid records end. Records after a torn or
   * corrupt write do not count.
   */
  readonly end: number;
  /** The first place with an incomplete or invalid batch, or null if the file has none. */
  readonly tear: WalTear | null;
}

/** The first place in a write-ahead log file where a batch is incomplete or invalid. */
export interface WalTear {
  /**
   * The offset in the write-ahead log file of the first record that fails its check. If all records
   * are valid but the last batch is unfinished, it is the offset after the last record.
   */
  readonly offset: number;
  /** The offset in the write-ahead log file at which the incomplete write batch begins. */
  readonly batchOffset: number;
  /**
   * True if valid records follow the torn or corrupt write, so that it is not simply the end of the
   * log.
   */
  readonly isHole: boolean;
}

/** The records of a write-ahead log file are out of order, because a part of a batch is missing. */
export class WalOrderError extends Error {
  override readonly name = "WalOrderError";
  readonly offset: number;

  constructor(offset: number) {
    super("a part of a batch is missing before it");
    this.offset = offset;
  }
}

/** Reads and verifies all records of one write-ahead log file. @throws WalOrderError */
export async function readWalFile(file: string): Promise<WalFile> {
  const handle = await open(file, "r");
  try {
    const reader = new WalFileReader();
    const buffer = new Uint8Array(BLOCK_BYTES);
    let offset = 0;
    let block: Uint8Array;
    do {
      block = await readBlock(handle, buffer, offset);
      reader.addBlock(block, offset);
      offset += block.byteLength;
    } while (block.byteLength === BLOCK_BYTES);
    return { file, ...reader.finish() };
  } finally {
    await handle.close();
  }
}

/**
 * Reads one block of the file into `buffer`. At the end of the file, the result is shorter than a
 * block.
 */
async function readBlock(
  handle: FileHandle,
  buffer: Uint8Array,
  offset: number,
): Promise<Uint8Array> {
  let filled = 0;
  while (filled < BLOCK_BYTES) {
    const { bytesRead } = await handle.read(buffer, filled, BLOCK_BYTES - filled, offset + filled);
    if (bytesRead === 0) {
      break;
    }
    filled += bytesRead;
  }
  return buffer.subarray(0, filled);
}

/**
 * Reads the blocks of one write-ahead log file in order. Up to the first torn or corrupt write,
 * each record must begin where the previous one ends. After such a write, the rest of the file is
 * searched for valid records. Finding any shows that data is missing in the middle of the log. Each
 * batch found there also says how far the log had been synced, which tells whether the missing data
 * was already durable.
 */
class WalFileReader {
  readonly #beforeTear = new BatchReader();
  readonly #afterTear = new BatchReader();
  /** The offset after the last record before the first torn or corrupt write. */
  #end = 0;
  /**
   * The offset in the write-ahead log file at which the latest write batch begins. It stops
   * advancing at the first torn or corrupt write.
   */
  #batchOffset = 0;
  /**
   * The offset in the write-ahead log file of the first record that is incomplete or fails its
   * checksum, or null if none has been found so far.
   */
  #tornAt: number | null = null;

  /** Processes the next block of the file. @throws WalOrderError */
  addBlock(block: Uint8Array, blockOffset: number): void {
    const readTo = this.#tornAt === null ? this.#readToTear(block, blockOffset) : 0;
    if (this.#tornAt !== null) {
      this.#searchAfterTear(block, readTo);
    }
  }

  finish(): Omit<WalFile, "file"> {
    const { firstSequence, nextSequence, isOpen } = this.#beforeTear;
    const marks = [this.#beforeTear.syncedTo, this.#afterTear.syncedTo].filter(
      (mark) => mark !== null,
    );
    // A large write batch is split into several records of the write-ahead log. If the file ends
    // before a batch's last record, that counts as a torn write too, although no record fails its
    // check.
    const tornAt = this.#tornAt ?? (isOpen ? this.#end : null);
    return {
      firstSequence,
      nextSequence,
      syncedTo: marks.length === 0 ? null : Math.max(...marks),
      end: this.#end,
      tear:
        tornAt === null
          ? null
          : {
              offset: tornAt,
              batchOffset: this.#batchOffset,
              isHole: this.#afterTear.hasRecords,
            },
    };
  }

  /**
   * Reads the records in one block of the write-ahead log until one is incomplete or fails its
   * checksum. Returns the position in the block at which it stopped.
   */
  #readToTear(block: Uint8Array, blockOffset: number): number {
    let at = 0;
    while (at + HEADER_BYTES <= BLOCK_BYTES && at < block.byteLength) {
      const offset = blockOffset + at;
      if (!this.#beforeTear.isOpen) {
        this.#batchOffset = offset;
      }
      const record = readRecord(block, at);
      if (record === null) {
        this.#tornAt = offset;
        return at + 1;
      }
      if (!this.#beforeTear.canFollow(record)) {
        throw new WalOrderError(offset);
      }
      this.#beforeTear.add(block, record);
      at = record.end;
      this.#end = blockOffset + at;
    }
    return at;
  }

  #searchAfterTear(block: Uint8Array, from: number): void {
    let record = findRecord(block, from);
    while (record !== null) {
      if (!this.#afterTear.canFollow(record)) {
        this.#afterTear.dropOpenBatch();
      }
      this.#afterTear.add(block, record);
      record = findRecord(block, record.end);
    }
  }
}

/**
 * Reassembles batches from the records of a write-ahead log. It keeps only the beginning of each
 * batch, which has its sequence number and its sync mark (how far the log was synced when it was
 * written).
 */
class BatchReader {
  firstSequence: number | null = null;
  nextSequence: number | null = null;
  syncedTo: number | null = null;
  hasRecords = false;
  /**
   * The first bytes of the write batch that is being reassembled from write-ahead log records, or
   * null if the last batch is complete.
   */
  #head: Uint8Array | null = null;
  #headBytes = 0;

  /**
   * True if the first record of a write batch has been read from the write-ahead log, but its last
   * record has not.
   */
  get isOpen(): boolean {
    return this.#head !== null;
  }

  /**
   * A large write batch is split into first, middle and last records in the write-ahead log.
   * Returns false if this record cannot directly follow the previous one, which means that a record
   * in between is missing.
   */
  canFollow({ type }: WalRecord): boolean {
    const part = PARTS[type];
    const beginsBatch = part === "full" || part === "first";
    return part === undefined || beginsBatch !== this.isOpen;
  }

  /**
   * Processes the next record of the write-ahead log, which holds a whole write batch or a part of
   * one. A middle or last part is ignored if the first part of its batch is missing.
   */
  add(block: Uint8Array, record: WalRecord): void {
    this.hasRecords = true;
    const part = PARTS[record.type];
    if (part === "full" || part === "first") {
      this.#head = new Uint8Array(BATCH_HEAD_BYTES);
      this.#headBytes = 0;
    }
    if (part === undefined || this.#head === null) {
      return;
    }
    this.#fillHead(this.#head, block.subarray(record.payloadStart, record.end));
    if (part === "full" || part === "last") {
      this.#finishBatch(this.#head);
    }
  }

  dropOpenBatch(): void {
    this.#head = null;
  }

  #fillHead(head: Uint8Array, payload: Uint8Array): void {
    const missing = BATCH_HEAD_BYTES - this.#headBytes;
    if (missing === 0) {
      return;
    }
    const bytes = payload.subarray(0, missing);
    head.set(bytes, this.#headBytes);
    this.#headBytes += bytes.byteLength;
    if (this.#headBytes === BATCH_HEAD_BYTES) {
      // Each write batch begins with a mark that says how far the write-ahead log was synced when
      // it was written. The mark is used even if the rest of the batch turns out to be missing,
      // because it describes earlier writes.
      const mark = readSyncMark(head.subarray(BATCH_HEADER_BYTES));
      this.syncedTo = mark === null ? this.syncedTo : Math.max(this.syncedTo ?? 0, mark);
    }
  }

  #finishBatch(head: Uint8Array): void {
    if (this.#headBytes >= BATCH_HEADER_BYTES) {
      const view = viewOf(head);
      const sequence = Number(view.getBigUint64(0, true));
      this.firstSequence ??= sequence;
      this.nextSequence = sequence + view.getUint32(8, true);
    }
    this.#head = null;
  }
}
