import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { ValueCopy } from "../../../../src/api/integrity/integrity-port.ts";
import { describeDamage } from "../../../../src/process/integrity/damage-report.ts";
import { ValueRepair } from "../../../../src/process/integrity/value-repair.ts";
import { changeKey, changeValue } from "../../../../src/state-machine/kv/rows/change-rows.ts";
import type { DamagedValue, StoreChecks } from "../../../../src/storage/store-checks.ts";
import { StorageError } from "../../../../src/storage/types.ts";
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

describe("a member that needs a damaged value which node 3 has removed", () => {
  function startBlocked(answerOfNode2: () => ValueCopy) {
    const place = { file: 1, offset: 0, length: 1, checksum: 0 };
    const key = changeKey({ revision: 5, sub: 0 });
    const head = changeValue("put", Buffer.from("key"));
    const reports: DamagedValue[] = [{ ...place, id: "1", owner: { kind: "row", key, head } }];
    const started = startRepair({
      checks: { takeReports: () => (reports.length === 0 ? null : reports.splice(0)) },
      answers: [answerOfNode2, () => ({ kind: "absent" })],
    });
    const error = new StorageError("damaged", { code: "VALUE_DAMAGED", valueId: "1" });
    return { ...started, repaired: started.repair.whenRepaired(error) };
  }

  it("keeps asking node 2 whose copy is damaged, and advises saving node 3's state", async () => {
    let answer: ValueCopy = { kind: "damaged" };
    const { repair, failures, pass, repaired } = startBlocked(() => answer);

    await pass(30);

    const damage = describeDamage({
      permanent: null,
      pending: [...repair.pending.values()],
      blocking: repair.blocking,
      isOnlyVoter: false,
      stopped: false,
      unixSecondsOf: () => 0,
    });
    expect(damage?.kind).toBe("noGoodCopy");
    expect(damage?.description).toContain("snapshot save --serializable at node 3");
    answer = { kind: "found", data: Uint8Array.of(0) };
    await pass(2);
    await repaired;
    expect(failures).toEqual([]);
    await repair.close();
  });

  it("waits for node 2 while it is away, because it may have the last good copy", async () => {
    let isAway = true;
    const { repair, failures, pass, repaired } = startBlocked(() => {
      if (isAway) {
        throw new Error("connection refused");
      }
      return { kind: "found", data: Uint8Array.of(0) };
    });

    await pass(30);

    expect(repair.blocking?.isLost).toBe(false);
    isAway = false;
    await pass(2);
    await repaired;
    expect(failures).toEqual([]);
    await repair.close();
  });
});
