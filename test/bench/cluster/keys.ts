import { etcdserverpb } from "../../../src/gen/proto.js";
import type { H2Connection } from "../../support/h2-client.ts";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";
import { connect } from "./endpoint.ts";
import { formatFigures } from "./figures.ts";
import { memoryMib } from "./process-usage.ts";
import { median } from "./statistics.ts";
import type { Subject } from "./subject.ts";

const pb = etcdserverpb;
const PREFIX = "many/";
const PREFIX_END = "many0";
/** Below the 128 operations that etcd allows by default. */
const KEYS_PER_TRANSACTION = 100;
const WRITERS = 16;
const PAGE_KEYS = 500;
const LIST_KEYS = 100_000;
/** Of each question; the median counts. */
const TIMES = 5;

export interface KeyFigures {
  readonly name: string;
  readonly writeSeconds: number;
  /** By which the leader's memory has grown with them. */
  readonly keysMib: number;
  readonly firstMs: number;
  readonly countMs: number;
  readonly pageMs: number;
  readonly listMs: number;
  readonly streamMs: number;
  readonly deleteSeconds: number;
}

/** Writes `count` keys, asks what programs ask of a large prefix, and deletes it at once. */
export async function measureKeys(subject: Subject, count: number): Promise<KeyFigures> {
  const { endpoint, pid } = await subject.leader();
  const connection = await connect(endpoint);
  try {
    const before = memoryMib(pid)?.now ?? Number.NaN;
    const writeMs = await timed(() => writeAll(connection, count));
    const keysMib = (memoryMib(pid)?.now ?? Number.NaN) - before;
    const all = { key: Buffer.from(PREFIX), rangeEnd: Buffer.from(PREFIX_END) };
    const page = { ...all, key: keyOf(Math.floor(count / 2)), limit: Math.min(PAGE_KEYS, count) };
    const list = { ...all, limit: Math.min(LIST_KEYS, count) };
    const ask = async (
      request: etcdserverpb.RangeRequest.$Properties,
      expected: number,
      get = range,
    ): Promise<number> => {
      const took: number[] = [];
      for (let time = 0; time < TIMES; time += 1) {
        took.push(await timed(() => get(connection, request, expected)));
      }
      return median(took);
    };
    return {
      name: subject.name,
      writeSeconds: writeMs / 1000,
      keysMib,
      firstMs: await ask({ ...all, limit: 1 }, count),
      countMs: await ask({ ...all, countOnly: true }, count),
      pageMs: await ask(page, count - Math.floor(count / 2)),
      listMs: await ask(list, count),
      streamMs: await ask(list, count, rangeStream),
      deleteSeconds: (await timed(() => deleteAll(connection, all, count))) / 1000,
    };
  } finally {
    connection.close();
  }
}

export function formatKeys(subjects: readonly KeyFigures[], count: number): string {
  return formatFigures(`${count} keys of 100 B under one prefix`, {
    subjects,
    figures: [
      {
        what: `write them, ${KEYS_PER_TRANSACTION} a transaction, s`,
        of: ({ writeSeconds }) => writeSeconds,
        digits: 1,
      },
      { what: "memory of the leader for them, MiB", of: ({ keysMib }) => keysMib, digits: 0 },
      { what: "get the first one, ms", of: ({ firstMs }) => firstMs, digits: 2 },
      { what: "count them, ms", of: ({ countMs }) => countMs, digits: 2 },
      { what: `get ${PAGE_KEYS} from the middle, ms`, of: ({ pageMs }) => pageMs, digits: 2 },
      { what: `get ${LIST_KEYS} by Range, ms`, of: ({ listMs }) => listMs, digits: 0 },
      { what: `get ${LIST_KEYS} by RangeStream, ms`, of: ({ streamMs }) => streamMs, digits: 0 },
      {
        what: "delete all by one request, s",
        of: ({ deleteSeconds }) => deleteSeconds,
        digits: 1,
      },
    ],
  });
}

async function writeAll(connection: H2Connection, count: number): Promise<void> {
  await inParallel(numbersBelow(count, KEYS_PER_TRANSACTION), WRITERS, async (from) => {
    const length = Math.min(KEYS_PER_TRANSACTION, count - from);
    const success = Array.from({ length }, (_, at) => ({
      requestPut: { key: keyOf(from + at), value: Buffer.alloc(100, 0x76) },
    }));
    const bytes = pb.TxnRequest.encode({ success }).finish();
    const { message } = await connection.unary("/etcdserverpb.KV/Txn", bytes);
    if (message === null || !pb.TxnResponse.decode(message).succeeded) {
      throw new Error(`a transaction of ${length} puts failed`);
    }
  });
}

async function range(
  connection: H2Connection,
  request: etcdserverpb.RangeRequest.$Properties,
  expected: number,
): Promise<void> {
  const bytes = pb.RangeRequest.encode(request).finish();
  const { message } = await connection.unary("/etcdserverpb.KV/Range", bytes);
  const found = message === null ? null : pb.RangeResponse.decode(message).count;
  if (found !== expected) {
    throw new Error(
      found === null
        ? `a get in a prefix of ${expected} keys failed`
        : `a get counts ${found} keys where there are ${expected}`,
    );
  }
}

async function rangeStream(
  connection: H2Connection,
  request: etcdserverpb.RangeRequest.$Properties,
  expected: number,
): Promise<void> {
  const bytes = pb.RangeRequest.encode(request).finish();
  const body = (await connection.call("/etcdserverpb.KV/RangeStream", bytes)) ?? Buffer.alloc(0);
  let found = 0;
  for (let at = 0; at < body.length;) {
    const end = at + 5 + body.readUInt32BE(at + 1);
    const { rangeResponse } = pb.RangeStreamResponse.decode(body.subarray(at + 5, end));
    found = rangeResponse?.count ?? 0;
    at = end;
  }
  if (found !== expected) {
    throw new Error(`a stream counts ${found} keys where there are ${expected}`);
  }
}

async function deleteAll(
  connection: H2Connection,
  all: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array },
  expected: number,
): Promise<void> {
  const bytes = pb.DeleteRangeRequest.encode(all).finish();
  const { message } = await connection.unary("/etcdserverpb.KV/DeleteRange", bytes);
  const deleted = message === null ? null : pb.DeleteRangeResponse.decode(message).deleted;
  if (deleted !== expected) {
    throw new Error(
      deleted === null
        ? `the deletion of ${expected} keys by one request failed`
        : `${deleted} keys were deleted where there were ${expected}`,
    );
  }
}

async function timed(run: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await run();
  return performance.now() - startMs;
}

function keyOf(number: number): Buffer {
  return Buffer.from(`${PREFIX}${String(number).padStart(9, "0")}`);
}
