import type { CopiedChange } from "../model/keyspaces.ts";
import { differences, keyText } from "./differences.ts";
import type { Follower } from "./follower.ts";
import { stopAtFork } from "./forks.ts";
import type { Run } from "./run.ts";
import { SourceReader } from "./source-reads.ts";

/** The mirror catches up after comparing for this long. That wastes a page that was read ahead. */
const SLICE_MS = 10_000;

/**
 * Compares all records of the source with their copies, one range of keys after the other. The
 * follower catches up between two ranges, so the copy stays current, and the comparison may take
 * longer than the source keeps its history. A difference stops the mirror for good.
 *
 * @throws HistoryLost or MirrorProblem
 */
export async function verifyCopy(
  run: Run,
  follower: Follower,
  { isExact }: { readonly isExact: boolean },
): Promise<void> {
  const reader = new SourceReader(run, "compared");
  const isSourceWhole = (): boolean => reader.isDone;
  for (;;) {
    const revision = follower.position;
    const lists = { target: run.target.pages(0, reader.after), source: slice(revision) };
    for await (const [first] of differences(lists, { isExact, isSourceWhole })) {
      await stopAtFork(run, `its key ${keyText(first.key)} differs at revision ${revision}`);
    }
    if (reader.isDone) {
      return;
    }
    await follower.catchUp();
  }

  async function* slice(revision: number): AsyncGenerator<readonly CopiedChange[], void, void> {
    const startedMs = run.clock.now();
    for await (const page of reader.pagesUntilCompacted(revision)) {
      yield page;
      if (Math.abs(run.clock.now() - startedMs) >= SLICE_MS) {
        return;
      }
    }
  }
}
