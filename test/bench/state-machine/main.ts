/**
 * `npm run bench:state-machine -- [--seconds N] [--rounds N] [--timers N] [--watches N]`: the
 * commands of a definition beside puts of the key-value store, again without trial runs, and again
 * with many pending timers and unrelated live queries. The clusters run at the same time, and get
 * the load in alternation.
 */
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { connect as connectClient } from "../../../src/client/index.ts";
import { CLIENT, KV } from "../../../src/gen/methods.ts";
import { connect } from "../cluster/endpoint.ts";
import { OurCluster } from "../cluster/ours.ts";
import { cpuSeconds, memoryMib } from "../cluster/process-usage.ts";
import { median, sum } from "../cluster/statistics.ts";
import { formatTable } from "../cluster/table.ts";

const CLIENTS = 64;
const KEYS = 20_000;
const TIMERS_PER_COMMAND = 1000;
const VALUE = "v".repeat(256);
const MODULE = fileURLToPath(new URL("machine.mjs", import.meta.url));
const UNTRIED_MODULE = fileURLToPath(new URL("untried.mjs", import.meta.url));

const { values } = parseArgs({
  options: {
    seconds: { type: "string", default: "5" },
    rounds: { type: "string", default: "3" },
    timers: { type: "string", default: "100000" },
    watches: { type: "string", default: "10000" },
  },
});
const [seconds = 0, rounds = 0, timers = 0, watches = 0] = (
  ["seconds", "rounds", "timers", "watches"] as const
).map((name) => {
  if (!/^[1-9]\d*$/.test(values[name])) {
    throw new Error(`--${name} must be a positive integer, found ${values[name]}`);
  }
  return Number(values[name]);
});

type Connection = Awaited<ReturnType<typeof connect>>;
/** Prepares one client, and returns its call. */
type Writer = (connection: Connection) => Promise<(key: string) => Promise<Uint8Array | null>>;

const commandOf = (key: string): Buffer =>
  Buffer.from(JSON.stringify({ command: "put", input: { key, value: VALUE } }));

const put: Writer = async (connection) => async (key) => {
  const request = KV.Put.request.encode({ key: Buffer.from(key), value: Buffer.from(VALUE) });
  return (await connection.unary(KV.Put.path, request.finish())).message;
};

const command =
  ({ hasSession }: { readonly hasSession: boolean }): Writer =>
  async (connection) => {
    const opened = hasSession
      ? (await connection.unary(CLIENT.OpenSession.path, new Uint8Array(0))).message
      : null;
    const clientId = opened === null ? 0 : CLIENT.OpenSession.response.decode(opened).clientId;
    let sequence = 0;
    return async (key) => {
      const acknowledged = hasSession ? sequence : 0;
      sequence += 1;
      const request = { clientId, sequence, acknowledged, data: commandOf(key) };
      const bytes = CLIENT.Propose.request.encode(request).finish();
      return (await connection.unary(CLIENT.Propose.path, bytes)).message;
    };
  };

/** Returns the calls a second, and the CPU time of all members for each. */
async function measure(cluster: OurCluster, writer: Writer): Promise<readonly [number, number]> {
  const { endpoint } = await cluster.leader();
  const connections = await Promise.all(Array.from({ length: CLIENTS }, () => connect(endpoint)));
  const calls = await Promise.all(connections.map(writer));
  const cpu = (): number => sum(cluster.members().map(({ pid }) => cpuSeconds(pid) ?? Number.NaN));
  const [cpuBefore, startMs] = [cpu(), performance.now()];
  let count = 0;
  await Promise.all(
    calls.map(async (call) => {
      while (performance.now() - startMs < seconds * 1000) {
        count += 1;
        if ((await call(`key/${(count * 7919) % KEYS}`)) === null) {
          throw new Error(`a call to ${cluster.name} has failed`);
        }
      }
    }),
  );
  const rate = (1000 * count) / (performance.now() - startMs);
  const cpuUs = (1e6 * (cpu() - cpuBefore)) / count;
  for (const connection of connections) {
    connection.close();
  }
  return [rate, cpuUs];
}

const clusters: OurCluster[] = [];

async function start(name: string, args: readonly string[]): Promise<OurCluster> {
  const spec = { resources: { limits: { memory: "1Gi" } } };
  const probe = {
    path: CLIENT.Propose.path,
    request: CLIENT.Propose.request.encode({ data: commandOf("ready") }).finish(),
  };
  const cluster = await OurCluster.start({
    name,
    members: 3,
    program: null,
    args,
    tlsDir: null,
    runtimeFlags: [],
    spec,
    ...(args.length === 0 ? {} : { probe }),
  });
  clusters.push(cluster);
  return cluster;
}

try {
  const keys = await start("keys", []);
  const plain = await start("definition", [`--state-machine=${MODULE}`]);
  const untried = await start("untried definition", [`--state-machine=${UNTRIED_MODULE}`]);
  const busy = await start("busy definition", [`--state-machine=${MODULE}`]);
  using client = connectClient([(await busy.leader()).endpoint], { timeoutMs: 120_000 });
  for (let from = 0; from < timers; from += TIMERS_PER_COMMAND) {
    const input = { from, count: Math.min(TIMERS_PER_COMMAND, timers - from) };
    await client.propose(JSON.stringify({ command: "setTimers", input }));
  }
  const live = Array.from({ length: watches }, (_, at) =>
    client.watch(JSON.stringify({ query: "under", input: `watched/${at}/` })),
  );
  await Promise.all(live.map((results) => results.next()));

  const cases = [
    ["puts", keys, put],
    ["commands", plain, command({ hasSession: false })],
    ["commands without trial runs", untried, command({ hasSession: false })],
    ["commands in sessions", plain, command({ hasSession: true })],
    [`commands, ${timers} timers, ${watches} live queries`, busy, command({ hasSession: false })],
  ] as const;
  const figures = cases.map((): (readonly [number, number])[] => []);
  // The first round only warms the members up.
  for (let round = 0; round <= rounds; round += 1) {
    console.error(round === 0 ? "warming up" : `round ${round} of ${rounds}`);
    for (const [at, [, cluster, writer]] of cases.entries()) {
      const measured = await measure(cluster, writer);
      figures[at]?.push(...(round === 0 ? [] : [measured]));
    }
  }

  // The live queries must have been open at the member all along.
  const last = live.at(-1)?.next();
  await client.propose(commandOf(`watched/${watches - 1}/a`));
  await last;

  const rows = cases.map(([name, cluster], at) => {
    const own = figures[at] ?? [];
    const ratios = own.map(([rate], round) => rate / (figures[0]?.[round]?.[0] ?? Number.NaN));
    const ratio =
      median(own.map(([rate]) => rate)) / median((figures[0] ?? []).map(([rate]) => rate));
    return [
      name,
      median(own.map(([rate]) => rate)).toFixed(0),
      `${ratio.toFixed(2)} (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`,
      median(own.map(([, cpuUs]) => cpuUs)).toFixed(0),
      Math.max(...cluster.members().map(({ pid }) => memoryMib(pid)?.peak ?? 0)).toFixed(0),
    ];
  });
  const head = [`${CLIENTS} clients`, "a second", "against puts", "µs of CPU", "peak MiB"];
  console.log(formatTable([head, ...rows]));
} finally {
  await Promise.all(clusters.map((cluster) => cluster.stop()));
}
