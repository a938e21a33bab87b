import { expect, it } from "vitest";
import { anonymousBytes, keepHeadroom } from "../../../../src/process/memory/headroom.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

/** A member with 256 MiB, whose collections leave `liveMib`. */
function startMember(liveMib: number) {
  const clock = new ManualClock();
  const member = { usedMib: 100, collections: 0, measurements: 0 };
  const { received } = keepHeadroom(
    { limitBytes: 256 * MIB },
    {
      clock,
      usedBytes: () => {
        member.measurements += 1;
        return member.usedMib * MIB;
      },
      collect: () => {
        member.collections += 1;
        member.usedMib = liveMib;
      },
      logger: SILENT_LOGGER,
    },
  );
  const collectionsAt = (usedMib: number, forMs = 100): number => {
    member.usedMib = usedMib;
    clock.advance(forMs);
    return member.collections;
  };
  return { member, collectionsAt, received };
}

it("measures once a second far from the limit, and collects nothing", () => {
  const { member, collectionsAt } = startMember(100);

  expect([collectionsAt(120, 10_000), member.measurements]).toEqual([0, 10]);
});

it("collects whenever it comes close to the limit", () => {
  const { collectionsAt } = startMember(150);

  expect(collectionsAt(192)).toBe(0);
  expect(collectionsAt(193)).toBe(1);
  expect(collectionsAt(193)).toBe(2);
});

it("collects during a burst that lets no timer run", () => {
  const { member, received } = startMember(150);
  member.usedMib = 200;

  received(3 * MIB);
  expect(member.measurements).toBe(0);
  received(MIB);
  expect(member.collections).toBe(1);
});

it("does not collect again and again while the memory is really in use", () => {
  const { collectionsAt } = startMember(230);

  expect(collectionsAt(235, 60_000)).toBe(1);
  expect(collectionsAt(241, 60_000)).toBe(1);
  expect(collectionsAt(242)).toBe(2);
});

it.runIf(process.platform === "linux")("leaves mapped files out of the measurement", () => {
  expect(anonymousBytes()).toBeGreaterThan(MIB);
  expect(anonymousBytes()).toBeLessThan(process.memoryUsage.rss());
});
