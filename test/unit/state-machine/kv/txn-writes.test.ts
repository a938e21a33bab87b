import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { writesTwice } from "../../../../src/state-machine/kv/commands/txn-writes.ts";
import { put, remove } from "../../../support/kv-driver.ts";

const keys = fc.constantFrom("a", "ab", "b", "c", "d", "e", "f");

it("finds each put of a key that is put or deleted besides, among any ranges", () => {
  const deletions = fc.array(fc.tuple(keys, fc.constantFrom("", "a", "b", "c", "e", "\0")));
  fc.assert(
    fc.property(fc.uniqueArray(keys), deletions, (puts, ranges) => {
      const isDeleted = (key: string): boolean =>
        ranges.some(([start, end]) =>
          // As in etcd, a deletion of everything from a key on does not count.
          end === "" ? key === start : key >= start && key < end,
        );

      const found = writesTwice([
        ...puts.map((key) => put(key)),
        ...ranges.map(([start, end]) => remove(start, end)),
      ]);

      expect(found).toBe(puts.some(isDeleted));
    }),
  );
});

it("finds a key that is put twice", () => {
  expect(writesTwice([put("a"), put("b"), { ...put("c"), key: Buffer.from("a") }])).toBe(true);
});
