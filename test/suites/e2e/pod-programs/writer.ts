/**
 * Runs inside the cluster, in a pod with the node's image. It writes continuously through the
 * client Service until the file STOP_FILE appears, then reads everything back and prints what is
 * missing. Meanwhile it asks every member for its applied configuration several times a second.
 *
 * Output on stdout: `PROGRESS {...}` each second, and `RESULT {...}` (`WriterResult`) at the end.
 * The exit code is 0 whatever the result.
 */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type * as Grpc from "@grpc/grpc-js";
import type { ChannelCredentials, Client, Metadata } from "@grpc/grpc-js";
import type { etcdserverpb, mvccpb, raft } from "../../../../src/gen/proto.js";
import type { SeenConfiguration, WriterResult } from "../writer.ts";

const APP = "/app";
const WORKERS = 4;
const PAUSE_MS = 15;
const ATTEMPT_MS = 2000;
const SAMPLE_MS = 250;
/** Only longer pauses between two acknowledged writes are listed. */
const PAUSE_TOLD_MS = 300;
const VERIFY_MS = 120_000;
const PAGE = 1000;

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
const pauses: { readonly endedAtMs: number; readonly ms: number }[] = [];
let acknowledged = 0;
let lastAcknowledgedAt = performance.now();

function countAcknowledged(): void {
  const now = performance.now();
  const ms = Math.round(now - lastAcknowledgedAt);
  if (acknowledged > 0 && ms > PAUSE_TOLD_MS) {
    pauses.push({ endedAtMs: Date.now(), ms });
  }
  lastAcknowledgedAt = now;
  acknowledged += 1;
}

function countError(error: unknown): void {
  const text = error instanceof Error ? error.message.slice(0, 120) : String(error);
  errorCounts.set(text, (errorCounts.get(text) ?? 0) + 1);
}

/**
 * Writes its own keys 0, 1, 2, ... A key with an unknown outcome is written again with the same
 * value until it is acknowledged.
 */
class Worker {
  /** For keys that were sent more than once: the number of attempts. */
  readonly attempts = new Map<number, number>();
  readonly #id: number;
  next = 0;
  #client: Client;

  constructor(id: number) {
    this.#id = id;
    this.#client = open(`${cluster}-client:2379`);
  }

  key(sequence: number): string {
    return `${prefix}/${this.#id}/${String(sequence).padStart(8, "0")}`;
  }

  async run(): Promise<void> {
    while (!existsSync(stopFile)) {
      if (await this.#putOnce(this.next)) {
        countAcknowledged();
        this.next += 1;
        await pause(PAUSE_MS);
      } else {
        this.attempts.set(this.next, (this.attempts.get(this.next) ?? 1) + 1);
        // A new connection through the Service reaches a pod that is ready.
        this.#client.close();
        await pause(50);
        this.#client = open(`${cluster}-client:2379`);
      }
    }
  }

  async #putOnce(sequence: number): Promise<boolean> {
    const bytes = PutRequest.encode({
      key: Buffer.from(this.key(sequence)),
      value: Buffer.from(String(sequence)),
    }).finish();
    try {
      const answer = await call(this.#client, {
        path: "/etcdserverpb.KV/Put",
        bytes,
        deadlineMs: ATTEMPT_MS,
      });
      PutResponse.decode(answer);
      return true;
    } catch (error) {
      countError(error);
      return false;
    }
  }

  /** Reads all keys back by linearizable reads and returns those with a wrong value. */
  async verify(): Promise<readonly string[]> {
    const wrong: string[] = [];
    for (let from = 0; from < this.next; from += PAGE) {
      const to = Math.min(from + PAGE, this.next);
      const rows = await this.#range(this.key(from), this.key(to));
      const found = new Map(rows.map((row) => [Buffer.from(row.key ?? []).toString(), row]));
      for (let sequence = from; sequence < to; sequence += 1) {
        const row = found.get(this.key(sequence));
        const value = row === undefined ? null : Buffer.from(row.value ?? []).toString();
        const version = row?.version ?? 0;
        const sent = this.attempts.get(sequence) ?? 1;
        if (value !== String(sequence)) {
          wrong.push(`${this.key(sequence)} holds ${value ?? "nothing"}`);
        } else if (version > sent) {
          wrong.push(`${this.key(sequence)} was sent ${sent} times and applied ${version} times`);
        }
      }
    }
    return wrong;
  }

  async #range(from: string, to: string): Promise<readonly mvccpb.KeyValue.$Properties[]> {
    const bytes = RangeRequest.encode({
      key: Buffer.from(from),
      rangeEnd: Buffer.from(to),
    }).finish();
    const end = performance.now() + VERIFY_MS;
    for (;;) {
      try {
        const answer = await call(this.#client, {
          path: "/etcdserverpb.KV/Range",
          bytes,
          deadlineMs: 5000,
        });
        return RangeResponse.decode(answer).kvs;
      } catch (error) {
        countError(error);
        if (performance.now() > end) {
          throw error;
        }
        this.#client.close();
        await pause(200);
        this.#client = open(`${cluster}-client:2379`);
      }
    }
  }
}

/**
 * By index of the configuration. If two nodes have different ones at the same index, that is
 * reported as an error.
 */
const configurations = new Map<number, SeenConfiguration>();
const conflicts: string[] = [];

async function sample(ordinal: number): Promise<void> {
  const address = `${cluster}-${ordinal}.${cluster}-peers.${namespace}.svc:2382`;
  const client = open(address, credentialsIn(tlsFolder));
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

async function sampleAll(): Promise<void> {
  while (!existsSync(stopFile)) {
    await Promise.all(Array.from({ length: ordinals }, (_, ordinal) => sample(ordinal)));
    await pause(SAMPLE_MS);
  }
}

const startedAtMs = Date.now();
const progress = setInterval(() => {
  const sinceMs = Math.round(performance.now() - lastAcknowledgedAt);
  console.log(`PROGRESS ${JSON.stringify({ acknowledged, sinceMs })}`);
}, 1000);
const workers = Array.from({ length: WORKERS }, (_, id) => new Worker(id));
const sampling = sampleAll();
await Promise.all(workers.map((worker) => worker.run()));
clearInterval(progress);
await sampling;
const seconds = (Date.now() - startedAtMs) / 1000;
const wrong = (await Promise.all(workers.map((worker) => worker.verify()))).flat();
const result: WriterResult = {
  acknowledged,
  seconds,
  wrong: wrong.slice(0, 20),
  wrongCount: wrong.length,
  pauses,
  errors: [...errorCounts].map(([text, count]) => `${count} x ${text}`),
  configurations: [...configurations.values()].sort((a, b) => a.index - b.index),
  conflicts: conflicts.slice(0, 5),
};
console.log(`RESULT ${JSON.stringify(result)}`);
process.exit(0);
