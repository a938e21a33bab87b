import { NumberMap } from "../utils/number-map.ts";

/** An item's place in a `FairQueue`, with which it can be removed before it is served. */
export interface Place<Item> {
  readonly item: Item;
  readonly lineId: number;
  before: Place<Item> | null;
  after: Place<Item> | null;
  isQueued: boolean;
}

interface Line<Item> extends LineOwner {
  first: Place<Item>;
  last: Place<Item>;
  size: number;
}

/** Whoever has a line of their own in a `FairQueue`, such as a `Party`. */
export interface LineOwner {
  readonly id: number;
}

/**
 * A queue that serves its owners round-robin, and each owner's items in order of arrival.
 * An owner with one item therefore waits for at most one item of each other owner, however many
 * those have queued. Every operation takes constant time.
 */
export class FairQueue<Item> {
  /** The lines that are not empty, in the order in which they are served. */
  readonly #lines = new NumberMap<Line<Item>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The number of owners that have items in the queue. */
  get owners(): number {
    return this.#lines.size;
  }

  /** Returns the owners that have items, in the order in which they are served. */
  listOwners(): readonly LineOwner[] {
    return this.#lines.values();
  }

  sizeOf(owner: LineOwner): number {
    return this.#lines.get(owner.id)?.size ?? 0;
  }

  push(owner: LineOwner, item: Item): Place<Item> {
    const line = this.#lines.get(owner.id);
    const before = line?.last ?? null;
    const place: Place<Item> = { item, lineId: owner.id, before, after: null, isQueued: true };
    if (line === undefined) {
      this.#lines.set(owner.id, { id: owner.id, first: place, last: place, size: 1 });
    } else {
      line.last.after = place;
      line.last = place;
      line.size += 1;
    }
    this.#size += 1;
    return place;
  }

  /** Returns the next item, without removing it. */
  peek(): Item | undefined {
    return this.#lines.first()?.first.item;
  }

  firstOf(owner: LineOwner): Item | undefined {
    return this.#lines.get(owner.id)?.first.item;
  }

  lastOf(owner: LineOwner): Item | undefined {
    return this.#lines.get(owner.id)?.last.item;
  }

  /** Removes and returns the next item, and moves on to the next owner. */
  shift(): Item | undefined {
    const place = this.#lines.first()?.first;
    if (place !== undefined) {
      this.skip();
      this.remove(place);
    }
    return place?.item;
  }

  /** Removes and returns the next `count` items, or all of them if there are fewer. */
  shiftUpTo(count: number): Item[] {
    const items: Item[] = [];
    while (items.length < count) {
      const item = this.shift();
      if (item === undefined) {
        break;
      }
      items.push(item);
    }
    return items;
  }

  /** Removes and returns an owner's oldest item, whichever owner is next. */
  shiftOf(owner: LineOwner): Item | undefined {
    const place = this.#lines.get(owner.id)?.first;
    if (place !== undefined) {
      this.remove(place);
    }
    return place?.item;
  }

  /** Moves on to the next owner without removing anything. */
  skip(): void {
    const line = this.#lines.first();
    if (line !== undefined && this.#lines.size > 1) {
      this.#lines.delete(line.id);
      this.#lines.set(line.id, line);
    }
  }

  /** Removes an item wherever it is in the queue. Removing it again has no effect. */
  remove(place: Place<Item>): void {
    const line = place.isQueued ? this.#lines.get(place.lineId) : undefined;
    if (line === undefined) {
      return;
    }
    const { before, after } = place;
    if (before !== null) {
      before.after = after;
    } else if (after !== null) {
      line.first = after;
    }
    if (after !== null) {
      after.before = before;
    } else if (before !== null) {
      line.last = before;
    }
    place.before = null;
    place.after = null;
    place.isQueued = false;
    line.size -= 1;
    this.#size -= 1;
    if (line.size === 0) {
      this.#lines.delete(place.lineId);
    }
  }
}
