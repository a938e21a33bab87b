import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { eventually } from "../../support/eventually.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { GrpcChannel } from "../../support/grpc-channel.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { startThree } from "./three-members.ts";

const { LeaseKeepAliveRequest, PutRequest, RangeRequest, WatchRequest } = etcdserverpb;
const key = Buffer.from("key");
const PUT = ["/etcdserverpb.KV/Put", PutRequest.encode({ key }).finish()] as const;
const PATIENT = { timeoutMs: WAIT_MAX_MS };

// A member refuses clients after some election timeouts, but not just after an election. A pause of
// the leader would cause one.
it("a follower that cannot dial its peers sends its clients away, and returns by itself (real time)", async () => {
  const cluster = await startThree();
  const place = (((await cluster.findLeader())?.place ?? 0) + 1) % 3;
  const address = cluster.clientAddress(place) ?? "";
  const once = async (path: string, request: Uint8Array) => {
    const channel = GrpcChannel.open(address);
    return await channel.unary(path, request, PATIENT).finally(() => channel.close());
  };
  const get = async (serializable: boolean) =>
    await once("/etcdserverpb.KV/Range", RangeRequest.encode({ key, serializable }).finish());
  const statusOf = async (path: string) => (await fetchPage(`http://${address}${path}`)).status;
  await eventually(async () => expect(await once(...PUT)).toMatchObject({ kind: "answered" }));
  const plain = GrpcChannel.open(address);
  const requiring = GrpcChannel.open(address, { headers: { hasleader: "true" } });
  let answers = 0;
  const open = { isOnlyRequest: false, onMessage: () => void (answers += 1) };
  const create = WatchRequest.encode({ createRequest: { key } }).finish();
  const renew = LeaseKeepAliveRequest.encode({ ID: 7 }).finish();
  const watch = requiring.stream("/etcdserverpb.Watch/Watch", create, open);
  const renewals = plain.stream("/etcdserverpb.Lease/LeaseKeepAlive", renew, open);
  await eventually(() => expect(answers).toBe(2));

  for (const peer of [0, 1, 2]) {
    cluster.network.link(place, peer).pause();
  }

  const cause = expect.stringMatching(/the leader, node \d, has not answered this member/);
  expect(await Promise.all([watch.ended, renewals.ended])).toEqual([cause, cause]);
  expect(await cluster.expectStatus(place)).toMatchObject({ ready: false, notReadyReason: cause });
  // Nothing but a GOAWAY closes these idle connections.
  await eventually(() => expect([plain.isClosed, requiring.isClosed]).toEqual([true, true]));
  const refused = {
    kind: "failed",
    code: RPC_CODE.UNAVAILABLE,
    message: "there is no connection available",
    trailers: { "raft-not-done": "true" },
  };
  expect([await once(...PUT), await get(false)]).toMatchObject([refused, refused]);
  expect(await get(true)).toMatchObject({ kind: "answered" });
  const pages = ["/livez", "/health?serializable=true", "/readyz"];
  expect(await Promise.all(pages.map(statusOf))).toEqual([200, 200, 503]);
  // The leader's heartbeats pass through this process. While it stalls, as in its first `fetch`,
  // the member hears nobody who serves, and keeps its connections. `fetchPage` would not do here,
  // because it asks for the connection to be closed.
  await eventually(async () =>
    expect((await fetch(`http://${address}/livez`)).headers.get("connection")).toBe("close"),
  );
  const returned = GrpcChannel.open(address);
  expect(await returned.unary(...PUT, PATIENT)).toMatchObject(refused);
  await eventually(() => expect(returned.isClosed).toBe(true));

  cluster.network.heal();

  await eventually(async () => expect((await cluster.expectStatus(place)).ready).toBe(true));
  expect(await once(...PUT)).toMatchObject({ kind: "answered" });
});

it("a member that its peers cannot dial sends its clients away, because they serve (real time)", async () => {
  const cluster = await startThree();
  const place = (((await cluster.findLeader())?.place ?? 0) + 1) % 3;
  const channel = GrpcChannel.open(cluster.clientAddress(place) ?? "");
  await eventually(async () =>
    expect(await channel.unary(...PUT, PATIENT)).toMatchObject({ kind: "answered" }),
  );

  for (const peer of [0, 1, 2]) {
    cluster.network.link(peer, place).pause();
  }

  await eventually(() => expect(channel.isClosed).toBe(true));
});

it("the survivor of a lost majority keeps its clients and their serializable reads", async () => {
  const cluster = await startThree();
  const channel = GrpcChannel.open(cluster.clientAddress(0) ?? "");
  const put = async () => await channel.unary(...PUT, PATIENT);
  const get = RangeRequest.encode({ key, serializable: true }).finish();
  await eventually(async () => expect(await put()).toMatchObject({ kind: "answered" }));

  for (const from of [0, 1, 2]) {
    for (const to of [0, 1, 2]) {
      cluster.network.link(from, to).blackHole();
    }
  }

  await eventually(async () =>
    expect(await put()).toMatchObject({ message: "etcdserver: no leader" }),
  );
  // A member that dismisses its clients does so four times in each election timeout.
  for (let round = 0; round < 12; round += 1) {
    expect(await put()).toMatchObject({ code: RPC_CODE.UNAVAILABLE });
    const read = await channel.unary("/etcdserverpb.KV/Range", get, PATIENT);
    expect(read).toMatchObject({ kind: "answered" });
    await sleep(250);
  }
  // The new majority must include this member. If the other two formed one without it, they would
  // serve first, and it would be right to send its clients to them.
  cluster.network.link(0, 1).heal();
  cluster.network.link(1, 0).heal();
  await eventually(async () => expect(await put()).toMatchObject({ kind: "answered" }));
  expect(channel.isClosed).toBe(false);
  channel.close();
});
