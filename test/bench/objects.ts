import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { type Figure, formatFigures } from "./figures.ts";
import { GO_MODULE } from "./generators.ts";
import { memoryMib, writtenBytes } from "./process-usage.ts";
import { type Subject, type SubjectMember, waitForPut } from "./subject.ts";

const COMPACTION_SECONDS = 20;

const PHASES = [
  { name: "fill", title: "fill", callsPerObject: 1 },
  { name: "update", title: "compare-and-puts, with compactions", callsPerObject: 0.75 },
  { name: "get", title: "gets", callsPerObject: 0.25 },
  { name: "page", title: "pages of 500", callsPerObject: 0.001 },
  // A machine may evict files that nobody has read for a while. This brings them back for both.
  { name: "list", title: "keys of one list of all, in pages", callsPerObject: 1 },
  { name: "get", title: "gets after that", callsPerObject: 0.25 },
  { name: "page", title: "pages of 500 after that", callsPerObject: 0.001 },
] as const;

export interface Phase {
  readonly name: (typeof PHASES)[number]["name"];
  readonly objects: number;
  readonly calls: number;
  /** The history of this many seconds is kept; all of it if there are none. */
  readonly compactionSeconds?: number;
}

export interface PhaseFigures {
  readonly perSecond: number;
  readonly p99Ms: number;
  readonly longestMs: number;
  /** By the leader, for a call. */
  readonly writtenKb: number;
}

export interface ObjectFigures {
  readonly name: string;
  /** In the order of `PHASES`. */
  readonly phases: readonly PhaseFigures[];
  readonly peakMib: number;
  readonly restartSeconds: number;
}

/** Needs Go, for etcd's client. */
export async function runPhase(
  { endpoint, pid }: SubjectMember,
  phase: Phase,
): Promise<PhaseFigures> {
  const args = ["run", "./objects", JSON.stringify({ ...phase, endpoint })];
  const before = writtenBytes(pid);
  const { stdout } = await promisify(execFile)("go", args, { cwd: GO_MODULE });
  const writtenKb = (writtenBytes(pid) - before) / phase.calls / 1000;
  return { ...(JSON.parse(stdout) as Omit<PhaseFigures, "writtenKb">), writtenKb };
}

/** The seconds from a member's SIGKILL until it acknowledges a put. */
export async function timeRestart(subject: Subject, member: SubjectMember): Promise<number> {
  await subject.kill(member);
  const killedAtMs = performance.now();
  await subject.restartKilled();
  await waitForPut(member.endpoint);
  return (performance.now() - killedAtMs) / 1000;
}

/** Writes, updates, gets and lists objects as large as pods. */
export async function measureObjects(subject: Subject, objects: number): Promise<ObjectFigures> {
  const leader = await subject.leader();
  const phases: PhaseFigures[] = [];
  for (const { name, callsPerObject } of PHASES) {
    const calls = Math.ceil(objects * callsPerObject);
    const compactionSeconds = name === "update" ? COMPACTION_SECONDS : 0;
    phases.push(await runPhase(leader, { name, objects, calls, compactionSeconds }));
  }
  const peakMib = memoryMib(leader.pid)?.peak ?? Number.NaN;
  const restartSeconds = await timeRestart(subject, leader);
  return { name: subject.name, phases, peakMib, restartSeconds };
}

export function formatObjects(subjects: readonly ObjectFigures[], count: number): string {
  const figures = PHASES.flatMap(({ name, title }, at): Figure<ObjectFigures>[] => {
    const figure = (what: string, field: keyof PhaseFigures): Figure<ObjectFigures> => ({
      what,
      of: ({ phases }) => phases[at]?.[field] ?? Number.NaN,
      digits: 0,
    });
    const isWrite = name === "fill" || name === "update";
    return [
      figure(`${title}, a second`, "perSecond"),
      figure("  p99, ms", "p99Ms"),
      ...(isWrite
        ? [figure("  longest, ms", "longestMs"), figure("  written for each, kB", "writtenKb")]
        : []),
    ];
  });
  return formatFigures(`${count} objects of 10 to 20 kB`, {
    subjects,
    figures: [
      ...figures,
      { what: "most memory of the leader, MiB", of: ({ peakMib }) => peakMib, digits: 0 },
      { what: "from SIGKILL to a put, s", of: ({ restartSeconds }) => restartSeconds, digits: 1 },
    ],
  });
}
