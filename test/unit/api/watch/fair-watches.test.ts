import { expect, it, vi } from "vitest";
import { CLUSTER_PARTY, createParty, GUESTS, type Party } from "../../../../src/fairness/party.ts";
import { etcdserverpb } from "../../../../src/gen/proto.js";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { fakeContext } from "../../../support/service-fakes.ts";
import type { WatchClient } from "../../../support/watch-client.ts";
import { WatchDriver } from "./watch-driver.ts";

const KIB = 1024;
const BUSY = createParty("user", "busy");
const QUIET = createParty("user", "quiet");

/** Creates watches on one stream until one is refused. */
async function fill(
  watch: WatchDriver,
  party: Party,
): Promise<{ readonly client: WatchClient; readonly count: number; readonly refusal: string }> {
  const client = watch.open(fakeContext({ party }));
  for (let count = 0; ; count += 1) {
    client.create({ key: "a" });
    const refusal = await client.next();
    if (refusal.includes("canceled")) {
      return { client, count, refusal };
    }
  }
}

it("gives all clients without a login one small allowance", async () => {
  const watch = await WatchDriver.create({ watchesBytesMax: 16 * 12 * KIB });
  expect((await fill(watch, GUESTS)).count).toBe(11);

  expect((await fill(watch, GUESTS)).count).toBe(0);
  expect((await fill(watch, QUIET)).count).toBeGreaterThan(100);
});

it("takes memory back from the user that holds the most, and says why", async () => {
  const watch = await WatchDriver.create({ watchesBytesMax: 500 * KIB });
  const busy = await fill(watch, BUSY);
  expect(busy.count).toBe(398);
  expect(busy.refusal).toContain("the share of busy is used up");

  const quiet = await fill(watch, QUIET);
  expect(quiet.count).toBe(398);
  // The watches are gone although their client has not read the error yet.
  expect(watch.hubs.counts?.all).toBe(398);
  await expect(busy.client.next()).rejects.toMatchObject({
    code: RPC_CODE.UNAVAILABLE,
    message: expect.stringContaining("busy held the largest part of this member's memory"),
  });
});

it("never takes memory back from the cluster", async () => {
  const watch = await WatchDriver.create({ watchesBytesMax: 100 * KIB });
  const { count } = await fill(watch, CLUSTER_PARTY);

  expect(await fill(watch, QUIET)).toMatchObject({ count: 0 });
  expect(watch.hubs.counts?.all).toBe(count);
});

it("resumes compacted watches round-robin by party", async () => {
  const { hubs, kv } = await WatchDriver.create();
  const order: string[] = [];
  await Promise.all(
    [BUSY, BUSY, BUSY, QUIET].map(async (party) => {
      await hubs.of(kv.machine).waitForPermit(party);
      order.push(party.name);
    }),
  );

  expect(order).toEqual(["busy", "quiet", "busy", "busy"]);
});

it("charges a progress request for its watches and its response, and makes it take a permit", async () => {
  const watch = await WatchDriver.create();
  await watch.kv.done({ type: "auth", change: { type: "userAdd", name: "ann", hash: null } });
  const caller = { kind: "user", name: "ann", revision: 9 } as const;
  const client = watch.open(fakeContext({ caller, party: BUSY }));
  for (let count = 0; count < 125; count += 1) {
    client.create({ key: "a" });
    await client.next();
  }
  const waitForPermit = vi.spyOn(watch.hubs.of(watch.kv.machine), "waitForPermit");
  const { work } = watch.meters.of(caller)!;
  const before = work.total;

  client.requestProgress();
  const response = etcdserverpb.WatchResponse.encode((await client.receive())!).finish();

  expect(work.total - before).toBe(5 + response.length / (4 * KIB));
  expect(waitForPermit).toHaveBeenCalledExactlyOnceWith(BUSY);
});
