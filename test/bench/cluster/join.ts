import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  type ClientHttp2Session,
  connect as connectHttp2,
  type IncomingHttpHeaders,
} from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { messagePrefix } from "../../../src/grpc/grpc-wire.ts";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";
import { authorityOf, connect, TLS_SCHEME } from "./endpoint.ts";
import { formatFigures } from "./figures.ts";
import { cpuSeconds, memoryMib, writtenBytes } from "./process-usage.ts";
import { settle, type Subject, type SubjectMember } from "./subject.ts";

const MEGABYTE = 1_000_000;
/** Values have 10 to 20 kB, like the objects of a Kubernetes cluster. */
const VALUE_BYTES_MIN = 10_000;
const VALUE_BYTES_SPREAD = 10_001;
const VALUE_BYTES_MEAN = 15_000;
/** `fill` writes all of its keys in this range. */
export const FILLED_RANGE: { readonly key: Buffer; readonly rangeEnd: Buffer } = {
  key: Buffer.from("join/"),
  rangeEnd: Buffer.from("join0"),
};
const WRITERS = 32;
const PUT_PAUSE_MS = 50;
const PUT_MS_MAX = 120_000;

export interface JoinFigures {
  readonly name: string;
  readonly voteSeconds: number;
  /** Until the new member has counted all keys, in a linearizable read. */
  readonly readSeconds: number;
  readonly longestPutMs: number;
  readonly leaderCpuSeconds: number;
  readonly memberCpuSeconds: number;
  readonly memberWrittenMb: number;
  readonly memberPeakMib: number;
}

/** Writes `megabytes` of values, and then adds a member while one client keeps writing. */
export async function measureJoin(subject: Subject, megabytes: number): Promise<JoinFigures> {
  const leader = await subject.leader();
  const connection = openSession(leader.endpoint);
  const joined = new AbortController();
  try {
    const keys = await fill(connection, megabytes);
    // Otherwise the new member's syncs would wait for what was written before it started.
    execFileSync("sync");
    const cpuBefore = cpuSeconds(leader.pid) ?? Number.NaN;
    const [found, longestPutMs] = await Promise.all([
      timeJoin(subject, keys).finally(() => joined.abort()),
      keepWriting(connection, joined.signal),
    ]);
    const { member, voteSeconds, readSeconds } = found;
    return {
      name: subject.name,
      voteSeconds,
      readSeconds,
      longestPutMs,
      leaderCpuSeconds: (cpuSeconds(leader.pid) ?? Number.NaN) - cpuBefore,
      memberCpuSeconds: cpuSeconds(member.pid) ?? Number.NaN,
      memberWrittenMb: writtenBytes(member.pid) / MEGABYTE,
      memberPeakMib: memoryMib(member.pid)?.peak ?? Number.NaN,
    };
  } finally {
    connection.close();
  }
}

export function formatJoin(
  subjects: readonly JoinFigures[],
  { megabytes, limitMib }: { readonly megabytes: number; readonly limitMib: number },
): string {
  return formatFigures(`a new member of a store of ${megabytes} MB`, {
    subjects,
    figures: [
      { what: "from its start until it votes, s", of: (found) => found.voteSeconds, digits: 1 },
      { what: "until it answers reads, s", of: (found) => found.readSeconds, digits: 1 },
      { what: "longest put meanwhile, ms", of: (found) => found.longestPutMs, digits: 0 },
      { what: "CPU of the leader, s", of: (found) => found.leaderCpuSeconds, digits: 1 },
      { what: "CPU of the new member, s", of: (found) => found.memberCpuSeconds, digits: 1 },
      { what: "it has written, MB", of: (found) => found.memberWrittenMb, digits: 0 },
      {
        what: `its peak memory, MiB (our limit is ${limitMib})`,
        of: (found) => found.memberPeakMib,
        digits: 0,
      },
    ],
  });
}

async function timeJoin(
  subject: Subject,
  keys: number,
): Promise<{ readonly member: SubjectMember } & Pick<JoinFigures, "voteSeconds" | "readSeconds">> {
  const startMs = performance.now();
  const member = await subject.grow();
  const voteSeconds = (performance.now() - startMs) / 1000;
  const count = await settle("a read at the new member", () => countKeys(member), 600_000);
  if (count !== keys) {
    throw new Error(`the new member of ${subject.name} has ${count} keys instead of ${keys}`);
  }
  return { member, voteSeconds, readSeconds: (performance.now() - startMs) / 1000 };
}

/** Null while the member does not answer. */
async function countKeys({ endpoint }: SubjectMember): Promise<number | null> {
  const connection = await connect(endpoint).catch(() => null);
  if (connection === null) {
    return null;
  }
  const range = { ...FILLED_RANGE, countOnly: true };
  const request = etcdserverpb.RangeRequest.encode(range).finish();
  const { message } = await connection.unary("/etcdserverpb.KV/Range", request);
  connection.close();
  return message === null ? null : etcdserverpb.RangeResponse.decode(message).count;
}

/** Writes about `megabytes` of values, and returns the number of keys. */
export async function fill(connection: ClientHttp2Session, megabytes: number): Promise<number> {
  const keys = Math.ceil((megabytes * MEGABYTE) / VALUE_BYTES_MEAN);
  await inParallel(numbersBelow(keys), WRITERS, async (number) => {
    // Keys are not written in their order, and values cannot be compressed.
    const key = `join/${(number * 7919) % 1000}/${number}`;
    const value = randomBytes(VALUE_BYTES_MIN + ((number * 7919) % VALUE_BYTES_SPREAD));
    await put(connection, { key, value });
  });
  return keys;
}

/** Returns the time of the slowest put in milliseconds. */
async function keepWriting(connection: ClientHttp2Session, signal: AbortSignal): Promise<number> {
  let longestMs = 0;
  while (!signal.aborted) {
    const startMs = performance.now();
    await put(connection, { key: "meanwhile", value: Buffer.from("1") });
    longestMs = Math.max(longestMs, performance.now() - startMs);
    await sleep(PUT_PAUSE_MS);
  }
  return longestMs;
}

/** A put that fails, as during an election, is repeated. */
async function put(
  connection: ClientHttp2Session,
  { key, value }: { readonly key: string; readonly value: Uint8Array },
): Promise<void> {
  const request = etcdserverpb.PutRequest.encode({ key: Buffer.from(key), value }).finish();
  const body = Buffer.concat([messagePrefix(request), request]);
  await settle(`a put of ${key}`, () => callPut(connection, body), PUT_MS_MAX);
}

/** The lean client of the other measurements cannot send more than one frame. */
export function openSession(endpoint: string): ClientHttp2Session {
  const ca = authorityOf(endpoint);
  const url = endpoint.startsWith(TLS_SCHEME)
    ? endpoint
    : `http://${endpoint.replace("http://", "")}`;
  return connectHttp2(url, ca === null ? {} : { ca });
}

/** Null if the put was refused. */
function callPut(connection: ClientHttp2Session, body: Uint8Array): Promise<true | null> {
  return new Promise((resolve, reject) => {
    let isDone = false;
    connection
      .request({
        ":method": "POST",
        ":path": "/etcdserverpb.KV/Put",
        "content-type": "application/grpc",
        te: "trailers",
      })
      .on("trailers", (trailers: IncomingHttpHeaders) => {
        isDone = trailers["grpc-status"] === "0";
      })
      .on("error", reject)
      .on("close", () => resolve(isDone || null))
      .resume()
      .end(body);
  });
}
