import { etcdserverpb } from "../../../src/gen/proto.js";
import type { H2Connection } from "../../support/h2-client.ts";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";
import { connect } from "./endpoint.ts";
import { formatFigures } from "./figures.ts";
import { memoryMib } from "./process-usage.ts";
import type { Subject } from "./subject.ts";

const pb = etcdserverpb;
const CLIENTS = 64;
/** No lease ends by itself meanwhile. */
const TTL = 86_400;

interface Codec<Message> {
  encode(message: Message): { finish(): Uint8Array };
}

export interface LeaseFigures {
  readonly name: string;
  /** For the keys of one lease. */
  readonly putSeconds: number;
  /** By which the leader's memory has grown with these keys. */
  readonly keysMib: number;
  /** For the deletion of all keys of one lease. */
  readonly revokeMs: number;
  /** The longest time that a put of another client took meanwhile, and a second longer. */
  readonly longestPutMs: number;
  readonly grantSeconds: number;
  /** For all leases to be kept alive once. */
  readonly keepAliveSeconds: number;
  /** By which the leader's memory has grown with the leases. */
  readonly leasesMib: number;
}

/** One lease with `count` keys, then `count` leases. */
export async function measureLeases(subject: Subject, count: number): Promise<LeaseFigures> {
  const { endpoint, pid } = await subject.leader();
  const connection = await connect(endpoint);
  const other = await connect(endpoint);
  try {
    const call = caller(connection);
    await call("Lease/LeaseGrant", pb.LeaseGrantRequest, { ID: 1, TTL });
    const empty = memoryMib(pid)?.now ?? Number.NaN;
    const putMs = await timed(() =>
      inParallel(numbersBelow(count), CLIENTS, async (number) => {
        const request = { key: keyOf(number), value: Buffer.alloc(100), lease: 1 };
        await call("KV/Put", pb.PutRequest, request);
      }),
    );
    const keysMib = (memoryMib(pid)?.now ?? Number.NaN) - empty;
    const puts = new LongestPut(other);
    const revokeMs = await timed(() => call("Lease/LeaseRevoke", pb.LeaseRevokeRequest, { ID: 1 }));
    await new Promise((resolve) => {
      setTimeout(resolve, 1000);
    });
    const longestPutMs = await puts.stop();
    const before = memoryMib(pid)?.now ?? Number.NaN;
    const grantMs = await timed(() =>
      inParallel(numbersBelow(count), CLIENTS, async (number) => {
        await call("Lease/LeaseGrant", pb.LeaseGrantRequest, { ID: number + 2, TTL });
      }),
    );
    const leasesMib = (memoryMib(pid)?.now ?? Number.NaN) - before;
    const keepAliveMs = await timed(() =>
      inParallel(numbersBelow(count), CLIENTS, async (number) => {
        await call("Lease/LeaseKeepAlive", pb.LeaseKeepAliveRequest, { ID: number + 2 });
      }),
    );
    return {
      name: subject.name,
      putSeconds: putMs / 1000,
      keysMib,
      revokeMs,
      longestPutMs,
      grantSeconds: grantMs / 1000,
      keepAliveSeconds: keepAliveMs / 1000,
      leasesMib,
    };
  } finally {
    connection.close();
    other.close();
  }
}

export function formatLeases(subjects: readonly LeaseFigures[], count: number): string {
  return formatFigures(`${count} keys of one lease, then ${count} leases`, {
    subjects,
    figures: [
      { what: "write the keys, s", of: ({ putSeconds }) => putSeconds, digits: 1 },
      { what: "memory of the leader for them, MiB", of: ({ keysMib }) => keysMib, digits: 0 },
      { what: "revoke the lease with all its keys, ms", of: ({ revokeMs }) => revokeMs, digits: 0 },
      {
        what: "longest put of another client meanwhile, ms",
        of: ({ longestPutMs }) => longestPutMs,
        digits: 0,
      },
      { what: "grant the leases, s", of: ({ grantSeconds }) => grantSeconds, digits: 1 },
      {
        what: "keep each of them alive once, s",
        of: ({ keepAliveSeconds }) => keepAliveSeconds,
        digits: 1,
      },
      { what: "memory of the leader for them, MiB", of: ({ leasesMib }) => leasesMib, digits: 0 },
    ],
  });
}

function caller(connection: H2Connection) {
  return async <Message>(
    method: string,
    codec: Codec<Message>,
    request: Message,
  ): Promise<void> => {
    const bytes = codec.encode(request).finish();
    const { message } = await connection.unary(`/etcdserverpb.${method}`, bytes);
    if (message === null) {
      throw new Error(`${method} failed`);
    }
  };
}

/** Puts one after another until it is stopped. */
class LongestPut {
  readonly #running: Promise<void>;
  #longestMs = 0;
  #isStopped = false;

  constructor(connection: H2Connection) {
    this.#running = this.#run(connection);
  }

  async stop(): Promise<number> {
    this.#isStopped = true;
    await this.#running;
    return this.#longestMs;
  }

  async #run(connection: H2Connection): Promise<void> {
    const call = caller(connection);
    while (!this.#isStopped) {
      const tookMs = await timed(() =>
        call("KV/Put", pb.PutRequest, { key: Buffer.from("other") }),
      );
      this.#longestMs = Math.max(this.#longestMs, tookMs);
    }
  }
}

async function timed(run: () => Promise<void>): Promise<number> {
  const startMs = performance.now();
  await run();
  return performance.now() - startMs;
}

function keyOf(number: number): Buffer {
  return Buffer.from(`leased/${String(number).padStart(8, "0")}`);
}
