import { type Operation, OPERATIONS } from "./calls.ts";
import { memoryMib } from "./process-usage.ts";
import type { Measurement, Row } from "./rounds.ts";
import { median, quantile } from "./statistics.ts";
import type { Subject } from "./subject.ts";
import { formatTable } from "./table.ts";

export interface MemoryFigure {
  readonly name: string;
  readonly now: number;
  readonly peak: number;
}

/** The leader first. Empty where the machine does not tell. */
export async function readMemory(subject: Subject): Promise<readonly MemoryFigure[]> {
  const leader = await subject.leader();
  const members = subject
    .members()
    .toSorted((left, right) => Number(right.pid === leader.pid) - Number(left.pid === leader.pid));
  return members.flatMap(({ pid }) => {
    const found = memoryMib(pid);
    return found === null
      ? []
      : [{ name: `${subject.name}${pid === leader.pid ? ", leader" : ""}`, ...found }];
  });
}

interface SideFigures {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failures: number;
  readonly memberCpuUs: readonly number[];
  readonly leaderMib: number;
  readonly writtenKb: number;
  readonly clientCpuShare: number;
}

/** Medians over the rounds; the failures of all. */
export function summarize(measurements: readonly Measurement[]): SideFigures {
  const of = (pick: (found: Measurement) => number): number => median(measurements.map(pick));
  return {
    perSecond: of(({ perSecond }) => perSecond),
    p50Ms: of(({ p50Ms }) => p50Ms),
    p99Ms: of(({ p99Ms }) => p99Ms),
    failures: measurements.reduce((sum, { failures }) => sum + failures, 0),
    memberCpuUs: (measurements[0]?.memberCpuUs ?? []).map((_, member) =>
      of(({ memberCpuUs }) => memberCpuUs[member] ?? Number.NaN),
    ),
    leaderMib: of(({ leaderMib }) => leaderMib),
    writtenKb: of(({ writtenKb }) => writtenKb),
    clientCpuShare: of(({ clientCpuShare }) => clientCpuShare),
  };
}

/** Of the first subject to the second one; NaN where there is no second one. */
export interface Ratios {
  /** Above 1 the first one is better; of the others, below 1. */
  readonly perSecond: number;
  /** The lowest and the highest ratio of the rates within one round. */
  readonly perSecondRange: readonly [number, number];
  readonly p50: number;
  readonly p99: number;
  /** Of all members together, for a request. */
  readonly cpu: number;
  readonly memory: number;
}

/** Divides the medians of the two sides, so that each ratio follows from the printed figures. */
export function ratiosOf({ measurements }: Pick<Row, "measurements">): Ratios {
  const [ours = [], theirs = []] = measurements;
  const of = (pick: (found: Measurement) => number): number => {
    const ratio = median(ours.map(pick)) / median(theirs.map(pick));
    return Number.isFinite(ratio) ? ratio : Number.NaN;
  };
  const ofRounds = ours
    .map(({ perSecond }, round) => perSecond / (theirs[round]?.perSecond ?? Number.NaN))
    .filter((ratio) => Number.isFinite(ratio));
  return {
    perSecond: of(({ perSecond }) => perSecond),
    perSecondRange: [quantile(ofRounds, 0), quantile(ofRounds, 1)],
    p50: of(({ p50Ms }) => p50Ms),
    p99: of(({ p99Ms }) => p99Ms),
    cpu: of(({ memberCpuUs }) => memberCpuUs.reduce((sum, us) => sum + us, 0)),
    memory: of(({ leaderMib }) => leaderMib),
  };
}

const SIDE_HEAD = ["a second", "p50 ms", "p99 ms", "CPU us a call", "kB", "MiB", "load"] as const;
const RATIO_HEAD = ["a second", "from", "to", "p50", "p99", "CPU", "memory"] as const;

/** What the columns mean. */
export const LEGEND: string = [
  "CPU us a call: of the leader, then of the others. MiB: of the leader after the load.",
  "kB: what the leader writes to files for a call.",
  "load: CPU of the load generator, 100 % is one core.",
  "ratios: the first median to the second, and the range of the rounds' ratios of rates; more a second is better, less of the others.",
].join("\n");

/** The figures of one kind of operation: a line for each generator and number of clients. */
export function formatRows(
  operation: Operation,
  { rows, names }: { readonly rows: readonly Row[]; readonly names: readonly string[] },
): string {
  const chosen = rows.filter((row) => row.operation === operation);
  const head = ["client", "clients", ...names.flatMap(() => SIDE_HEAD)];
  const owners = ["", "", ...names.flatMap((name) => [name, ...SIDE_HEAD.slice(1).map(() => "")])];
  const lines = chosen.map(({ generator, clients, measurements }) => [
    generator.name,
    String(clients),
    ...measurements.flatMap((found) => sideCells(summarize(found))),
  ]);
  return [
    `${operation}: ${OPERATIONS[operation].title}`,
    formatTable([owners, head, ...lines]),
  ].join("\n");
}

/** All ratios, one line for each kind of load. */
export function formatRatios(rows: readonly Row[]): string {
  const lines = rows.map((row) => {
    const { perSecond, perSecondRange, p50, p99, cpu, memory } = ratiosOf(row);
    const ratios = [perSecond, ...perSecondRange, p50, p99, cpu, memory].map((ratio) =>
      digits(ratio, 2),
    );
    return [row.operation, row.generator.name, String(row.clients), ...ratios];
  });
  return formatTable([["ratio", "client", "clients", ...RATIO_HEAD], ...lines]);
}

function sideCells(figures: SideFigures): readonly string[] {
  const { perSecond, p50Ms, p99Ms, memberCpuUs, writtenKb, leaderMib, clientCpuShare } = figures;
  return [
    digits(perSecond, 0),
    digits(p50Ms, 2),
    digits(p99Ms, 2),
    memberCpuUs.map((us) => digits(us, 0)).join("+"),
    digits(writtenKb, 1),
    digits(leaderMib, 0),
    `${digits(clientCpuShare * 100, 0)}%`,
  ];
}

/** `-` for what was not measured. */
function digits(value: number, count: number): string {
  return Number.isNaN(value) ? "-" : value.toFixed(count);
}
