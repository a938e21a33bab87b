import { expect, it } from "vitest";
import { shareMemory } from "../../../../src/storage/rocksdb/memory-budget.ts";
import { findParallelism } from "../../../../src/storage/rocksdb/merges.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

function parallelismOf(volumeMib: number, processors: number): number {
  const volumeBytes = volumeMib * MIB;
  const columns = shareMemory(64 * MIB, { volumeBytes });
  return findParallelism(columns, { marginBytes: volumeBytes / 8, processors });
}

it("as many files are merged at a time as the margin has room for, however many processors there are", () => {
  expect(parallelismOf(1024, 64)).toBe(2);
  expect(parallelismOf(10 * 1024, 64)).toBeGreaterThan(2);
  expect(parallelismOf(10 * 1024, 2)).toBe(1);
});
