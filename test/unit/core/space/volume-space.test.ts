import { describe, expect, it } from "vitest";
import {
  describeShortage,
  whyNotEnoughSpace,
  type SpaceUse,
} from "../../../../src/core/space/volume-space.ts";
import type { StorageSpace } from "../../../../src/storage/types.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

const SPACE: StorageSpace = {
  volumeBytes: 1024 * MIB,
  usedBytes: 900 * MIB,
  freeBytes: 124 * MIB,
  marginBytes: 64 * MIB,
  isShort: false,
  isSettling: false,
};

function refuse(
  freeMib: number,
  use: SpaceUse,
  parts: { readonly mib?: number; readonly waitingMib?: number; readonly isShort?: boolean } = {},
): string | null {
  const { mib = 0, waitingMib = 0, isShort = freeMib < 64 } = parts;
  return whyNotEnoughSpace(
    { ...SPACE, freeBytes: freeMib * MIB, isShort },
    { bytes: mib * MIB, waitingBytes: waitingMib * MIB, use },
  );
}

describe("space for a proposal", () => {
  it("is there until the margin is reached, and for the last one in the margin itself", () => {
    expect(refuse(64, "grow", { mib: 6 })).toBeNull();
    expect(refuse(63, "grow")).toBe(
      "the volume is nearly full, 63 of 1024 MiB are free: delete keys and compact, or enlarge the volume",
    );
    expect(refuse(64, "grow", { mib: 7 })).not.toBeNull();
  });

  it("is what all copies of those that wait leave", () => {
    expect(refuse(124, "grow", { waitingMib: 15 })).toBeNull();
    expect(refuse(124, "grow", { waitingMib: 16 })).not.toBeNull();
  });

  it("is there longer for what ends the shortage: deletions, then small writes, then compactions", () => {
    expect(refuse(36, "delete")).toBeNull();
    expect(refuse(35, "delete")).toMatch(/too full even for deletes/);
    expect(refuse(35, "growSlightly")).toBeNull();
    expect(refuse(33, "growSlightly")).not.toBeNull();
    expect(refuse(33, "compact")).toBeNull();
    expect(refuse(31, "compact")).toMatch(/too full even to compact/);
  });

  it("is not there again before more than the margin is free", () => {
    expect(refuse(70, "grow", { isShort: true })).not.toBeNull();
    const freed = { ...SPACE, freeBytes: 70 * MIB, isShort: true };
    expect(describeShortage(freed)).toMatch(
      /^writes are refused: the volume is nearly full, 70 of/,
    );
    expect(describeShortage({ ...freed, isShort: false })).toBeNull();
    expect(describeShortage(undefined)).toBeNull();
  });
});
