import { afterEach, describe, expect, it } from "vitest";
import { RaftError } from "../../../../src/core/errors.ts";
import { KvSweeper } from "../../../../src/process/chores/kv-sweeper.ts";
import { decodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { KvDriver } from "../../../support/kv-driver.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

/** Longer than the sweeper waits between two looks. */
const A_WHILE_MS = 1000;

async function settle(): Promise<void> {
  await new Promise((resolve) => {
    setImmediate(resolve);
  });
}

interface State {
  sweepsLeft: number;
  isLeader: boolean;
  failures: number;
  /** What clients have written, and what they write during each sweep. */
  changes?: { count: number; readonly during: number };
  hasLargeDeletion?: boolean;
  driver?: KvDriver;
}

describe("the removal of compacted rows", () => {
  const sweepers: KvSweeper[] = [];

  afterEach(() => {
    sweepers.splice(0).forEach((sweeper) => sweeper[Symbol.dispose]());
  });

  function create(state: State): {
    readonly clock: ManualClock;
    readonly deleteMany: () => void;
    readonly proposed: string[];
  } {
    const clock = new ManualClock();
    const proposed: string[] = [];
    const node = {
      isLeader: () => state.isLeader,
      propose: async (data: Uint8Array) => {
        proposed.push(decodeKvCommand(data).type);
        if (state.failures > 0) {
          state.failures -= 1;
          throw new RaftError("no leader", { code: "PROPOSAL_DROPPED", reason: "noLeader" });
        }
        state.sweepsLeft -= 1;
        if (state.changes !== undefined) {
          state.changes.count += state.changes.during;
        }
        return {
          index: 1,
          term: 1,
          result: { kind: "applied", result: new Uint8Array() } as const,
        };
      },
    };
    let deleteMany = (): void => undefined;
    const machine = {
      auth: (state.driver ?? new KvDriver()).machine.auth,
      observeDeletions: (listener: () => void) => {
        deleteMany = listener;
        return { [Symbol.dispose]: () => undefined };
      },
      changeCount: () => state.changes?.count ?? 0,
      revision: () => 9,
      settledRevision: () => (state.hasLargeDeletion === true ? 8 : 9),
      canSweepBefore: () => true,
      compaction: () => ({ revision: 5, sweptRevision: 0, isSwept: state.sweepsLeft === 0 }),
    };
    sweepers.push(new KvSweeper({ node, machine, clock, logger: SILENT_LOGGER }));
    return { clock, deleteMany: () => deleteMany(), proposed };
  }

  it("begins at once after a deletion of very many keys", async () => {
    const { deleteMany, proposed } = create({ sweepsLeft: 2, isLeader: true, failures: 0 });
    deleteMany();
    await settle();

    expect(proposed).toEqual(["sweep", "sweep"]);
  });

  it("is proposed by the leader, step by step, until none is left", async () => {
    const { clock, proposed } = create({ sweepsLeft: 3, isLeader: true, failures: 0 });
    clock.advance(A_WHILE_MS);
    await settle();
    clock.advance(A_WHILE_MS);
    await settle();

    expect(proposed).toEqual(["sweep", "sweep", "sweep"]);
  });

  it("lets clients write between its steps: half as much as a step removes, or a second", async () => {
    const changes = { count: 0, during: 100 };
    const { clock, proposed } = create({ sweepsLeft: 9, isLeader: true, failures: 0, changes });
    const after = async (ms: number): Promise<number> => {
      clock.advance(ms);
      await settle();
      return proposed.length;
    };
    expect(await after(500)).toBe(1);

    changes.count = 999;
    expect(await after(600)).toBe(1);
    changes.count = 1000;
    expect(await after(10)).toBe(2);

    expect(await after(990)).toBe(2);
    expect(await after(10)).toBe(3);
  });

  it("does not wait for clients while watches wait for a large deletion", async () => {
    const changes = { count: 0, during: 100 };
    const state: State = { sweepsLeft: 4, isLeader: true, failures: 0, changes };
    const { clock, proposed } = create(state);
    clock.advance(500);
    await settle();
    expect(proposed).toHaveLength(1);

    state.hasLargeDeletion = true;
    clock.advance(10);
    await settle();

    expect(proposed).toHaveLength(4);
  });

  it("rests for as long as a step of a large deletion took, if several users share the cluster", async () => {
    const driver = new KvDriver();
    for (const name of ["ann", "bob"]) {
      await driver.apply({ type: "auth", change: { type: "userAdd", name, hash: null } });
    }
    const state = { sweepsLeft: 4, isLeader: true, failures: 0, hasLargeDeletion: true, driver };
    const { clock, deleteMany, proposed } = create(state);
    deleteMany();
    clock.advance(20);
    await settle();

    clock.advance(19);
    expect(proposed).toHaveLength(1);
    clock.advance(1);
    expect(proposed).toHaveLength(2);
  });

  it("is left to the leader, and taken up by a new one", async () => {
    const state = { sweepsLeft: 1, isLeader: false, failures: 0 };
    const { clock, proposed } = create(state);
    clock.advance(A_WHILE_MS);
    await settle();
    expect(proposed).toEqual([]);

    state.isLeader = true;
    clock.advance(A_WHILE_MS);
    await settle();
    expect(proposed).toEqual(["sweep"]);
  });

  it("goes on after a step that failed", async () => {
    const { clock, proposed } = create({ sweepsLeft: 1, isLeader: true, failures: 1 });
    clock.advance(A_WHILE_MS);
    await settle();
    clock.advance(A_WHILE_MS);
    await settle();

    expect(proposed).toEqual(["sweep", "sweep"]);
  });
});
