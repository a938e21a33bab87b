import type { ValuePlace } from "./value-place.ts";

/**
 * The last bytes of a row's large value, which are to be read from a separate file into `target`.
 */
export interface Tail {
  readonly place: ValuePlace;
  /** The buffer that receives the bytes. Its length is `place.length`. */
  readonly target: Uint8Array;
}

/** Large values that follow each other in one file, so that a single system call can read them. */
export type TailRun = readonly [Tail, ...Tail[]];

/**
 * The largest distance between two large values in a file that are still read by one system call.
 * They are not directly adjacent, because the file has the rest of each log entry, such as its key,
 * between them.
 */
export const RUN_SKIP_BYTES_MAX = 4096;
/**
 * From this size on, reading adjacent large values by one call in the thread pool costs less than
 * reading them one by one in the main thread.
 */
const RUN_BYTES_MIN: number = 256 * 1024;
/**
 * The most large values that are read by one system call. It takes at most 1,024 buffers, and each
 * value may need a second one for the bytes that are skipped before it.
 */
const RUN_TAILS_MAX = 512;

/**
 * Groups the large values to be read from files into system calls. Scattered values come first,
 * each in a group of its own, followed by the long runs of adjacent values.
 */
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

/** Returns the file offset after the last of these adjacent values. */
function endOf(run: TailRun): number {
  const { offset, length } = (run.at(-1) ?? run[0]).place;
  return offset + length;
}

function follows({ file, offset }: ValuePlace, run: TailRun): boolean {
  const skippedBytes = offset - endOf(run);
  return file === run[0].place.file && skippedBytes >= 0 && skippedBytes <= RUN_SKIP_BYTES_MAX;
}
