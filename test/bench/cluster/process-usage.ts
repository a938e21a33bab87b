import { existsSync, readdirSync, readFileSync } from "node:fs";

/** USER_HZ, which is 100 on every Linux that Node.js runs on. */
const CLOCK_TICKS_PER_SECOND = 100;

/** Returns the fields of a `stat` file in /proc that follow the program's name. */
export function statFields(path: string): readonly string[] {
  const stat = readFileSync(path, "utf8");
  // The name is in parentheses, and may itself contain spaces and parentheses.
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

/**
 * CPU time of a process, all its threads, in seconds; null where the machine is no Linux or the
 * process is gone.
 */
export function cpuSeconds(pid: number): number | null {
  const path = `/proc/${pid}/stat`;
  if (!existsSync(path)) {
    return null;
  }
  const fields = statFields(path);
  return (Number(fields[11]) + Number(fields[12])) / CLOCK_TICKS_PER_SECOND;
}

export interface ThreadUsage {
  readonly cpuMs: number;
  /** How often a thread was put on a core. */
  readonly switches: number;
}

/**
 * Adds up what the present threads of these processes have used, on Linux. The scheduler counts
 * nanoseconds, whereas the ticks of `cpuSeconds` are too coarse for an idle member.
 */
export function threadUsage(pids: readonly number[]): ThreadUsage {
  const usage = { cpuMs: 0, switches: 0 };
  for (const pid of pids) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const fields = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ");
      usage.cpuMs += Number(fields[0]) / 1e6;
      usage.switches += Number(fields[2]);
    }
  }
  return usage;
}

/** What a process has written to files so far. NaN where the machine does not tell. */
export function writtenBytes(pid: number): number {
  const path = `/proc/${pid}/io`;
  return existsSync(path)
    ? Number(/^write_bytes: (\d+)/m.exec(readFileSync(path, "utf8"))?.[1])
    : Number.NaN;
}

/** Resident set in MiB: now, and the highest so far. Linux only; null elsewhere. */
export function memoryMib(pid: number): { readonly now: number; readonly peak: number } | null {
  const path = `/proc/${pid}/status`;
  if (!existsSync(path)) {
    return null;
  }
  const status = readFileSync(path, "utf8");
  const field = (name: string): number =>
    Number(new RegExp(`${name}:\\s+(\\d+) kB`).exec(status)?.[1] ?? 0) / 1024;
  return { now: field("VmRSS"), peak: field("VmHWM") };
}
