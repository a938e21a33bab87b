import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { applySteps } from "../../../../src/api/pipeline/apply-steps.ts";
import { chargeParty, limitUser } from "../../../../src/api/pipeline/user-steps.ts";
import { UserMeters } from "../../../../src/api/tenants/user-meters.ts";
import { ProposalStream } from "../../../../src/api/services/proposal-stream.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import type { RpcMethod } from "../../../../src/grpc/rpc.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeContext, fakeFairness } from "../../../support/service-fakes.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

function metered(inner: RpcMethod, meters: UserMeters): RpcMethod | undefined {
  const steps = [chargeParty(meters), limitUser(meters)];
  return applySteps({ name: "test", methods: [inner] }, steps).methods[0];
}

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
  const method = metered(inner, meters);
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
  const method = metered(inner, meters);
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

const ANN = { kind: "user", name: "ann", revision: 9 } as const;

async function limitedMeters(clock: ManualClock): Promise<UserMeters> {
  const driver = new KvDriver();
  const limits = { storageBytes: 0, watches: 1, callsPerSecond: 2 };
  await driver.apply(
    { type: "auth", change: { type: "userAdd", name: "ann", hash: null } },
    { type: "auth", change: { type: "setDefaultLimits", limits } },
  );
  return new UserMeters({ fairness: fakeFairness(clock), machine: () => driver.machine });
}

it("admits keep-alive streams, up to their own limit, while watches fill the stream limit", async () => {
  const meter = (await limitedMeters(new ManualClock())).of(ANN);
  for (const isRenewal of [false, true]) {
    const [first] = Array.from({ length: 501 }, () => meter?.openStream({ isRenewal }));
    expect(() => meter?.openStream({ isRenewal })).toThrow("too many streams");
    first?.[Symbol.dispose]();
    expect(() => meter?.openStream({ isRenewal })).not.toThrow();
  }
});

it("renews every lease at once beyond the rate limit, and delays only responses", async () => {
  const clock = new ManualClock();
  const renewed: unknown[] = [];
  const answered: unknown[] = [];
  const propose = (request: Uint8Array): Promise<Uint8Array> => {
    renewed.push(request[1]);
    return Promise.resolve(request);
  };
  const inner: RpcMethod = {
    kind: "stream",
    name: "LeaseKeepAlive",
    call: (requests, { stopping }) =>
      new ProposalStream(
        { inFlightMax: 100, isInOrder: true },
        { requests, stopping, propose },
      ).answers(),
  };
  const method = metered(inner, await limitedMeters(clock));
  const leases = [1, 1, 2, 1, 1, 1, 3];
  const read = async (): Promise<void> => {
    const requests = Readable.from(leases.map((id) => Uint8Array.of(8, id)));
    const context = { ...fakeContext({}), caller: ANN };
    for await (const response of method?.kind === "stream" ? method.call(requests, context) : []) {
      answered.push(response[1]);
    }
  };

  const reading = read();
  await yieldToIo();
  expect(renewed).toEqual(leases);
  expect(answered).toEqual([1, 1, 2]);

  clock.advance(250);
  await reading;
  expect(answered).toEqual(leases);
});
