/** Measures what a user of Kubernetes sees: a real kube-apiserver on each store. */
import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { inParallel, numbersBelow } from "../../support/in-parallel.ts";
import { findKubeApiServer, KubeApiServer } from "../../support/kube-apiserver.ts";
import { poll } from "../../support/poll.ts";
import { formatFigures } from "./figures.ts";
import { cpuSeconds } from "./process-usage.ts";
import { quantile, sum } from "./statistics.ts";
import type { Subject } from "./subject.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
/** An object has 10 kB, like a pod with its managed fields. */
const RANDOM_BYTES = 7500;
const CLIENTS = 4;
/** Each client lists a page after this many objects. */
const OBJECTS_PER_LIST = 50;
const VERBS = ["create", "update", "get", "list", "watch"] as const;

type Latencies = Record<(typeof VERBS)[number], number[]>;

export interface ControlPlaneFigures {
  readonly name: string;
  readonly latenciesMs: Readonly<Record<keyof Latencies, { p50: number; p99: number }>>;
  readonly seconds: number;
  /** The CPU time of all members of the store. */
  readonly cpuSeconds: number;
}

export function apiServerProgram(): string {
  const program = findKubeApiServer();
  if (program === null) {
    throw new Error(
      "run `test/cluster/cluster build`, or set KUBE_APISERVER_BIN to a kube-apiserver",
    );
  }
  return program;
}

export function startApiServer(subject: Subject): Promise<KubeApiServer> {
  const servers = subject
    .members()
    .map(({ endpoint }) => `http://${endpoint.replace("http://", "")}`);
  const plaintext = [`--etcd-servers=${servers.join(",")}`];
  return KubeApiServer.start(apiServerProgram(), { address: null, files: {} }, plaintext);
}

/** Each client creates, reads and updates one object after the other, and sometimes lists them. */
export async function measureControlPlane(
  subject: Subject,
  objects: number,
): Promise<ControlPlaneFigures> {
  await using server = await startApiServer(subject);
  await exercise(server, { prefix: "warm-up", objects: Math.ceil(objects / 2) });
  const cpu = (): number => sum(subject.members().map(({ pid }) => cpuSeconds(pid) ?? Number.NaN));
  const [cpuBefore, startedMs] = [cpu(), performance.now()];
  const found = await exercise(server, { prefix: "measured", objects });
  const of = (values: readonly number[]) => ({
    p50: quantile(values, 0.5),
    p99: quantile(values, 0.99),
  });
  const { create, update, get, list, watch } = found;
  return {
    name: subject.name,
    latenciesMs: {
      create: of(create),
      update: of(update),
      get: of(get),
      list: of(list),
      watch: of(watch),
    },
    seconds: (performance.now() - startedMs) / 1000,
    cpuSeconds: cpu() - cpuBefore,
  };
}

async function exercise(
  server: KubeApiServer,
  { prefix, objects }: { readonly prefix: string; readonly objects: number },
): Promise<Latencies> {
  const latencies: Latencies = { create: [], update: [], get: [], list: [], watch: [] };
  const timed = async (
    verb: keyof Latencies,
    ...call: Parameters<KubeApiServer["call"]>
  ): Promise<void> => {
    const startedMs = performance.now();
    const { status, body } = await server.call(...call);
    if (status >= 300) {
      throw new Error(`a ${verb} has failed with status ${status}: ${body}`);
    }
    latencies[verb].push(performance.now() - startedMs);
  };
  const events = await server.stream("GET", `${PATH}?watch=true&labelSelector=run%3D${prefix}`);
  const lines = createInterface({ input: events }).on("line", (line) => {
    const sentMs = Number(/"sentMs":"([\d.]+)"/.exec(line)?.[1]);
    latencies.watch.push(performance.now() - sentMs);
  });
  await inParallel(numbersBelow(objects), CLIENTS, async (number) => {
    const name = `${prefix}-${number}`;
    const object = (): object => ({
      metadata: { name, labels: { run: prefix } },
      data: {
        sentMs: `${performance.now()}`,
        text: randomBytes(RANDOM_BYTES).toString("base64"),
      },
    });
    await timed("create", "POST", PATH, object());
    await timed("get", "GET", `${PATH}/${name}`);
    await timed("update", "PUT", `${PATH}/${name}`, object());
    if (number % OBJECTS_PER_LIST === 0) {
      await timed("list", "GET", `${PATH}?limit=100`);
    }
  });
  await poll("the watch has shown all changes", () => latencies.watch.length >= 2 * objects);
  lines.close();
  events.destroy();
  return latencies;
}

export function formatControlPlane(
  subjects: readonly ControlPlaneFigures[],
  objects: number,
): string {
  const latencies = VERBS.flatMap((verb) =>
    (["p50", "p99"] as const).map((share) => ({
      what: `${verb === "watch" ? "from a write to its event" : verb}, ${share} in ms`,
      of: ({ latenciesMs }: ControlPlaneFigures) => latenciesMs[verb][share],
      digits: 1,
    })),
  );
  return formatFigures(`${objects} objects of 10 kB through kube-apiserver`, {
    subjects,
    figures: [
      ...latencies,
      { what: "all calls, s", of: ({ seconds }) => seconds, digits: 1 },
      { what: "CPU time of the members, s", of: (found) => found.cpuSeconds, digits: 1 },
    ],
  });
}
