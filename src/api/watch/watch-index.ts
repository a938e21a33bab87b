import { type KeyRange, RangeTree } from "../../utils/range-tree.ts";

/** The range that holds only this key. */
export function keyOnly(key: string): KeyRange {
  return { start: key, end: `${key}\0` };
}

function isKeyOnly({ start, end }: KeyRange): boolean {
  return end.length === start.length + 1 && end.endsWith("\0") && end.startsWith(start);
}

/**
 * Finds the watches that cover a key. However many watches there are, a change costs one lookup for
 * single-key watches and one for range watches.
 */
export class WatchIndex<Watch extends { readonly range: KeyRange }> {
  readonly #ofKey = new Map<string, Set<Watch>>();
  readonly #ofRange = new RangeTree<Watch>();

  add(watch: Watch): void {
    const { range } = watch;
    if (!isKeyOnly(range)) {
      this.#ofRange.add(range, watch);
      return;
    }
    const others = this.#ofKey.get(range.start);
    if (others === undefined) {
      this.#ofKey.set(range.start, new Set([watch]));
    } else {
      others.add(watch);
    }
  }

  delete(watch: Watch): void {
    const { range } = watch;
    if (!isKeyOnly(range)) {
      this.#ofRange.delete(range, watch);
      return;
    }
    const others = this.#ofKey.get(range.start);
    if (others?.delete(watch) === true && others.size === 0) {
      this.#ofKey.delete(range.start);
    }
  }

  visit(key: string, visit: (watch: Watch) => void): void {
    for (const watch of this.#ofKey.get(key) ?? []) {
      visit(watch);
    }
    this.#ofRange.visit(key, visit);
  }
}
