import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import { ValueRepair } from "../../../../src/process/integrity/value-repair.ts";
import type { DamagedValue, StoreChecks } from "../../../../src/storage/store-checks.ts";
import { StorageError } from "../../../../src/storage/types.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

const VALUES = 100;

function damagedValue(index: number): DamagedValue {
  const place = { file: 1, offset: index, length: 1, checksum: 0 };
  return { id: String(index), owner: { kind: "entry", index }, ...place };
}

async function* noSteps(): AsyncGenerator<number, void, void> {
  yield 0;
}

it("wakes whoever waits for a repaired value while reads keep finding other damage", async () => {
  const reports = [damagedValue(1)];
  const repaired = new Set<string>();
  const checks: StoreChecks = {
    observe: () => undefined,
    takeReports: (count) => (reports.length === 0 ? null : reports.splice(0, count)),
    incompleteFiles: () => [],
    isStillDamaged: ({ id }) => !repaired.has(id),
    repair: async ({ id }) => {
      repaired.add(id);
      // A client reads another damaged value during each repair.
      if (repaired.size < VALUES) {
        reports.push(damagedValue(repaired.size + 1));
      }
      return "repaired";
    },
    checkFile: noSteps,
    scrub: noSteps,
    prepareScrub: noSteps,
  };
  const copy = { kind: "found", data: Uint8Array.of(0) } as const;
  const clock = new ManualClock();
  const failures: unknown[] = [];
  const repair = new ValueRepair(
    { suspectFiles: [] },
    {
      checks,
      peers: () => new Map([[2, { fetchValues: async (wanted) => wanted.map(() => copy) }]]),
      appliedIndex: () => 0,
      compactLog: async () => undefined,
      changed: () => undefined,
      stuck: (sentence) => failures.push(sentence),
      failed: (error) => failures.push(error),
      clock,
      logger: SILENT_LOGGER,
    },
  );
  const error = new StorageError("damaged", { code: "VALUE_DAMAGED", valueId: "1" });
  const repairedAtWakeUp = repair.whenRepaired(error)?.then(() => repaired.size);

  repair.start();
  for (let iteration = 0; iteration < 2 * VALUES; iteration++) {
    await setImmediate();
    clock.advance(1);
  }
  await repair.close();

  expect(await repairedAtWakeUp).toBe(1);
  expect(repaired.size).toBe(VALUES);
  expect(failures).toEqual([]);
});
