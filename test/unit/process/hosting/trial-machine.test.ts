import { expect, it } from "vitest";
import { defineStateMachine, defineTable } from "../../../../src/define/index.ts";
import { parseSavedMachine } from "../../../../src/model/saved-machine.ts";
import { describeMachine } from "../../../../src/process/hosting/machine-backups.ts";
import {
  whyWrongMachine,
  withTrialMachine,
} from "../../../../src/process/hosting/trial-machine.ts";
import { MemoryStateStore } from "../../../../src/state-machine/memory-state-store.ts";
import { rowStateMachine } from "../../../../src/state-machine/rows/row-state-machine.ts";

function choiceOf(version: number, field: "a" | "b") {
  const table = defineTable<{ a: string; b: string }>("t").indexed({ by: { on: [field] } });
  const rules = defineStateMachine({ version, tables: [table], commands: {}, queries: {} });
  return { kind: "function", create: rowStateMachine(rules) } as const;
}

it("refuses a backup for a module with other indexes, unless its version is higher", async () => {
  const first = choiceOf(2, "a");
  const saved = await withTrialMachine(first, new MemoryStateStore(), (machine) =>
    parseSavedMachine(describeMachine(machine, first)),
  );

  expect(await whyWrongMachine(saved, first)).toBeNull();
  expect(await whyWrongMachine(saved, choiceOf(2, "b"))).toContain("has other indexes");
  expect(await whyWrongMachine(saved, choiceOf(3, "b"))).toBeNull();
});
