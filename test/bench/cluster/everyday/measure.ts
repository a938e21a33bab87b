import { memoryMib, type ThreadUsage, threadUsage } from "../process-usage.ts";
import { quantile } from "../statistics.ts";
import type { Subject } from "../subject.ts";
import { EverydayLoad, type Phase } from "./load.ts";
import type { EverydayFigures } from "./report.ts";

/** The work that the last writes have left behind does not count as idle time. */
const SETTLE_SECONDS = 5;

export interface EverydayOptions {
  /** The mean number of writes a second. */
  readonly rate: number;
  readonly warmSeconds: number;
  readonly seconds: number;
  readonly idleSeconds: number;
}

/** Loads all stores at the same time, so that the machine's changing speed affects them alike. */
export async function measureEveryday(
  generator: string,
  subjects: readonly Subject[],
  options: EverydayOptions,
): Promise<readonly EverydayFigures[]> {
  const { rate, warmSeconds, seconds, idleSeconds } = options;
  const loads = subjects.map((subject) => new EverydayLoad(generator, subject));
  try {
    console.error(`everyday: warming up for ${warmSeconds} s`);
    await Promise.all(loads.map((load) => load.run({ rate, seconds: warmSeconds })));
    console.error(`everyday: measuring ${seconds} s of writes, and then ${idleSeconds} s without`);
    return await Promise.all(loads.map((load) => measure(load, options)));
  } finally {
    await Promise.all(loads.map((load) => load[Symbol.asyncDispose]()));
  }
}

async function measure(
  load: EverydayLoad,
  { rate, seconds, idleSeconds }: EverydayOptions,
): Promise<EverydayFigures> {
  const busy = await observe(load, { rate, seconds });
  await load.run({ rate: 0, seconds: Math.min(SETTLE_SECONDS, idleSeconds) });
  const idle = await observe(load, { rate: 0, seconds: idleSeconds });
  const writes = busy.latenciesMs.length;
  return {
    name: load.subject.name,
    writesPerSecond: writes / busy.seconds,
    millicores: busy.cpuMs / busy.seconds,
    cpuMsPerWrite: busy.cpuMs / writes,
    switchesPerWrite: busy.switches / writes,
    peakMib: busy.peakMib,
    p50Ms: quantile(busy.latenciesMs, 0.5),
    p99Ms: quantile(busy.latenciesMs, 0.99),
    idleMillicores: idle.cpuMs / idle.seconds,
    idleSwitchesPerSecond: idle.switches / idle.seconds,
    idleMib: idle.mib,
  };
}

interface PhaseUsage extends ThreadUsage {
  readonly latenciesMs: readonly number[];
  readonly seconds: number;
  readonly mib: number;
  readonly peakMib: number;
}

async function observe(load: EverydayLoad, phase: Phase): Promise<PhaseUsage> {
  const pids = load.subject.members().map(({ pid }) => pid);
  const [before, startMs] = [threadUsage(pids), performance.now()];
  const latenciesMs = await load.run(phase);
  const [after, endMs] = [threadUsage(pids), performance.now()];
  const memory = pids.map(memoryMib);
  return {
    latenciesMs,
    seconds: (endMs - startMs) / 1000,
    cpuMs: after.cpuMs - before.cpuMs,
    switches: after.switches - before.switches,
    mib: Math.max(...memory.map((found) => found?.now ?? Number.NaN)),
    peakMib: Math.max(...memory.map((found) => found?.peak ?? Number.NaN)),
  };
}
