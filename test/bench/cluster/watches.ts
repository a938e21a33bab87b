import { credentials } from "@grpc/grpc-js";
import { etcdserverpb } from "../../../src/gen/proto.js";
import type { H2Connection } from "../../support/h2-client.ts";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";
import { WatchClient } from "../../support/watch-client.ts";
import { authorityOf, connect, connectionAddress } from "./endpoint.ts";
import { formatFigures } from "./figures.ts";
import { memoryMib } from "./process-usage.ts";
import type { Subject } from "./subject.ts";

/** Of one key each, besides the one of keys that all streams watch. */
const KEYS_PER_STREAM = 9;
const WATCHES_PER_STREAM: number = KEYS_PER_STREAM + 1;
const WRITERS = 64;
const WARMING_PUTS = 5000;
const SHARED_PUTS = 200;

export interface WatchFigures {
  readonly name: string;
  readonly createSeconds: number;
  /** By which the leader's memory has grown with the streams and their watches. */
  readonly watchesMib: number;
  /** Puts of keys that one watch each is for, until every event has arrived. */
  readonly putsPerSecond: number;
  /** Events a second of keys that every stream watches. */
  readonly sharedEventsPerSecond: number;
}

/** Streams with ten watches each: of a key of their own, and one of keys that all watch. */
export async function measureWatches(subject: Subject, count: number): Promise<WatchFigures> {
  const { endpoint, pid } = await subject.leader();
  const address = connectionAddress(endpoint);
  const authority = authorityOf(endpoint);
  const security =
    authority === null ? credentials.createInsecure() : credentials.createSsl(authority);
  const connection = await connect(endpoint);
  const streams = Array.from({ length: Math.ceil(count / WATCHES_PER_STREAM) }, () =>
    WatchClient.connect(`${address.host}:${address.port}`, { security }),
  );
  const keys = streams.length * KEYS_PER_STREAM;
  try {
    // A new process is slow at first.
    await putAll(connection, { count: WARMING_PUTS, keyOf: (number) => `warming/${number}` });
    const before = memoryMib(pid)?.now ?? Number.NaN;
    const createMs = await timed(async () => {
      await Promise.all(
        streams.map(async (stream, at) => {
          stream.create({ key: "shared/", rangeEnd: "shared0" });
          for (let number = 0; number < KEYS_PER_STREAM; number += 1) {
            stream.create({ key: keyOf(at * KEYS_PER_STREAM + number) });
          }
          await receive(stream, { created: WATCHES_PER_STREAM, events: 0 });
        }),
      );
    });
    const watchesMib = (memoryMib(pid)?.now ?? Number.NaN) - before;
    const ownMs = await timed(async () => {
      await Promise.all([
        ...streams.map((stream) => receive(stream, { created: 0, events: KEYS_PER_STREAM })),
        putAll(connection, { count: keys, keyOf }),
      ]);
    });
    const sharedMs = await timed(async () => {
      await Promise.all([
        ...streams.map((stream) => receive(stream, { created: 0, events: SHARED_PUTS })),
        putAll(connection, { count: SHARED_PUTS, keyOf: (number) => `shared/${number}` }),
      ]);
    });
    return {
      name: subject.name,
      createSeconds: createMs / 1000,
      watchesMib,
      putsPerSecond: keys / (ownMs / 1000),
      sharedEventsPerSecond: (SHARED_PUTS * streams.length) / (sharedMs / 1000),
    };
  } finally {
    connection.close();
    await Promise.all(streams.map((stream) => stream.leave()));
  }
}

export function formatWatches(subjects: readonly WatchFigures[], count: number): string {
  const streams = Math.ceil(count / WATCHES_PER_STREAM);
  return formatFigures(`${count} watches on ${streams} streams`, {
    subjects,
    figures: [
      { what: "create them, s", of: ({ createSeconds }) => createSeconds, digits: 1 },
      { what: "memory of the leader for them, MiB", of: ({ watchesMib }) => watchesMib, digits: 0 },
      {
        what: "puts a second, each told to one watch",
        of: ({ putsPerSecond }) => putsPerSecond,
        digits: 0,
      },
      {
        what: "events a second of puts that every stream is told",
        of: ({ sharedEventsPerSecond }) => sharedEventsPerSecond,
        digits: 0,
      },
    ],
  });
}

/** Receives until so many watches are created and so many events have come. */
async function receive(
  stream: WatchClient,
  wanted: { readonly created: number; readonly events: number },
): Promise<void> {
  let { created, events } = wanted;
  while (created > 0 || events > 0) {
    const response = await stream.receive();
    if (response === null || response.canceled) {
      throw new Error(`a watch has ended: ${response?.cancelReason ?? "with its stream"}`);
    }
    created -= response.created ? 1 : 0;
    events -= response.events.length;
  }
}

async function putAll(
  connection: H2Connection,
  puts: { readonly count: number; readonly keyOf: (number: number) => string },
): Promise<void> {
  await inParallel(numbersBelow(puts.count), WRITERS, async (number) => {
    const request = { key: Buffer.from(puts.keyOf(number)), value: Buffer.alloc(100) };
    const bytes = etcdserverpb.PutRequest.encode(request).finish();
    const { message } = await connection.unary("/etcdserverpb.KV/Put", bytes);
    if (message === null) {
      throw new Error("a put failed");
    }
  });
}

async function timed(run: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await run();
  return performance.now() - startMs;
}

function keyOf(number: number): string {
  return `watched/${String(number).padStart(8, "0")}`;
}
