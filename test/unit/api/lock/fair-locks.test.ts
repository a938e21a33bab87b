import { assert, describe, expect, it, vi } from "vitest";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { KIB, MIB } from "../../../../src/utils/byte-units.ts";
import { eventually } from "../../../support/eventually.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { fakeContext } from "../../../support/service-fakes.ts";
import { sized } from "../../../support/test-size.ts";
import { LockDriver } from "./lock-driver.ts";

const NO_MEMORY = {
  code: RPC_CODE.RESOURCE_EXHAUSTED,
  message: expect.stringContaining("needs more of this member's memory for clients") as string,
};

/** Counts the reads of the store, their rows, the events that are read, and the calls that wake. */
function countWork(driver: LockDriver): () => number {
  const { machine } = driver.kv;
  const sample = driver.kv.view();
  const views = Object.getPrototypeOf(sample) as typeof sample;
  sample.close();
  const scans = vi.spyOn(views, "scan");
  const reads = vi.spyOn(driver.hub, "read");
  const calls = [
    vi.spyOn(machine, "range"),
    vi.spyOn(machine, "rangeInTurns"),
    vi.spyOn(machine, "openRange"),
    vi.spyOn(machine.auth, "whyNotRead"),
  ];
  return () => {
    let rows = 0;
    for (const result of scans.mock.results) {
      rows += result.type === "return" ? result.value.length : 0;
    }
    for (const result of reads.mock.results) {
      rows += result.type === "return" && "events" in result.value ? result.value.events.length : 0;
    }
    const work = calls.reduce((sum, spy) => sum + spy.mock.calls.length, rows);
    vi.clearAllMocks();
    return work;
  };
}

async function workWith(waiters: number) {
  const driver = await LockDriver.create({ leases: waiters + 2, watchesBytesMax: 64 * MIB });
  let holder = await driver.lock(1).answer;
  const takeWork = countWork(driver);
  const calls = Array.from({ length: waiters }, (_, at) => driver.lock(at + 2));
  await driver.settle();
  const burst = takeWork() / waiters;
  calls.push(driver.lock(waiters + 2));
  await driver.settle();
  const join = takeWork();
  for (const call of calls.slice(0, 20)) {
    await driver.unlock(holder.key);
    holder = await call.answer;
  }
  await driver.settle();
  const handovers = takeWork();
  expect(calls.filter(({ state }) => state.answer !== null)).toHaveLength(20);
  vi.restoreAllMocks();
  return { burst, join, handovers };
}

describe("the waiters of a lock", () => {
  it("cause the same work for each join and each handover, however many they are", async () => {
    const few = await workWith(200);
    const many = await workWith(sized({ short: 600, full: 2000 }));

    expect(few.handovers).toBeGreaterThan(0);
    expect(many.handovers).toBe(few.handovers);
    expect(many.join).toBe(few.join);
    expect(many.burst).toBeLessThan(1.5 * few.burst);
  });

  it("need a permit for lists to read a long queue, but none to take a free lock", async () => {
    const driver = await LockDriver.create();
    const [ann = assert.fail(), bob] = await driver.addUsers("ann", "bob");
    const list = async () => await driver.meters.of(ann)?.work.affordList(0, fakeContext({}));
    const permits = [await list(), await list(), await list()];
    await driver.lock(1, "free", ann).answer;
    const ahead = [...(await driver.enqueue("a", 20)), ...(await driver.enqueue("b", 20))];

    const waiting = driver.lock(1, "a", ann);
    const other = driver.lock(2, "b", bob);
    await driver.settle();
    await driver.kv.apply(...ahead.map((key) => remove(key)));
    await other.answer;
    expect(waiting.state.answer).toBeNull();

    permits[0]?.[Symbol.dispose]();
    await waiting.answer;
  });

  it("are refused beyond their user's share of the memory, which leaves room for others", async () => {
    const driver = await LockDriver.create({ leases: 40, watchesBytesMax: 256 * KIB });
    const [ann, bob] = await driver.addUsers("ann", "bob");
    const { key } = await driver.lock(1, "a", ann).answer;
    const calls = Array.from({ length: 30 }, (_, at) => driver.lock(at + 2, "a", ann));
    await driver.settle();
    const waiting = calls.filter(({ state }) => state.answer === null);
    expect(waiting).toEqual(calls.slice(0, 19));
    expect(calls.at(-1)?.state.answer).toMatchObject(NO_MEMORY);
    expect(driver.keys).toHaveLength(20);

    const revision = driver.kv.machine.revision();
    await expect(driver.lock(35, "a", ann).answer).rejects.toMatchObject(NO_MEMORY);
    expect(driver.kv.machine.revision()).toBe(revision);

    // The second user needs more than is free, so the first one has to give some back.
    await driver.lock(1, "b", bob).answer;
    const others = Array.from({ length: 8 }, (_, at) => driver.lock(at + 2, "b", bob));
    await driver.settle();
    expect(others.map(({ state }) => state.answer)).toEqual(Array(8).fill(null));
    expect(calls[0]?.state.answer).toMatchObject({ code: RPC_CODE.UNAVAILABLE });
    await driver.unlock(key);
    await waiting.find(({ state }) => state.answer === null)?.answer;

    for (const call of [...calls, ...others]) {
      call.cancel();
    }
    await eventually(() => expect(driver.hub.memory.budget.used).toBe(0));
    expect(driver.hub.watches.size).toBe(0);
  });

  it("pay for the keys that wait elsewhere, and the newest waiter is refused first", async () => {
    const driver = await LockDriver.create({ watchesBytesMax: 32 * KIB });
    await driver.kv.done(put("lock/holder"));
    const [older, newer] = [driver.lock(1), driver.lock(2)];
    await driver.settle();
    await driver.enqueue("lock", 60);
    await expect(newer.answer).rejects.toMatchObject(NO_MEMORY);

    await driver.unlock("lock/holder");
    await older.answer;
  });
});

it("tells the node which client each proposal of a lock or election is for", async () => {
  const driver = await LockDriver.create();

  const { key } = await driver.lock(1).answer;
  await driver.unlock(key);
  await driver.campaign(2).answer;

  expect(driver.clients).toEqual(["127.0.0.1:50000", "127.0.0.1:50000", "127.0.0.1:50000"]);
});
