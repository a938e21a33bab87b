import { expect, it } from "vitest";
import { growthPercent } from "../../../../src/process/memory/heap-growth.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

it.each([
  ["an empty heap", 0, 1024, 320],
  ["the smallest node", 30, 192, 200],
  ["a node of half the usual size", 25, 512, 200],
  ["thousands of connections", 160, 1024, 60],
  ["as many in a large node", 160, 4096, 240],
  ["a heap that is nearly full", 480, 1024, 40],
])("allows the garbage that fits beside %s", (_name, oldMib, limitMib, percent) => {
  expect(growthPercent({ oldBytes: oldMib * MIB, limitBytes: limitMib * MIB })).toBe(percent);
});
