import { describe, expect, it, vi } from "vitest";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { AuthChange } from "../../../../src/state-machine/kv/commands/auth-change.ts";
import { ANONYMOUS } from "../../../../src/model/caller.ts";
import { eventually } from "../../../support/eventually.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { LockDriver, text } from "../lock/lock-driver.ts";

async function until(driver: LockDriver, ...keys: readonly string[]): Promise<void> {
  await eventually(() => expect(driver.keys).toEqual(keys));
}

describe("a lock", () => {
  it("is held by one after another, in the order of their calls", async () => {
    const driver = await LockDriver.create();
    const first = await driver.lock(3).answer;
    expect(text(first.key)).toBe("lock/3");
    const second = driver.lock(1);
    await until(driver, "lock/1", "lock/3");
    const third = driver.lock(2);
    await until(driver, "lock/1", "lock/2", "lock/3");
    expect([second.state.answer, third.state.answer]).toEqual([null, null]);

    await driver.unlock(first.key);
    const { key, header } = await second.answer;
    expect(text(key)).toBe("lock/1");
    expect(header?.revision).toBe(5);
    expect(third.state.answer).toBeNull();
    await driver.unlock(key);
    await third.answer;
  });

  it("is its holder's again, and each name has one of its own", async () => {
    const driver = await LockDriver.create();

    expect(text((await driver.lock(1).answer).key)).toBe("lock/1");
    expect(text((await driver.lock(1).answer).key)).toBe("lock/1");
    expect(text((await driver.lock(2, "other").answer).key)).toBe("other/2");
  });

  it("is waited for without looking again, however much others write", async () => {
    const driver = await LockDriver.create();
    const { key } = await driver.lock(1).answer;
    const next = driver.lock(2);
    await driver.settle();
    const looks = vi.spyOn(driver.kv.machine.auth, "whyNotRead");
    await driver.kv.apply(put("other"), put("lock/later"), remove("lock/later"));
    await driver.settle();
    expect(looks).not.toHaveBeenCalled();

    await driver.unlock(key);
    await next.answer;
  });

  it("is not waited for once its node serves no clients", async () => {
    const driver = await LockDriver.create();
    await driver.lock(1).answer;
    const waiting = driver.lock(2);
    await until(driver, "lock/1", "lock/2");
    driver.failure = new RpcError(RPC_CODE.UNAVAILABLE, "this node is withdrawn");
    await eventually(() => {
      driver.clock.advance(10_000);
      expect(waiting.state.answer).toMatchObject({ message: "this node is withdrawn" });
    });
  });

  it("passes on when the holder's lease has ended", async () => {
    const driver = await LockDriver.create();
    await driver.lock(1).answer;
    const next = driver.lock(2);
    await until(driver, "lock/1", "lock/2");
    await driver.kv.done({ type: "leaseRevoke", id: 1 });

    expect(text((await next.answer).key)).toBe("lock/2");
  });

  it("is not waited for by those who have gone", async () => {
    const driver = await LockDriver.create();
    const { key } = await driver.lock(1).answer;
    const gone = driver.lock(2);
    await until(driver, "lock/1", "lock/2");
    const last = driver.lock(3);
    await until(driver, "lock/1", "lock/2", "lock/3");
    gone.cancel();
    await expect(gone.answer).rejects.toThrow();
    await until(driver, "lock/1", "lock/3");
    await driver.unlock(key);

    await last.answer;
  });

  it("is refused to who has lost the lease while waiting, at once and in etcd's words", async () => {
    const driver = await LockDriver.create();
    await driver.lock(1).answer;
    const waiting = driver.lock(2);
    await until(driver, "lock/1", "lock/2");
    await driver.kv.done({ type: "leaseRevoke", id: 2 });

    const code = RPC_CODE.UNKNOWN;
    await expect(waiting.answer).rejects.toMatchObject({
      code,
      message: "mutex: session is expired",
    });
    await expect(driver.lock(99).answer).rejects.toMatchObject({
      code,
      message: "etcdserver: requested lease not found",
    });
  });

  it("is not left behind by a user whose login has ended while waiting (etcd 17623)", async () => {
    const driver = await LockDriver.create();
    const changes: readonly AuthChange[] = [
      { type: "userAdd", name: "ann", hash: "h" },
      { type: "roleAdd", name: "r" },
      {
        type: "roleGrantPermission",
        name: "r",
        permission: { type: "readwrite", key: "lock/", rangeEnd: "lock0" },
      },
      { type: "userGrantRole", name: "ann", role: "r" },
      { type: "setMode", mode: "Allow", command: "kubectl edit raft demo" },
    ];
    for (const change of changes) {
      await driver.kv.done({ type: "auth", change });
    }
    const { revision } = driver.kv.machine.auth.state.settings;
    await driver.lock(1, "lock", ANONYMOUS).answer;
    const waiting = driver.lock(2, "lock", { kind: "user", name: "ann", revision });
    await until(driver, "lock/1", "lock/2");
    const change = { type: "userChangePassword", name: "ann", hash: "other" } as const;
    await driver.kv.done({ type: "auth", change });
    await driver.kv.done(remove("lock/1"));

    await expect(waiting.answer).rejects.toMatchObject({
      message: "etcdserver: revision of auth store is old",
    });
    expect(driver.keys).toEqual([]);
  });

  it("has a lease of its own where the client has none", async () => {
    const driver = await LockDriver.create();
    const { key } = await driver.lock(0).answer;
    const leases = driver.kv.machine.leases();

    expect(leases.size).toBe(5);
    const id = Number.parseInt(text(key).replace("lock/", ""), 16);
    expect(leases.get(id)).toMatchObject({ ttl: 60 });
  });

  it("is not waited for without memory, and the key of the call is deleted", async () => {
    const driver = await LockDriver.create({ watchesBytesMax: 100 });
    await driver.lock(1).answer;

    await expect(driver.lock(2).answer).rejects.toMatchObject({
      code: RPC_CODE.RESOURCE_EXHAUSTED,
    });
    expect(driver.keys).toEqual(["lock/1"]);
  });
});
