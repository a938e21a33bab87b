import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { KvCompactor } from "../../../../src/process/chores/kv-compactor.ts";
import { KvSweeper } from "../../../../src/process/chores/kv-sweeper.ts";
import { HistoryTimes } from "../../../../src/process/holds/history-times.ts";
import { ReaderWait } from "../../../../src/process/holds/reader-wait.ts";
import { SpaceCut } from "../../../../src/process/holds/space-cut.ts";
import { decodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { UNBOUNDED_HISTORY } from "../../../../src/state-machine/kv/history-window.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";

const DAY = { maxAgeSeconds: 86_400, maxRevisions: 0 };

/** The chores of a leader on a real store. */
class Leader implements Disposable {
  readonly clock = new ManualClock();
  readonly warned: string[] = [];
  readonly volume = { freeBytes: 1e6, marginBytes: 80_000 };
  held: number[] = [];
  bounds = UNBOUNDED_HISTORY;
  readonly kv: KvDriver;
  readonly #parts: readonly Disposable[];
  #applied: Promise<unknown> = Promise.resolve();

  constructor(kv = new KvDriver(), times?: (clock: ManualClock, name?: "recent") => HistoryTimes) {
    this.kv = kv;
    const propose = async (data: Uint8Array) => {
      this.#applied = this.#applied.then(() => kv.done(decodeKvCommand(data)));
      await this.#applied;
      return { index: 1, term: 1, result: { kind: "applied", result: data } as const };
    };
    const logger = { ...SILENT_LOGGER, warn: (message: string) => void this.warned.push(message) };
    const node = { isLeader: () => true, propose };
    const common = { node, machine: kv.machine, clock: this.clock, logger };
    const readers = new ReaderWait({
      ...common,
      holds: {
        inForce: () => [{ name: "r", host: "", revisions: this.held, version: 1, ageMs: 0 }],
        isCurrent: true,
        exchange: async () => undefined,
      },
      policy: () => ({ maxLagSeconds: 3600, removedArchiverHost: "" }),
      volume: () => this.volume,
      otherVolumes: () => [],
    });
    const cut = new SpaceCut({ ...common, volumes: readers, times: times?.(this.clock, "recent") });
    const limits = { bounds: () => this.bounds, formatVersion: () => 1 };
    this.#parts = [
      cut,
      new KvSweeper({ ...common, readers }),
      new KvCompactor({ ...common, ...limits, readers, cut, times: times?.(this.clock) }),
    ];
  }

  [Symbol.dispose](): void {
    this.#parts.forEach((part) => part[Symbol.dispose]());
  }

  async write(count: number, keyOf = (at: number) => `k${at % 7}`): Promise<number> {
    await this.kv.apply(...Array.from({ length: count }, (_, at) => put(keyOf(at), `v${at}`)));
    return this.kv.machine.revision();
  }

  async pass(seconds: number) {
    for (let left = seconds; left > 0; left -= 5) {
      this.clock.advance(5000);
      await yieldToIo();
      await this.#applied;
    }
    return this.kv.machine.compaction();
  }
}

describe("a client's compaction", () => {
  async function compactedAhead(leader: Leader, before: number) {
    const held = await leader.write(before);
    const state = leader.kv.shown({ key: Buffer.from("k"), rangeEnd: Buffer.from("l") });
    leader.held = [held];
    await leader.kv.done(remove("k3"));
    const revision = await leader.write(3000);
    await leader.kv.done({ type: "compact", revision });
    return { held, state, revision };
  }

  it("leaves a reader its state and its changes for an hour, and removes older rows", async () => {
    using leader = new Leader();
    const { held, state, revision } = await compactedAhead(leader, 11_000);
    const { sweptRevision } = await leader.pass(3500);
    const range = { key: Buffer.from("k"), rangeEnd: Buffer.from("l"), revision: held };

    expect([sweptRevision > 4000, sweptRevision < held]).toEqual([true, true]);
    expect(leader.kv.range(range)).toMatchObject({ kind: "rejected", code: "OUT_OF_RANGE" });
    expect(leader.kv.shown({ ...range, readsHeld: true })).toEqual(state);
    const tooOld = { ...range, revision: sweptRevision - 1, readsHeld: true };
    expect(leader.kv.range(tooOld)).toMatchObject({ kind: "rejected" });
    const [from, end] = [
      { revision: held + 1, sub: 0 },
      { revision, sub: 0 },
    ];
    expect(
      leader.kv.machine.readChanges((one) => one.read({ from, end }).changes[0], true),
    ).toEqual({ revision: held + 1, sub: 0, kind: "delete", key: "k3" });
    expect(await leader.pass(200)).toMatchObject({ isSwept: true });
  });

  it.each([
    ["the reader has caught up", (leader: Leader, revision: number) => leader.held.fill(revision)],
    ["a volume gets full", (leader: Leader) => (leader.volume.freeBytes = 150_000)],
  ])("is swept once %s", async (_what, change) => {
    using leader = new Leader();
    const { revision } = await compactedAhead(leader, 10);
    expect(await leader.pass(20)).toMatchObject({ revision, sweptRevision: -1 });
    change(leader, revision);
    expect(await leader.pass(20)).toMatchObject({ sweptRevision: revision, isSwept: true });
  });
});

describe("a volume that is getting full", () => {
  it("makes automatic compaction drop all but the last five minutes, and say so", async () => {
    using leader = new Leader();
    leader.bounds = DAY;
    const old = await leader.write(1000);
    await leader.pass(400);
    await leader.write(1000);
    expect((await leader.pass(60)).revision).toBe(-1);

    leader.volume.freeBytes = 150_000;
    expect((await leader.pass(60)).revision).toBe(old);
    expect(leader.warned).toEqual([expect.stringContaining("compacted early")]);
  });

  it.each([DAY, { maxAgeSeconds: 0, maxRevisions: 1e6 }])(
    "is relieved right after a restart, with the limits %o",
    async (bounds) => {
      const place = { dataDir: await createTempFolder("times-"), clusterId: "c1" };
      const keep = vi.spyOn(HistoryTimes.prototype, "keep");
      const stored = () => Promise.all(keep.mock.results.map(({ value }) => value));
      onTestFinished(async () => {
        await stored();
        keep.mockRestore();
        await rm(place.dataDir, { recursive: true });
      });
      const kv = new KvDriver();
      const startAt = (startMs: number): Leader => {
        const leader = new Leader(kv, (clock, name) => {
          const wallMs = () => startMs + clock.now();
          return new HistoryTimes(place, { clock, logger: SILENT_LOGGER, wallMs }, name);
        });
        leader.bounds = bounds;
        return leader;
      };
      {
        using before = startAt(0);
        for (const seconds of [100, 400, 100]) {
          await before.write(1000);
          await before.pass(seconds);
          await stored();
        }
      }

      using after = startAt(600_000);
      after.volume.freeBytes = 150_000;
      // The last thousand revisions are younger than five minutes.
      expect((await after.pass(20)).revision).toBe(2001);
    },
  );

  it.each([
    ["automatic compaction is off", UNBOUNDED_HISTORY, () => "same"],
    ["the history is only a small part of the data", DAY, (at: number) => `k${at % 990}`],
  ])("keeps the history if %s", async (_what, bounds, keyOf) => {
    using leader = new Leader();
    leader.bounds = bounds;
    leader.volume.freeBytes = 150_000;
    await leader.write(1000, keyOf);

    expect([(await leader.pass(400)).revision, leader.warned]).toEqual([-1, []]);
  });
});

describe("the age of the history", () => {
  it.each([
    ["outlasts a restart", "c1", null, 11],
    ["begins again after a restore", "c2", null, -1],
    ["begins again if its file is damaged", "c1", "{", -1],
  ])("%s", async (_what, clusterId, damage, compacted) => {
    const dataDir = await createTempFolder("times-");
    onTestFinished(() => rm(dataDir, { recursive: true, maxRetries: 10 }));
    const timesOf = (id: string, wallMs: number) => (clock: ManualClock, name?: "recent") =>
      new HistoryTimes(
        { dataDir, clusterId: id },
        { clock, logger: SILENT_LOGGER, wallMs: () => wallMs },
        name,
      );
    await timesOf(
      "c1",
      1000,
    )(new ManualClock()).keep([{ revision: 11, atMs: new ManualClock().now() }]);
    await (damage === null ? undefined : writeFile(join(dataDir, "history-times.json"), damage));

    using leader = new Leader(new KvDriver(), timesOf(clusterId, 86_300_000));
    await leader.write(20);
    // The operator reports the limits some time after the start.
    await leader.pass(30);
    leader.bounds = DAY;
    expect([(await leader.pass(30)).revision, (await leader.pass(60)).revision]).toEqual([
      -1,
      compacted,
    ]);
  });
});
