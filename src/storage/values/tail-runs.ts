import type { ValuePlace } from "./value-place.ts";

/** The last bytes of a row. */
export interface Tail {
  readonly place: ValuePlace;
  /** As long as the place. */
  readonly target: Uint8Array;
}

/** Tails that follow each other in one file, so that a single system call can read them. */
export type TailRun = readonly [Tail, ...Tail[]];

/** A value file has the rest of each log entry, such as its key, between two tails. */
export const RUN_GAP_BYTES_MAX = 4096;
/** From this size on, one read by another thread costs less than single reads by this one. */
const RUN_BYTES_MIN: number = 256 * 1024;
/** A system call takes at most 1,024 buffers, and each tail may need another one for its gap. */
const RUN_TAILS_MAX = 512;

/** Returns a run for each scattered tail, followed by the long runs of several tails. */
export function runsOf(tails: readonly Tail[]): readonly TailRun[] {
  const all: [Tail, ...Tail[]][] = [];
  for (const tail of tails) {
    const run = all.at(-1);
    if (run !== undefined && run.length < RUN_TAILS_MAX && follows(tail.place, run)) {
      run.push(tail);
    } else {
      all.push([tail]);
    }
  }
  const isLong = (run: TailRun): boolean =>
    run.length > 1 && endOf(run) - run[0].place.offset >= RUN_BYTES_MIN;
  const scattered = all.flatMap((run) => (isLong(run) ? [] : run.map((tail): TailRun => [tail])));
  return [...scattered, ...all.filter(isLong)];
}

/** The offset after the last tail. */
function endOf(run: TailRun): number {
  const { offset, length } = (run.at(-1) ?? run[0]).place;
  return offset + length;
}

function follows({ file, offset }: ValuePlace, run: TailRun): boolean {
  const gapBytes = offset - endOf(run);
  return file === run[0].place.file && gapBytes >= 0 && gapBytes <= RUN_GAP_BYTES_MAX;
}
