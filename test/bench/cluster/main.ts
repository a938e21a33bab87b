/**
 * `npm run bench -- [options]`: members of ours, as in the pods that the operator makes by default,
 * beside etcd's, as its documentation runs them, alternately, by the same clients. Everything takes
 * an hour.
 *
 *     --only put,get,...   what is measured; all of them:
 *                            put, get, mixed  256 B; half of the puts to new keys
 *                            get-beside-puts  one client's gets beside four clients' puts
 *                            overwrite        puts of 256 B that overwrite 20,000 keys
 *                            overwrite-4k     the same with 4,000 B, and overwrite-16k with
 *                                             16,000 B
 *                            txn              transactions of 10 puts of 256 B
 *                            list             500 out of 20,000 keys; all gets are linearizable
 *                            list-100k        100,000 keys at once, by one client
 *                            mixed-1k         as many gets as puts of 1,000 B
 *                            watched          puts to one key with 100 watches; only by go
 *                            renew            leases renewed, each time on a new stream
 *                            failover, watches, leases, keys, objects, join, everyday, tenants
 *     --short              a few minutes, to see that it works: no figures to keep
 *     --single             one member each, and no failover
 *     --tls                clients and members connect by TLS, in both clusters
 *     --sync-ms N          adds N ms to every sync of both stores, except with --tenants and
 *                          --neighbours; needs strace
 *     --rounds N           5, after one that is not counted
 *     --seconds N          5, after 1 of warming up
 *     --clients 1,16,...   1, 16, 64, 256 and 1000 for put, get and mixed, 16 for list, else 64
 *     --by go,node         whose clients: etcd's clientv3 in Go, ours in Node.js; both
 *     --target leader|all  whom the clients are connected to; the leader
 *     --kills N            leaders killed for the failover time; 5
 *     --watches N          10000, on a tenth as many streams
 *     --leases N           100000 keys of one lease, and then as many leases
 *     --keys N             1000000 under one prefix
 *     --objects N          200000 of 10 to 20 kB, used as by kube-apiserver; needs Go
 *     --join N             3000 MB of values, after which a new member is added and timed
 *     --control-plane N    2000 objects of 10 kB through the test cluster's kube-apiserver, or
 *                          that of KUBE_APISERVER_BIN; only measured when asked for
 *     --rollouts N         100 simulated Kubernetes nodes with five pods each, whose Deployments
 *                          roll for a minute under a real API server, scheduler and controller
 *                          manager; only measured when asked for
 *     --everyday           the writes and watches of a control plane, and then the idle cluster;
 *                          needs Go and Linux. --seconds is the time of the measured writes; 90
 *     --rate N             its writes a second; 85
 *     --warm-seconds N     the time of its writes before they are measured; 90
 *     --idle-seconds N     the time for which its idle cluster is measured; 30
 *     --preheat N          everyday writes that each store serves first, without pauses; 0. It is
 *                          for --everyday, --control-plane, --rollouts and --tenants, and needs Go
 *     --tenants N,N,...    20, 40 and 80 control planes on three members with 1 GiB, by TLS, for
 *                          20 seconds each; needs Go. Without --only, those of these that are
 *                          given are measured alone
 *     --model NAME         what each of these control planes does; recorded
 *                            recorded         the same as a real, idle one (tenants/record.ts)
 *                            synthetic        120 connections with a watch each; two gets and two
 *                                             transactions of 2 kB a second
 *                            silent           the same connections and watches without calls
 *     --neighbours         a quiet tenant beside a careless one, in about ten minutes. It is only
 *                          measured when asked for. --seconds is the time of each load; 5
 *     --rows a,b,...       its loads; all of range-compares, unread-streams, unread-watches,
 *                          sorted-ranges, unread-ranges, deletion, hot-key, connections,
 *                          old-password, no-login, puts and old-watches
 *     --variants a,b,...   its clusters; all of limits, no-limits and etcd
 *     --program FILE       another build of raft-node than the one of dist/; of two, the ratio is
 *                          theirs
 *     --node ARG           an option for every raft-node, in the place of the pod's own
 *     --runtime FLAG       one for its Node.js
 *     --no-etcd            ours alone          --json            figures for programs
 *
 * Exit codes: 0, 1 where something failed, the load made one of our members unready or moved the
 * leadership, or one of our rows of --neighbours missed its target, 64 for wrong options.
 */
import { rm } from "node:fs/promises";
import { cpus } from "node:os";
import { join } from "node:path";
import { findEtcd } from "../../support/etcd-process.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { type Operation, OPERATIONS } from "./calls.ts";
import { formatControlPlane, measureControlPlane } from "./control-plane.ts";
import { withDefaults } from "../../support/raft-node-process.ts";
import { defaultPod } from "./default-pod.ts";
import { AUTHORITY_VARIABLE } from "./endpoint.ts";
import { EtcdCluster, PROGRESS_ARGS } from "./etcd.ts";
import { preheat } from "./everyday/load.ts";
import { measureEveryday } from "./everyday/measure.ts";
import { formatEveryday } from "./everyday/report.ts";
import { runFailovers } from "./failover.ts";
import { buildGoGenerator, buildGoProgram, type Generator, NODE_GENERATOR } from "./generators.ts";
import { formatJoin, type JoinFigures, measureJoin } from "./join.ts";
import { formatKeys, measureKeys } from "./keys.ts";
import { formatLeases, measureLeases } from "./leases.ts";
import { failuresOf, formatNeighbours } from "./neighbours/report.ts";
import { measureNeighbours } from "./neighbours/run.ts";
import { formatObjects, measureObjects } from "./objects.ts";
import { type BenchOptions, readOptions, type ScaleName } from "./options.ts";
import { OurCluster } from "./ours.ts";
import {
  formatRatios,
  formatRows,
  LEGEND,
  type MemoryFigure,
  ratiosOf,
  readMemory,
  summarize,
} from "./report.ts";
import { type Cell, cellsOf, fill, type Row, runRounds } from "./rounds.ts";
import { formatRollouts, measureRollouts } from "./rollouts/measure.ts";
import { slowSyncsWrapper } from "./slow-syncs.ts";
import { median } from "./statistics.ts";
import type { Subject } from "./subject.ts";
import { describeModel, modelOf } from "./tenants/model.ts";
import { formatTenants } from "./tenants/report.ts";
import { measureTenants } from "./tenants/run.ts";
import { formatWatches, measureWatches } from "./watches.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

interface Bench {
  readonly options: BenchOptions;
  /** For members and clients; null for plaintext. */
  readonly tlsDir: string | null;
  readonly generators: readonly Generator[];
  /** Builds the generator of the everyday load on first use, and returns its path. */
  readonly everydayGenerator: () => Promise<string>;
  /** For people; programs get all at the end. */
  readonly say: (line: string) => void;
  /** Reports a failure, after which the benchmark goes on. */
  readonly fail: (sentence: string) => void;
}

async function preheatIfAsked(bench: Bench, subject: Subject): Promise<void> {
  const { preheatWrites } = bench.options;
  if (preheatWrites > 0) {
    await preheat(await bench.everydayGenerator(), subject, preheatWrites);
  }
}

/** Starts members on fresh volumes, and stops them whatever happens. */
async function withSubjects<Found>(
  bench: Bench,
  use: (subjects: readonly Subject[]) => Promise<Found>,
  etcdArgs: readonly string[] = [],
): Promise<Found> {
  const { options, tlsDir, fail } = bench;
  const { isSingle, programs, nodeArgs, runtimeFlags, hasEtcd } = options;
  const members = isSingle ? 1 : 3;
  const subjects: Subject[] = [];
  try {
    for (const [at, program] of (programs.length === 0 ? [null] : programs).entries()) {
      const name = at === 0 ? "ours" : `ours ${at + 1}`;
      const own = { name, members, program, args: nodeArgs, runtimeFlags, tlsDir };
      const wrapper = slowSyncsWrapper(options.syncMs, "ours");
      subjects.push(await OurCluster.start({ ...own, wrapper, onUpset: fail }));
    }
    const etcd = hasEtcd ? findEtcd() : null;
    if (etcd !== null) {
      const wrapper = slowSyncsWrapper(options.syncMs, "etcd");
      subjects.push(await EtcdCluster.start({ members, tlsDir, wrapper, args: etcdArgs }, etcd));
    }
    await Promise.all(subjects.map((subject) => preheatIfAsked(bench, subject)));
    return await use(subjects);
  } finally {
    await Promise.all(subjects.map((subject) => subject.stop()));
  }
}

/** What is measured on the same members. */
interface Stage {
  readonly name: string;
  readonly cells: readonly Cell[];
  readonly kills: number;
}

function stagesOf({ options, generators }: Bench): readonly Stage[] {
  const { operations, clientCounts, kills } = options;
  const cells = (chosen: readonly Operation[]): readonly Cell[] =>
    cellsOf({ operations: chosen, clientCounts, generators });
  const alone = operations.filter((name) => OPERATIONS[name].isAlone);
  const together = operations.filter((name) => !OPERATIONS[name].isAlone);
  return [
    { name: "load", cells: cells(together), kills },
    ...alone.map((name) => ({ name, cells: cells([name]), kills: 0 })),
  ].filter(({ cells, kills }) => cells.length > 0 || kills > 0);
}

interface LoadFigures {
  readonly names: readonly string[];
  readonly rows: readonly Row[];
  readonly memory: readonly MemoryFigure[];
  /** In the subjects' order, the milliseconds of each kill. */
  readonly failovers: readonly (readonly number[])[];
}

async function measureLoad(bench: Bench, { cells, kills }: Stage): Promise<LoadFigures> {
  const { options, say } = bench;
  const { rounds, seconds, target } = options;
  return await withSubjects(bench, async (subjects) => {
    for (const subject of subjects) {
      await fill(subject, cells[0]?.operation ?? "put");
    }
    const dependencies = { subjects, progress: say };
    const rows = await runRounds({ rounds, seconds, cells, target }, dependencies);
    const memory = (await Promise.all(subjects.map(readMemory))).flat();
    const failovers = await runFailovers({ kills }, dependencies);
    return { names: subjects.map(({ name }) => name), rows, memory, failovers };
  });
}

function sayConditions({ options, say }: Bench): void {
  const { isSingle, hasTls, rounds, seconds, target, nodeArgs } = options;
  const { args, environment } = defaultPod();
  say(
    `${isSingle ? "one member" : "three members"} each${hasTls ? " with TLS" : ""}, clients at ${target === "leader" ? "the leader" : "all members"}, medians of ${rounds} rounds of ${seconds} s; ${cpus().length} cores, Node.js ${process.version}`,
  );
  say(
    `ours, as in a pod: ${withDefaults(args, nodeArgs).join(" ")}; NODE_OPTIONS=${environment["NODE_OPTIONS"]}`,
  );
  say(LEGEND);
}

function sayLoad({ say }: Bench, { names, rows, memory, failovers }: LoadFigures): void {
  if (rows.length > 0) {
    for (const operation of new Set(rows.map(({ operation }) => operation))) {
      say(`\n${formatRows(operation, { rows, names })}`);
    }
    say("");
    for (const { name, now, peak } of memory) {
      say(`memory ${name}: ${now.toFixed(0)} MiB resident, ${peak.toFixed(0)} MiB at most`);
    }
  }
  for (const [at, elapsedMs] of failovers.entries()) {
    if (elapsedMs.length > 0) {
      say(
        `failover ${names[at]}: next write ${median(elapsedMs).toFixed(0)} ms after the leader's SIGKILL, median of ${elapsedMs.map((ms) => ms.toFixed(0)).join(", ")}`,
      );
    }
  }
}

function loadForPrograms({ names, rows, memory, failovers }: LoadFigures): object {
  return {
    rows: rows.map((row) => ({
      operation: row.operation,
      by: row.generator.name,
      clients: row.clients,
      ratios: ratiosOf(row),
      subjects: Object.fromEntries(
        names.map((name, at) => [name, summarize(row.measurements[at] ?? [])]),
      ),
    })),
    memory,
    failoverMs: Object.fromEntries(names.map((name, at) => [name, failovers[at]])),
  };
}

interface Scale<Found> {
  readonly measure: (subject: Subject, count: number) => Promise<Found>;
  readonly format: (figures: readonly Found[], count: number) => string;
}

async function measureScale<Found>(
  bench: Bench,
  { measure, format }: Scale<Found>,
  count: number,
): Promise<readonly Found[]> {
  const figures = await withSubjects(bench, async (subjects) => {
    const found: Found[] = [];
    for (const subject of subjects) {
      found.push(await measure(subject, count));
    }
    return found;
  });
  bench.say(`\n${format(figures, count)}`);
  return figures;
}

const SCALES: Readonly<Record<ScaleName, (bench: Bench, count: number) => Promise<unknown>>> = {
  watches: (bench, count) =>
    measureScale(bench, { measure: measureWatches, format: formatWatches }, count),
  leases: (bench, count) =>
    measureScale(bench, { measure: measureLeases, format: formatLeases }, count),
  keys: (bench, count) => measureScale(bench, { measure: measureKeys, format: formatKeys }, count),
  objects: async (bench, count) => {
    const figures = await withSubjects(bench, (subjects) => measureObjects(subjects, count));
    bench.say(`\n${formatObjects(figures, count)}`);
    return figures;
  },
  "control-plane": (bench, count) =>
    measureScale(bench, { measure: measureControlPlane, format: formatControlPlane }, count),
  rollouts: (bench, count) =>
    measureScale(bench, { measure: measureRollouts, format: formatRollouts }, count),
  join: (bench, count) => {
    const limitMib = defaultPod().memoryMib;
    const format = (figures: readonly JoinFigures[], megabytes: number): string =>
      formatJoin(figures, { megabytes, limitMib });
    return measureScale(bench, { measure: measureJoin, format }, count);
  },
};

function warnOfEtcd(): void {
  if (findEtcd() === null) {
    console.error(
      "bench: no etcd 3.7 or newer found (ETCD_BIN, npm run etcd, PATH): ours is measured alone",
    );
  }
}

/** Those that can be had here, and what is said of the others. */
async function prepareGenerators(
  { operations, generators }: BenchOptions,
  folder: string,
): Promise<readonly Generator[]> {
  const found: Generator[] = [];
  for (const name of operations.length === 0 ? [] : generators) {
    if (name === "node") {
      found.push(NODE_GENERATOR);
      continue;
    }
    const built = await buildGoGenerator(folder);
    if (built.kind === "built") {
      found.push(built.generator);
    } else {
      console.error(`bench: SKIPPED: clients in Go, as ${built.reason}`);
    }
  }
  const goOnly = operations.filter((name) => OPERATIONS[name].isGoOnly);
  if (goOnly.length > 0 && found.every(({ name }) => name !== "go")) {
    console.error(`bench: SKIPPED: ${goOnly.join(", ")}, which needs clients in Go`);
  }
  return found;
}

/** The same files for both clusters. */
async function createTlsDir(folder: string): Promise<string> {
  const tlsDir = join(folder, "tls");
  const authority = await TestCa.create("bench");
  await writeCertificates(tlsDir, {
    pair: await authority.issue({ dns: ["localhost"] }),
    trusted: [authority],
  });
  process.env[AUTHORITY_VARIABLE] = join(tlsDir, "ca.crt");
  return tlsDir;
}

/** One part that fails does not take the others' figures along. */
async function main(options: BenchOptions): Promise<number> {
  const folder = await createTempFolder("bench-load-");
  const figures: Record<string, unknown> = {};
  const failures: string[] = [];
  const fail = (sentence: string): void => {
    failures.push(sentence);
    console.error(`bench: ${sentence}`);
  };
  const attempt = async (part: string, measure: () => Promise<unknown>): Promise<void> => {
    try {
      figures[part] = await measure();
    } catch (error) {
      fail(`${part}: ${error instanceof Error ? error.message : String(error)}`);
    }
  };
  try {
    if (options.hasEtcd) {
      warnOfEtcd();
    }
    let everydayGenerator: Promise<string> | undefined;
    const bench: Bench = {
      options,
      fail,
      generators: await prepareGenerators(options, folder),
      everydayGenerator: () => (everydayGenerator ??= buildGoProgram("everyday", folder)),
      tlsDir: options.hasTls ? await createTlsDir(folder) : null,
      say: (line) => {
        if (!options.isJson) {
          console.log(line);
        }
      },
    };
    const stages = stagesOf(bench);
    if (stages.some(({ cells }) => cells.length > 0)) {
      sayConditions(bench);
    }
    const rows: Row[] = [];
    for (const stage of stages) {
      await attempt(stage.name, async () => {
        const found = await measureLoad(bench, stage);
        sayLoad(bench, found);
        rows.push(...found.rows);
        const failed = found.rows
          .map(({ measurements }) => summarize(measurements[0] ?? []).failures)
          .reduce((sum, count) => sum + count, 0);
        if (failed > 0) {
          failures.push(`${failed} calls to ours failed`);
          console.error(`bench: ${failures.at(-1)}`);
        }
        return loadForPrograms(found);
      });
    }
    if (rows.length > 0) {
      bench.say(`\n${formatRatios(rows)}`);
    }
    for (const { name, count } of options.scales) {
      await attempt(name, () => SCALES[name](bench, count));
    }
    const { everyday, tenants, neighbours, programs, nodeArgs: args, runtimeFlags } = options;
    if (everyday !== null) {
      await attempt("everyday", async () => {
        const generator = await bench.everydayGenerator();
        const found = await withSubjects(
          bench,
          (subjects) => measureEveryday(generator, subjects, everyday),
          PROGRESS_ARGS,
        );
        bench.say(`\n${formatEveryday(found)}`);
        return found;
      });
    }
    if (tenants !== null) {
      await attempt("tenants", async () => {
        bench.say(`\n${describeModel(modelOf(tenants.model))}`);
        const found = await measureTenants(tenants, options, (subject) =>
          preheatIfAsked(bench, subject),
        );
        bench.say(`\n${found.map(formatTenants).join("\n\n")}`);
        if (found[0]?.steps.some((step) => step.failures > 0) === true) {
          failures.push("calls of our tenants failed");
        }
        return found;
      });
    }
    if (neighbours !== null) {
      await attempt("neighbours", async () => {
        const variants = neighbours.variants.filter((one) => one !== "etcd" || findEtcd() !== null);
        if (variants.length === 0) {
          throw new Error("there is no etcd to measure: build it with npm run etcd");
        }
        const setting = {
          program: programs[0] ?? null,
          args,
          runtimeFlags,
          onUpset: fail,
          progress: console.error,
        };
        const found = await measureNeighbours({ ...neighbours, variants }, setting);
        bench.say(`\n${formatNeighbours(found)}`);
        failures.push(...failuresOf(found));
        return found;
      });
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  if (options.isJson) {
    const machine = { cores: cpus().length, node: process.version };
    console.log(JSON.stringify({ machine, pod: defaultPod(), options, ...figures, failures }));
  }
  return failures.length === 0 ? 0 : 1;
}

const options = readOptions(process.argv.slice(2));
if (typeof options === "string") {
  console.error(`bench: ${options}`);
  process.exitCode = 64;
} else {
  process.exitCode = await main(options);
}
