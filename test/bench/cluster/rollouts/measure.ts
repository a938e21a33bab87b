/** Measures each store under a control plane that works: its Deployments roll all the time. */
import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { integerAt } from "../../../../src/utils/json.ts";
import type { KubeApiServer } from "../../../support/kube-apiserver.ts";
import { poll } from "../../../support/poll.ts";
import { apiServerProgram, startApiServer } from "../control-plane.ts";
import { formatFigures } from "../figures.ts";
import { cpuSeconds, memoryMib } from "../process-usage.ts";
import { quantile, sum } from "../statistics.ts";
import type { Subject } from "../subject.ts";
import { SimulatedNodes } from "./simulated-nodes.ts";

const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const PODS_PER_NODE = 5;
const REPLICAS = 25;
const ROLLING_AT_ONCE = 4;
const WARM_UP_MS = 20_000;
const MEASURED_MS = 60_000;
/** These make a pod about 5 kB large, so that it counts as a large value. */
const ENVIRONMENT = Array.from({ length: 30 }, (_, at) => ({
  name: `SETTING_${at}`,
  value: "x".repeat(40),
}));

export interface RolloutFigures {
  readonly name: string;
  readonly seconds: number;
  readonly latencies: SimulatedNodes["latencies"];
  /** The API server's writes to the store, and the sum of their durations. */
  readonly writes: { readonly count: number; readonly seconds: number };
  readonly cpuSeconds: readonly number[];
  readonly memoryMib: readonly number[];
}

export async function measureRollouts(
  subject: Subject,
  nodeCount: number,
): Promise<RolloutFigures> {
  await using server = await startApiServer(subject);
  using _controllers = await startControllers(server);
  using nodes = new SimulatedNodes(server);
  await nodes.start(nodeCount);
  const count = Math.ceil((nodeCount * PODS_PER_NODE) / REPLICAS);
  const waiting = Array.from({ length: count }, (_, at) => `app-${at}`);
  for (const name of waiting) {
    await succeed(server, "POST", DEPLOYMENTS, deploymentOf(name));
  }
  await poll("all pods are ready", () => nodes.readyCount >= count * REPLICAS, { everyMs: 500 });

  const ending = new AbortController();
  const rolling = Promise.all(
    Array.from({ length: Math.min(ROLLING_AT_ONCE, count) }, () =>
      roll(server, waiting, ending.signal),
    ),
  );
  await Promise.race([rolling, delay(WARM_UP_MS)]);
  const cpu = (): readonly number[] =>
    subject.members().map(({ pid }) => cpuSeconds(pid) ?? Number.NaN);
  const [writesBefore, cpuBefore, startedMs] = [await writesOf(server), cpu(), performance.now()];
  nodes.reset();
  await Promise.race([rolling, delay(MEASURED_MS)]);
  const { latencies } = nodes;
  nodes.reset();
  const seconds = (performance.now() - startedMs) / 1000;
  const used = cpu().map((after, at) => after - (cpuBefore[at] ?? Number.NaN));
  const writes = await writesOf(server);
  ending.abort();
  await rolling;
  if (nodes.readyCount === 0 || latencies.deletion.length === 0) {
    throw new Error("no pod was replaced, so the control plane has stopped working");
  }
  return {
    name: subject.name,
    seconds,
    latencies,
    writes: {
      count: writes.count - writesBefore.count,
      seconds: writes.seconds - writesBefore.seconds,
    },
    cpuSeconds: used,
    memoryMib: subject.members().map(({ pid }) => memoryMib(pid)?.peak ?? Number.NaN),
  };
}

/** Both programs keep their default limits on requests, as in an ordinary cluster. */
async function startControllers(server: KubeApiServer): Promise<Disposable> {
  const args = [`--kubeconfig=${await server.writeKubeconfig()}`, "--secure-port=0"];
  const children = ["kube-controller-manager", "kube-scheduler"].map((name) =>
    spawn(join(dirname(apiServerProgram()), name), args, { stdio: "ignore" }),
  );
  return { [Symbol.dispose]: () => children.forEach((child) => void child.kill("SIGKILL")) };
}

/** Rolls one waiting Deployment after another. */
async function roll(server: KubeApiServer, waiting: string[], signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const name = waiting.shift() ?? "";
    const template = { metadata: { annotations: { rolledAt: `${performance.now()}` } } };
    const patched = await succeed(server, "PATCH", `${DEPLOYMENTS}/${name}`, {
      spec: { template },
    });
    const isRolled = async (): Promise<boolean> => {
      const now = await succeed(server, "GET", `${DEPLOYMENTS}/${name}`);
      return (
        integerAt(now, "status", "observedGeneration") ===
          integerAt(patched, "metadata", "generation") &&
        ["replicas", "updatedReplicas", "readyReplicas"].every(
          (field) => integerAt(now, "status", field) === REPLICAS,
        )
      );
    };
    await poll(`${name} has rolled`, async () => signal.aborted || (await isRolled()), {
      everyMs: 500,
    });
    waiting.push(name);
  }
}

async function succeed(
  server: KubeApiServer,
  ...call: Parameters<KubeApiServer["call"]>
): Promise<unknown> {
  const { status, body } = await server.call(...call);
  if (status >= 300) {
    throw new Error(`${call[0]} ${call[1]} has failed with status ${status}: ${body}`);
  }
  return JSON.parse(body);
}

async function writesOf(server: KubeApiServer): Promise<RolloutFigures["writes"]> {
  const { body } = await server.call("GET", "/metrics");
  const total = (part: string): number => {
    const line = `^etcd_request_duration_seconds_${part}{.*operation="(?:create|update|delete)".*} (\\S+)$`;
    return sum([...body.matchAll(new RegExp(line, "gm"))].map(([, value]) => Number(value)));
  };
  return { count: total("count"), seconds: total("sum") };
}

function deploymentOf(name: string): object {
  const labels = { app: name };
  const containers = [{ name: "app", image: "none", imagePullPolicy: "Never", env: ENVIRONMENT }];
  const template = { metadata: { labels }, spec: { containers } };
  return {
    metadata: { name },
    spec: { replicas: REPLICAS, selector: { matchLabels: labels }, template },
  };
}

export function formatRollouts(subjects: readonly RolloutFigures[], nodeCount: number): string {
  const calls = { status: "update of a pod's status", lease: "renewal of a node's Lease" } as const;
  const latencies = (["status", "lease"] as const).flatMap((kind) =>
    [50, 99].map((percent) => ({
      what: `${calls[kind]}, p${percent} in ms`,
      of: (found: RolloutFigures) => quantile(found.latencies[kind], percent / 100),
      digits: 1,
    })),
  );
  return formatFigures(`rollouts on ${nodeCount} Kubernetes nodes`, {
    subjects,
    figures: [
      {
        what: "pods replaced a second",
        of: (found) => found.latencies.deletion.length / found.seconds,
        digits: 1,
      },
      {
        what: "writes to the store a second",
        of: ({ writes, seconds }) => writes.count / seconds,
        digits: 0,
      },
      {
        what: "write to the store, mean in ms",
        of: ({ writes }) => (1000 * writes.seconds) / writes.count,
        digits: 1,
      },
      ...latencies,
      {
        what: "CPU of all members, millicores",
        of: (found) => (1000 * sum(found.cpuSeconds)) / found.seconds,
        digits: 0,
      },
      {
        what: "CPU of the busiest member",
        of: (found) => (1000 * Math.max(...found.cpuSeconds)) / found.seconds,
        digits: 0,
      },
      {
        what: "peak memory of a member, MiB",
        of: (found) => Math.max(...found.memoryMib),
        digits: 0,
      },
    ],
  });
}
