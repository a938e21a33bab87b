import { rm } from "node:fs/promises";
import { Registry } from "prom-client";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { IntegrityNotes } from "../../../../src/process/integrity/integrity-notes.ts";
import { Integrity } from "../../../../src/process/integrity/integrity.ts";
import type { StoreChecks } from "../../../../src/storage/store-checks.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { createNode, elect, nextIteration } from "../../../support/node-harness.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

const INTERVAL_SECONDS = 100;
const STORED_MIB = 10;

let dataDir: string;

beforeEach(async () => {
  dataDir = await createTempFolder("raft-integrity-");
  vi.useFakeTimers({ toFake: ["Date"] });
});

afterEach(async () => {
  vi.useRealTimers();
  await rm(dataDir, { recursive: true, force: true });
});

/** Starts the checks of a member whose scrub has one step for each stored mebibyte. */
async function startMember(intervalSeconds: number = INTERVAL_SECONDS) {
  const harness = await createNode();
  const { node, storage, clock } = harness;
  const seen = { scrubs: 0, readMib: 0 };
  const checks: StoreChecks = {
    observe: () => undefined,
    takeReports: () => null,
    incompleteFiles: () => [],
    isStillDamaged: () => false,
    repair: async () => "unneeded",
    async *checkFile() {},
    async *prepareScrub() {},
    async *scrub() {
      seen.scrubs += 1;
      for (let step = 0; step < STORED_MIB; step += 1) {
        seen.readMib += 1;
        yield MIB;
      }
    },
  };
  const registry = new Registry();
  const machine = { isHashExact: false, readCopies: () => [] };
  const integrity = new Integrity(
    { intervalSeconds, bytesPerSecond: MIB },
    {
      storage: Object.assign(storage, { checks }),
      notes: new IntegrityNotes({ dataDir }, { logger: SILENT_LOGGER }),
      peers: () => new Map(),
      running: () => ({ node, machine }),
      withdraw: () => undefined,
      changed: () => undefined,
      registry,
      clock,
      logger: SILENT_LOGGER,
    },
  );
  integrity.start({ node, machine });
  const pass = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      await nextIteration();
      vi.setSystemTime(Date.now() + 1000);
      clock.advance(1000);
    }
    await nextIteration();
  };
  const untilScrubbed = async (): Promise<void> => {
    for (
      let second = 0;
      second < 2 * INTERVAL_SECONDS && !integrity.status().lastScrub;
      second += 1
    ) {
      await pass(1);
    }
  };
  return { integrity, seen, pass, untilScrubbed, harness, registry };
}

describe("regular scrubs", () => {
  it("run once in each interval, and a restart neither repeats nor postpones one", async () => {
    const first = await startMember();
    await first.untilScrubbed();
    await first.pass(INTERVAL_SECONDS / 2);
    await first.integrity.close();
    expect(first.seen.scrubs).toBe(1);

    const second = await startMember();
    expect(second.integrity.status().lastScrub).toMatchObject({ passed: true });
    await second.pass(INTERVAL_SECONDS / 2 - 5);
    expect(second.seen.scrubs).toBe(0);
    await second.pass(10);
    expect(second.seen.scrubs).toBe(1);
    await second.integrity.close();
  });

  it("are not postponed by a clock that was set back", async () => {
    const { integrity, seen, pass, untilScrubbed } = await startMember();
    await untilScrubbed();

    vi.setSystemTime(Date.now() - 365 * 86_400_000);
    await pass(5);

    expect(seen.scrubs).toBe(2);
    await integrity.close();
  });

  it("can be turned off, and a requested scrub keeps to its rate", async () => {
    const { integrity, seen, pass, registry } = await startMember(0);
    await pass(3 * INTERVAL_SECONDS);
    expect(seen.scrubs).toBe(0);
    expect(await registry.metrics()).toContain("\nraft_scrub_overdue_seconds 0\n");

    integrity.startScrub("a");
    await pass(4);
    expect(seen.readMib).toBe(5);

    // A second caller wants all data to be read after its own request, and both get that result.
    integrity.startScrub("a");
    integrity.startScrub("b");
    await pass(STORED_MIB + 1);
    integrity.startScrub("b");
    await pass(1);
    expect(seen).toEqual({ scrubs: 2, readMib: 5 + STORED_MIB });
    expect(integrity.status().lastScrub).toMatchObject({
      ids: ["a", "b"],
      bytesRead: STORED_MIB * MIB,
    });
    await integrity.close();
  });
});

describe("permanent damage", () => {
  it("is forgotten only after a scrub during which no read has met it again", async () => {
    const { integrity, pass } = await startMember(0);
    integrity.noteDamage("a block is damaged");
    await pass(2);

    integrity.startScrub("first");
    await pass(2);
    integrity.noteDamage("a block is damaged");
    await pass(2 * STORED_MIB);
    expect(integrity.status()).toMatchObject({
      lastScrub: { ids: ["first"], passed: true },
      damage: { kind: "permanent" },
    });

    integrity.startScrub("second");
    await pass(2 * STORED_MIB);
    expect(integrity.status().damage).toBeNull();
    await integrity.close();
  });
});

describe("a comparison", () => {
  it("waits for the running scrub", async () => {
    const { integrity, pass, harness } = await startMember(0);
    const running = harness.node.run();
    await elect(harness);
    integrity.startScrub("scrub");
    integrity.startComparison("comparison");

    await pass(STORED_MIB / 2);
    expect(integrity.status().lastComparison).toBeNull();
    await pass(2 * STORED_MIB);
    expect(integrity.status().lastComparison).toMatchObject({ outcome: "equal" });
    await Promise.all([integrity.close(), harness.node.close(), running]);
  });

  it("ends although new requests keep restarting the scrub", async () => {
    const { integrity, pass, harness } = await startMember(0);
    const running = harness.node.run();
    await elect(harness);
    integrity.startScrub("first");
    integrity.startComparison("comparison");

    for (let request = 0; request < 5; request += 1) {
      await pass(STORED_MIB / 2);
      integrity.startScrub(`request ${request}`);
    }

    expect(integrity.status()).toMatchObject({
      lastScrub: null,
      lastComparison: { ids: ["comparison"], outcome: "equal" },
    });
    await Promise.all([integrity.close(), harness.node.close(), running]);
  });
});

describe("a difference between members", () => {
  it("is checked again as soon as one of them has been removed", async () => {
    const { integrity, pass, harness } = await startMember(1_000_000);
    const running = harness.node.run();
    await elect(harness);
    const members = [1, 2].map((nodeId) => ({ nodeId, hash: `0${nodeId}`, problem: "" }));
    const finishedAtSeconds = Math.floor(Date.now() / 1000);
    const comparison = {
      ids: [],
      finishedAtSeconds,
      outcome: "different",
      index: 1,
      members,
    } as const;
    await integrity.report({ comparison, outvotedNodeIds: [] });

    await pass(60);

    expect(integrity.status().lastComparison).toMatchObject({
      outcome: "equal",
      members: [{ nodeId: 1 }],
    });
    await Promise.all([integrity.close(), harness.node.close(), running]);
  });
});
