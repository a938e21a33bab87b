/**
 * Our own load generator, a process of its own, which prints one JSON line, a LoadResult:
 *
 *     tsx test/bench/cluster/load.ts LOAD
 *
 * LOAD is a Load as JSON. Each client has one call under way. The one in `go/` takes and prints the
 * same, but does not fill a cluster.
 */
import { randomBytes } from "node:crypto";
import { etcdserverpb } from "../../../src/gen/proto.js";
import type { H2Connection } from "../../support/h2-client.ts";
import { type Call, callAt, keyOf } from "./calls.ts";
import { connect } from "./endpoint.ts";
import type { Load, LoadResult } from "./generators.ts";
import { quantile } from "./statistics.ts";

const pb = etcdserverpb;
/** Values are parts of this, so that those which storage compresses together differ. */
const VALUES_BYTES = 1024 * 1024;
/** No lease ends by itself meanwhile. */
const TTL = 86_400;
const FILLERS = 64;
const FAILURES_MAX = 100;

interface Window {
  readonly from: number;
  readonly until: number;
}

const load = JSON.parse(process.argv[2] ?? "") as Load;
const { known, keysPerCall, valueBytes, hasRandomValues } = load.work;
const values = hasRandomValues ? randomBytes(VALUES_BYTES) : Buffer.alloc(VALUES_BYTES, "v");

let sent = 0;
let failures = 0;
const latencies: number[] = [];

function valueAt(number: number): Buffer {
  const start = (number * valueBytes) % (VALUES_BYTES - valueBytes);
  return values.subarray(start, start + valueBytes);
}

type Ask = (method: string, request: { finish(): Uint8Array }) => Promise<Buffer | null>;

/** False where the call failed. */
const CALLS: Readonly<Record<Call["kind"], (ask: Ask, call: Call) => Promise<boolean>>> = {
  async put(ask, { run, first, number }) {
    const puts = Array.from({ length: keysPerCall }, (_, at) => ({
      key: keyOf(run, first + at),
      value: valueAt(number * keysPerCall + at),
    }));
    if (keysPerCall > 1) {
      const success = puts.map((requestPut) => ({ requestPut }));
      const answer = await ask("KV/Txn", pb.TxnRequest.encode({ success }));
      return answer !== null && pb.TxnResponse.decode(answer).succeeded;
    }
    const answer = await ask("KV/Put", pb.PutRequest.encode(puts[0] ?? {}));
    return answer !== null && (pb.PutResponse.decode(answer).header?.revision ?? 0) > 0;
  },
  async get(ask, { run, first }) {
    const others = keysPerCall === 1 ? {} : { rangeEnd: keyOf(1, 0), limit: keysPerCall };
    const request = { key: keyOf(run, first), ...others };
    const answer = await ask("KV/Range", pb.RangeRequest.encode(request));
    return answer !== null && pb.RangeResponse.decode(answer).kvs.length === keysPerCall;
  },
  async grant(ask, { first }) {
    const request = pb.LeaseGrantRequest.encode({ ID: first + 1, TTL });
    return (await ask("Lease/LeaseGrant", request)) !== null;
  },
  async renew(ask, { first }) {
    const request = pb.LeaseKeepAliveRequest.encode({ ID: first + 1 });
    const answer = await ask("Lease/LeaseKeepAlive", request);
    return answer !== null && pb.LeaseKeepAliveResponse.decode(answer).TTL > 0;
  },
};

async function callNext(connection: H2Connection): Promise<boolean> {
  const call = callAt(load.work, { run: load.run, number: sent });
  sent += 1;
  const ask: Ask = async (method, request) =>
    (await connection.unary(`/etcdserverpb.${method}`, request.finish())).message;
  return await CALLS[call.kind](ask, call);
}

async function runClient(connection: H2Connection, { from, until }: Window): Promise<void> {
  for (;;) {
    const started = performance.now();
    if (started >= until) {
      return;
    }
    const isDone = await callNext(connection);
    const ended = performance.now();
    if (!isDone) {
      failures += 1;
      if (failures > FAILURES_MAX) {
        throw new Error(`more than ${FAILURES_MAX} calls failed`);
      }
    } else if (started >= from && ended <= until) {
      latencies.push(ended - started);
    }
  }
}

async function fill(connection: H2Connection): Promise<void> {
  const write = async (): Promise<void> => {
    while (sent < known) {
      failures += (await callNext(connection)) ? 0 : 1;
    }
  };
  await Promise.all(Array.from({ length: FILLERS }, write));
}

const { endpoints, clients, connections, seconds, warmupSeconds } = load;
const open = await Promise.all(
  Array.from({ length: Math.max(connections, endpoints.length) }, (_, i) =>
    connect(endpoints[i % endpoints.length] ?? ""),
  ),
);
const from = performance.now() + warmupSeconds * 1000;
const window: Window = { from, until: from + seconds * 1000 };
const cpuBefore = process.cpuUsage();
const [first] = open;
if (first === undefined) {
  throw new Error("no connection");
}
if (load.run === 0) {
  await fill(first);
} else {
  await Promise.all(
    Array.from({ length: clients }, (_, i) => runClient(open[i % open.length] ?? first, window)),
  );
}
const cpu = process.cpuUsage(cpuBefore);
for (const connection of open) {
  connection.close();
}
const result: LoadResult = {
  perSecond: latencies.length / seconds,
  p50Ms: quantile(latencies, 0.5),
  p99Ms: quantile(latencies, 0.99),
  failures,
  sent,
  clientCpuSeconds: (cpu.user + cpu.system) / 1e6,
};
process.stdout.write(`${JSON.stringify(result)}\n`);
