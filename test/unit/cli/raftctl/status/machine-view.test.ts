import { Registry } from "prom-client";
import { describe, expect, it } from "vitest";
import {
  machineFacts,
  machineOfGauges,
  machineProblems,
  machineView,
} from "../../../../../src/cli/raftctl/status/machine-view.ts";
import { parseGauges } from "../../../../../src/cli/raftctl/status/node-gauges.ts";
import type { NodeMachine } from "../../../../../src/operator/admin/node-machine.ts";
import { registerMachineMetrics } from "../../../../../src/process/hosting/machine-metrics.ts";
import { member, view } from "../member-views.ts";

const USUAL = {
  rulesVersion: 2,
  knownRulesVersion: 2,
  codeHash: "00ab00000001",
  isEmbedded: false,
  timeZone: "Europe/Berlin",
  locale: "en-US",
  timers: { pending: 7, failed: 0 },
  clockSkewMs: 0,
  writeDifferences: [],
} as const satisfies NodeMachine;

function linesOf(...machines: readonly Partial<NodeMachine>[]): readonly string[] {
  const members = machines.map((given, at) =>
    member({ pod: `demo-${at}`, nodeId: String(at + 1), machine: { ...USUAL, ...given } }),
  );
  const machine = machineView(view(...members))!;
  return [...machineFacts(machine).map(({ text }) => text), ...machineProblems(machine)];
}

describe("the status of a custom state machine", () => {
  it("names the members that know newer rules, and does not warn of their code", () => {
    const newer = { knownRulesVersion: 3, codeHash: "cc" };
    expect(linesOf({}, newer, { ...newer, timers: { pending: 7, failed: 2 } })).toEqual([
      "version 2 is in force; demo-1, demo-2 know version 3",
      "7 pending, 2 failed",
    ]);
  });

  it("says what holds the switch to newer rules back", () => {
    expect(linesOf({ knownRulesVersion: 3, allowedRulesVersion: 2 })[0]).toBe(
      "version 2 is in force; demo-0 knows version 3; maxRulesVersion holds the switch back",
    );
    expect(linesOf({ knownRulesVersion: 3, awaitsRollout: true })[0]).toContain("the rollout");
    expect(linesOf({ allowedRulesVersion: 1 })[0]).toBe("version 2 is in force");
  });

  it("warns of different code under one version, unless only one member is embedded", () => {
    expect(linesOf({}, {}, { codeHash: "cc" })[2]).toContain(
      "different code as version 2 of the rules (00ab00000001 on demo-0, demo-1; cc on demo-2)",
    );
    expect(linesOf({}, {}, { codeHash: "cc", isEmbedded: true })).toHaveLength(2);
  });

  it("warns of clocks that are off by more than two seconds", () => {
    const skews = [2000, -2500, 365 * 86_400_000].map((clockSkewMs) => ({ clockSkewMs }));
    expect(linesOf(...skews).slice(2)).toEqual([
      expect.stringContaining("the clock of demo-1 is 2.5 seconds behind"),
      expect.stringContaining("the clock of demo-2 is 365 days ahead"),
    ]);
  });

  it("groups the members by their writes, and ignores those that have left", () => {
    const from = (nodeID: string, index: number, isFirst: boolean): Partial<NodeMachine> => ({
      writeDifferences: [{ nodeID, index, isFirst }],
    });
    expect(linesOf({}, from("1", 90, false), from("1", 40, true))[2]).toContain(
      "since log entry 40 (demo-1, demo-2 against demo-0)",
    );
    expect(linesOf({}, from("1", 90, false))[2]).toContain("entry 90 or an earlier one");
    expect(linesOf({}, from("9", 90, false))).toHaveLength(2);
  });

  it.each([{ timers: { pending: 7, failed: 3, kept: 2 } }, { timers: null }])(
    "is the same when it is read from the metrics, with the timers $timers",
    async ({ timers }) => {
      const registry = new Registry();
      const index = { name: 'a "b"\\.c', state: "building", rows: 500 } as const;
      const indexes = [{ ...index, declaration: "", problem: "" }];
      const held = { allowedRulesVersion: 1, awaitsRollout: true };
      const status = { ...USUAL, ...held, timers, indexes, clockSkewMs: -2500 };
      const found = { index: 12_345_678_901, isFirst: true };
      registerMachineMetrics(registry, () => ({
        ...status,
        calls: [],
        writeDifferences: [{ nodeId: 3, ...found }],
      }));
      await registry.metrics();
      expect(machineOfGauges(parseGauges(await registry.metrics()))).toEqual({
        ...status,
        writeDifferences: [{ nodeID: "3", ...found }],
      });
    },
  );

  it("warns if the members differ in time zone or locale", () => {
    const [, , ...warnings] = linesOf({}, { timeZone: "UTC" }, { locale: "sv-SE" });

    expect(warnings).toEqual([
      expect.stringMatching(/time zones \(Europe.Berlin on demo-0, demo-2; UTC on demo-1\).* TZ$/),
      expect.stringMatching(/locales \(en-US on demo-0, demo-1; sv-SE on demo-2\).* LC_ALL$/),
    ]);
  });

  it("is missing for the key-value store", async () => {
    const registry = new Registry();
    registerMachineMetrics(registry, () => null);
    expect(parseGauges(await registry.metrics()).size).toBe(0);
    expect(machineView(view(member()))).toBeNull();
  });
});
