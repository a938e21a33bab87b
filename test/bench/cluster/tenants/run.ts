import { rm } from "node:fs/promises";
import { join } from "node:path";
import { findEtcd } from "../../../support/etcd-process.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";
import { TestCa, writeCertificates } from "../../../support/test-certificates.ts";
import { AUTHORITY_VARIABLE, TLS_SCHEME } from "../endpoint.ts";
import { GeneratorProcess } from "../generator-process.ts";
import { buildGoProgram } from "../generators.ts";
import type { BenchOptions } from "../options.ts";
import { OurCluster } from "../ours.ts";
import { cpuSeconds, memoryMib } from "../process-usage.ts";
import { quantile, sum } from "../statistics.ts";
import type { Subject } from "../subject.ts";
import { type ModelName, modelOf } from "./model.ts";
import type { Replay } from "./replay.ts";
import { type StepFigures, type StoreFigures, withSlopes } from "./report.ts";
import { startEtcd, startOurs, type TenantStore } from "./stores.ts";

/** Without these calls, the first step would run on colder code, which would flatten the slope. */
const WARM_UP_CALLS = 20_000;
/** A run with few tenants makes fewer calls, so that it stays within their rate limits. */
const WARM_UP_CALLS_OF_A_TENANT = 1000;
/** After many handshakes, the members collect garbage, and the first notifications are not due. */
const SETTLE_SECONDS = 10;

export interface TenantOptions {
  /** The numbers of tenants at which the store is measured, in ascending order. */
  readonly counts: readonly number[];
  readonly model: ModelName;
  readonly seconds: number;
}

interface Run extends TenantOptions {
  readonly generator: string;
  readonly users: TestCa;
  readonly preheat: (subject: Subject) => Promise<void>;
}

/** Replays control planes against one store after the other, and prints progress to stderr. */
export async function measureTenants(
  options: TenantOptions,
  { programs, nodeArgs: args, runtimeFlags, hasEtcd }: BenchOptions,
  preheat: Run["preheat"],
): Promise<readonly StoreFigures[]> {
  const folder = await createTempFolder("bench-tenants-");
  try {
    const [tlsDir, generator] = [join(folder, "tls"), await buildGoProgram("tenants", folder)];
    const [members, users] = [await TestCa.create("members"), await TestCa.create("users")];
    const pair = await members.issue();
    await writeCertificates(tlsDir, { pair, trusted: [members], clientAuthorities: [users] });
    process.env[AUTHORITY_VARIABLE] = join(tlsDir, "ca.crt");
    const run = { ...options, generator, users, preheat };
    const figures: StoreFigures[] = [];
    for (const [at, program] of (programs.length === 0 ? [null] : programs).entries()) {
      const name = at === 0 ? "ours" : `ours ${at + 1}`;
      figures.push(await grow(await startOurs({ name, program, args, runtimeFlags, tlsDir }), run));
    }
    const etcd = hasEtcd ? findEtcd() : null;
    return etcd === null ? figures : [...figures, await grow(await startEtcd(etcd, tlsDir), run)];
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Adds tenants step by step, measures after each step, and stops the store. */
async function grow(store: TenantStore, run: Run): Promise<StoreFigures> {
  const { subject } = store;
  const { counts, seconds } = run;
  try {
    const names = Array.from({ length: Math.max(...counts) }, (_, at) => `tenant-${at}`);
    // Once the tenants are declared, the store refuses clients without a certificate.
    await run.preheat(subject);
    await store.declare(names);
    const endpoints = subject.members().map(({ endpoint }) => endpoint.replace(TLS_SCHEME, ""));
    await using replay: Replay = new GeneratorProcess(run.generator, subject.name, {
      endpoints,
      model: modelOf(run.model),
    });
    const steps: StepFigures[] = [];
    for (const tenants of counts) {
      console.error(`${subject.name}: connecting and warming up ${tenants} tenants`);
      const add = await Promise.all(
        names.slice(steps.at(-1)?.tenants ?? 0, tenants).map(async (name) => ({
          ...(await run.users.issueTo(name)),
          prefix: store.clientPrefix(name),
        })),
      );
      const warmUpCalls =
        steps.length > 0 ? 0 : Math.min(WARM_UP_CALLS, WARM_UP_CALLS_OF_A_TENANT * tenants);
      await replay.run({ add, warmUpCalls, seconds: Math.min(SETTLE_SECONDS, seconds) });
      const pids = subject.members().map(({ pid }) => pid);
      console.error(`${subject.name}: measuring processes ${pids.join(", ")} for ${seconds} s`);
      steps.push({ tenants, ...(await observe(subject, replay, seconds)) });
    }
    return withSlopes(subject.name, steps);
  } catch (error) {
    for (const node of subject instanceof OurCluster ? subject.nodes() : []) {
      console.error(`The log of process ${node.pid} ends:\n${node.logLines.slice(-5).join("\n")}`);
    }
    throw error;
  } finally {
    await subject.stop();
  }
}

async function observe(
  subject: Subject,
  replay: Replay,
  seconds: number,
): Promise<Omit<StepFigures, "tenants">> {
  const pids = subject.members().map(({ pid }) => pid);
  const [meters, clientMeter] = [pids.map(startCpuMeter), startCpuMeter(replay.pid)];
  const { latenciesMs, failures, events, notifications } = await replay.run({ seconds });
  const millicores = meters.map((read) => read());
  const memory = pids.map((pid) => memoryMib(pid)?.now ?? Number.NaN);
  return {
    millicores: sum(millicores),
    busiestMillicores: Math.max(...millicores),
    mib: sum(memory),
    fullestMib: Math.max(...memory),
    p50Ms: quantile(latenciesMs, 0.5),
    p99Ms: quantile(latenciesMs, 0.99),
    callsPerSecond: latenciesMs.length / seconds,
    eventsPerSecond: events / seconds,
    notificationsPerSecond: notifications / seconds,
    failures,
    clientMillicores: clientMeter(),
  };
}

/** Returns a function that gives the millicores that the process has used since this call. */
function startCpuMeter(pid: number): () => number {
  const read = (): number => cpuSeconds(pid) ?? Number.NaN;
  const [before, startMs] = [read(), performance.now()];
  return () => (1e6 * (read() - before)) / (performance.now() - startMs);
}
