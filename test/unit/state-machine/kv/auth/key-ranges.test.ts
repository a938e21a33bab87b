import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { KeyRanges } from "../../../../../src/state-machine/kv/auth/key-ranges.ts";

describe("ranges of keys", () => {
  it("cover a request together if they are adjacent", () => {
    const ranges = KeyRanges.of([
      { start: "c", end: "e" },
      { start: "a", end: "c" },
    ]);

    expect(ranges.covers({ start: "a", end: "e" })).toBe(true);
    expect(ranges.covers({ start: "a", end: "e\0" })).toBe(false);
  });

  it("do not cover a request that includes keys between them", () => {
    const ranges = KeyRanges.of([
      { start: "a", end: "b" },
      { start: "b\0", end: "c" },
    ]);

    expect(ranges.covers({ start: "a", end: "c" })).toBe(false);
  });

  it("cover everything from a key on only if one of them does", () => {
    expect(KeyRanges.of([{ start: "a", end: null }]).covers({ start: "b", end: null })).toBe(true);
    expect(KeyRanges.of([{ start: "a", end: "z" }]).covers({ start: "b", end: null })).toBe(false);
  });

  it("contain the keys that one of them contains, whatever their order", () => {
    const key = fc.integer({ min: 0, max: 9 });
    const range = fc.record({ start: key, end: fc.option(key) });
    fc.assert(
      fc.property(fc.array(range, { maxLength: 6 }), key, key, (given, start, end) => {
        const ranges = given.filter((one) => one.end === null || one.start < one.end);
        const merged = KeyRanges.of(
          ranges.map((one) => ({
            start: String(one.start),
            end: one.end === null ? null : String(one.end),
          })),
        );
        const contains = (wanted: number): boolean =>
          ranges.some((one) => one.start <= wanted && (one.end === null || wanted < one.end));
        const requested = Array.from({ length: Math.max(1, end - start) }, (_, at) => start + at);

        expect(merged.covers({ start: String(start), end: String(end) })).toBe(
          requested.every(contains),
        );
      }),
    );
  });
});
