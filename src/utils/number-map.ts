import { assert } from "./assert.ts";

const SLOTS_AT_FIRST = 16;
/**
 * Once the map has grown to this many slots for entries, it never shrinks below that, because the
 * number of clients, and so of entries, keeps rising and falling.
 */
const SLOTS_KEPT = 1024;
const NONE = -1;

/**
 * An insertion-ordered map with integer keys, for entries that are added and removed by the
 * thousands per second.
 *
 * A built-in `Map` retains memory under this load. When V8 replaces a Map's hash table, the old
 * table keeps a pointer to the new one. Once an old table has survived two minor garbage
 * collections, it keeps all later tables alive, and every request in them, until the next full
 * collection, which leaves another old table behind. This class reuses the same memory instead.
 */
export class NumberMap<Value extends object> {
  /**
   * The map stores its entries in slots of parallel arrays, in insertion order, and this array has
   * each slot's key. Removing an entry leaves a hole, which is closed when the arrays are full.
   */
  #keys = new Float64Array(SLOTS_AT_FIRST);
  #values: (Value | undefined)[] = createSlots(SLOTS_AT_FIRST);
  /**
   * The buckets of the map's hash table, each a linked list of array slots. `#heads` has the first
   * slot of each bucket, and `#nexts` has, for each slot, the next slot in the same bucket.
   */
  #heads = new Int32Array(SLOTS_AT_FIRST).fill(NONE);
  #nexts = new Int32Array(SLOTS_AT_FIRST);
  /**
   * The index at which a search for the map's oldest entry begins. The entries in all earlier array
   * slots have been removed.
   */
  #first = 0;
  #end = 0;
  #size = 0;
  #lastKey = 0;

  get size(): number {
    return this.#size;
  }

  /**
   * Returns a new integer on each call. A caller can use it as the key for a value that has no
   * natural key.
   */
  nextKey(): number {
    this.#lastKey += 1;
    return this.#lastKey;
  }

  get(key: number): Value | undefined {
    const slot = this.#slotOf(key);
    return slot === NONE ? undefined : this.#values[slot];
  }

  has(key: number): boolean {
    return this.#slotOf(key) !== NONE;
  }

  /** Adds or replaces an entry. A key that already exists keeps its position in the order. */
  set(key: number, value: Value): void {
    assert(Number.isSafeInteger(key), "a key must be a whole number, found {}", key);
    const slot = this.#slotOf(key);
    if (slot !== NONE) {
      this.#values[slot] = value;
      return;
    }
    if (this.#end === this.#values.length) {
      this.#compact();
    }
    this.#append(key, value);
    this.#size += 1;
  }

  /** Removes an entry. Returns false if the key was not in the map. */
  delete(key: number): boolean {
    const bucket = this.#bucketOf(key);
    let before = NONE;
    let slot = this.#heads[bucket] ?? NONE;
    while (slot !== NONE && this.#keys[slot] !== key) {
      before = slot;
      slot = this.#nexts[slot] ?? NONE;
    }
    if (slot === NONE) {
      return false;
    }
    const next = this.#nexts[slot] ?? NONE;
    if (before === NONE) {
      this.#heads[bucket] = next;
    } else {
      this.#nexts[before] = next;
    }
    this.#values[slot] = undefined;
    this.#size -= 1;
    return true;
  }

  first(): Value | undefined {
    return this.values(1)[0];
  }

  /** Returns a copy of the current values, oldest first, and at most `countMax` of them. */
  values(countMax: number = this.#size): Value[] {
    const found: Value[] = [];
    for (let slot = this.#first; found.length < countMax && slot < this.#end; slot += 1) {
      const value = this.#values[slot];
      if (value !== undefined) {
        found.push(value);
      } else if (found.length === 0) {
        this.#first = slot + 1;
      }
    }
    return found;
  }

  #slotOf(key: number): number {
    let slot = this.#heads[this.#bucketOf(key)] ?? NONE;
    while (slot !== NONE && this.#keys[slot] !== key) {
      slot = this.#nexts[slot] ?? NONE;
    }
    return slot;
  }

  /** Hashes a key to its bucket. The multiplication spreads keys that differ by a constant step. */
  #bucketOf(key: number): number {
    const mixed = Math.imul(key, 0x9e37_79b1);
    return (mixed ^ (mixed >>> 15)) & (this.#heads.length - 1);
  }

  #append(key: number, value: Value): void {
    const bucket = this.#bucketOf(key);
    const slot = this.#end;
    this.#keys[slot] = key;
    this.#values[slot] = value;
    this.#nexts[slot] = this.#heads[bucket] ?? NONE;
    this.#heads[bucket] = slot;
    this.#end += 1;
  }

  /**
   * Moves the map's entries together in its backing arrays, to close the holes that removed entries
   * have left. It also grows or shrinks those arrays to fit the number of entries.
   */
  #compact(): void {
    const keys = this.#keys;
    const values = this.#values;
    const end = this.#end;
    const slots = slotsFor(this.#size, values.length);
    if (slots !== values.length) {
      this.#keys = new Float64Array(slots);
      this.#values = createSlots(slots);
      this.#heads = new Int32Array(slots);
      this.#nexts = new Int32Array(slots);
    }
    this.#heads.fill(NONE);
    this.#first = 0;
    this.#end = 0;
    for (let slot = 0; slot < end; slot += 1) {
      const value = values[slot];
      if (value !== undefined) {
        // Move the entry forward to close the holes in the array. Its old slot is cleared first,
        // because the new slot may be the same one.
        values[slot] = undefined;
        this.#append(keys[slot] ?? 0, value);
      }
    }
  }
}

/**
 * Returns the new capacity of the map's backing arrays, given the number of entries (`size`) and
 * the current capacity (`slots`). At least half of the slots stay free, so that the arrays rarely
 * need compacting and the amortized cost of adding an entry stays constant.
 */
function slotsFor(size: number, slots: number): number {
  if (size > slots / 2) {
    return slots * 2;
  }
  return slots > SLOTS_KEPT && size < slots / 8 ? slots / 2 : slots;
}

function createSlots<Value>(count: number): (Value | undefined)[] {
  return Array.from({ length: count }, () => undefined);
}
