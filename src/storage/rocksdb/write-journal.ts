import { Buffer } from "node:buffer";
import { readUint32 } from "../../utils/bytes.ts";
import { generationKey, rowsEnd } from "../key-layout.ts";

/**
 * The size of the ring buffer that remembers recently put keys. It holds the keys of roughly the
 * last 10,000 puts. This size and MARKS, the size of the hash table of written key prefixes, must
 * be powers of two.
 */
const RING_BYTES: number = 512 * 1024;
const MARKS: number = 64 * 1024;
/**
 * The store keeps a hash table of written key prefixes, to tell readers whether a key may have
 * changed. Only this many leading bytes of a key are hashed, which limits the cost of long keys.
 * Keys that agree in these bytes count as the same key.
 */
const MARKED_BYTES_MAX = 128;
const LENGTH_BYTES = 4;

/**
 * The slot, in an array of counters shared between threads, that says up to which byte position the
 * writing thread may be overwriting the ring buffer of recently put keys. A reader checks it to
 * detect that what it has copied was overwritten.
 */
const RESERVED = 0;
/**
 * The slot, in an array of counters shared between threads, that holds the end position of the
 * journal of written keys. Each write batch is added to that journal before RocksDB gets it.
 */
const RECORDED = 1;
/**
 * The slot, in an array of counters shared between threads, that says up to which position in the
 * journal of written keys RocksDB has completed all writes.
 */
const SETTLED = 2;
const POSITIONS = 3;

const HASH_START = 0x811c9dc5 | 0;
const NO_KEY = new Uint8Array(0);

interface Bounds {
  readonly start: Uint8Array;
  /** The range ends before this key. */
  readonly end: Uint8Array;
}

/**
 * A journal of the state machine's recently written keys, which tells a read snapshot whether a key
 * may have changed since the snapshot was taken. It is kept in memory of a fixed size that the
 * reading and the writing thread share. A position in the journal is the number of bytes that were
 * recorded since the database was opened. Only one thread may write at a time.
 *
 * Each batch is recorded before RocksDB gets it. A reader that checks the journal after it has read
 * from the database therefore learns about every write that it may have seen.
 */
export class WriteJournal {
  static readonly BYTES: number = 8 * (POSITIONS + 2 + MARKS) + RING_BYTES;

  readonly #positions: BigInt64Array;
  /**
   * The position in this journal of written keys at which a range of rows was last deleted. Such a
   * deletion is treated as if it had changed every key.
   */
  readonly #rangeDeletedAt: Float64Array;
  readonly #deletions: Float64Array;
  /**
   * A hash table that tells whether keys with a given prefix may have changed. For the hash of each
   * prefix of a written key, it holds the journal position of the last batch that wrote such a key.
   */
  readonly #marks: Float64Array;
  /** A ring buffer with the keys of the latest puts, each preceded by its length. */
  readonly #ring: Uint8Array;

  constructor(shared: SharedArrayBuffer, offset: number) {
    this.#positions = new BigInt64Array(shared, offset, POSITIONS);
    this.#rangeDeletedAt = new Float64Array(shared, offset + 8 * POSITIONS, 1);
    this.#deletions = new Float64Array(shared, offset + 8 * (POSITIONS + 1), 1);
    this.#marks = new Float64Array(shared, offset + 8 * (POSITIONS + 2), MARKS);
    this.#ring = new Uint8Array(shared, offset + WriteJournal.BYTES - RING_BYTES, RING_BYTES);
  }

  /**
   * The position in this journal of written keys up to which RocksDB has completed all writes. An
   * iterator that is created from now on sees at least those writes.
   */
  get settled(): number {
    return this.#load(SETTLED);
  }

  /**
   * The position in this journal of written keys after the last write that has begun. An iterator
   * that already exists sees no write beyond it.
   */
  get recorded(): number {
    return this.#load(RECORDED);
  }

  /** The number of tombstones that were written since the database was opened. */
  get deletions(): number {
    return this.#deletions[0] ?? 0;
  }

  /**
   * Adds the keys of a write batch to this journal of written keys. Call it before RocksDB gets the
   * batch, and call the method `settle` once RocksDB has finished the write.
   */
  record(writes: readonly { readonly key: Uint8Array; readonly value: unknown }[]): void {
    let at = this.recorded;
    // The journal's position advances by the bytes of the keys that are put, and deleted keys add
    // none. An empty key is therefore appended after each batch, so that a batch with only
    // deletions advances the position too.
    let end = at + LENGTH_BYTES;
    let { deletions } = this;
    for (const { key, value } of writes) {
      end += value === null ? 0 : LENGTH_BYTES + key.length;
      deletions += value === null ? 1 : 0;
    }
    this.#deletions[0] = deletions;
    this.#store(RESERVED, end);
    for (const { key, value } of writes) {
      this.#mark(key, end);
      at = value === null ? at : this.#append(key, at);
    }
    this.#store(RECORDED, this.#append(NO_KEY, at));
  }

  /**
   * Notes in this journal of written keys that a key range is about to be deleted. Call the method
   * `settle` once RocksDB has finished the deletion.
   */
  recordDeletion({ start, end }: Bounds): void {
    this.record([]);
    // A range deletion normally tells open read snapshots that any row may have changed. But the
    // garbage collector often deletes ranges of the index that maps files of large values to rows.
    // The keys of that index lie after the state machine's rows, and no snapshot reads them, so
    // deleting them is ignored here.
    const generation = readUint32(start, 0);
    if (
      Buffer.compare(start, rowsEnd(generation)) < 0 ||
      Buffer.compare(end, generationKey(generation + 1)) > 0
    ) {
      this.#rangeDeletedAt[0] = this.recorded;
    }
  }

  settle(): void {
    this.#store(SETTLED, this.recorded);
  }

  /**
   * Returns true if `key` may have been written after `position` in this journal of written keys.
   * False positives are possible, but false negatives are not.
   */
  mayHaveWritten(key: Uint8Array, position: number): boolean {
    return this.#isMarked(key, key.length, position);
  }

  /**
   * Returns true if any key within `bounds` may have been written after `position` in this journal
   * of written keys. False positives are possible, but false negatives are not.
   */
  mayHaveWrittenWithin(bounds: Bounds, position: number): boolean {
    return this.#isMarked(bounds.start, sharedLength(bounds), position);
  }

  /**
   * True if so many keys were put since `position` in this journal of written keys that its ring
   * buffer will soon overwrite the oldest of them. A caller that needs those keys should fetch them
   * now.
   */
  isFarBehind(position: number): boolean {
    return this.recorded - position > RING_BYTES / 4;
  }

  /**
   * Returns the keys that were put between the positions `from` and `to` in this journal of written
   * keys, as Latin-1 strings (one character for each byte). Returns null if the journal's ring
   * buffer has already overwritten some of them.
   */
  putsBetween(from: number, to: number): readonly string[] | null {
    if (to - from > RING_BYTES) {
      return null;
    }
    const start = from % RING_BYTES;
    const end = start + to - from;
    const bytes = Buffer.concat([
      this.#ring.subarray(start, end),
      this.#ring.subarray(0, Math.max(0, end - RING_BYTES)),
    ]);
    // Checks whether the writer thread has overwritten the part of the ring buffer that was just
    // copied. The check must follow the copy, because that thread may have written during it.
    if (Number(Atomics.add(this.#positions, RESERVED, 0n)) - from > RING_BYTES) {
      return null;
    }
    const keys: string[] = [];
    for (let at = 0; at < bytes.length;) {
      const keyStart = at + LENGTH_BYTES;
      at = keyStart + bytes.readUInt32LE(at);
      if (at > keyStart) {
        keys.push(bytes.toString("latin1", keyStart, at));
      }
    }
    return keys;
  }

  #append(key: Uint8Array, position: number): number {
    const ring = this.#ring;
    const start = position % RING_BYTES;
    for (let at = 0; at < LENGTH_BYTES; at += 1) {
      ring[(start + at) & (RING_BYTES - 1)] = key.length >>> (8 * at);
    }
    for (let at = 0; at < key.length; at += 1) {
      ring[(start + LENGTH_BYTES + at) & (RING_BYTES - 1)] = key[at] ?? 0;
    }
    return position + LENGTH_BYTES + key.length;
  }

  #mark(key: Uint8Array, position: number): void {
    const marks = this.#marks;
    const length = Math.min(key.length, MARKED_BYTES_MAX);
    let hash = HASH_START;
    marks[slotOf(hash)] = position;
    for (let at = 0; at < length; at += 1) {
      hash = hashWith(hash, key[at] ?? 0);
      marks[slotOf(hash)] = position;
    }
  }

  #isMarked(key: Uint8Array, prefixBytes: number, position: number): boolean {
    const length = Math.min(prefixBytes, MARKED_BYTES_MAX);
    let hash = HASH_START;
    for (let at = 0; at < length; at += 1) {
      hash = hashWith(hash, key[at] ?? 0);
    }
    return (this.#marks[slotOf(hash)] ?? 0) > position || (this.#rangeDeletedAt[0] ?? 0) > position;
  }

  #load(index: number): number {
    return Number(Atomics.load(this.#positions, index));
  }

  #store(index: number, position: number): void {
    Atomics.exchange(this.#positions, index, BigInt(position));
  }
}

/** One step of the FNV-1a hash. */
function hashWith(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x0100_0193);
}

function slotOf(hash: number): number {
  return (hash ^ (hash >>> 16)) & (MARKS - 1);
}

/**
 * Returns the length of a prefix that all keys from `start` to `end` (exclusive) share. For
 * example, it is 2 for the range from "a/" to "a0": "0" is the byte after "/", so every key in that
 * range begins with "a/".
 */
function sharedLength({ start, end }: Bounds): number {
  let length = 0;
  while (length < start.length && start[length] === end[length]) {
    length += 1;
  }
  const endsAfterPrefix = end.length === length + 1 && start[length] === (end[length] ?? 0) - 1;
  return endsAfterPrefix ? length + 1 : length;
}
