import { fillingFor, type Operation, OPERATIONS } from "./calls.ts";
import { type Generator, type LoadResult, NODE_GENERATOR, runLoad } from "./generators.ts";
import { cpuSeconds, memoryMib, writtenBytes } from "./process-usage.ts";
import type { Subject } from "./subject.ts";

const WARMUP_SECONDS = 1;

/** Where clients go. */
export type Target = "leader" | "all";

/** One run of the load against one subject. */
export interface Measurement extends LoadResult {
  /** CPU time of each of the subject's processes for a request, the leader's first. */
  readonly memberCpuUs: readonly number[];
  /** What the leader has resident right after the load. */
  readonly leaderMib: number;
  /** What the leader has written to files, for a request. */
  readonly writtenKb: number;
  /**
   * Of the load generator, 1 for a whole core: near 1 it, and not the subject, may be what was
   * measured.
   */
  readonly clientCpuShare: number;
}

/** One kind of load. */
export interface Cell {
  readonly operation: Operation;
  readonly clients: number;
  readonly generator: Generator;
}

export interface RoundsOptions {
  readonly rounds: number;
  readonly seconds: number;
  readonly cells: readonly Cell[];
  readonly target: Target;
}

/** One kind of load, over all rounds. */
export interface Row extends Cell {
  /** In the subjects' order, one measurement a round. */
  readonly measurements: readonly (readonly Measurement[])[];
}

export function cellsOf(choice: {
  readonly operations: readonly Operation[];
  /** Null for those that each operation is usually measured with. */
  readonly clientCounts: readonly number[] | null;
  readonly generators: readonly Generator[];
}): readonly Cell[] {
  return choice.operations.flatMap((operation) => {
    const { isGoOnly, clientCounts } = OPERATIONS[operation];
    return choice.generators
      .filter(({ name }) => name === "go" || !isGoOnly)
      .flatMap((generator) =>
        (choice.clientCounts ?? clientCounts).map((clients) => ({ operation, clients, generator })),
      );
  });
}

function connectionsFor(clients: number): number {
  return Math.max(1, Math.floor(clients / 8));
}

/** Writes what the operation will read, overwrite or renew. */
export async function fill(subject: Subject, operation: Operation): Promise<void> {
  const leader = await subject.leader();
  const { failures } = await runLoad(NODE_GENERATOR, {
    work: fillingFor(OPERATIONS[operation]),
    endpoints: [leader.endpoint],
    clients: 1,
    connections: 1,
    seconds: 1,
    warmupSeconds: 0,
    run: 0,
  });
  if (failures > 0) {
    throw new Error(`${failures} calls to ${subject.name} failed before the measurement`);
  }
}

async function measure(
  subject: Subject,
  load: Cell & { readonly seconds: number; readonly target: Target; readonly run: number },
): Promise<Measurement> {
  const { operation, clients, seconds, run } = load;
  const leader = await subject.leader();
  const members = [leader, ...subject.members().filter(({ pid }) => pid !== leader.pid)];
  const before = members.map(({ pid }) => cpuSeconds(pid) ?? Number.NaN);
  const writtenBefore = writtenBytes(leader.pid);
  const work = OPERATIONS[operation];
  const measured = {
    work,
    endpoints: (load.target === "leader" ? [leader] : members).map(({ endpoint }) => endpoint),
    clients,
    connections: connectionsFor(clients),
    seconds,
    warmupSeconds: WARMUP_SECONDS,
    run,
  };
  const writing = {
    ...measured,
    work: { ...work, calls: ["put"] as const },
    clients: work.writers,
  };
  const [result, written] = await Promise.all([
    runLoad(load.generator, measured),
    work.writers === 0 ? null : runLoad(load.generator, writing),
  ]);
  const memberCpuUs = members.map(
    ({ pid }, at) =>
      (((cpuSeconds(pid) ?? Number.NaN) - (before[at] ?? Number.NaN)) / result.sent) * 1e6,
  );
  return {
    ...result,
    failures: result.failures + (written?.failures ?? 0),
    memberCpuUs,
    leaderMib: memoryMib(leader.pid)?.now ?? Number.NaN,
    writtenKb: (writtenBytes(leader.pid) - writtenBefore) / result.sent / 1000,
    clientCpuShare: result.clientCpuSeconds / (seconds + WARMUP_SECONDS),
  };
}

/** Every load on every subject, alternately: a noisy minute of the machine hits all of them. */
export async function runRounds(
  options: RoundsOptions,
  dependencies: {
    readonly subjects: readonly Subject[];
    readonly progress: (line: string) => void;
  },
): Promise<readonly Row[]> {
  const { rounds, seconds, cells, target } = options;
  const { subjects, progress } = dependencies;
  const rows = cells.map((cell) => ({
    ...cell,
    measurements: subjects.map((): Measurement[] => []),
  }));
  let run = 0;
  // Round 0 lets V8 compile the code of each load, and is not counted.
  for (let round = 0; round <= rounds; round += 1) {
    for (const { measurements, ...cell } of rows) {
      run += 1;
      const order = subjects.map((subject, at) => ({ subject, at }));
      for (const { subject, at } of round % 2 === 0 ? order : order.reverse()) {
        const found = await measure(subject, { ...cell, seconds, target, run });
        if (round > 0) {
          measurements[at]?.push(found);
        }
        const { clients, generator, operation } = cell;
        progress(
          `  round ${round}/${rounds}, ${String(clients).padStart(4)} clients in ${generator.name.padEnd(4)}, ${subject.name.padEnd(14)} ${found.perSecond.toFixed(0).padStart(6)} ${operation} a second`,
        );
      }
    }
  }
  return rows;
}
