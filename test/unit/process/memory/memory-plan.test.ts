import { describe, expect, it } from "vitest";
import { capacityOf } from "../../../../src/process/memory/client-plan.ts";
import {
  memoryLimit,
  planForLimit,
  planMemory,
  shareRangeBytes,
  whyPlanAgain,
} from "../../../../src/process/memory/memory-plan.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { planHeap, YOUNG_BYTES } from "../../../../src/utils/heap-plan.ts";

describe("memory plan", () => {
  it.each([192, 256, 512, 1024, 8192])("stays within a limit of %i MiB", (limitMib) => {
    const plan = planForLimit(limitMib * MIB);

    const { guardBytes, callBytes, clientBytes } = planHeap(plan.heapBytes - YOUNG_BYTES);
    const { databaseBytes, entryWindowBytes, recordCacheBytes, rangeBytes } = plan;
    const planned = guardBytes + databaseBytes + entryWindowBytes + recordCacheBytes + rangeBytes;
    expect(planned).toBeLessThanOrEqual(0.72 * limitMib * MIB);
    expect(databaseBytes).toBeGreaterThanOrEqual(8 * MIB);
    expect(plan.clients.bytesMax).toBe(clientBytes);
    // An idle member has 20 to 22 MiB in its heap.
    expect(22 * MIB + clientBytes + callBytes).toBeLessThanOrEqual(guardBytes);
  });

  it.each([
    { limitMib: 192, heapMib: 4144, kind: "heapTooLarge" },
    { limitMib: 512, heapMib: 4144, kind: "heapTooLarge" },
    { limitMib: 1024, heapMib: 560, kind: "heapTooSmall" },
  ])("says with which heap to start at a limit of $limitMib MiB", ({ limitMib, heapMib, kind }) => {
    const limitBytes = limitMib * MIB;
    const oldSpaceMib = (planForLimit(limitBytes).heapBytes - YOUNG_BYTES) / MIB;

    const result = planMemory({ limitBytes, heapLimitBytes: heapMib * MIB });

    expect(result).toMatchObject({ kind, oldSpaceMib });
  });

  it("admits clients by the real heap, unless that exceeds the limit", () => {
    const clientBytes = (oldMib: number): number => {
      const result = planMemory({
        limitBytes: 1024 * MIB,
        heapLimitBytes: oldMib * MIB + YOUNG_BYTES,
      });
      return result.kind === "limitTooSmall" ? 0 : result.plan.clients.bytesMax;
    };

    expect(clientBytes(200)).toBe(planHeap(200 * MIB).clientBytes);
    expect(clientBytes(4096)).toBe(planForLimit(1024 * MIB).clients.bytesMax);
  });

  // From 1,024 MiB, these are the figures of release 0.7.0.
  it.each([
    { limitMib: 256, clients: 1500, tlsClients: 750 },
    { limitMib: 512, clients: 4000, tlsClients: 2000 },
    { limitMib: 1024, clients: 7149, tlsClients: 5679 },
    { limitMib: 2048, clients: 14_298, tlsClients: 11_359 },
    { limitMib: 8192, clients: 57_195, tlsClients: 45_438 },
  ])("has room for $clients clients in $limitMib MiB", ({ limitMib, clients, tlsClients }) => {
    const capacity = capacityOf(planForLimit(limitMib * MIB).clients);

    expect(capacity.clients).toBeGreaterThanOrEqual(clients);
    expect(capacity.tlsClients).toBeGreaterThanOrEqual(tlsClients);
  });

  it.each([
    [192, 1.5],
    [256, 1.5],
    [512, 1.5],
    [8192, 1.5],
  ])("lets all answers of a %i MiB limit share their part of it", (limitMib, requestMib) => {
    const rangeBytes = 0.07 * limitMib * MIB;

    const shares = shareRangeBytes({ rangeBytes, requestBytesMax: requestMib * MIB });

    const { keysBytesMax, rangesBytesMax, longRangesBytesMax } = shares;
    expect(keysBytesMax + rangesBytesMax + longRangesBytesMax).toBeLessThanOrEqual(rangeBytes);
    expect(shares.keyAnswerBytesMax).toBeLessThanOrEqual(shares.keysBytesMax);
    expect(shares.rangeReadBytesMax).toBeLessThanOrEqual(shares.rangesBytesMax);
    expect(shares.longRangesBytesMax).toBeGreaterThan(2 * MIB);
    expect(shares.rangeAnswerBytesMax).toBeGreaterThan(requestMib * MIB);
    expect(shares.rangeAnswerBytesMax).toBeLessThanOrEqual(16 * MIB);
  });

  it("leaves room for the largest value that a put may write, in a range too", () => {
    const shares = shareRangeBytes({ rangeBytes: 13 * MIB, requestBytesMax: 64 * MIB });

    const { longRangesBytesMax: _, ...forOneAnswer } = shares;
    for (const bytes of Object.values(forOneAnswer)) {
      expect(bytes).toBeGreaterThan(64 * MIB);
    }
  });

  it("refuses a limit that no plan can keep", () => {
    const result = planMemory({ limitBytes: 191 * MIB, heapLimitBytes: 100 * MIB });

    expect(result).toEqual({
      kind: "limitTooSmall",
      problem: expect.stringContaining("at least 192 MiB"),
    });
  });

  it("is made again when the limit has changed, up or down", () => {
    expect(whyPlanAgain(1024 * MIB, 1024 * MIB)).toBeNull();
    expect(whyPlanAgain(1024 * MIB, 512 * MIB)).toBe(
      "its memory limit is 512 MiB now, and it started with 1024 MiB",
    );
    expect(whyPlanAgain(512 * MIB, 1024 * MIB)).toContain("is 1024 MiB now");
  });

  it("is kept under a limit with which no node would start", () => {
    expect(whyPlanAgain(1024 * MIB, 191 * MIB)).toBeNull();
  });

  it.each([
    [null, 2 ** 64, 8000, 8000],
    [null, 0, 8000, 8000],
    [null, 256, 8000, 256],
    [512, 256, 8000, 256],
    [128, 256, 8000, 128],
    [9000, 2 ** 64, 8000, 8000],
  ])(
    "takes of option %s, control group %d and machine %i the limit %i",
    (optionBytes, constrainedBytes, totalBytes, limit) => {
      expect(memoryLimit({ optionBytes, constrainedBytes, totalBytes })).toBe(limit);
    },
  );
});
