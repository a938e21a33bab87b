import type { WriteOperation } from "../rocksdb/rocksdb-binding.ts";
import { placeOfRow } from "./split-row.ts";
import { PLACE_BYTES, readPlace, type ValuePlace, writePlace } from "./value-place.ts";

/** The longest database key that is cached. The key of a key-value change has 18 bytes. */
const KEY_BYTES_MAX = 19;
/** A slot holds the length of its key, which is 0 if the slot is free, the key, and the place. */
const PLACE_AT: number = 1 + KEY_BYTES_MAX;
const SLOT_BYTES: number = PLACE_AT + PLACE_BYTES;
/** A key can be in any of the slots of one bucket. */
const BUCKET_SLOTS = 4;
const BUCKET_BYTES: number = BUCKET_SLOTS * SLOT_BYTES;
const BUCKETS_FIRST = 256;

const NO_SLOTS = new Uint8Array(0);

/**
 * Caches where the tails of split rows are, so that a read can skip the lookup of the row.
 *
 * Invariant: each entry equals the row in the live database, as of the last completed write. The
 * store passes every batch to `wrote`, including those of the garbage collector, and calls `clear`
 * after it has deleted a range of rows. A value file is deleted only after that, so no entry can
 * point into a file that is gone or whose number was reused.
 *
 * The table is allocated for the first large value, and doubles until it reaches `bytesMax`.
 */
export class KnownPlaces {
  readonly #bucketsMax: number;
  #slots: Uint8Array = NO_SLOTS;
  #count = 0;
  /** Counts evictions, so that the slots of a bucket take turns in being overwritten. */
  #evictions = 0;

  constructor({ bytesMax }: { readonly bytesMax: number }) {
    this.#bucketsMax = Math.floor(bytesMax / BUCKET_BYTES);
  }

  get bytes(): number {
    return this.#slots.length;
  }

  get(key: Uint8Array): ValuePlace | null {
    const slot = this.#find(key);
    return slot === null ? null : readPlace(this.#slots, slot + PLACE_AT);
  }

  /** Records a place that has just been read from the live database, or written to it. */
  set(key: Uint8Array, place: ValuePlace): void {
    if (key.length === 0 || key.length > KEY_BYTES_MAX || this.#bucketsMax === 0) {
      return;
    }
    if (2 * this.#count * SLOT_BYTES >= this.bytes) {
      this.#grow();
    }
    writePlace(this.#slots, (this.#find(key) ?? this.#add(key)) + PLACE_AT, place);
  }

  /** Follows a batch of writes, once the database has it. */
  wrote(operations: readonly WriteOperation[]): void {
    for (const { column, key, value } of operations) {
      if (column === "state") {
        const place = value === null ? null : placeOfRow(value);
        if (place === null) {
          this.#forget(key);
        } else {
          this.set(key, place);
        }
      }
    }
  }

  clear(): void {
    this.#slots = NO_SLOTS;
    this.#count = 0;
  }

  #forget(key: Uint8Array): void {
    const slot = this.#find(key);
    if (slot !== null) {
      this.#slots[slot] = 0;
      this.#count -= 1;
    }
  }

  /** Returns the offset of the slot that has this key, or null if none has. */
  #find(key: Uint8Array): number | null {
    if (this.#count === 0 || key.length === 0 || key.length > KEY_BYTES_MAX) {
      return null;
    }
    const slots = this.#slots;
    const bucket = this.#bucketOf(key);
    for (let slot = bucket; slot < bucket + BUCKET_BYTES; slot += SLOT_BYTES) {
      let left = slots[slot] === key.length ? key.length : -1;
      while (left > 0 && slots[slot + left] === key[left - 1]) {
        left -= 1;
      }
      if (left === 0) {
        return slot;
      }
    }
    return null;
  }

  /** Gives a new key a slot, and returns its offset. A full bucket loses one of its entries. */
  #add(key: Uint8Array): number {
    const bucket = this.#bucketOf(key);
    let slot = bucket;
    while (slot < bucket + BUCKET_BYTES && this.#slots[slot] !== 0) {
      slot += SLOT_BYTES;
    }
    if (slot < bucket + BUCKET_BYTES) {
      this.#count += 1;
    } else {
      this.#evictions = (this.#evictions + 1) % BUCKET_SLOTS;
      slot = bucket + this.#evictions * SLOT_BYTES;
    }
    this.#slots[slot] = key.length;
    this.#slots.set(key, slot + 1);
    return slot;
  }

  #grow(): void {
    const old = this.#slots;
    const buckets = Math.max(BUCKETS_FIRST, (2 * old.length) / BUCKET_BYTES);
    const bytes = Math.min(buckets, this.#bucketsMax) * BUCKET_BYTES;
    if (bytes === old.length) {
      return;
    }
    this.#slots = new Uint8Array(bytes);
    this.#count = 0;
    for (let slot = 0; slot < old.length; slot += SLOT_BYTES) {
      const keyBytes = old[slot] ?? 0;
      if (keyBytes > 0) {
        const added = this.#add(old.subarray(slot + 1, slot + 1 + keyBytes));
        writePlace(this.#slots, added + PLACE_AT, readPlace(old, slot + PLACE_AT));
      }
    }
  }

  /** Returns the offset of a key's bucket, by the hash function FNV-1a. */
  #bucketOf(key: Uint8Array): number {
    let hash = 0x811c_9dc5;
    for (let at = 0; at < key.length; at += 1) {
      hash = Math.imul(hash ^ (key[at] ?? 0), 0x0100_0193);
    }
    return (((hash ^ (hash >>> 15)) >>> 0) % (this.bytes / BUCKET_BYTES)) * BUCKET_BYTES;
  }
}
