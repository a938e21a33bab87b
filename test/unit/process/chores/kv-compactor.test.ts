import { afterEach, describe, expect, it } from "vitest";
import { RaftError } from "../../../../src/core/errors.ts";
import { KvDriver } from "../../../support/kv-driver.ts";
import { KvCompactor } from "../../../../src/process/chores/kv-compactor.ts";
import { decodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import {
  type HistoryBounds,
  UNBOUNDED_HISTORY,
} from "../../../../src/state-machine/kv/history-window.ts";
import type { Logger } from "../../../../src/utils/logger.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

const MINUTE: HistoryBounds = { maxAgeSeconds: 60, maxRevisions: 0 };
const THOUSAND: HistoryBounds = { maxAgeSeconds: 0, maxRevisions: 1000 };

async function settle(): Promise<void> {
  await new Promise((resolve) => {
    setImmediate(resolve);
  });
}

describe("compaction by itself", () => {
  const compactors: KvCompactor[] = [];

  afterEach(() => {
    compactors.splice(0).forEach((compactor) => compactor[Symbol.dispose]());
  });

  /** One store, as all members have it, and what they propose for it. */
  class Cluster {
    readonly clock = new ManualClock();
    readonly compactions: number[] = [];
    readonly told: string[] = [];
    bounds: HistoryBounds = UNBOUNDED_HISTORY;
    revision = 1;
    compacted = -1;
    isSwept = true;
    refusal: Error | null = null;
    leader = 1;

    start(nodeId: number): void {
      const logger: Logger = { ...SILENT_LOGGER, info: (message) => void this.told.push(message) };
      const node = {
        isLeader: () => this.leader === nodeId,
        propose: async (data: Uint8Array) => {
          const command = decodeKvCommand(data);
          if (command.type !== "compact") {
            throw new Error(`proposed ${command.type}`);
          }
          this.compactions.push(command.revision);
          if (this.refusal !== null) {
            throw this.refusal;
          }
          this.compacted = command.revision;
          const result = { kind: "applied", result: new Uint8Array() } as const;
          return { index: 1, term: 1, result };
        },
      };
      const empty = new KvDriver().machine;
      const machine = {
        auth: empty.auth,
        changeCount: () => 0,
        readRows: empty.readRows.bind(empty),
        settledRevision: () => this.revision,
        compaction: () => ({
          revision: this.compacted,
          sweptRevision: this.compacted,
          isSwept: this.isSwept,
        }),
      };
      const bounds = (): HistoryBounds => this.bounds;
      compactors.push(
        new KvCompactor({
          node,
          machine,
          bounds,
          formatVersion: () => 1,
          clock: this.clock,
          logger,
        }),
      );
    }

    async pass(seconds: number, writesEach = 0): Promise<void> {
      for (let second = 0; second < seconds; second += 1) {
        this.revision += writesEach;
        this.clock.advance(1000);
        await settle();
      }
    }
  }

  it("does nothing without bounds, nor in a store that was never written to", async () => {
    const cluster = new Cluster();
    cluster.start(1);
    await cluster.pass(100, 1000);
    expect(cluster.compactions).toEqual([]);

    const empty = new Cluster();
    empty.bounds = MINUTE;
    empty.start(1);
    await empty.pass(200);
    expect(empty.compactions).toEqual([]);
  });

  it("is the leader's, and a new leader keeps the window", async () => {
    const cluster = new Cluster();
    cluster.bounds = MINUTE;
    cluster.start(1);
    cluster.start(2);
    await cluster.pass(30, 10);
    cluster.leader = 2;
    await cluster.pass(30, 10);
    expect(cluster.compactions).toEqual([]);

    await cluster.pass(1, 10);

    // What was the latest a minute ago, in the first second.
    expect(cluster.compactions).toEqual([11]);
  });

  it("waits for a whole window after the leader has restarted", async () => {
    const cluster = new Cluster();
    cluster.bounds = MINUTE;
    await cluster.pass(100, 10);
    cluster.start(1);
    await cluster.pass(60, 10);
    expect(cluster.compactions).toEqual([]);

    await cluster.pass(1, 10);
    expect(cluster.compactions).toEqual([1011]);
  });

  it("does nothing more once nothing is written", async () => {
    const cluster = new Cluster();
    cluster.bounds = MINUTE;
    cluster.start(1);
    await cluster.pass(10, 10);
    await cluster.pass(300);

    expect(cluster.compactions.at(-1)).toBe(cluster.revision);
    expect(cluster.compactions).toHaveLength(10);
  });

  it("takes a long history in steps, each after the last one's rows are gone", async () => {
    const cluster = new Cluster();
    cluster.revision = 481_000;
    cluster.start(1);
    await cluster.pass(3);
    cluster.bounds = THOUSAND;
    await cluster.pass(1);
    cluster.isSwept = false;
    await cluster.pass(5);
    expect(cluster.compactions).toEqual([200_001]);

    cluster.isSwept = true;
    await cluster.pass(5);
    expect(cluster.compactions).toEqual([200_001, 400_001, 480_000]);
  });

  it("waits while a member does not know compactions, and says so once", async () => {
    const cluster = new Cluster();
    cluster.bounds = THOUSAND;
    cluster.revision = 3000;
    cluster.refusal = new RaftError("this needs format version 2, which every member must know", {
      code: "STATE_MACHINE",
      rejection: "FAILED_PRECONDITION",
    });
    cluster.start(1);
    await cluster.pass(65);
    expect(cluster.compactions).toEqual([2000, 2000, 2000]);
    expect(cluster.told).toEqual(["old history cannot be compacted yet"]);

    cluster.refusal = null;
    await cluster.pass(30);
    expect(cluster.compacted).toBe(2000);
  });
});
