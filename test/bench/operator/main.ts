/**
 * `npm run bench:operator -- [options]`: what one operator costs that has many clusters, of which
 * none needs anything. Its API server and the nodes' admin ports are played by this process, on
 * loopback addresses; the operator is the program of dist/ in a process of its own.
 *
 *     --clusters N   1000          --members N   3
 *     --program FILE   the raft-operator.js of another build
 *     --runtime FLAG   an option for the operator's Node.js, such as a heap limit; repeatable
 *     --seconds N    120, after every cluster is ready and the operator has calmed down
 *
 * Exit codes: 0, 1 where the clusters do not get ready or the operator ends, 64 for wrong options.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { cpuSeconds, memoryMib } from "../cluster/process-usage.ts";
import { FakeApiServer } from "../../support/fake-api-server.ts";
import { enterOwnNetwork } from "../../support/own-network.ts";
import { poll } from "../../support/poll.ts";
import { IdleClusters } from "./clusters.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const BUILT = fileURLToPath(new URL("../../../dist/cli/raft-operator.js", import.meta.url));
/** A real API server ends each watch after the time that the operator asks for. */
const WATCH_MS = 40_000;
const READY_TIMEOUT_MS = 1_800_000;
/** The first looks after the last change are close ones. */
const CALM_MS = 100_000;

const { values } = parseArgs({
  options: {
    clusters: { type: "string", default: "1000" },
    members: { type: "string", default: "3" },
    seconds: { type: "string", default: "120" },
    program: { type: "string", default: BUILT },
    runtime: { type: "string", multiple: true, default: [] },
  },
});

function integer(option: "clusters" | "members" | "seconds", max: number): number {
  const value = Number(values[option]);
  if (!Number.isSafeInteger(value) || value < 1 || value > max) {
    process.stderr.write(
      `bench:operator: --${option} must be an integer from 1 to ${max}, found ${values[option]}\n`,
    );
    process.exit(64);
  }
  return value;
}

const count = integer("clusters", 5000);
const size = integer("members", 9);
const seconds = integer("seconds", 86_400);
enterOwnNetwork(() => null);

const interrupted = new AbortController();
for (const name of ["SIGINT", "SIGTERM"] as const) {
  process.once(name, () => interrupted.abort(new Error("interrupted")));
}

async function pause(ms: number): Promise<void> {
  await sleep(ms, undefined, { signal: interrupted.signal });
}

async function untilReady(clusters: IdleClusters, operator: ChildProcess): Promise<number> {
  const startMs = performance.now();
  const explain = (): string => `; only ${clusters.readyCount} of ${count} clusters got ready`;
  const areReady = (): boolean => {
    interrupted.signal.throwIfAborted();
    if (operator.exitCode !== null) {
      throw new Error(`the operator has exited${explain()}`);
    }
    return clusters.readyCount >= count;
  };
  await poll("all clusters are ready", areReady, {
    waitMs: READY_TIMEOUT_MS,
    everyMs: 1000,
    explain,
  });
  return (performance.now() - startMs) / 1000;
}

async function measure(server: FakeApiServer, pid: number): Promise<string> {
  const isOfCluster = (path: string): boolean => /\/c\d+(-|\/|$)|=c\d+$/.test(path);
  const first = server.requests.length;
  const cpuBefore = cpuSeconds(pid) ?? 0;
  const startMs = performance.now();
  await pause(seconds * 1000);
  const lasted = (performance.now() - startMs) / 1000;
  const cpu = (cpuSeconds(pid) ?? 0) - cpuBefore;
  const requests = server.requests
    .slice(first)
    .map(({ path, query }) => `${path}?${query.get("labelSelector") ?? ""}`);
  const own = requests.filter(isOfCluster).length;
  const memory = memoryMib(pid);
  return [
    `API requests a second: ${(requests.length / lasted).toFixed(1)}, of these for clusters ${(own / lasted).toFixed(1)}, ${(own / lasted / count).toFixed(4)} for each`,
    `most frequent: ${describeKinds(server.requests.slice(first))}`,
    `CPU: ${((100 * cpu) / lasted).toFixed(1)} % of one core`,
    `memory: ${memory?.now.toFixed(0) ?? "?"} MiB resident, ${memory?.peak.toFixed(0) ?? "?"} MiB at most`,
  ].join("\n");
}

/** How often each kind of request was sent. */
function describeKinds(requests: FakeApiServer["requests"]): string {
  const counts = new Map<string, number>();
  for (const { method, path } of requests) {
    const kind = `${method} ${path.replaceAll(/\/c\d+/g, "/NAME")}`;
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
  return [...counts]
    .toSorted(([, one], [, other]) => other - one)
    .slice(0, 4)
    .map(([kind, times]) => `${times} of ${kind}`)
    .join(", ");
}

const folder = await createTempFolder("bench-operator-");
const server = new FakeApiServer();
const clusters = new IdleClusters({ count, size }, { server });
await server.start();
const watches = setInterval(() => server.closeWatches(), WATCH_MS);
let operator: ChildProcess | null = null;
try {
  await clusters.start();
  const kubeconfig = join(folder, "kubeconfig");
  await writeFile(kubeconfig, server.kubeConfig().exportConfig());
  operator = spawn(
    process.execPath,
    [
      ...values.runtime,
      values.program,
      `--kubeconfig=${kubeconfig}`,
      "--default-node-image=localhost/node:1",
      "--listen-http=127.0.0.1:0",
      "--log-level=error",
    ],
    { stdio: ["ignore", "inherit", "inherit"] },
  );
  const readySeconds = await untilReady(clusters, operator);
  process.stdout.write(
    `${count} clusters of ${size}: all ready after ${readySeconds.toFixed(0)} s\n`,
  );
  await pause(CALM_MS);
  process.stdout.write(`${await measure(server, operator.pid ?? 0)}\n`);
} catch (error) {
  const sentence = error instanceof Error ? error.message : String(error);
  process.stderr.write(`bench:operator: ${sentence}\n`);
  process.exitCode = 1;
} finally {
  operator?.kill("SIGKILL");
  clearInterval(watches);
  clusters.stop();
  await server.stop();
  await rm(folder, { recursive: true });
}
