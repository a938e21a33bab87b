import { describe, expect, it } from "vitest";
import { AFTER_ALL_KEYS, type KeyRange } from "../../../../src/utils/range-tree.ts";
import { keyOnly, WatchIndex } from "../../../../src/api/watch/watch-index.ts";
import { Random } from "../../../support/random.ts";

interface Watch {
  readonly range: KeyRange;
}

function found(index: WatchIndex<Watch>, key: string): ReadonlySet<Watch> {
  const watches: Watch[] = [];
  index.visit(key, (watch) => watches.push(watch));
  const different = new Set(watches);
  expect(different.size, "none is found twice").toBe(watches.length);
  return different;
}

describe("the index of watches", () => {
  it("finds exactly the watches whose range holds the key, after any additions and deletions", () => {
    const random = new Random(7);
    const keyOf = (): string =>
      Array.from({ length: random.below(4) }, () => String.fromCharCode(random.below(4) * 85)).join(
        "",
      );
    const index = new WatchIndex<Watch>();
    const all: Watch[] = [];
    for (let round = 0; round < 3000; round += 1) {
      if (all.length > 0 && random.below(3) === 0) {
        const [gone] = all.splice(random.below(all.length), 1);
        index.delete(gone!);
      } else {
        const start = keyOf();
        const kind = random.below(3);
        const range =
          kind === 0
            ? keyOnly(start)
            : { start, end: kind === 1 ? AFTER_ALL_KEYS : start + keyOf() + keyOf() };
        const watch = { range };
        all.push(watch);
        index.add(watch);
      }
      const key = keyOf();
      const expected = all.filter(({ range }) => range.start <= key && key < range.end);
      const watches = found(index, key);
      // By identity: deep comparisons of sets take minutes.
      expect([watches.size, expected.every((watch) => watches.has(watch))]).toEqual([
        expected.length,
        true,
      ]);
    }
    for (const watch of all) {
      index.delete(watch);
    }
    expect(found(index, "a").size).toBe(0);
  });

  it("takes hardly longer with a hundred times the ranges", () => {
    const few = indexOfUsers(100);
    const many = indexOfUsers(10_000);
    expect(found(many, "/users/00042/name").size).toBe(1);

    // A walk over all would take a hundred times as long.
    expect(fastestMs(many)).toBeLessThan(20 * fastestMs(few));
  });
});

function indexOfUsers(count: number): WatchIndex<Watch> {
  const index = new WatchIndex<Watch>();
  for (let at = 0; at < count; at += 1) {
    const start = `/users/${String(at).padStart(5, "0")}/`;
    index.add({ range: { start, end: `${start}\u00ff` } });
  }
  return index;
}

/** The best of several rounds, so that a busy machine does not count. */
function fastestMs(index: WatchIndex<Watch>): number {
  const rounds = Array.from({ length: 20 }, () => {
    const startedAt = performance.now();
    for (let look = 0; look < 200; look += 1) {
      index.visit("/users/00042/name", () => undefined);
    }
    return performance.now() - startedAt;
  });
  return Math.min(...rounds);
}
