import type { CopiedChange } from "../model/keyspaces.ts";
import { ChangeFeed, HistoryLost } from "./change-feed.ts";
import { hasReason } from "./problems.ts";
import type { Run } from "./run.ts";
import { sourceRevision } from "./source-reads.ts";

/** How often the changes are collected. The source's history must be longer than this. */
const COLLECT_MS = 1000;

type Keep = (changes: readonly CopiedChange[]) => Promise<void>;

/**
 * Collects what the source's clients write while all keys are being copied. That may take longer
 * than the source keeps its history, so these changes cannot be left for later.
 */
export class Backlog implements Disposable {
  /** All writes that the source acknowledged before this time have been collected. */
  caughtUpAtMs: number;
  readonly #run: Run;
  #feed: ChangeFeed;
  #isLost = false;
  #triedAtMs: number;

  constructor(run: Run, start: { readonly revision: number; readonly atMs: number }) {
    this.#run = run;
    this.#feed = new ChangeFeed(run.source, start.revision);
    this.caughtUpAtMs = start.atMs;
    this.#triedAtMs = start.atMs;
  }

  /** The last revision whose changes have been collected. */
  get position(): number {
    return this.#feed.position;
  }

  get feed(): ChangeFeed {
    return this.#feed;
  }

  async collectIfDue(keep: Keep): Promise<void> {
    if (Math.abs(this.#run.clock.now() - this.#triedAtMs) >= COLLECT_MS) {
      await this.collect(keep);
    }
  }

  /**
   * Passes the new changes to `keep`. If the watch fails, the position stays behind, and the copy
   * goes on for as long as it can do without later revisions.
   */
  async collect(keep: Keep): Promise<void> {
    if (this.#isLost) {
      return;
    }
    const { clock, source } = this.#run;
    const atMs = clock.now();
    const goal = await sourceRevision(this.#run);
    try {
      await this.#feed.readUpTo(goal, ({ changes }) => keep([...changes]));
      this.caughtUpAtMs = atMs;
    } catch (error) {
      if (!(error instanceof HistoryLost || hasReason(error, "SourceUnreachable"))) {
        throw error;
      }
      // An election ends the watch. The next attempt starts another at the same position.
      this.#isLost = error instanceof HistoryLost;
      this.#feed[Symbol.dispose]();
      this.#feed = new ChangeFeed(source, this.position);
    }
    this.#triedAtMs = clock.now();
  }

  [Symbol.dispose](): void {
    this.#feed[Symbol.dispose]();
  }
}
