import { describe, expect, it } from "vitest";
import type { ExchangeAnswer } from "../../../../src/api/integrity/machine-port.ts";
import { AgreedClock } from "../../../../src/process/integrity/agreed-clock.ts";
import { MemberExchange } from "../../../../src/process/integrity/member-exchange.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";

const EPOCH_MS = 1_800_000_000_000;
const YEAR_MS = 365 * 86_400_000;
const STEP_MS = 50;
/** A member knows its digests for this many entries. */
const RING = 30_000;

interface FakeMember {
  skewMs: number;
  applied: number;
  /** The member knows no digest before this index, as after a restart. */
  knownFrom: number;
  /** The first entry for which the member wrote something else than the others. */
  oddFrom: number;
  state: "up" | "down";
  exchange: MemberExchange;
  running: Disposable;
}

class World {
  readonly clock = new ManualClock();
  readonly members = new Map<number, FakeMember>();
  voters: readonly number[];
  calls = 0;
  isCut: (from: number, to: number) => boolean = () => false;

  constructor(members: readonly Partial<FakeMember>[], voterCount = members.length) {
    this.voters = members.slice(0, voterCount).map((_, at) => at + 1);
    const usual = { skewMs: 0, applied: 100, knownFrom: 0, oddFrom: Infinity, state: "up" };
    members.forEach((given, at) => this.members.set(at + 1, { ...usual, ...given } as FakeMember));
    [...this.members.keys()].forEach((nodeId) => this.#start(nodeId));
  }

  member(nodeId: number): FakeMember {
    return this.members.get(nodeId)!;
  }

  restart(nodeId: number): void {
    const member = this.member(nodeId);
    member.running[Symbol.dispose]();
    member.knownFrom = member.applied;
    this.#start(nodeId);
  }

  /** Returns how far a member's agreed time is from the true one, or null if it has none. */
  errorOf(nodeId: number): number | null {
    const wallMs = this.member(nodeId).exchange.wallMs();
    return typeof wallMs === "number" ? wallMs - EPOCH_MS - this.clock.now() : null;
  }

  differences(): readonly string[] {
    return [...this.members].flatMap(([from, { exchange }]) =>
      exchange
        .writeDifferences()
        .map(({ nodeId, index, isFirst }) => `${from}-${nodeId} ${isFirst ? "at" : "by"} ${index}`),
    );
  }

  async run(ms: number, step: () => void = () => undefined): Promise<void> {
    await yieldToIo();
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      step();
      this.clock.advance(STEP_MS);
      await yieldToIo();
    }
  }

  apply(count: number): void {
    this.members.forEach((member) => (member.applied += count));
  }

  #start(nodeId: number): void {
    const member = this.member(nodeId);
    const at = (index: number): number | null =>
      index > member.applied || index < Math.max(member.knownFrom, member.applied - RING)
        ? null
        : 10 * index + (index >= member.oddFrom ? nodeId : 0);
    const ask = async (to: number, indexes: readonly number[]): Promise<ExchangeAnswer> => {
      this.calls += 1;
      await Promise.resolve();
      const other = this.member(to);
      if (other.state === "down" || member.state !== "up" || this.isCut(nodeId, to)) {
        throw new Error("no connection");
      }
      return other.exchange.answer(indexes);
    };
    member.exchange = new MemberExchange(
      { nodeId },
      {
        members: () => ({ voters: this.voters, all: [...this.members.keys()] }),
        digests: { at, latest: () => ({ index: member.applied, digest: at(member.applied)! }) },
        peers: { ask, forget: () => undefined, [Symbol.dispose]: () => undefined },
        ownWallMs: () => EPOCH_MS + this.clock.now() + member.skewMs,
        clock: this.clock,
        logger: SILENT_LOGGER,
      },
    );
    member.running = member.exchange.start();
  }
}

describe("the comparison of writes", () => {
  it("raises no alarm under load, with lag, restarts and a member that is down", async () => {
    const world = new World([{}, {}, { applied: 5 }, { state: "down" }]);
    for (const nodeId of [1, 2, 3]) {
      await world.run(7000, () => {
        world.apply(1000);
        expect(world.differences()).toEqual([]);
      });
      world.restart(nodeId);
    }
  });

  it("makes one call to each other member every three seconds", async () => {
    const world = new World([{}, {}, {}]);
    await world.run(3000);
    world.calls = 0;
    await world.run(30_000, () => world.apply(1000));
    expect(world.calls).toBe(10 * 6);
  });

  it.each([0, 100])("names the first entry, with %i entries in each step", async (count) => {
    const world = new World([{}, {}, { oddFrom: 12_345 }]);
    await world.run(1000);
    world.apply(20_000);
    await world.run(3100, () => world.apply(count));
    expect(world.differences()).toEqual([
      "1-3 at 12345",
      "2-3 at 12345",
      "3-1 at 12345",
      "3-2 at 12345",
    ]);
  });

  it("finds the difference of a member that lags by more than anybody remembers", async () => {
    const world = new World([{ applied: 200_000 }, { oddFrom: 210_000 }]);
    await world.run(20_000, () => world.apply(1000));
    expect(world.differences()).toEqual(["2-1 by 260000"]);
  });

  it("finds an old difference again after all members have restarted", async () => {
    const world = new World([{}, { oddFrom: 50 }]);
    world.restart(1);
    world.restart(2);
    await world.run(100);
    expect(world.differences()).toEqual(["1-2 by 100", "2-1 by 100"]);
  });

  it("reports a member that is down until it is removed", async () => {
    const world = new World([{}, {}, { oddFrom: 50 }]);
    await world.run(100);
    world.member(3).state = "down";
    await world.run(10_000);
    expect(world.differences()).toContain("1-3 at 50");
    world.member(3).running[Symbol.dispose]();
    world.members.delete(3);
    expect(world.differences()).toEqual([]);
  });

  it("ends the report once a snapshot has replaced the odd state", async () => {
    const world = new World([{}, { oddFrom: 50 }]);
    await world.run(100);
    expect(world.differences()).toHaveLength(2);
    world.apply(10);
    Object.assign(world.member(2), { oddFrom: Infinity, knownFrom: 110 });
    await world.run(3000);
    expect(world.differences()).toEqual([]);
  });
});

describe("the agreed clock", () => {
  it.each([YEAR_MS, -YEAR_MS])("never follows one clock that is off by %i ms", async (skewMs) => {
    const world = new World([{ skewMs }, {}, {}]);
    const check = (): void =>
      expect([1, 2, 3].map((nodeId) => world.errorOf(nodeId))).toEqual([0, 0, 0]);
    await world.run(4000, check);
    expect(world.member(1).exchange.clockSkewMs).toBe(skewMs);
    expect(world.member(2).exchange.clockSkewMs).toBe(0);

    world.member(3).state = "down";
    await world.run(10_000, check);
  });

  it("takes the earlier of two clocks if the third member is down from the start", async () => {
    const world = new World([{ skewMs: YEAR_MS }, {}, { state: "down" }]);
    await world.run(1000);
    expect([world.errorOf(1), world.errorOf(2)]).toEqual([0, 0]);
  });

  it("does not wait for a member that is down if the majority agrees", async () => {
    const world = new World([{}, {}, { state: "down" }]);
    await world.member(1).exchange.wallMs();
    expect(world.errorOf(1)).toBe(0);
  });

  it("gives no time without a majority, but lets a waiting command see its deadline", async () => {
    const world = new World([{ skewMs: YEAR_MS }, { state: "down" }, { state: "down" }]);
    await world.run(10_000);
    const waiting = world.member(1).exchange.wallMs();
    await world.run(1000);
    await waiting;
    expect(world.errorOf(1)).toBeNull();

    world.member(2).state = "up";
    await world.run(2000);
    expect(world.errorOf(1)).toBe(0);
  });

  it("is taken over by a member that reaches only the leader", async () => {
    const world = new World([{}, {}, {}, {}, { skewMs: YEAR_MS }]);
    world.isCut = (from, to) => from === 5 && to !== 1;
    await world.run(100);
    expect(world.errorOf(5)).toBe(0);
  });

  it("ignores the clocks of learners", async () => {
    const world = new World([{}, { skewMs: YEAR_MS }, { skewMs: YEAR_MS }], 1);
    await world.run(100);
    expect([1, 2, 3].map((nodeId) => world.errorOf(nodeId))).toEqual([0, 0, 0]);
  });

  it("changes only with an exchange when a clock jumps", async () => {
    const world = new World([{}, {}, {}]);
    await world.run(100);
    world.member(1).skewMs = YEAR_MS;
    await world.run(7000, () => expect(world.errorOf(1)).toBe(0));
    world.member(2).skewMs = YEAR_MS;
    await world.run(3000);
    expect(world.errorOf(3)).toBe(YEAR_MS);
  });

  it.each([
    { skewMs: 0, errorMs: 0 },
    { skewMs: YEAR_MS, errorMs: -4000 },
  ])("is not moved ahead by a slow call, with a skew of $skewMs ms", ({ skewMs, errorMs }) => {
    const clock = new ManualClock();
    const ownWallMs = (): number => EPOCH_MS + clock.now() + skewMs;
    const time = new AgreedClock({ nodeId: 1 }, { clock, ownWallMs });
    clock.advance(5000);
    time.record(2, { wallMs: EPOCH_MS + 1000, agreedMs: null }, 0);
    time.update([1, 2]);
    expect(time.now()).toBe(EPOCH_MS + 5000 + errorMs);
  });

  it("leaves no timer behind, and releases the commands that wait", async () => {
    const world = new World([{}, { state: "down" }]);
    const waiting = world.member(1).exchange.wallMs();
    world.members.forEach(({ running }) => running[Symbol.dispose]());
    await waiting;
    expect(world.clock.timerCount).toBe(0);
  });
});
