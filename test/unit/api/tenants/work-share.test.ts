import { setMaxListeners } from "node:events";
import { describe, expect, it } from "vitest";
import { EXEMPT_STREAMS_MAX, RecentRenewals } from "../../../../src/api/tenants/recent-renewals.ts";
import { UserWork, WorkShares } from "../../../../src/api/tenants/work-share.ts";
import { createParty } from "../../../../src/fairness/party.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeContext, fakeFairness } from "../../../support/service-fakes.ts";

const CALL = fakeContext({ deadlineMs: Infinity });
// Hundreds of waiting calls share this context, whereas each real call has its own signal.
setMaxListeners(0, CALL.signal);

function setup({ hasSeveralUsers = true } = {}) {
  const clock = new ManualClock();
  const shares = new WorkShares({
    fairness: fakeFairness(clock),
    hasSeveralUsers: () => hasSeveralUsers,
  });
  const userOf = (name: string): UserWork => new UserWork(createParty("user", name), shares);
  return { clock, shares, busy: userOf("busy"), quiet: userOf("quiet") };
}

function admittedOf(calls: number, work: UserWork, bytes = 0): number {
  const entered = Array.from({ length: calls }, () => work.enter(bytes, CALL));
  return entered.filter((place) => !(place instanceof Promise)).length;
}

describe("the running calls of users", () => {
  it("are few for a user above its share, and a neighbour still gets in at once", () => {
    const { busy, quiet } = setup();
    busy.chargeRows(100_000);

    expect(admittedOf(1000, busy)).toBe(51);
    expect(admittedOf(100, quiet)).toBe(100);
  });

  it("count by their bytes", () => {
    expect(admittedOf(10, setup().busy, 1024 * 1024)).toBe(3);
  });

  it("are not limited for the only user, until another user calls", () => {
    const { busy, quiet, clock } = setup({ hasSeveralUsers: false });
    expect(admittedOf(5000, busy)).toBe(5000);

    admittedOf(1, quiet);
    expect(admittedOf(1000, busy)).toBe(51);

    clock.advance(10_000);
    expect(admittedOf(5000, busy)).toBe(5000);
  });

  it("are refused as not done when half of their time has passed", async () => {
    const { busy, clock } = setup();
    admittedOf(3, busy, 1024 * 1024);
    const waiting = busy.enter(1024 * 1024, fakeContext({ deadlineMs: 1000 }));

    clock.advance(500);

    await expect(waiting).rejects.toMatchObject({
      message: "etcdserver: too many requests",
      trailers: { "raft-budget": "running calls" },
    });
  });
});

describe("expensive calls", () => {
  it("need no permit while their user can afford them, and again after its debt is paid", async () => {
    const { busy, clock, shares } = setup();
    const permitsOf = async (rows: number): Promise<number> => {
      using _admitted = await busy.afford(rows, CALL);
      return shares.expensive.used;
    };

    expect([await permitsOf(12_000), await permitsOf(12_000)]).toEqual([0, 0]);
    expect(await permitsOf(12_000)).toBe(1);
    expect(await permitsOf(1999)).toBe(0);
    clock.advance(1000);
    expect(await permitsOf(12_000)).toBe(0);
    expect(busy.afford(50, CALL)).toBeNull();
  });

  it("run one at a time for each user, with a rest as long as the call", async () => {
    const { busy, quiet, clock, shares } = setup();
    const first = await busy.afford(90_000, CALL);
    const second = busy.afford(90_000, CALL);
    using _neighbours = await quiet.afford(90_000, CALL);

    clock.advance(300);
    first?.[Symbol.dispose]();
    clock.advance(299);
    expect(shares.expensive.waiting).toBe(1);
    clock.advance(1);

    await expect(second).resolves.not.toBeNull();
  });
});

describe("lists", () => {
  it("run three at a time for each user, and only a slow one is followed by a rest", async () => {
    const { busy, quiet, clock, shares } = setup();
    const [first, second] = await Promise.all(
      [1, 2, 3].map(async () => await busy.affordList(1, CALL)),
    );
    const later = [1, 2].map(async () => await busy.affordList(1, CALL));
    await Promise.all([1, 2, 3].map(async () => await quiet.affordList(1, CALL)));
    expect(shares.lists.waiting).toBe(2);

    first?.[Symbol.dispose]();
    expect(shares.lists.waiting).toBe(1);
    clock.advance(30);
    second?.[Symbol.dispose]();
    clock.advance(29);
    expect(shares.lists.waiting).toBe(1);
    clock.advance(1);

    await expect(Promise.all(later)).resolves.not.toContain(null);
  });

  it("need no permit if their user has no neighbours", () => {
    expect(setup({ hasSeveralUsers: false }).busy.affordList(1, CALL)).toBeNull();
  });
});

it("tells the renewal that a lease needs from a repeated one", () => {
  const clock = new ManualClock();
  const renewals = new RecentRenewals({ clock });
  const renew = (id: number): boolean => renewals.isNeeded(Uint8Array.of(8, id));

  expect([renew(1), renew(2), renew(1)]).toEqual([true, true, false]);
  clock.advance(250);
  expect(renew(1)).toBe(true);
});

it("exempts a limited number of open keep-alive streams from the user's share of memory", () => {
  const renewals = new RecentRenewals({ clock: new ManualClock() });
  const ends: (() => void)[] = [];
  const open = (): boolean => renewals.exempts({ onEnd: (end) => void ends.push(end) });

  expect(Array.from({ length: EXEMPT_STREAMS_MAX }, open)).not.toContain(false);
  expect(open()).toBe(false);
  ends[0]?.();
  expect([open(), open()]).toEqual([true, false]);
});

it("limits the rows of a user's running transactions, and leaves room for its neighbour's", async () => {
  const { shares, busy, quiet } = setup();
  const [first] = Array.from({ length: 60 }, () => busy.afford(1950, CALL));
  await quiet.afford(500, CALL);
  expect([shares.rows.used, shares.rows.waiting]).toEqual([4400, 58]);

  (await first)?.[Symbol.dispose]();
  expect(shares.rows.used).toBe(2450);
});

it("gives a user its permit for an expensive list while other users are stuck with theirs", async () => {
  const { shares, busy, quiet } = setup();
  const third = new UserWork(createParty("user", "third"), shares);
  for (const work of [busy, third, quiet]) {
    await work.affordList(100_000, CALL);
  }
  void busy.affordList(100_000, CALL);

  expect([shares.expensive.used, shares.expensive.waiting]).toEqual([3, 1]);
});
