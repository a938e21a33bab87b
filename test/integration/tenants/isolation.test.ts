import protobuf from "protobufjs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import descriptor from "../../../src/gen/descriptor.json" with { type: "json" };
import { etcdserverpb as pb, v3electionpb, v3lockpb } from "../../../src/gen/proto.js";
import { RpcError } from "../../../src/grpc/rpc-error.ts";
import { Random } from "../../support/random.ts";
import { encodeKvRequest, RandomKvRequests } from "../../support/random-kv-requests.ts";
import { latin1, textOf, type UserClient } from "../../support/user-client.ts";
import type { WatchClient } from "../../support/watch-client.ts";
import { SharedNode } from "./shared-node.ts";

/**
 * A tenant among busy neighbours must get the answers that a store of its own gives to the same
 * requests. Then it has learnt nothing of them. That store is kept at the same revision by writes
 * to `PAD`, as the revision is all that tenants share.
 */
const SEED = Number(process.env["TENANTS_SEED"] ?? 1);
const STEPS = Number(process.env["TENANTS_STEPS"] ?? 250);
/** Before all keys of the requests. */
const PAD = "0";
const PREFIX = "t/a/";
const DENIED = "7 etcdserver: permission denied";
const LEASES = [1, -7, 2n ** 62n + 1n];
const ALL = { key: latin1("\0"), rangeEnd: latin1("\0") };
const TYPES = protobuf.Root.fromJSON(descriptor);

let shared: SharedNode;
let own: SharedNode;
let tenant: UserClient;
let neighbours: readonly UserClient[];
/** The methods whose answers were compared. */
const compared = new Set<string>();

function methodOf(path: string): protobuf.Method {
  const [service = "", name = ""] = path.split("/");
  const method = TYPES.lookupService(service).methods[name];
  method?.resolve();
  return method ?? expect.unreachable(`there is no method ${path}`);
}

/** All but the ids of the cluster, and how many seconds a lease has left. */
function described(answer: object): string {
  return JSON.stringify(answer, (field, value: unknown) => {
    if (["clusterId", "memberId", "raftTerm"].includes(field)) {
      return undefined;
    }
    if (field === "leases" && Array.isArray(value)) {
      return value.map((lease) => JSON.stringify(lease)).toSorted();
    }
    return field === "TTL" ? Math.sign(Number(value)) : value;
  });
}

/** The answers, or the status, as text. Ids of leases are also shown by their exact bytes. */
async function outcome(
  client: UserClient,
  call: { path: string; request: Uint8Array; answersMax?: number },
): Promise<string> {
  const type = methodOf(call.path).resolvedResponseType;
  try {
    const { answers } = await client.exchange(call.path, call.request, call.answersMax);
    const exact = answers.map((bytes) => /\x81\x80{7}\x40/.test(bytes.toString("latin1")));
    return described([exact, ...answers.map((bytes) => type?.decode(bytes).toJSON())]);
  } catch (error) {
    if (error instanceof RpcError) {
      return `${error.code} ${error.message}`;
    }
    throw error;
  }
}

/** Everything that does not belong to the tenant. */
async function outside(): Promise<readonly string[]> {
  const { kvs } = await shared.root.range(ALL);
  const isOutside = (key: string): boolean => !key.startsWith(PREFIX) || key === PREFIX;
  const leases = await Promise.all(neighbours.map(async (client) => await client.leases()));
  const others = (await shared.root.leases()).length - (await tenant.leases()).length;
  return [
    ...kvs
      .filter(({ key }) => isOutside(textOf(key)))
      .map((kv) => `${textOf(kv.key)} ${kv.modRevision} ${kv.lease}`),
    `${leases.slice(1).join("; ")} of ${others}`,
  ];
}

async function compare(path: string, request: Uint8Array, answersMax?: number): Promise<string> {
  const call = { path, request, ...(answersMax === undefined ? {} : { answersMax }) };
  const found = await outcome(tenant, call);
  const asked = JSON.stringify(methodOf(path).resolvedRequestType?.decode(request));
  expect(found, `${path} ${asked}`).toBe(await outcome(own.root, call));
  compared.add(path);
  return found;
}

async function revisionOf({ root }: SharedNode): Promise<number> {
  return (await root.status()).header?.revision ?? 0;
}

async function pad(): Promise<void> {
  if (((await revisionOf(shared)) - (await revisionOf(own))) % 2 === 1) {
    await shared.root.put(PAD, "");
  }
  while ((await revisionOf(own)) < (await revisionOf(shared))) {
    await own.root.put(PAD, "");
    await own.root.delete(PAD);
  }
}

function pathOf(method: string): string {
  return `etcdserverpb.${method.startsWith("Lease") ? "Lease" : "KV"}/${method}`;
}

/**
 * etcd does not notice a put into a range without an end that the same transaction deletes. A
 * tenant's ranges all have an end, so it is refused like every other key that is written twice.
 */
function deletesWithoutEnd({ success, failure }: pb.TxnRequest.$Properties): boolean {
  return [...(success ?? []), ...(failure ?? [])].some(
    ({ requestDeleteRange: deletion, requestTxn: txn }) =>
      textOf(deletion?.rangeEnd) === "\0" || (txn ? deletesWithoutEnd(txn) : false),
  );
}

async function keysAndLeases(requests: RandomKvRequests): Promise<void> {
  const next = requests.nextWithLeases();
  const request = encodeKvRequest(next);
  if (next.method === "Compact") {
    // Had it any effect, later reads of older revisions would differ.
    const isFuture = (next.request.revision ?? 0) > (await revisionOf(shared));
    const found = await outcome(tenant, { path: pathOf("Compact"), request });
    expect(found).toMatch(isFuture ? /^11 .* is a future revision$/ : /"revision":/);
    compared.add(pathOf("Compact"));
  } else if (next.method !== "Txn" || !deletesWithoutEnd(next.request)) {
    await compare(pathOf(next.method), request);
  }
  if (next.method === "Range") {
    await compare(pathOf("RangeStream"), request);
  }
}

async function lockAndElect(random: Random): Promise<void> {
  const [name, lease] = [latin1(random.pick(["a", "held"])), random.pick(LEASES)];
  const key = latin1(`${textOf(name)}/${lease.toString(16)}`);
  const lock = "v3lockpb.Lock";
  await compare(`${lock}/Lock`, v3lockpb.LockRequest.encode({ name, lease }).finish());
  await compare(pathOf("Range"), pb.RangeRequest.encode(ALL).finish());
  await compare(`${lock}/Unlock`, v3lockpb.UnlockRequest.encode({ key }).finish());

  const { CampaignRequest, LeaderRequest, ProclaimRequest, ResignRequest } = v3electionpb;
  const election = "v3electionpb.Election";
  const value = latin1("first");
  await compare(`${election}/Campaign`, CampaignRequest.encode({ name, lease, value }).finish());
  const rev = (await own.root.range({ key })).kvs[0]?.createRevision ?? 0;
  const leader = { name, key, lease, rev };
  await compare(`${election}/Proclaim`, ProclaimRequest.encode({ leader, value: name }).finish());
  await compare(`${election}/Leader`, LeaderRequest.encode({ name }).finish());
  if (rev > 0) {
    await compare(`${election}/Observe`, LeaderRequest.encode({ name }).finish(), 1);
  }
  await compare(`${election}/Resign`, ResignRequest.encode({ leader }).finish());
}

/** The same requests, so with the same keys and ids of leases. Root's are around the prefix. */
async function neighbourActs(random: Random, requests: RandomKvRequests): Promise<void> {
  const next = requests.nextWithLeases();
  const [root, ...tenants] = neighbours;
  await outcome(random.pick(tenants), {
    path: pathOf(next.method),
    request: encodeKvRequest(next),
  });
  if (random.chance(20)) {
    await root?.put(random.pick(["a", "t/a", PREFIX, "t/a0", "t/", "u"]), "root's", 1);
  }
  await pad();
}

/** Up to the event of the key `end`. */
async function eventsOf(watch: WatchClient): Promise<readonly string[]> {
  const events: string[] = [];
  for (let key = ""; key !== "end";) {
    const response = await watch.receive();
    expect(response).toMatchObject({ canceled: false });
    for (const event of response?.events ?? []) {
      key = textOf(event.kv?.key);
      const { kv, prevKv } = event;
      const records = [kv, prevKv].map((record) => {
        const { value, modRevision, createRevision, version, lease } = record ?? {};
        return `${textOf(value)} ${modRevision} ${createRevision} ${version} ${lease}`;
      });
      events.push(`${key} ${event.type} ${textOf(prevKv?.key)} ${records.join(", ")}`);
    }
  }
  await watch.leave();
  return events.filter((event) => !event.startsWith(`${PAD} `));
}

async function watchAll(client: UserClient, startRevision: number): Promise<WatchClient> {
  const watch = client.watch();
  watch.create({ key: "", rangeEnd: "\0", prevKv: true, startRevision });
  expect(await watch.receive()).toMatchObject({ created: true, canceled: false });
  return watch;
}

beforeAll(async () => {
  [shared, own] = await Promise.all([
    SharedNode.start({ hasUsers: true }),
    SharedNode.start({ hasUsers: false }),
  ]);
  await shared.users.put({ name: "a", keyPrefix: PREFIX }, { password: "a's" });
  tenant = await shared.logIn("a", "a's");
  neighbours = [
    shared.root,
    await shared.add({ name: "before", keyPrefix: "t/a./" }),
    await shared.add({ name: "behind", keyPrefix: "t/a0/" }),
  ];
  for (const neighbour of neighbours) {
    await neighbour.grant(1);
    const lease = await neighbour.grant();
    const codecs = [v3lockpb.LockRequest, v3lockpb.LockResponse] as const;
    await neighbour.call("v3lockpb.Lock/Lock", codecs, { name: latin1("held"), lease });
  }
  await pad();
});

afterAll(async () => {
  await Promise.all([shared.close(), own.close()]);
});

describe("a tenant", { sequential: true }, () => {
  it(`gets the answers of a store of its own, and changes nothing else (seed ${SEED})`, async () => {
    const random = new Random(SEED);
    const [requests, others] = [new RandomKvRequests(SEED), new RandomKvRequests(SEED + 1000)];
    const live = await watchAll(tenant, 0);
    const ownLive = await watchAll(own.root, 0);
    for (let step = 0; step < STEPS; step += 5) {
      await neighbourActs(random, others);
      const before = await outside();
      for (let count = 0; count < 5; count += 1) {
        await keysAndLeases(requests);
      }
      const ID = random.pick(LEASES);
      await compare(pathOf("LeaseKeepAlive"), pb.LeaseKeepAliveRequest.encode({ ID }).finish());
      await compare(pathOf("LeaseLeases"), new Uint8Array(0));
      if (random.chance(20)) {
        await lockAndElect(random);
      }
      if (random.chance(5)) {
        const everything = pb.DeleteRangeRequest.encode({ ...ALL, prevKv: true }).finish();
        await compare(pathOf("DeleteRange"), everything);
      }
      expect(await outside()).toEqual(before);
    }
    await compare(pathOf("Put"), pb.PutRequest.encode({ key: latin1("end") }).finish());

    const events = await eventsOf(live);
    expect(events.length).toBeGreaterThan(STEPS / 4);
    expect(events).toEqual(await eventsOf(ownLive));
    expect(await eventsOf(await watchAll(tenant, 1))).toEqual(
      await eventsOf(await watchAll(own.root, 1)),
    );
    compared.add("etcdserverpb.Watch/Watch");
  });

  it("is refused by every other method, or gets an answer that no neighbour changes", async () => {
    const paths = (namespace: protobuf.NamespaceBase): readonly string[] =>
      namespace.nestedArray.flatMap((inner) => {
        if (inner instanceof protobuf.Service) {
          return inner.methodsArray.map(({ name }) => `${inner.fullName.slice(1)}/${name}`);
        }
        return inner instanceof protobuf.Namespace ? paths(inner) : [];
      });
    const left = paths(TYPES).filter((path) => !compared.has(path));
    /** Each text of the request names a user who comes to exist in between. */
    const ask = async (path: string): Promise<string> => {
      const type = methodOf(path).resolvedRequestType;
      const texts = type?.fieldsArray.filter((field) => field.type === "string" && !field.repeated);
      const fields = Object.fromEntries((texts ?? []).map(({ name }) => [name, "newcomer"]));
      const request = type?.encode(fields).finish() ?? new Uint8Array(0);
      const revision = await revisionOf(shared);
      const found = await outcome(tenant, { path, request, answersMax: 1 });
      return found.replaceAll(new RegExp(`(revision|Index)":"?${revision}\\b`, "g"), "$1");
    };
    await shared.storedBytes("a");

    const before = new Map<string, string>();
    for (const path of left) {
      before.set(path, await ask(path));
    }
    const newcomer = await shared.add({ name: "newcomer", limits: { storageBytes: 1e9 } });
    await newcomer.put("large", "x".repeat(1_000_000), await newcomer.grant());
    for (const path of left) {
      expect(await ask(path), path).toBe(before.get(path));
    }

    const isRefused = (found = ""): boolean => found === DENIED || found.startsWith("12 ");
    expect(left.filter((path) => !isRefused(before.get(path))).toSorted()).toEqual([
      "etcdserverpb.Auth/AuthStatus",
      "etcdserverpb.Auth/Authenticate",
      "etcdserverpb.Cluster/MemberList",
      "etcdserverpb.Maintenance/Alarm",
      "etcdserverpb.Maintenance/Status",
      "grpc.health.v1.Health/Check",
      "grpc.health.v1.Health/List",
      "grpc.health.v1.Health/Watch",
      "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
      "raft.v1.Client/Members",
    ]);
    expect(before.get("etcdserverpb.Maintenance/Snapshot")).toBe(DENIED);
  });

  it("cannot use the stored id of a neighbour's lease, nor act as a neighbour", async () => {
    const before = await outside();
    for (const id of await shared.root.leases()) {
      const request = pb.LeaseRevokeRequest.encode({ ID: BigInt(id) }).finish();
      await outcome(tenant, { path: pathOf("LeaseRevoke"), request });
    }
    expect(await outside()).toEqual(before);

    for (const name of ["behind", "t/a0/", "nobody"]) {
      const other = shared.connect({ headers: { ...tenant.login.headers, "raft-tenant": name } });
      await expect(other.list()).rejects.toThrow("permission denied");
    }
  });

  it("has the same keys in JSON, and no metrics at the client port", async () => {
    const url = `http://${tenant.address}`;
    const headers = { authorization: tenant.login.headers?.["token"] ?? "" };
    const post = async (path: string, body: object): Promise<Response> =>
      await fetch(`${url}/v3/${path}`, { method: "POST", headers, body: JSON.stringify(body) });
    const everything = { key: btoa("\0"), range_end: btoa("\0") };
    const before = await outside();

    await post("kv/deleterange", everything);
    await post("kv/put", { key: btoa("json"), value: btoa("1") });

    const found: unknown = await (await post("kv/range", everything)).json();
    expect(found).toMatchObject({ count: "1", kvs: [{ key: btoa("json") }] });
    expect(await outside()).toEqual(before);
    expect((await post("maintenance/snapshot", {})).status).toBe(403);
    expect((await fetch(`${url}/metrics`, { headers })).status).toBe(403);
  });
});
