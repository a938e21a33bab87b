import { describe, expect, it } from "vitest";
import { settingsFrom, applySettings } from "../../../../src/api/member-settings.ts";
import {
  RulesSwitch,
  type RulesSwitchDependencies,
} from "../../../../src/process/chores/rules-switch.ts";
import { announcedVersion } from "../../../../src/process/hosting/rules-choice.ts";
import { parseNodeOptions } from "../../../../src/process/options.ts";
import { OwnerSettings } from "../../../../src/process/settings/owner-settings.ts";
import type { RulesVersions } from "../../../../src/state-machine/types.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

/** A module that has skipped version 3, in a cluster that uses version 1. */
const RULES: RulesVersions = {
  known: 4,
  ranges: [4, 2, 1].map((version) => ({ min: version, max: version })),
  used: () => 1,
  switchTo: (version) => Uint8Array.of(version),
};

function proposedBy(given: {
  readonly peers: readonly (number | null)[];
  readonly option?: number;
  readonly version?: number;
  readonly isHeld?: boolean;
}): readonly number[] {
  const { peers, option = 0, version = Infinity, isHeld = false } = given;
  const [clock, proposed] = [new ManualClock(), [] as number[]];
  const members = [0, ...peers].map((_, nodeId) => ({ nodeId }));
  const node = {
    isLeader: () => true,
    status: () => ({ nodeId: 0, memberBook: { members } }),
    propose: async (data: Uint8Array) => void proposed.push(...data),
  };
  using _chore = new RulesSwitch({
    node: node as unknown as RulesSwitchDependencies["node"],
    rules: RULES,
    announced: announcedVersion(RULES, { maxRulesVersion: option }),
    knownBy: (nodeId) => peers[nodeId - 1] ?? null,
    rulesLimit: () => ({ version, isHeld }),
    clock,
    logger: SILENT_LOGGER,
  });
  clock.advance(200);
  return proposed;
}

it.each([
  ["switches once all announce its version", { peers: [4, 4] }, [4]],
  ["switches alone", { peers: [] }, [4]],
  ["waits for a member that is down", { peers: [4, null] }, []],
  ["waits for a member that announces less", { peers: [4, 2] }, []],
  ["waits for a member that may have skipped its version", { peers: [4, 5] }, []],
  ["stays within its own option", { peers: [2, 2], option: 3 }, [2]],
  ["stays within the operator's limit", { peers: [4, 4], version: 3 }, [2]],
  ["stays at the limit", { peers: [4, 4], version: 1 }, []],
  ["waits for the rollout", { peers: [], isHeld: true }, []],
])("the leader %s", (_name, given, expected) => {
  expect(proposedBy(given)).toEqual(expected);
});

describe("a member's limit of the rules", () => {
  async function limitAfter(
    args: readonly string[],
    ...requests: readonly Parameters<typeof settingsFrom>[0][]
  ): Promise<unknown> {
    const parsed = parseNodeOptions({
      args: ["--data-dir=/nonexistent", "--admin-token-file=none", ...args],
      environment: {},
    });
    if (parsed.kind !== "run") {
      throw new Error(JSON.stringify(parsed));
    }
    const dependencies = { clock: new ManualClock(), logger: SILENT_LOGGER };
    const settings = new OwnerSettings(parsed.options, {
      ...dependencies,
      hasTenants: () => false,
    });
    for (const request of requests) {
      const effects = settings.effects as Parameters<typeof applySettings>[1];
      await applySettings(settingsFrom(request), effects);
    }
    return settings.rulesLimit;
  }
  const REMEMBERED = { scaleCommand: "kubectl scale raft demo --replicas=N" };
  const FREE = { version: Infinity, isHeld: false };

  it("is its option if it has no operator", async () => {
    expect(await limitAfter([])).toEqual(FREE);
    expect(await limitAfter(["--max-rules-version=2"])).toEqual({ version: 2, isHeld: false });
  });

  it("allows no switch after a restart until its operator has called", async () => {
    expect(await limitAfter([], REMEMBERED)).toMatchObject({ isHeld: true });
    expect(await limitAfter([], REMEMBERED, {})).toMatchObject({ isHeld: true });
    expect(await limitAfter([], REMEMBERED, { rulesLimit: { version: 3 } }, {})).toEqual({
      version: 3,
      isHeld: false,
    });
  });

  it("is lifted by an operator of 0.7.0, which knows only the limit of the format", async () => {
    const held = { ...REMEMBERED, rulesLimit: { version: 1, isHeld: true } };

    expect(await limitAfter([], held, { formatLimit: { version: 0 } })).toEqual(FREE);
  });
});
