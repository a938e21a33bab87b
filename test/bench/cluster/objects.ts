import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { type Figure, formatFigures } from "./figures.ts";
import { GO_MODULE } from "./generators.ts";
import { memoryMib, writtenBytes } from "./process-usage.ts";
import { median } from "./statistics.ts";
import { type Subject, type SubjectMember, waitForPut } from "./subject.ts";

const COMPACTION_SECONDS = 20;

interface Row {
  readonly name: Phase["name"];
  readonly title: string;
  readonly callsPerObject: number;
}

const FIRST_PHASES: readonly Row[] = [
  { name: "fill", title: "fill", callsPerObject: 1 },
  { name: "update", title: "compare-and-puts, with compactions", callsPerObject: 0.75 },
  { name: "get", title: "gets", callsPerObject: 0.25 },
  { name: "page", title: "pages of 500", callsPerObject: 0.001 },
];

/** A machine may evict files that nobody has read for a while. The list brings them back. */
const REPEATED_PHASES: readonly Row[] = [
  { name: "list", title: "keys of one list of all, in pages", callsPerObject: 1 },
  { name: "get", title: "gets after that", callsPerObject: 0.25 },
  { name: "page", title: "pages of 500 after that", callsPerObject: 0.001 },
];
const ROUNDS = 3;

const PHASES: readonly Row[] = [...FIRST_PHASES, ...REPEATED_PHASES];

export interface Phase {
  readonly name: "fill" | "update" | "get" | "page" | "list";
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
  /** For each round, the figures of `REPEATED_PHASES`. */
  readonly rounds: readonly (readonly PhaseFigures[])[];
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

/** Writes, updates, gets and lists objects as large as pods. Then the subjects read alternately. */
export async function measureObjects(
  subjects: readonly Subject[],
  objects: number,
): Promise<readonly ObjectFigures[]> {
  const runs = [];
  for (const subject of subjects) {
    const leader = await subject.leader();
    const first = await runPhases(leader, FIRST_PHASES, objects);
    const rounds: (readonly PhaseFigures[])[] = [];
    runs.push({ subject, leader, first, rounds });
  }
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const { leader, rounds } of runs) {
      rounds.push(await runPhases(leader, REPEATED_PHASES, objects));
    }
  }
  const figures: ObjectFigures[] = [];
  for (const { subject, leader, first, rounds } of runs) {
    const repeated = REPEATED_PHASES.map((_, at) =>
      mediansOf(rounds.flatMap((round) => round[at] ?? [])),
    );
    const peakMib = memoryMib(leader.pid)?.peak ?? Number.NaN;
    const restartSeconds = await timeRestart(subject, leader);
    figures.push({
      name: subject.name,
      phases: [...first, ...repeated],
      rounds,
      peakMib,
      restartSeconds,
    });
  }
  return figures;
}

async function runPhases(
  member: SubjectMember,
  phases: readonly Row[],
  objects: number,
): Promise<readonly PhaseFigures[]> {
  const figures: PhaseFigures[] = [];
  for (const { name, callsPerObject } of phases) {
    const calls = Math.ceil(objects * callsPerObject);
    const compactionSeconds = name === "update" ? COMPACTION_SECONDS : 0;
    figures.push(await runPhase(member, { name, objects, calls, compactionSeconds }));
  }
  return figures;
}

function mediansOf(rounds: readonly PhaseFigures[]): PhaseFigures {
  const of = (field: keyof PhaseFigures): number => median(rounds.map((round) => round[field]));
  return {
    perSecond: of("perSecond"),
    p99Ms: of("p99Ms"),
    longestMs: of("longestMs"),
    writtenKb: of("writtenKb"),
  };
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
  const table = formatFigures(`${count} objects of 10 to 20 kB`, {
    subjects,
    figures: [
      ...figures,
      { what: "most memory of the leader, MiB", of: ({ peakMib }) => peakMib, digits: 0 },
      { what: "from SIGKILL to a put, s", of: ({ restartSeconds }) => restartSeconds, digits: 1 },
    ],
  });
  return [table, ...rangeLines(subjects)].join("\n");
}

/** Says how much the ratio of the first two subjects varied between the rounds. */
function rangeLines([first, second]: readonly ObjectFigures[]): readonly string[] {
  if (first === undefined || second === undefined) {
    return [];
  }
  return REPEATED_PHASES.map(({ title }, at) => {
    const rate = ({ rounds }: ObjectFigures, round: number): number =>
      rounds[round]?.[at]?.perSecond ?? Number.NaN;
    const ratios = first.rounds.map((_, round) => rate(first, round) / rate(second, round));
    return `${title}: ratios from ${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  });
}
