import { describe, expect, it, onTestFinished } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { messagePrefix } from "../../../src/grpc/grpc-wire.ts";
import { KIB, MIB } from "../../../src/utils/byte-units.ts";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { latin1, type UserClient } from "../../support/user-client.ts";
import { SharedNode } from "./shared-node.ts";

const CONNECTIONS_MAX = 32;
/** The calls that the busy tenant keeps open. In order of arrival, all would be served first. */
const OPEN_CALLS = 100;
const ALL_KEYS = { key: latin1("\0"), rangeEnd: latin1("\0") };

/** Starts a small member with two tenants, which have no limits of their own. */
async function setup() {
  const nodeArgs = [`--connections-max=${CONNECTIONS_MAX}`, "--memory-limit-mb=256"];
  const shared = await SharedNode.start({ hasUsers: true, nodeArgs });
  onTestFinished(() => shared.close());
  const [busy, quiet] = [await shared.add({ name: "busy" }), await shared.add({ name: "quiet" })];
  return { shared, busy, quiet };
}

async function putKeys(client: UserClient, batch: number): Promise<void> {
  const success = Array.from({ length: 100 }, (_, at) => ({
    requestPut: { key: latin1(`${batch}/${at}`) },
  }));
  await client.txn({ success });
}

async function sortKeys(client: UserClient): Promise<void> {
  const { SortOrder, SortTarget } = pb.RangeRequest;
  const order = { sortTarget: SortTarget.MOD, sortOrder: SortOrder.DESCEND };
  await client.range({ ...ALL_KEYS, ...order, limit: 1 });
}

describe("a quiet tenant beside a busy one", () => {
  it.each([
    { calls: "lists", call: sortKeys },
    { calls: "transactions", call: (client: UserClient) => putKeys(client, 0) },
  ])("does not wait behind the other's queue of $calls", async ({ call }) => {
    const { busy, quiet } = await setup();
    for (let batch = 0; batch < 30; batch += 1) {
      await putKeys(busy, batch);
    }
    await putKeys(quiet, 0);
    const load = new AbortController();
    let served = 0;
    const repeating = Array.from({ length: OPEN_CALLS }, async () => {
      while (!load.signal.aborted) {
        await call(busy);
        served += 1;
      }
    });
    await eventually(() => expect(served).toBeGreaterThan(OPEN_CALLS / 2));

    const servedMeanwhile: number[] = [];
    for (let attempt = 0; attempt < 5; attempt += 1) {
      const before = served;
      await call(quiet);
      servedMeanwhile.push(served - before);
    }
    load.abort();
    await Promise.all(repeating);

    // The best attempt counts, because a pause of this process lets responses pile up.
    expect(Math.min(...servedMeanwhile)).toBeLessThan(OPEN_CALLS / 3);
  });

  it("can connect after the other has opened all the connections that it gets", async () => {
    const { shared } = await setup();
    const connect = async (name: string, count: number): Promise<void> => {
      const pair = await shared.clientCa.issueTo(name);
      for (let at = 0; at < count; at += 1) {
        await shared.connectWith(pair).put("a", "");
      }
    };

    await expect(connect("busy", CONNECTIONS_MAX)).rejects.toThrow();

    await connect("quiet", 3);
  });

  it("can watch after the other has opened all the watches that it gets", async () => {
    const { busy, quiet } = await setup();
    const key = "k".repeat(64 * KIB);
    const [many, one] = [busy.watch(), quiet.watch()];
    onTestFinished(async () => {
      await Promise.all([many.leave(), one.leave()]);
    });
    let response: pb.WatchResponse | null;
    do {
      many.create({ key });
      response = await many.receive();
    } while (response?.canceled === false);
    expect(response?.cancelReason).toContain("too many watches for the memory");

    one.create({ key });

    expect(await one.receive()).toMatchObject({ created: true, canceled: false });
  });

  it("can list while the other leaves its responses unread", async () => {
    const { shared, busy, quiet } = await setup();
    await busy.put("large", "x".repeat(MIB));
    await quiet.put("small", "1");
    const session = shared.openSession(await shared.clientCa.issueTo("busy"));
    onTestFinished(() => session.destroy());
    // The member may close this connection, which fails the session and its streams.
    session.on("error", () => undefined);
    const request = pb.RangeRequest.encode(ALL_KEYS).finish();
    for (let at = 0; at < 30; at += 1) {
      session
        .request({
          ":method": "POST",
          ":path": "/etcdserverpb.KV/Range",
          "content-type": "application/grpc",
        })
        .on("error", () => undefined)
        .end(Buffer.concat([messagePrefix(request), request]));
    }
    await eventually(async () => {
      const page = await pageText(`http://${shared.node.addresses.http}/metrics`);
      expect(page).toMatch(/^raft_fair_share_events_total\{budget="memory for lists"/m);
    });

    expect(await quiet.list()).toEqual(["small=1"]);

    // The list did not have to wait until an unread response timed out.
    expect(shared.node.logLines.join()).not.toContain('"timeoutMs":30000');
  });
});
