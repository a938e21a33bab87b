import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { HOLDS_MAX } from "../../../../src/model/history-holds.ts";
import { SharedHolds } from "../../../../src/process/holds/shared-holds.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

const HOLD = { name: "archive-1", host: "demo-archive-abc", revisions: [5] };
const MINUTE_MS = 60_000;
const YEAR_MS = 365 * 24 * 60 * MINUTE_MS;

async function createMembers() {
  const folder = await createTempFolder("holds-");
  const running = new Map<number, SharedHolds>();
  const clock = new ManualClock();
  const policy = { maxLagSeconds: 3600, removedArchiverHost: "" };
  const warnings: string[] = [];
  /** The next calls to these members time out, one for each entry. */
  const timeouts: number[] = [];
  const stop = (nodeId: number): void => {
    running.get(nodeId)?.[Symbol.dispose]();
    running.delete(nodeId);
  };
  onTestFinished(async () => {
    [...running.keys()].forEach(stop);
    await rm(folder, { recursive: true, force: true, maxRetries: 10 });
  });
  const start = (nodeId: number, { clusterId = "c", aheadMs = 0 } = {}): SharedHolds => {
    stop(nodeId);
    const holds = new SharedHolds(
      { dataDir: join(folder, `${nodeId}`), clusterId },
      {
        clock,
        policy: () => policy,
        wallMs: () => YEAR_MS + aheadMs + clock.now(),
        logger: { warn: (message) => void warnings.push(message) },
        peers: () => [1, 2, 3].filter((peer) => peer !== nodeId),
        ask: async (peer, sent) => {
          if (timeouts[0] === peer) {
            timeouts.shift();
            return null;
          }
          return (await running.get(peer)?.merge(sent)) ?? null;
        },
      },
    );
    running.set(nodeId, holds);
    return holds;
  };
  return { folder, clock, policy, warnings, timeouts, start, stop };
}

describe("the holds of a cluster's members", () => {
  it("outlast a restart of all members, but expire at the same time", async () => {
    const { start, stop, clock } = await createMembers();
    const [first] = [start(1), start(2)];
    await first.hold(HOLD);
    await first.exchange();
    [1, 2].forEach(stop);
    clock.advance(59 * MINUTE_MS);

    const restarted = start(2);
    expect(restarted.inForce()).toMatchObject([{ ...HOLD, ageMs: 59 * MINUTE_MS }]);
    clock.advance(MINUTE_MS);
    expect(restarted.inForce()).toEqual([]);
  });

  it("reach a member that was down, which does not rely on its own before that", async () => {
    const { start } = await createMembers();
    const first = start(1);
    await first.hold(HOLD);
    await first.exchange();

    const late = start(3);
    expect(late.isCurrent).toBe(false);
    await late.exchange();
    expect([late.isCurrent, late.inForce()]).toMatchObject([true, [HOLD]]);
  });

  it("reach a new member although the only member that knows them pauses", async () => {
    const { start, timeouts } = await createMembers();
    const first = start(1);
    await first.hold(HOLD);
    await first.exchange();
    const late = start(3);

    timeouts.push(1, 1);
    await late.exchange();
    expect(late.inForce()).toMatchObject([HOLD]);

    timeouts.push(1, 1);
    await late.exchange();
    expect(timeouts, "later exchanges ask only once").toEqual([1]);
  });

  it("stay released when a member returns with the old hold and a wrong clock", async () => {
    const { start, stop } = await createMembers();
    const [ahead, second] = [start(1, { aheadMs: YEAR_MS }), start(2)];
    await ahead.hold(HOLD);
    await ahead.exchange();
    stop(1);
    expect(await second.release(HOLD.name)).toBe(true);

    const returned = start(1, { aheadMs: YEAR_MS });
    await returned.exchange();
    expect([returned.inForce(), second.inForce()]).toEqual([[], []]);
    expect(await second.release(HOLD.name)).toBe(false);
  });

  it("are limited in number, and expired ones make room", async () => {
    const { start, clock } = await createMembers();
    const holds = start(1);
    const add = (name: string): Promise<boolean> => holds.hold({ ...HOLD, name });
    for (const round of ["a", "b", "c"]) {
      clock.advance(60 * MINUTE_MS);
      const names = Array.from({ length: HOLDS_MAX }, (_, at) => `${round}${at}`);
      expect(await Promise.all(names.map(add))).not.toContain(false);
      expect([await add("more"), await add(`${round}0`)]).toEqual([false, true]);
    }
    expect(await holds.merge([])).toHaveLength(2 * HOLDS_MAX);
  });

  it("end for the archiver that the operator has removed, and for no other reader", async () => {
    const { start, policy } = await createMembers();
    const holds = start(1);
    await holds.hold(HOLD);
    await holds.hold({ ...HOLD, name: "archive-2", host: "laptop" });
    await holds.hold({ ...HOLD, name: "mirror-3" });
    policy.removedArchiverHost = "demo-archive-";
    expect(holds.inForce().map(({ name }) => name)).toEqual(["archive-2", "mirror-3"]);
  });

  it("are not taken from another cluster's file, nor from a damaged one", async () => {
    const { start, folder, warnings } = await createMembers();
    await start(1).hold(HOLD);
    expect(start(1, { clusterId: "restored" }).inForce()).toEqual([]);
    await writeFile(join(folder, "1", "history-holds.json"), "{");
    expect(start(1).inForce()).toEqual([]);
    expect(warnings).toEqual(["the stored holds on the history cannot be read"]);
  });
});
