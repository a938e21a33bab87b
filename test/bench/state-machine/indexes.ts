/**
 * `npm run bench:indexes -- [--rows N] [--members N] [--seconds N] [--rounds N]`: a page of an
 * index with few and with many rows, and updates of rows with and without indexes. Both clusters
 * run at the same time, and get the load in alternation.
 */
import { randomInt } from "node:crypto";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { CLIENT } from "../../../src/gen/methods.ts";
import { connect } from "../cluster/endpoint.ts";
import { OurCluster } from "../cluster/ours.ts";
import { cpuSeconds, memoryMib } from "../cluster/process-usage.ts";
import { median, sum } from "../cluster/statistics.ts";
import { formatTable } from "../cluster/table.ts";

const FEW_ROWS = 10_000;
const ROWS_PER_COMMAND = 1000;
const MODULE = fileURLToPath(new URL("indexed.mjs", import.meta.url));

const { values } = parseArgs({
  options: {
    rows: { type: "string", default: "1000000" },
    members: { type: "string", default: "3" },
    seconds: { type: "string", default: "3" },
    rounds: { type: "string", default: "3" },
  },
});
const [rows = 0, members = 0, seconds = 0, rounds = 0] = (
  ["rows", "members", "seconds", "rounds"] as const
).map((name) => {
  if (!/^[1-9]\d*$/.test(values[name])) {
    throw new Error(`--${name} must be a positive integer, found ${values[name]}`);
  }
  return Number(values[name]);
});

interface Call {
  readonly path: string;
  readonly request: Uint8Array;
}

function callOf(
  call: { readonly input: object } & ({ command: string } | { query: string }),
): Call {
  const method = "command" in call ? CLIENT.Propose : CLIENT.Query;
  const data = Buffer.from(JSON.stringify(call));
  return { path: method.path, request: method.request.encode({ data }).finish() };
}

/** Sends calls until `next` returns null. Returns the calls a second, and the CPU time of each. */
async function run(
  cluster: OurCluster,
  clients: number,
  next: (elapsedMs: number) => Call | null,
): Promise<readonly [number, number]> {
  const { endpoint } = await cluster.leader();
  const connections = await Promise.all(Array.from({ length: clients }, () => connect(endpoint)));
  const cpu = (): number => sum(cluster.members().map(({ pid }) => cpuSeconds(pid) ?? Number.NaN));
  const [cpuBefore, startMs] = [cpu(), performance.now()];
  let count = 0;
  await Promise.all(
    connections.map(async (connection) => {
      for (let call = next(0); call !== null; call = next(performance.now() - startMs)) {
        count += 1;
        if ((await connection.unary(call.path, call.request)).message === null) {
          throw new Error(`a call to ${cluster.name} has failed`);
        }
      }
      connection.close();
    }),
  );
  return [(1000 * count) / (performance.now() - startMs), (1e6 * (cpu() - cpuBefore)) / count];
}

const clusters: OurCluster[] = [];

async function start(name: string, sizes: Readonly<Record<string, number>>): Promise<OurCluster> {
  const cluster = await OurCluster.start({
    name,
    members,
    program: null,
    args: [`--state-machine=${MODULE}`],
    tlsDir: null,
    runtimeFlags: [],
    spec: { resources: { limits: { memory: "1Gi" } } },
    probe: callOf({ command: "update", input: { table: "plain", id: 0 } }),
  });
  clusters.push(cluster);
  for (const [table, size] of Object.entries(sizes)) {
    console.error(`writing ${size} ${table} rows`);
    let from = -ROWS_PER_COMMAND;
    await run(cluster, 1, () => {
      from += ROWS_PER_COMMAND;
      const input = { table, from, count: Math.min(ROWS_PER_COMMAND, size - from) };
      return from < size ? callOf({ command: "fill", input }) : null;
    });
  }
  return cluster;
}

try {
  const few = await start("few rows", { indexed: FEW_ROWS });
  const many = await start("many rows", { plain: rows, indexed: rows });
  const page = (): Call =>
    callOf({ query: "page", input: { team: randomInt(100), start: Math.random() / 2 } });
  const write = (command: string, table: string) => (): Call =>
    callOf({ command, input: { table, id: randomInt(rows) } });
  const cases = [
    [`pages of 20 from ${FEW_ROWS} rows, 1 client`, few, 1, page],
    [`pages of 20 from ${rows} rows, 1 client`, many, 1, page],
    ["get and put without an index, 64 clients", many, 64, write("update", "plain")],
    ["get and put with two indexes, 64 clients", many, 64, write("update", "indexed")],
    ["only a put without an index, 64 clients", many, 64, write("overwrite", "plain")],
    ["only a put with two indexes, 64 clients", many, 64, write("overwrite", "indexed")],
  ] as const;
  const figures = cases.map((): (readonly [number, number])[] => []);
  // The first round only warms the members up.
  for (let round = 0; round <= rounds; round += 1) {
    console.error(round === 0 ? "warming up" : `round ${round} of ${rounds}`);
    for (const [at, [, cluster, clients, next]] of cases.entries()) {
      const measured = await run(cluster, clients, (ms) => (ms < 1000 * seconds ? next() : null));
      figures[at]?.push(...(round === 0 ? [] : [measured]));
    }
  }
  const rateOf = (at: number): number => median((figures[at] ?? []).map(([rate]) => rate));
  const lines = cases.map(([name, cluster], at) => [
    name,
    rateOf(at).toFixed(0),
    (rateOf(at) / rateOf(at - (at % 2))).toFixed(2),
    median((figures[at] ?? []).map(([, cpuUs]) => cpuUs)).toFixed(0),
    Math.max(...cluster.members().map(({ pid }) => memoryMib(pid)?.peak ?? 0)).toFixed(0),
  ]);
  console.log(formatTable([["", "a second", "ratio", "µs of CPU", "peak MiB"], ...lines]));
} finally {
  await Promise.all(clusters.map((cluster) => cluster.stop()));
}
