/** Our members with the manual's limits, our members without limits, and etcd. */
export const VARIANTS = ["limits", "no-limits", "etcd"] as const;
export type Variant = (typeof VARIANTS)[number];

export const MEASURES = ["put", "get", "list", "event"] as const;
export type Measure = (typeof MEASURES)[number];

const SLOWDOWN_MAX = 3;
const TARGET_MS_MIN = 100;

/** What the quiet tenant has seen during one measurement. */
export interface QuietFigures {
  /** A p99 is null if there was nothing to measure, such as events when all puts failed. */
  readonly p99Ms: Readonly<Record<Measure, number | null>>;
  readonly errors: number;
  readonly firstError: string | null;
  readonly staleReads: number;
}

export interface RowFigures {
  readonly alone: QuietFigures;
  readonly beside: QuietFigures;
  /** How far the Raft term has risen. */
  readonly elections: number;
  /** Null if the busy tenant reads nothing, and so cannot make progress. */
  readonly busyPerSecond: number | null;
  readonly busyFailures: number;
}

/** Returns the time that a p99 beside the load must stay below. */
export function targetMs(aloneMs: number): number {
  return Math.max(SLOWDOWN_MAX * aloneMs, TARGET_MS_MIN);
}

/** Returns every reason why a row misses the target. The list is empty if the row meets it. */
export function missesOf({ alone, beside, elections, busyPerSecond }: RowFigures): string[] {
  const slow = MEASURES.flatMap((measure) => {
    const [aloneMs, besideMs] = [alone.p99Ms[measure], beside.p99Ms[measure]];
    if (aloneMs === null || besideMs === null) {
      return [`no ${measure} was measured`];
    }
    const target = targetMs(aloneMs);
    return besideMs < target
      ? []
      : [`${measure} p99 ${besideMs.toFixed(0)} ms, target ${target.toFixed(0)} ms`];
  });
  const staleReads = alone.staleReads + beside.staleReads;
  return [
    ...(staleReads > 0 ? [`reads that were not linearizable: ${staleReads}`] : []),
    ...(elections > 0 ? [`elections: ${elections}`] : []),
    ...(alone.errors > 0 ? [`errors without load: ${alone.errors} (${alone.firstError})`] : []),
    ...(beside.errors > 0 ? [`errors: ${beside.errors} (${beside.firstError})`] : []),
    ...slow,
    ...(busyPerSecond === 0 ? ["the busy tenant made no progress"] : []),
  ];
}

/**
 * Checks the reads of one key that is only ever put. Revisions order the puts, so a read is
 * linearizable only if it returns at least the highest revision of any put or read that had
 * completed when it began.
 */
export class ReadOrder {
  #completed = 0;
  #staleReads = 0;

  get staleReads(): number {
    return this.#staleReads;
  }

  notePut(revision: number): void {
    this.#completed = Math.max(this.#completed, revision);
  }

  /** `read` returns the revision at which the key was last changed, or 0 if it is missing. */
  async check(read: () => Promise<number>): Promise<void> {
    const floor = this.#completed;
    const revision = await read();
    this.#staleReads += revision < floor ? 1 : 0;
    this.#completed = Math.max(this.#completed, revision);
  }
}
