import { expect, it } from "vitest";
import { CollectorLoad } from "../../../../src/process/memory/collector-load.ts";

const calm = (count: number): number[] => Array.from({ length: count }, () => 0.01);

it.each([
  ["a light load", calm(100), false],
  ["single long collections", [0.9, 0.01, 0.9], false],
  ["a heavy load", [0.2, 0.2], true],
  ["a heavy load that the room has made cheap", [0.2, 0.2, ...calm(59)], true],
  ["a minute of cheap collections", [0.2, 0.2, ...calm(60)], false],
])("decides on room for garbage after %s", (_, shares, needsRoom) => {
  const load = new CollectorLoad();

  for (const share of shares) {
    load.endPeriod(share);
  }

  expect(load.needsRoom).toBe(needsRoom);
});

it.each([
  [300, false],
  [3000, true],
])("with cheap collections and %d entries a second decides on room: %s", (rate, needsRoom) => {
  const load = new CollectorLoad();

  load.endPeriod(0.02, rate);
  load.endPeriod(0.02, rate);

  expect(load.needsRoom).toBe(needsRoom);
});

it("gives room in the middle of a period for a large snapshot, but not for small ones", () => {
  const load = new CollectorLoad();
  const bytes = 10 * 1024 * 1024;
  load.addSnapshotBytes(bytes);
  load.endPeriod(0.01);

  const starts = [1, 2, 3].map(() => load.addSnapshotBytes(bytes));

  expect(starts).toEqual([false, true, false]);
  expect(load.needsRoom).toBe(true);
});
