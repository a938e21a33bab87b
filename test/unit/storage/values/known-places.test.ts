import * as fc from "fast-check";
import { expect, it } from "vitest";
import { rowKey } from "../../../../src/storage/key-layout.ts";
import { EntryWindow } from "../../../../src/storage/log/entry-window.ts";
import type { WriteOperation } from "../../../../src/storage/rocksdb/rocksdb-binding.ts";
import { KnownPlaces } from "../../../../src/storage/values/known-places.ts";
import { splitRowOperations } from "../../../../src/storage/values/split-row.ts";
import type { ValuePlace } from "../../../../src/storage/values/value-place.ts";
import { changeKey } from "../../../../src/state-machine/kv/rows/change-rows.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { entryWith } from "../../../support/value-store.ts";

const HEAD = Buffer.from("head");
const placeOf = (file: number): ValuePlace => ({ file, offset: 7, length: 9, checksum: 2 ** 31 });
const plain = (key: Uint8Array, value: Uint8Array | null): WriteOperation => ({
  column: "state",
  key,
  value,
});

it("returns the place that was last written for a key, or none", () => {
  const write = fc.record({
    generation: fc.integer({ min: 1, max: 2 }),
    key: fc.uint8Array({ max: 1, maxLength: 16, size: "max" }),
    kind: fc.constantFrom("split", "split", "whole", "delete"),
  });
  fc.assert(
    fc.property(fc.nat(2000), fc.array(write, { maxLength: 60, size: "max" }), (bytesMax, all) => {
      const places = new KnownPlaces({ bytesMax });
      const written = new Map<string, ValuePlace | null>();
      for (const [at, { generation, key, kind }] of all.entries()) {
        const stored = rowKey(generation, key);
        places.wrote(
          kind === "split"
            ? splitRowOperations(generation, { key, head: HEAD }, placeOf(at))
            : [plain(stored, kind === "whole" ? HEAD : null)],
        );
        written.set(Buffer.from(stored).toString("hex"), kind === "split" ? placeOf(at) : null);
      }
      for (const [key, place] of written) {
        expect([place, null]).toContainEqual(places.get(Buffer.from(key, "hex")));
      }
      expect(places.bytes).toBeLessThanOrEqual(bytesMax);
    }),
  );
});

it("takes no memory without large values, and then grows with their number up to its limit", () => {
  const places = new KnownPlaces({ bytesMax: MIB });
  const keys = Array.from({ length: 40_000 }, (_, revision) => changeKey({ revision, sub: 0 }));
  const put = (key: Uint8Array): void =>
    places.wrote(splitRowOperations(1, { key, head: HEAD }, placeOf(1)));
  const countKnown = (): number => keys.filter((key) => places.get(rowKey(1, key)) !== null).length;

  places.wrote(keys.map((key) => plain(rowKey(1, key), HEAD)));
  expect(places.bytes).toBe(0);

  keys.slice(0, 3000).forEach(put);
  expect(places.bytes).toBeLessThan(MIB / 3);
  expect(countKnown()).toBeGreaterThan(2700);

  keys.slice(3000).forEach(put);
  expect(places.bytes).toBeLessThanOrEqual(MIB);
  expect(countKnown()).toBeGreaterThan(25_000);
});

it("has its memory taken from the cache of log entries", () => {
  const entries = [1, 2, 3].map((index) => entryWith(index, Buffer.alloc(10_000)));
  const window = new EntryWindow({ bytesMax: 35_000 }, { lentBytes: () => 20_000 });

  window.append(entries);

  expect(window.firstIndex).toBe(3);
});
