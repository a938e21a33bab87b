import { Buffer } from "node:buffer";
import { LARGE_VALUE_BYTES } from "../../../model/key-value.ts";
import { PAGE_BYTES_MAX } from "../rows/pages.ts";
import type { LocatedRecord } from "../rows/records-at.ts";
import { referenceTo } from "../rows/stored-record.ts";

/**
 * The record cache has two halves (generations). The hash table of each has one slot for this many
 * bytes of entries. The reference of a large value takes only about 60 bytes with its key, and with
 * fewer slots the table would be full while half of the memory is unused.
 */
const BYTES_PER_SLOT = 32;
/**
 * The maximum load factor of the hash table. It is low, so that most keys are in their first slot.
 */
const LOAD_MAX = 1 / 2;
/**
 * The limit for linear probing. If a key finds no slot in this many tries, the hash table counts as
 * full.
 */
const PROBES_MAX = 32;
/**
 * The size of the header of an entry in the record cache, which holds the lengths of the entry's
 * key and record.
 */
const HEADER_BYTES = 8;
/**
 * A record that was only read is not cached if it is larger than this, because it would evict many
 * records that are written often.
 */
const READ_BYTES_MAX: number = 16 * 1024;
/**
 * In the record cache, an entry is marked as deleted by writing this value in place of its record's
 * length.
 */
const DELETED = 0xffff_ffff;

/**
 * The most recently written records, as stored, by byte string. If it has no entry for a key, the
 * key may still exist. A large record may be only a reference.
 *
 * It uses two generations instead of ordering entries by use: when the young one is full, it
 * replaces the old one, whose entries are dropped at once.
 *
 * Keys and records are copied into memory that is allocated once. As separate objects they would
 * live long enough for the garbage collector to move them twice and to visit them often, which
 * costs an eighth of a put's CPU time.
 */
export class RecordCache {
  #young: Generation;
  /**
   * The older of the cache's two halves (generations). An entry in it is valid only if the newer
   * half has no entry for the same key.
   */
  #old: Generation;

  constructor(options: { readonly bytesMax: number }) {
    this.#young = new Generation(options.bytesMax / 2);
    this.#old = new Generation(options.bytesMax / 2);
  }

  /** Returns a copy of the key's cached record; null if it is not cached. */
  get(key: string): Uint8Array | null {
    return this.#copy(key, key.length);
  }

  /**
   * Returns copies of the cached records of `keys`, at most about a page. It stops at the first key
   * that is not cached.
   */
  rows(keys: readonly string[]): readonly LocatedRecord[] {
    const rows: LocatedRecord[] = [];
    let bytes = 0;
    for (const key of keys) {
      const row = this.#copy(key, 0);
      if (row === null || bytes > PAGE_BYTES_MAX) {
        break;
      }
      rows.push({ key: row.subarray(0, key.length), record: row.subarray(key.length) });
      bytes += row.length;
    }
    return rows;
  }

  /**
   * Returns a copy of a cached key followed by its record, without the first `skipped` bytes (pass
   * the key's length to get only the record); null if the key is not cached.
   */
  #copy(key: string, skipped: number): Buffer | null {
    const hash = hashOf(key);
    const found = this.#young.copy(key, hash, skipped);
    return found === undefined ? (this.#old.copy(key, hash, skipped) ?? null) : found;
  }

  /**
   * Caches a record that was read from the store, unless it is so large that it would evict many
   * recently written records.
   */
  keep(key: string, record: Uint8Array): void {
    const kept = cachedForm(record);
    if (kept.length <= READ_BYTES_MAX) {
      this.set(key, kept);
    }
  }

  /**
   * Replaces the cached reference of a key with its whole record, if the cache keeps records of
   * that size whole. A key that is not cached stays so.
   */
  complete(key: string, record: Uint8Array): void {
    if (record.length < LARGE_VALUE_BYTES && this.get(key) !== null) {
      this.set(key, record);
    }
  }

  set(key: string, record: Uint8Array): void {
    const hash = hashOf(key);
    if (!this.#young.fits(key, record)) {
      this.delete(key);
      return;
    }
    if (!this.#young.set(key, hash, record)) {
      [this.#young, this.#old] = [this.#old, this.#young];
      this.#young.clear();
      this.#young.set(key, hash, record);
    }
  }

  delete(key: string): void {
    const hash = hashOf(key);
    this.#young.delete(key, hash);
    this.#old.delete(key, hash);
  }

  clear(): void {
    this.#young.clear();
    this.#old.clear();
  }
}

/**
 * Returns the form in which a record is cached. A large record is reduced to its reference (its
 * metadata and the location of its value): the next write needs no more, a read finds the value
 * through it, and the value would evict the references of a hundred other records.
 */
export function cachedForm(record: Uint8Array): Uint8Array {
  return record.length < LARGE_VALUE_BYTES ? record : referenceTo(record);
}

/**
 * One generation of the cache: a buffer of consecutive entries, and a hash table of their offsets.
 */
class Generation {
  readonly #entriesBytes: number;
  readonly #slotsCount: number;
  /**
   * The buffer that holds the cached keys and records, one after another. It is null until the
   * first entry is added, when it is allocated together with the hash table.
   */
  #entries: Buffer | null = null;
  /** The hash table. Each slot holds the offset of an entry plus 1, or 0 if it is free. */
  #slots = new Uint32Array(0);
  #usedBytes = 0;
  #usedSlots = 0;

  constructor(bytesMax: number) {
    const slots = Math.floor(bytesMax / BYTES_PER_SLOT);
    this.#slotsCount = slots === 0 ? 0 : 2 ** Math.floor(Math.log2(slots));
    this.#entriesBytes = Math.floor(bytesMax) - this.#slotsCount * Uint32Array.BYTES_PER_ELEMENT;
  }

  /**
   * Returns true if the entry would fit into this half (generation) of the cache when it is empty.
   */
  fits(key: string, record: Uint8Array): boolean {
    return this.#slotsCount > 0 && entryBytes(key, record) <= this.#entriesBytes;
  }

  /**
   * Returns a copy of a cached key followed by its record, without the first `skipped` bytes.
   * Returns undefined if this half (generation) of the cache has no entry for the key, and null if
   * the entry is marked as deleted.
   */
  copy(key: string, hash: number, skipped: number): Buffer | null | undefined {
    const entries = this.#entries;
    const at = this.#placeIn(this.#slotOf(key, hash));
    if (entries === null || at === -1) {
      return undefined;
    }
    const length = entries.readUInt32LE(at + 4);
    if (length === DELETED) {
      return null;
    }
    const start = at + HEADER_BYTES + skipped;
    const copy = Buffer.allocUnsafe(key.length - skipped + length);
    entries.copy(copy, 0, start, start + copy.length);
    return copy;
  }

  /**
   * Adds or replaces a cache entry. Returns false if this half (generation) of the cache has no
   * room for it.
   */
  set(key: string, hash: number, record: Uint8Array): boolean {
    this.#entries ??= this.#allocate();
    const entries = this.#entries;
    const slot = this.#slotOf(key, hash);
    if (slot === -1) {
      return false;
    }
    const before = this.#placeIn(slot);
    if (before !== -1 && entries.readUInt32LE(before + 4) === record.length) {
      entries.set(record, before + HEADER_BYTES + key.length);
      return true;
    }
    const at = this.#usedBytes;
    const isFull = before === -1 && this.#usedSlots >= this.#slotsCount * LOAD_MAX;
    if (isFull || at + entryBytes(key, record) > this.#entriesBytes) {
      return false;
    }
    entries.writeUInt32LE(key.length, at);
    entries.writeUInt32LE(record.length, at + 4);
    entries.write(key, at + HEADER_BYTES, "latin1");
    entries.set(record, at + HEADER_BYTES + key.length);
    this.#usedBytes += entryBytes(key, record);
    this.#usedSlots += before === -1 ? 1 : 0;
    this.#slots[slot] = at + 1;
    return true;
  }

  delete(key: string, hash: number): void {
    const at = this.#placeIn(this.#slotOf(key, hash));
    if (at !== -1) {
      this.#entries?.writeUInt32LE(DELETED, at + 4);
    }
  }

  clear(): void {
    this.#slots.fill(0);
    this.#usedBytes = 0;
    this.#usedSlots = 0;
  }

  #allocate(): Buffer {
    this.#slots = new Uint32Array(this.#slotsCount);
    return Buffer.allocUnsafeSlow(this.#entriesBytes);
  }

  /**
   * Returns the offset in the cache's buffer of the entry that a hash table slot points to; -1 if
   * the slot is free or does not exist.
   */
  #placeIn(slot: number): number {
    return (this.#slots[slot] ?? 0) - 1;
  }

  /**
   * Returns the key's slot in the cache's hash table, or the free slot that it would get; -1 if
   * probing finds neither.
   */
  #slotOf(key: string, hash: number): number {
    const mask = this.#slots.length - 1;
    for (let probe = 0; probe < PROBES_MAX && probe <= mask; probe += 1) {
      const slot = (hash + probe) & mask;
      const at = this.#placeIn(slot);
      if (at === -1 || this.#isKeyAt(at, key)) {
        return slot;
      }
    }
    return -1;
  }

  #isKeyAt(at: number, key: string): boolean {
    const entries = this.#entries;
    if (entries?.readUInt32LE(at) !== key.length) {
      return false;
    }
    const start = at + HEADER_BYTES;
    for (let character = 0; character < key.length; character += 1) {
      if (entries[start + character] !== key.charCodeAt(character)) {
        return false;
      }
    }
    return true;
  }
}

function entryBytes(key: string, record: Uint8Array): number {
  return HEADER_BYTES + key.length + record.length;
}

/**
 * Hashes a key for the record cache's hash table. It uses FNV-1a and mixes the bits once more,
 * because only the lowest bits choose the slot.
 */
function hashOf(key: string): number {
  let hash = 0x811c_9dc5;
  for (let character = 0; character < key.length; character += 1) {
    hash = Math.imul(hash ^ key.charCodeAt(character), 0x0100_0193);
  }
  hash = Math.imul(hash ^ (hash >>> 15), 0x85eb_ca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}
