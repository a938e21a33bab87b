import { expect, it } from "vitest";
import { meterService } from "../../../../src/api/tenants/metered-service.ts";
import { UserMeters } from "../../../../src/api/tenants/user-meters.ts";
import type { RpcMethod } from "../../../../src/grpc/rpc.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeContext, fakeFairness } from "../../../support/service-fakes.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

async function* endless(): AsyncIterable<Uint8Array> {
  for (;;) {
    yield await Promise.resolve(new Uint8Array(0));
  }
}

it("a user of etcd's API has the default limits, also for streams without a watch", async () => {
  const driver = new KvDriver();
  const limits = { storageBytes: 0, watches: 1, callsPerSecond: 0 };
  await driver.apply(
    { type: "auth", change: { type: "userAdd", name: "ann", hash: null } },
    { type: "auth", change: { type: "setDefaultLimits", limits } },
  );
  const meters = new UserMeters({
    fairness: fakeFairness(new ManualClock()),
    machine: () => driver.machine,
  });
  const inner: RpcMethod = { kind: "stream", name: "Watch", call: endless };
  const [method] = meterService({ name: "test", methods: [inner] }, meters).methods;
  const open = async (): Promise<AsyncIterator<Uint8Array>> => {
    const context = {
      ...fakeContext({}),
      caller: { kind: "user", name: "ann", revision: 9 } as const,
    };
    const answers = method?.kind === "stream" ? method.call(endless(), context) : endless();
    const stream = answers[Symbol.asyncIterator]();
    await stream.next();
    return stream;
  };

  const [first] = await Promise.all(Array.from({ length: 501 }, open));
  await expect(open()).rejects.toThrow("too many streams: this user may have 501");
  await first?.return?.();
  await open();

  expect(meters.read()).toMatchObject([{ name: "ann", meter: { refusals: { watches: 1 } } }]);
});

it.each([
  ["LeaseKeepAlive", true],
  ["Watch", false],
])("exempts a %s stream from its user's share of memory: %s", async (name, isExempt) => {
  const driver = new KvDriver();
  await driver.apply({ type: "auth", change: { type: "userAdd", name: "ann", hash: null } });
  const meters = new UserMeters({
    fairness: fakeFairness(new ManualClock()),
    machine: () => driver.machine,
  });
  const inner: RpcMethod = { kind: "stream", name, call: endless };
  const [method] = meterService({ name: "test", methods: [inner] }, meters).methods;
  const exemptions: boolean[] = [];

  if (method?.kind === "stream") {
    method.call(endless(), {
      ...fakeContext({}),
      caller: { kind: "user", name: "ann", revision: 9 },
      chargeParty: (options) => void exemptions.push(options?.isExempt === true),
    });
  }

  expect(exemptions).toEqual([isExempt]);
});
