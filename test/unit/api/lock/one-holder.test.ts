import { describe, expect, it } from "vitest";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { txnOf } from "../../../support/keyspace-commands.ts";
import { bytes, LockDriver } from "./lock-driver.ts";

const EXPIRED = "session is expired";

/** Returns a hook for the driver that runs `action` only the first time. */
function once(action: () => Promise<unknown>): () => Promise<unknown> {
  const actions = [action];
  return async () => await actions.pop()?.();
}

describe.each([
  { name: "lock", ahead: 1 },
  { name: "lock", ahead: 20 },
  { name: "election", ahead: 1 },
  { name: "election", ahead: 20 },
])("a call for the $name, behind $ahead keys,", ({ name, ahead }) => {
  async function setup() {
    const driver = await LockDriver.create();
    const { kv } = driver;
    const others = await driver.enqueue(name, ahead);
    return {
      driver,
      kv,
      own: `${name}/1`,
      call: (lease = 1) => (name === "lock" ? driver.lock(lease) : driver.campaign(lease)),
      release: async () => await kv.apply(...others.map((key) => remove(key))),
    };
  }

  it("fails if its lease has ended before its first look at the queue", async () => {
    const { driver, kv, call, release } = await setup();
    driver.afterProposal = once(async () => {
      await kv.done({ type: "leaseRevoke", id: 1 });
      await release();
    });

    await expect(call().answer).rejects.toThrow(EXPIRED);
  });

  it("is sent elsewhere if the others go on without its member, but waits for a majority", async () => {
    const { driver, call } = await setup();
    const waiting = call();
    const serving = { kind: "refusing", reason: "the disk hangs", forMs: 0 } as const;
    driver.status = { ...driver.status, serving };
    await driver.settle();
    driver.clock.advance(10_000);
    await driver.settle();
    expect(waiting.state.answer).toBeNull();

    driver.status = { ...driver.status, serving: { ...serving, othersServe: true } };
    driver.clock.advance(10_000);

    await expect(waiting.answer).rejects.toThrow("there is no connection available");
  });

  it("fails if its key was deleted and created again, and leaves the new key alone", async () => {
    const { driver, kv, own, call, release } = await setup();
    driver.afterProposal = once(async () => {
      await kv.apply(remove(own), put(own, "", { lease: 1 }));
      await release();
    });

    await expect(call().answer).rejects.toThrow(EXPIRED);
    expect(driver.keys).toEqual([own]);
  });

  it("fails if a lagging member learns of the lease's end while it catches up", async () => {
    const { driver, kv, call, release } = await setup();
    const waiting = call();
    await driver.settle();
    driver.catchUp = once(async () => await kv.done({ type: "leaseRevoke", id: 1 }));
    await release();

    await expect(waiting.answer).rejects.toThrow(EXPIRED);
  });

  it("fails if its lease has ended, even if a key with its name exists", async () => {
    const { kv, call, release } = await setup();
    await release();
    await kv.done(put(`${name}/9`));

    await expect(call(9).answer).rejects.toThrow("lease not found");
  });

  it("succeeds together with another call with the same lease", async () => {
    const { driver, own, call, release } = await setup();
    const calls = [call(), call()];
    await driver.settle();
    expect(calls.map(({ state }) => state.answer)).toEqual([null, null]);
    await release();

    await Promise.all(calls.map(({ answer }) => answer));
    expect(driver.keys).toEqual([own]);
  });

  it("keeps its place when the call that it repeats is cancelled late", async () => {
    const { driver, own, call, release } = await setup();
    const [first, retry, later] = [call(), call(), call(2)];
    await driver.settle();
    first.cancel();
    await driver.settle();
    await release();

    await retry.answer;
    await driver.settle();
    expect(driver.keys).toContain(own);
    expect(later.state.answer).toBeNull();
  });

  it("keeps what it holds when a later call with the same lease fails", async () => {
    const { driver, own, call, release } = await setup();
    const [first, second] = [call(), call()];
    await driver.settle();
    // Only the first call gets past its linearizable read before the second is cancelled.
    let reads = 0;
    driver.catchUp = async () => {
      reads += 1;
      if (reads === 2) {
        await first.answer;
        second.cancel();
      }
    };
    await release();
    await expect(second.answer).rejects.toThrow();
    expect(driver.keys).toEqual([own]);

    const third = call();
    driver.afterProposal = once(async () => await Promise.resolve(third.cancel()));
    await expect(third.answer).rejects.toThrow();
    expect(driver.keys).toEqual([own]);
  });

  it("deletes a waiting key that an earlier call has left, if it fails too", async () => {
    const { driver, kv, own, call } = await setup();
    await kv.done(put(own, "", { lease: 1 }));
    const retry = call();
    driver.afterProposal = once(async () => await Promise.resolve(retry.cancel()));

    await expect(retry.answer).rejects.toThrow();
    expect(driver.keys).not.toContain(own);
  });

  it("waits for a key that was created in the same revision and sorts first", async () => {
    const { driver, kv, own, call, release } = await setup();
    const behind = call(3);
    await driver.settle();
    await kv.done(txnOf(put(`${name}/2`), put(own)));
    const [second, first] = [call(2), call(1)];
    await driver.settle();
    behind.cancel();
    await driver.settle();
    await release();

    await first.answer;
    await driver.settle();
    expect(second.state.answer).toBeNull();
  });

  it("finds its place again after a snapshot has replaced the events", async () => {
    const { driver, kv, own, call } = await setup();
    const [first, second] = [call(1), call(2)];
    await driver.settle();
    const { kv: leader } = await LockDriver.create();
    await leader.install(kv);
    await leader.apply(remove(`${name}/o`, `${name}/p`), remove(own), put("x"), put("x"));
    await leader.done({ type: "compact", revision: leader.machine.revision() });
    await leader.sweep();
    await kv.install(leader);

    await expect(first.answer).rejects.toThrow(EXPIRED);
    await second.answer;
  });
});

it("keeps the value of a lock's key when its holder locks again", async () => {
  const driver = await LockDriver.create();
  await driver.kv.done(put("lock/1", "note", { lease: 1 }));
  await driver.lock(1).answer;

  expect(driver.kv.machine.range({ ...KV_RANGE_DEFAULTS, key: bytes("lock/1") })).toMatchObject({
    kvs: [{ createRevision: 2, value: expect.objectContaining({ length: 4 }) as Uint8Array }],
  });
});
