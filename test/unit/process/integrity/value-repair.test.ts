import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import type { ValueCopy } from "../../../../src/api/integrity/integrity-port.ts";
import { ValueRepair } from "../../../../src/process/integrity/value-repair.ts";
import type { StoreChecks } from "../../../../src/storage/store-checks.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

/** Starts the repairs of node 1. `answers` has what the nodes from 2 on say about every value. */
function startRepair(setup: {
  readonly checks: Partial<StoreChecks>;
  readonly suspectFiles?: readonly number[];
  readonly answers?: readonly (() => ValueCopy)[];
}) {
  const { checks, suspectFiles = [], answers = [] } = setup;
  const clock = new ManualClock();
  const failures: unknown[] = [];
  const repair = new ValueRepair(
    { suspectFiles },
    {
      checks: {
        observe: () => undefined,
        takeReports: () => null,
        incompleteFiles: () => [],
        isStillDamaged: () => true,
        repair: async () => "repaired",
        async *checkFile() {},
        async *scrub() {},
        async *prepareScrub() {},
        ...checks,
      },
      peers: () =>
        new Map(
          answers.map((answer, at) => [
            at + 2,
            { fetchValues: async (wanted) => wanted.map(answer) },
          ]),
        ),
      appliedIndex: () => 0,
      compactLog: async () => undefined,
      changed: () => undefined,
      stuck: (sentence) => failures.push(sentence),
      failed: (error) => failures.push(error),
      clock,
      logger: SILENT_LOGGER,
    },
  );
  repair.start();
  const pass = async (seconds: number): Promise<void> => {
    for (let step = 0; step < 10 * seconds; step += 1) {
      await setImmediate();
      clock.advance(100);
    }
  };
  return { repair, failures, pass };
}

it("repeats the check of a file that has failed, and checks the other files meanwhile", async () => {
  const checked: number[] = [];
  let isFailing = true;
  const { repair, failures, pass } = startRepair({
    suspectFiles: [1, 2],
    checks: {
      async *checkFile(file) {
        yield 0;
        if (file === 1 && isFailing) {
          throw new Error("too many open files");
        }
        checked.push(file);
      },
    },
  });

  await pass(5);
  expect(failures[0]).toEqual(new Error("too many open files"));
  expect({ checked, files: repair.damagedFiles }).toEqual({ checked: [2], files: [1] });

  isFailing = false;
  await pass(5);
  expect({ checked, files: repair.damagedFiles }).toEqual({ checked: [2, 1], files: [] });
  await repair.close();
});
