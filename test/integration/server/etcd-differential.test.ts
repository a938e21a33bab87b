import type { Client, ClientReadableStream, ServiceError } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { KV, MAINTENANCE } from "../../../src/gen/methods.ts";
import { etcdserverpb, v3electionpb } from "../../../src/gen/proto.js";
import { RpcError } from "../../../src/grpc/rpc-error.ts";
import { DELETE_KEYS_MAX } from "../../../src/state-machine/kv/writing/deletion-rules.ts";
import { assertNever } from "../../../src/utils/assert.ts";
import { differentialSeeds, namedSeeds } from "../../support/differential-seeds.ts";
import { EtcdProcess, findEtcd } from "../../support/etcd-process.ts";
import { eventually } from "../../support/eventually.ts";
import { createKvServiceHarness } from "../../support/kv-service-harness.ts";
import { RaftCluster } from "../../support/raft-cluster.ts";
import {
  encodeKvRequest,
  type KvRequest,
  type LeaseRequest,
  RandomKvRequests,
} from "../../support/random-kv-requests.ts";
import { callAll, fakeContext } from "../../support/service-fakes.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import { sized } from "../../support/test-size.ts";
import { bytes, TestClient, text } from "./grpc-client.ts";

interface StreamRequest {
  readonly method: "RangeStream";
  readonly request: etcdserverpb.RangeRequest.$Properties;
}

type AnyRequest = KvRequest | LeaseRequest | StreamRequest;

const REQUESTS = 1000;
const SEEDS =
  namedSeeds(process.env["KV_DIFFERENTIAL_SEEDS"]) ??
  differentialSeeds(sized({ short: [1], full: [1, 2] }));

const pb = etcdserverpb;
const election = v3electionpb;
const NAME = bytes("election");
const etcd = findEtcd();

function encode(request: AnyRequest): Buffer {
  return encodeKvRequest(
    request.method === "RangeStream" ? { ...request, method: "Range" } : request,
  );
}

/**
 * Sends some ranges as streams. Only without a sort target: where there is no order, etcd sorts
 * each message by itself.
 */
function streamSome(request: AnyRequest, number: number): AnyRequest {
  if (request.method !== "Range" || number % 2 === 0) {
    return request;
  }
  const { sortOrder } = request.request;
  const isSorted = sortOrder !== pb.RangeRequest.SortOrder.NONE;
  return {
    method: "RangeStream",
    request: {
      ...request.request,
      ...(isSorted ? {} : { sortTarget: pb.RangeRequest.SortTarget.KEY }),
    },
  };
}

/** All messages as one answer. Those before the last one have only records. */
function mergeStream(messages: readonly Uint8Array[]): Uint8Array {
  const answers = messages.map((bytes) => pb.RangeStreamResponse.decode(bytes).rangeResponse ?? {});
  for (const { header, more, count } of answers.slice(0, -1)) {
    expect([header ?? null, more, count]).toEqual([null, false, 0]);
  }
  const kvs = answers.flatMap((answer) => answer.kvs ?? []);
  return pb.RangeResponse.encode({ ...answers.at(-1), kvs }).finish();
}

function decode(method: AnyRequest["method"], bytes: Uint8Array): unknown {
  switch (method) {
    case "Put":
      return pb.PutResponse.decode(bytes);
    case "Range":
    case "RangeStream":
      return pb.RangeResponse.decode(bytes);
    case "DeleteRange":
      return pb.DeleteRangeResponse.decode(bytes);
    case "Txn":
      return pb.TxnResponse.decode(bytes);
    case "Compact":
      return pb.CompactionResponse.decode(bytes);
    case "LeaseGrant":
      return pb.LeaseGrantResponse.decode(bytes);
    case "LeaseRevoke":
      return pb.LeaseRevokeResponse.decode(bytes);
    case "LeaseTimeToLive":
      return timeless(pb.LeaseTimeToLiveResponse.decode(bytes));
    default:
      return assertNever(method);
  }
}

/** Without the time that is left, and with the keys in order, which etcd's have not. */
function timeless({
  TTL,
  keys,
  ...answer
}: etcdserverpb.LeaseTimeToLiveResponse & etcdserverpb.LeaseTimeToLiveResponse.$Shape): unknown {
  const names = (keys ?? []).map((key) => Buffer.from(key).toString("hex")).sort();
  return { ...answer, isKnown: (TTL ?? 0) >= 0, names };
}

const NAMES = ["clusterId", "memberId", "raftTerm", "$unknowns"];

/** An answer as text, without what names the cluster and not the data. */
function show(request: AnyRequest, bytes: Uint8Array): string {
  // With the keys alone, etcd leaves out their leases since 3.7.
  const leftOut = showRequest(request).includes('"keysOnly":true') ? [...NAMES, "lease"] : NAMES;
  return JSON.stringify(
    decode(request.method, bytes),
    (name, value: unknown) =>
      leftOut.includes(name) ? undefined : typeof value === "bigint" ? String(value) : value,
    1,
  );
}

function showRequest({ method, request }: AnyRequest): string {
  const text = JSON.stringify(request, (_name, value: unknown) =>
    typeof value === "object" && value !== null && "type" in value && "data" in value
      ? Buffer.from(value.data as number[]).toString("hex")
      : typeof value === "bigint"
        ? String(value)
        : value,
  );
  return `${method} ${text}`;
}

/** More keys than one entry deletes, some with a lease, and what is asked of them afterwards. */
function aroundLargeDeletion(): readonly AnyRequest[] {
  const name = (number: number): Buffer => Buffer.from(`k${String(number).padStart(6, "0")}`);
  const range = { key: Buffer.from("k"), rangeEnd: Buffer.from("l") };
  const lease = { ID: 7 };
  const puts = Array.from({ length: Math.ceil((DELETE_KEYS_MAX + 1) / 100) }, (_, at) => ({
    method: "Txn" as const,
    request: {
      success: Array.from({ length: 100 }, (_put, number) => ({
        requestPut: { key: name(100 * at + number), lease: number === 0 ? 7 : 0 },
      })),
    },
  }));
  /** Each transaction is one revision. */
  const before = 1 + puts.length;
  const reads: readonly AnyRequest[] = [
    { method: "Range", request: { ...range, limit: 3 } },
    { method: "RangeStream", request: { ...range, limit: 3 } },
    { method: "RangeStream", request: { ...range, limit: 1500, revision: before } },
    { method: "Range", request: { ...range, countOnly: true } },
    { method: "Range", request: { ...range, limit: 3, revision: before } },
    { method: "Range", request: { key: name(200), revision: before } },
    { method: "LeaseTimeToLive", request: { ...lease, keys: true } },
  ];
  return [
    { method: "LeaseGrant", request: { ...lease, TTL: 600 } },
    ...puts,
    { method: "DeleteRange", request: range },
    ...reads,
    { method: "DeleteRange", request: range },
    { method: "Put", request: { key: name(200), lease: 7, prevKv: true } },
    { method: "Put", request: { key: name(201) } },
    ...reads,
    { method: "DeleteRange", request: { key: name(150), rangeEnd: name(250), prevKv: true } },
    { method: "Put", request: { key: name(300), lease: 7 } },
    { method: "LeaseRevoke", request: lease },
    { method: "Put", request: { key: name(301) } },
    {
      method: "Txn",
      request: {
        compare: [{ ...range, target: pb.Compare.CompareTarget.VERSION, version: 1 }],
        success: [{ requestRange: range }, { requestDeleteRange: { ...range, prevKv: true } }],
      },
    },
    ...reads.slice(0, -1),
  ];
}

/**
 * The same requests, one after another, to a real etcd and to our service: every answer must be the
 * same, headers' revisions and error texts included.
 */
describe.skipIf(etcd === null)("answers beside a real etcd (needs etcd)", () => {
  let process: EtcdProcess | null = null;
  let client: Client | null = null;

  beforeEach(async () => {
    process = await EtcdProcess.start(etcd!.path);
    client = await process.connect();
  });

  afterEach(async () => {
    client?.close();
    await process?.stop();
  });

  async function streamFromEtcd(request: StreamRequest): Promise<string> {
    const messages: Uint8Array[] = [];
    const stream = client!.makeServerStreamRequest(
      "/etcdserverpb.KV/RangeStream",
      (bytes: Buffer) => bytes,
      (bytes: Buffer) => bytes,
      encode(request),
      { deadline: Date.now() + WAIT_MAX_MS },
    );
    try {
      for await (const message of stream) {
        messages.push(message as Buffer);
      }
    } catch (error) {
      const { code, details } = error as ServiceError;
      return `${code} ${details}`;
    }
    return show(request, mergeStream(messages));
  }

  async function askEtcd(request: AnyRequest): Promise<string> {
    if (request.method === "RangeStream") {
      return await streamFromEtcd(request);
    }
    return await new Promise((resolve) => {
      client!.makeUnaryRequest(
        `/etcdserverpb.${request.method.startsWith("Lease") ? "Lease" : "KV"}/${request.method}`,
        (bytes: Buffer) => bytes,
        (bytes: Buffer) => bytes,
        encode(request),
        { deadline: Date.now() + WAIT_MAX_MS },
        (error: ServiceError | null, response?: Buffer) =>
          resolve(
            error === null && response !== undefined
              ? show(request, response)
              : `${error?.code} ${error?.details}`,
          ),
      );
    });
  }

  /** Returns how many requests were answered without an error. */
  async function compare(requests: Iterable<AnyRequest>, what: string): Promise<number> {
    const { service: kv, leases } = await createKvServiceHarness({
      keyBytesMax: 1 << 20,
      rangeBytesMax: 1 << 22,
    });
    let succeeded = 0;
    let number = 0;
    for (const request of requests) {
      number += 1;
      const expected = await askEtcd(request);
      const context = fakeContext({});
      const service = request.method.startsWith("Lease") ? leases : kv;
      const found = await callAll(service, request.method, encode(request), context).then(
        ([first, ...rest]) =>
          show(request, request.method === "RangeStream" ? mergeStream([first, ...rest]) : first),
        (error: unknown) =>
          error instanceof RpcError ? `${error.code} ${error.message}` : String(error),
      );
      context.end();
      expect(found, `${what}, request ${number}: ${showRequest(request)}`).toBe(expected);
      succeeded += expected.startsWith("{") ? 1 : 0;
    }
    return succeeded;
  }

  it.each(SEEDS)("are the same, with seed %i", async (seed) => {
    const random = new RandomKvRequests(seed);
    const requests = Array.from({ length: REQUESTS }, (_, number) =>
      streamSome(random.nextWithLeases(), number),
    );

    expect(await compare(requests, `seed ${seed}`)).toBeGreaterThan(REQUESTS / 2);
  });

  it("are the same for short leases", async () => {
    // Each is asked for once: in the real etcd it soon ends.
    const requests = [-1, 0, 1, 2, 3].map((TTL, at) => ({
      method: "LeaseGrant" as const,
      request: { ID: 10 + at, TTL },
    }));

    expect(await compare(requests, "short leases")).toBe(requests.length);
  });

  it("are the same while very many keys are being removed", async () => {
    const requests = aroundLargeDeletion();

    expect(await compare(requests, "large deletion")).toBe(requests.length);
  });
});

/** What each of them shows to one who observes an election, and to one who makes backups. */
interface Told {
  readonly hashes: readonly object[];
  readonly versions: readonly string[];
  readonly observed: readonly string[];
}

async function tell(address: string): Promise<Told> {
  const client = new TestClient(address);
  const { grpc } = client;
  const hash = async (revision: number): Promise<object> => {
    const request = { revision };
    return await client.unary(MAINTENANCE.HashKV, request).then(
      // The hash of keys is each server's own, but that of nothing.
      ({ header, hash: found, ...rest }) => ({
        revision: header?.revision,
        hash: header?.revision === 1 ? found : found !== 0,
        compactRevision: rest.compactRevision,
        hashRevision: rest.hashRevision,
      }),
      ({ code, details }: ServiceError) => ({ code, details }),
    );
  };
  const receive = <Response>(
    path: string,
    request: Uint8Array,
    decode: (bytes: Buffer) => Response,
  ): ClientReadableStream<Response> =>
    grpc.makeServerStreamRequest(path, (bytes: Uint8Array) => Buffer.from(bytes), decode, request);

  const hashes = [await hash(0)];
  const observe = receive(
    "/v3electionpb.Election/Observe",
    election.LeaderRequest.encode({ name: NAME }).finish(),
    (bytes) => election.LeaderResponse.decode(bytes),
  );
  const observed: string[] = [];
  observe.on("error", () => undefined);
  observe.on("data", ({ header, kv }: v3electionpb.LeaderResponse) => {
    const found = new pb.PutRequest(kv ?? {});
    observed.push(
      `${text(found.key)}=${text(found.value)}@${kv?.modRevision} r${header?.revision}`,
    );
  });
  for (const [key, ...values] of [
    ["election/1", "a", "b", "c"],
    ["election/2", "d", "e"],
  ]) {
    for (const value of values) {
      await client.put(key ?? "", value);
      await eventually(() => expect(observed.at(-1)).toContain(`=${value}@`));
    }
    const range = { key: bytes(key ?? "") };
    await client.unary(KV.DeleteRange, range);
  }
  observe.cancel();
  await client.put("k", "1");
  const compaction = { revision: 4, physical: true };
  await client.unary(KV.Compact, compaction);
  for (const revision of [-1, 0, 1, 3, 4, 5, 8, 9, 100]) {
    hashes.push(await hash(revision));
  }
  const versions = new Set<string>();
  const snapshot = receive("/etcdserverpb.Maintenance/Snapshot", new Uint8Array(0), (part) =>
    pb.SnapshotResponse.decode(part),
  );
  for await (const part of snapshot) {
    versions.add((part as etcdserverpb.SnapshotResponse).version);
  }
  grpc.close();
  return { hashes, versions: [...versions], observed };
}

it.skipIf(etcd === null)(
  "hashes, snapshots and elections tell the same as those of a real etcd (needs etcd)",
  async () => {
    const theirs = await EtcdProcess.start(etcd!.path);
    const ours = await RaftCluster.bootstrap();
    try {
      const expected = await tell(theirs.endpoint);

      expect(await tell(ours.node(1).addresses.client)).toEqual(expected);
    } finally {
      await theirs.stop();
      await ours.close();
    }
  },
);
