import { describe, expect, it } from "vitest";
import { NOT_DONE_TRAILER } from "../../../../src/api/status.ts";
import { RefusalError } from "../../../../src/core/errors.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { FAKE_STATUS } from "../../../support/service-fakes.ts";
import { LockDriver, type Waiting } from "./lock-driver.ts";

const REFUSAL = new RefusalError("the disk hangs", "cannotServe");

describe.each(["lock", "election"])("a failed call for the %s", (name) => {
  async function setup() {
    const driver = await LockDriver.create();
    const others = await driver.enqueue(name, 1);
    const pass = async (ms: number): Promise<void> => {
      await driver.settle();
      driver.clock.advance(ms);
      await driver.settle();
    };
    return {
      driver,
      pass,
      own: `${name}/1`,
      call: (lease = 1): Waiting<unknown> =>
        name === "lock" ? driver.lock(lease) : driver.campaign(lease),
      statusOf: async ({ answer }: Waiting<unknown>) =>
        await answer.then(
          () => null,
          (error: unknown) => driver.locks.toStatus?.(error),
        ),
      release: async () => await driver.kv.apply(...others.map((key) => remove(key))),
      refuse: async (): Promise<void> => {
        await driver.settle();
        const serving = { kind: "refusing", reason: "", forMs: 0, othersServe: true } as const;
        driver.status = { ...FAKE_STATUS, serving };
        driver.refusal = REFUSAL;
        await pass(10_000);
      },
      recover: async (): Promise<void> => {
        driver.status = FAKE_STATUS;
        driver.refusal = null;
        await pass(250);
      },
    };
  }

  it("withdraws its key once its member can write again, and does not deny its put", async () => {
    const { driver, own, call, statusOf, refuse, pass, recover } = await setup();
    const waiting = call();
    await refuse();

    const status = await statusOf(waiting);
    expect(status).toMatchObject({ code: RPC_CODE.UNAVAILABLE });
    expect(status?.trailers).toEqual({});
    await pass(60_000);
    expect(driver.keys).toContain(own);
    await recover();
    expect(driver.keys).not.toContain(own);
  });

  it("says that nothing was done if its put was refused", async () => {
    const { call, statusOf, refuse } = await setup();
    await refuse();

    expect((await statusOf(call()))?.trailers).toEqual({ [NOT_DONE_TRAILER]: "true" });
  });

  it("does not deny the lease that it has granted before its put was refused", async () => {
    const { driver, call, statusOf } = await setup();
    driver.afterProposal = async () => void (driver.refusal = await Promise.resolve(REFUSAL));

    expect((await statusOf(call(0)))?.trailers).toEqual({});
  });

  it("leaves the key of a retry at another member alone", async () => {
    const { driver, own, call, refuse, recover } = await setup();
    call();
    await refuse();
    await driver.kv.done(put(own, "", { lease: 1 }));

    await recover();

    expect(driver.keys).toContain(own);
  });

  it("withdraws an earlier call's waiting key, although it has become first meanwhile", async () => {
    const { driver, own, call, release, refuse, recover } = await setup();
    await driver.kv.done(put(own, "", { lease: 1 }));
    call();
    await refuse();
    await release();

    await recover();

    expect(driver.keys).toEqual([]);
  });

  it("withdraws a put that commits after the call has failed", async () => {
    const { driver, own, call, statusOf } = await setup();
    const late: (() => Promise<void>)[] = [];
    driver.late = late;
    expect(await statusOf(call())).toMatchObject({ code: RPC_CODE.UNKNOWN });
    driver.late = null;
    const before = driver.kv.machine.revision();

    await late[0]?.();
    await driver.settle();

    expect(driver.kv.machine.revision()).toBe(before + 2);
    expect(driver.keys).not.toContain(own);
  });

  it("keeps the key of the holder if its own put commits late", async () => {
    const { driver, own, call, statusOf, release } = await setup();
    await release();
    await call().answer;
    const late: (() => Promise<void>)[] = [];
    driver.late = late;
    await statusOf(call());
    driver.late = null;

    await late[0]?.();
    await driver.settle();

    expect(driver.keys).toEqual([own]);
  });

  it("tries again, but rarely, if the deletion is refused", async () => {
    const { driver, own, call, pass } = await setup();
    const waiting = call();
    await driver.settle();
    driver.refusal = new RpcError(RPC_CODE.FAILED_PRECONDITION, "the key space is closed");
    waiting.cancel();
    await pass(1000);
    driver.refusal = null;

    await pass(1000);
    expect(driver.keys).toContain(own);
    await pass(10_000);
    expect(driver.keys).not.toContain(own);
  });
});
