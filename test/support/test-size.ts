/** Whether tests run with all their seeds and at their full sizes, as in `.ci/run --full`. */
export const isFullRun: boolean = process.env["RAFT_FULL"] === "1";

/** Picks the number of seeds, or any other size of a test, that belongs to this run. */
export function sized<T>({ short, full }: { readonly short: T; readonly full: T }): T {
  return isFullRun ? full : short;
}
