/**
 * Runs inside the cluster, in a pod with the node's image. It writes continuously through the
 * client Service until the file STOP_FILE appears, then reads everything back and prints what is
 * missing. Meanwhile it asks every member for its applied configuration several times a second.
 *
 * Output on stdout: `PROGRESS {...}` each second, and `RESULT {...}` (`WriterResult`) at the end.
 * The exit code is 0 whatever the result.
 */
import { lookup } from "node:dns/promises";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type * as Grpc from "@grpc/grpc-js";
import type { ChannelCredentials, Client, Metadata } from "@grpc/grpc-js";
import type { etcdserverpb, mvccpb, raft } from "../../../../src/gen/proto.js";
import { LedgerWriter, type Outcome, pausesBetween } from "../../../support/ledger-writer.ts";
import { poll } from "../../../support/poll.ts";
import type { SeenConfiguration, WriterResult } from "../writer.ts";
import { refusesPlaintext } from "./plaintext-probe.ts";

const APP = "/app";
const WORKERS = 4;
const PAUSE_MS = 15;
const RETRY_MS = 50;
const ATTEMPT_MS = 2000;
const SAMPLE_MS = 250;
/** Only longer pauses between two acknowledged writes are listed. */
const PAUSE_TOLD_MS = 300;
const VERIFY_MS = 120_000;
const PAGE = 1000;
const REFUSAL = /UNAUTHENTICATED|PERMISSION_DENIED|user name is empty/;

interface Generated {
  readonly etcdserverpb: typeof etcdserverpb;
  readonly raft: typeof raft;
}

const environment = (name: string): string => {
  const value = process.env[name];
  if (value === undefined) {
    throw new Error(`the environment variable ${name} is not set`);
  }
  return value;
};
const cluster = environment("CLUSTER");
const namespace = environment("NAMESPACE");
const prefix = environment("KEY_PREFIX");
const stopFile = environment("STOP_FILE");
const tokenFile = environment("TOKEN_FILE");
const tlsFolder = environment("TLS_FOLDER");
const userFolder = environment("USER_FOLDER");
const ordinals = Number(environment("ORDINALS"));

const fromApp = createRequire(`${APP}/package.json`);
const grpc = fromApp("@grpc/grpc-js") as typeof Grpc;
const generatedPath: string = `${APP}/dist/gen/proto.js`;
const generated = (await import(generatedPath)) as Generated;
const { PutRequest, PutResponse, RangeRequest, RangeResponse } = generated.etcdserverpb;
const { StatusRequest, StatusResponse } = generated.raft.v1;

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** By TLS as soon as there is a certificate: a node accepts that in every mode. */
function credentialsIn(folder: string): ChannelCredentials {
  if (!existsSync(`${folder}/tls.crt`)) {
    return grpc.credentials.createInsecure();
  }
  const [authority, key, certificate] = ["ca.crt", "tls.key", "tls.crt"].map((name) =>
    readFileSync(`${folder}/${name}`),
  );
  return grpc.credentials.createSsl(authority, key, certificate);
}

function open(address: string, credentials = credentialsIn(userFolder)): Client {
  return new grpc.Client(address, credentials, {
    "grpc.use_local_subchannel_pool": 1,
    "grpc.enable_http_proxy": 0,
    // A connection to a machine that is gone ends after it.
    "grpc.keepalive_time_ms": 1000,
    "grpc.keepalive_timeout_ms": 1000,
    "grpc.initial_reconnect_backoff_ms": 100,
    "grpc.max_reconnect_backoff_ms": 500,
    "grpc.max_receive_message_length": 64 * 1024 * 1024,
  });
}

function call(
  client: Client,
  request: {
    readonly path: string;
    readonly bytes: Uint8Array;
    readonly deadlineMs: number;
    readonly metadata?: Metadata;
  },
): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      request.path,
      (bytes: Uint8Array) => Buffer.from(bytes),
      (bytes: Buffer) => bytes,
      request.bytes,
      request.metadata ?? new grpc.Metadata(),
      { deadline: Date.now() + request.deadlineMs },
      (error, response) => (error === null ? resolve(response ?? new Uint8Array()) : reject(error)),
    );
  });
}

const errorCounts = new Map<string, number>();
const plaintextRefusals = new Set<string>();
/** Whether a call has failed since the members were last probed. */
let hasFailed = false;
/** The connection of each loop of the writer. */
const clients = new Map<number, Client>();

/** Returns null if the call has failed. */
async function callKv(
  loop: number,
  request: Parameters<typeof call>[1],
): Promise<Uint8Array | null> {
  const client = clients.get(loop) ?? open(`${cluster}-client:2379`);
  clients.set(loop, client);
  try {
    return await call(client, request);
  } catch (error) {
    const text = error instanceof Error ? error.message.slice(0, 120) : String(error);
    errorCounts.set(text, (errorCounts.get(text) ?? 0) + 1);
    hasFailed = true;
    // A new connection through the Service reaches a pod that is ready.
    client.close();
    clients.delete(loop);
    return null;
  }
}

/** Pads the number, so that a range of keys is a range of numbers. */
function keyOf(number: number): string {
  return `${prefix}/${String(number).padStart(8, "0")}`;
}

async function put(loop: number, number: number): Promise<Outcome> {
  const row = { key: Buffer.from(keyOf(number)), value: Buffer.from(String(number)) };
  const bytes = PutRequest.encode(row).finish();
  const path = "/etcdserverpb.KV/Put";
  const answer = await callKv(loop, { path, bytes, deadlineMs: ATTEMPT_MS });
  if (answer === null) {
    return "unknown";
  }
  PutResponse.decode(answer);
  return "acknowledged";
}

/** Reads the keys of all numbers below `end` linearizably. */
async function readBack(end: number): Promise<ReadonlyMap<string, mvccpb.KeyValue.$Properties>> {
  const found = new Map<string, mvccpb.KeyValue.$Properties>();
  for (let from = 0; from < end; from += PAGE) {
    const page = { key: Buffer.from(keyOf(from)), rangeEnd: Buffer.from(keyOf(from + PAGE)) };
    const bytes = RangeRequest.encode(page).finish();
    const answer = await poll(
      `the keys from ${keyOf(from)} are read`,
      () => callKv(0, { path: "/etcdserverpb.KV/Range", bytes, deadlineMs: 5000 }),
      { waitMs: VERIFY_MS, everyMs: 200, explain: () => `; ${[...errorCounts.keys()].join("; ")}` },
    );
    for (const row of RangeResponse.decode(answer).kvs) {
      found.set(Buffer.from(row.key ?? []).toString(), row);
    }
  }
  return found;
}

/** Describes each acknowledged write that is missing, or was applied more often than sent. */
async function findWrong({ acknowledged, unknown }: LedgerWriter): Promise<readonly string[]> {
  const found = await readBack(
    acknowledged.reduce((end, { number }) => Math.max(end, number + 1), 0),
  );
  const attempts = new Map<number, number>();
  for (const { number } of unknown) {
    attempts.set(number, (attempts.get(number) ?? 1) + 1);
  }
  return acknowledged.flatMap(({ number }) => {
    const key = keyOf(number);
    const row = found.get(key);
    const value = row === undefined ? null : Buffer.from(row.value ?? []).toString();
    if (value !== String(number)) {
      return [`${key} holds ${value ?? "nothing"}`];
    }
    const [version, sent] = [row?.version ?? 0, attempts.get(number) ?? 1];
    return version > sent ? [`${key} was sent ${sent} times and applied ${version} times`] : [];
  });
}

/**
 * By index of the configuration. If two nodes have different ones at the same index, that is
 * reported as an error.
 */
const configurations = new Map<number, SeenConfiguration>();
const conflicts: string[] = [];

function hostOf(ordinal: number): string {
  return `${cluster}-${ordinal}.${cluster}-peers.${namespace}.svc`;
}

async function sample(ordinal: number): Promise<void> {
  const client = open(`${hostOf(ordinal)}:2382`, credentialsIn(tlsFolder));
  try {
    const metadata = new grpc.Metadata();
    metadata.set("authorization", `Bearer ${readFileSync(tokenFile, "utf8").trim()}`);
    const answer = await call(client, {
      path: "/raft.v1.Admin/Status",
      bytes: StatusRequest.encode({}).finish(),
      deadlineMs: 1000,
      metadata,
    });
    const status = StatusResponse.decode(answer);
    const index = status.configurationIndex;
    // A new member that is receiving its first snapshot has not applied any configuration yet.
    if (index === 0) {
      return;
    }
    const seen: SeenConfiguration = {
      index,
      joint: status.joint,
      voters: ids(status.members, ({ voter }) => voter === true),
      learners: ids(status.members, ({ learner }) => learner === true),
      stores: Object.fromEntries(
        status.members.map(({ nodeId, storeId }) => [String(nodeId), storeId ?? ""]),
      ),
    };
    const before = configurations.get(index);
    if (before === undefined) {
      configurations.set(index, seen);
    } else if (JSON.stringify(before) !== JSON.stringify(seen)) {
      conflicts.push(`${JSON.stringify(before)} and ${JSON.stringify(seen)}`);
    }
  } catch {
    // A member that is not there, or not yet, is sampled in the next round.
  } finally {
    client.close();
  }
}

function ids(
  members: readonly raft.v1.IMember[],
  wanted: (member: raft.v1.IMember) => boolean,
): readonly number[] {
  return members
    .filter(wanted)
    .map(({ nodeId }) => Number(nodeId))
    .sort((a, b) => a - b);
}

async function probe(ordinal: number): Promise<void> {
  const [found] = await Promise.allSettled([lookup(hostOf(ordinal))]);
  if (found.status === "fulfilled" && (await refusesPlaintext(found.value.address, 2379))) {
    plaintextRefusals.add(`${cluster}-${ordinal} refuses plaintext`);
  }
}

/** Until the writer stops, visits all members in each round in which that is due. */
async function visitAll(
  visit: (ordinal: number) => Promise<void>,
  isDue: () => boolean = () => true,
): Promise<void> {
  while (!existsSync(stopFile)) {
    if (isDue()) {
      await Promise.all(Array.from({ length: ordinals }, (_, ordinal) => visit(ordinal)));
    }
    await pause(SAMPLE_MS);
  }
}

/** The error of a plaintext call does not say whether its connection was refused or has broken. */
function isProbeDue(): boolean {
  const isDue = hasFailed && !existsSync(`${userFolder}/tls.crt`);
  hasFailed = false;
  return isDue;
}

const startedAtMs = Date.now();
const writer = new LedgerWriter(({ loop, number }) => put(loop, number), {
  loops: WORKERS,
  repeats: true,
  pauseMs: ({ outcome }) => (outcome === "acknowledged" ? PAUSE_MS : RETRY_MS),
});
const { acknowledged } = writer;
const progress = setInterval(() => {
  writer.checkNoError();
  console.log(`PROGRESS ${JSON.stringify({ acknowledged: acknowledged.length })}`);
}, 1000);
const sampling = Promise.all([visitAll(sample), visitAll(probe, isProbeDue)]);
await poll("the stop file appears", () => existsSync(stopFile), { waitMs: Infinity, everyMs: 20 });
await writer.stop();
clearInterval(progress);
await sampling;
const seconds = (Date.now() - startedAtMs) / 1000;
const wrong = await findWrong(writer);
const errors = [...errorCounts].map(([text, count]) => `${count} x ${text}`);
const result: WriterResult = {
  acknowledged: acknowledged.length,
  seconds,
  wrong: wrong.slice(0, 20),
  wrongCount: wrong.length,
  pauses: pausesBetween(acknowledged).filter(({ ms }) => ms > PAUSE_TOLD_MS),
  errors,
  refusals: [...errors.filter((text) => REFUSAL.test(text)), ...plaintextRefusals],
  configurations: [...configurations.values()].sort((a, b) => a.index - b.index),
  conflicts: conflicts.slice(0, 5),
};
console.log(`RESULT ${JSON.stringify(result)}`);
process.exit(0);
