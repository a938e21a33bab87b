/**
 * `npm run bench:trials`: what trial runs cost. Two clusters of three embedded members, one with
 * trial runs and one without, get the same short loads in alternation. Each pair of runs meets the
 * same neighbours, so the ratio of their CPU times holds on a busy machine too.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type * as Library from "../../../src/index.ts";
import { freePort } from "../../support/free-port.ts";
import { builtLibrary } from "../../support/programs.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { median } from "../cluster/statistics.ts";
import { formatTable } from "../cluster/table.ts";

interface Load {
  readonly clients: number;
  readonly rows: number;
  readonly commands: number;
}
type Put = (key: number, rows: number) => Promise<unknown>;

const WARM_UP: Load = { clients: 16, rows: 1, commands: 2000 };
const LOADS: readonly Load[] = [
  { clients: 1, rows: 1, commands: 40 },
  { clients: 4, rows: 1, commands: 120 },
  { clients: 64, rows: 1, commands: 640 },
  { clients: 8, rows: 100, commands: 24 },
];
const PAIRS = 15;
const KEYS = 500;
const VALUE = "v".repeat(256);

const { defineStateMachine, startMember } = (await import(builtLibrary())) as typeof Library;
const folder = await createTempFolder("bench-trials-");
const members: Library.Member[] = [];

async function startCluster(trialRuns: boolean): Promise<Put> {
  const stateMachine = defineStateMachine({
    trialRuns,
    commands: {
      put({ key, count }: { key: number; count: number }, { rows }) {
        for (let at = 0; at < count; at += 1) {
          rows.put(`${key}/${at}`, VALUE);
        }
      },
    },
    queries: {},
  });
  const peers = [await freePort(), await freePort(), await freePort()].map(
    (port) => `127.0.0.1:${port}`,
  );
  const nodeOptions = { "election-ticks": "50" };
  const started = await Promise.all(
    peers.map((address) =>
      startMember({ folder: join(folder, address), address, peers, stateMachine, nodeOptions }),
    ),
  );
  members.push(...started);
  await started[0]?.node.read({ timeoutMs: 60_000 });
  const leader = started.find(({ node }) => node.isLeader());
  if (leader === undefined) {
    throw new Error("the cluster has lost its first leader");
  }
  const client = leader.client<typeof stateMachine>({ timeoutMs: 60_000 });
  return (key, count) => client.put({ key, count });
}

/** Returns the CPU time of all members and the latency, each for one command. */
async function measure(put: Put, { clients, rows, commands }: Load) {
  const [before, startMs] = [process.cpuUsage(), performance.now()];
  let left = commands;
  await Promise.all(
    Array.from({ length: clients }, async () => {
      while (left > 0) {
        left -= 1;
        await put(left % KEYS, rows);
      }
    }),
  );
  const { user, system } = process.cpuUsage(before);
  const latencyMs = ((performance.now() - startMs) * clients) / commands;
  return { cpuUs: (user + system) / commands, latencyMs };
}

try {
  const [untried, tried] = [await startCluster(false), await startCluster(true)];
  await measure(untried, WARM_UP);
  await measure(tried, WARM_UP);
  const table = [["clients", "rows", "µs without", "µs with", "CPU time", "quartiles", "latency"]];
  for (const load of LOADS) {
    const pairs = [];
    for (let pair = 0; pair < PAIRS; pair += 1) {
      const early = pair % 2 === 0 ? await measure(untried, load) : null;
      const withTrials = await measure(tried, load);
      pairs.push([early ?? (await measure(untried, load)), withTrials] as const);
    }
    const ratios = pairs.map(([one, other]) => other.cpuUs / one.cpuUs).toSorted((a, b) => a - b);
    table.push([
      String(load.clients),
      String(load.rows),
      median(pairs.map(([{ cpuUs }]) => cpuUs)).toFixed(0),
      median(pairs.map(([, { cpuUs }]) => cpuUs)).toFixed(0),
      median(ratios).toFixed(2),
      [0.25, 0.75].map((part) => ratios[Math.floor(part * PAIRS)]?.toFixed(2)).join(" to "),
      median(pairs.map(([one, other]) => other.latencyMs / one.latencyMs)).toFixed(2),
    ]);
  }
  console.log(formatTable(table));
} finally {
  await Promise.all(members.map((member) => member.close()));
  await rm(folder, { recursive: true });
}
