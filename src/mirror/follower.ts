import { ChangeCopier } from "./change-copier.ts";
import type { ChangeFeed } from "./change-feed.ts";
import type { LeaseCopies } from "./lease-copies.ts";
import type { Run } from "./run.ts";
import { sourceRevision } from "./source-reads.ts";

/** Copies the source's changes from the target's position on. */
export class Follower {
  readonly #run: Run;
  readonly #feed: ChangeFeed;
  readonly #copier: ChangeCopier;

  /** The feed must be at the target's position. */
  constructor(run: Run, feed: ChangeFeed) {
    this.#run = run;
    this.#feed = feed;
    this.#copier = new ChangeCopier(run);
  }

  get position(): number {
    return this.#feed.position;
  }

  get leases(): LeaseCopies {
    return this.#copier.leases;
  }

  /** The number of puts that this follower has copied. */
  get puts(): number {
    return this.#copier.puts;
  }

  /**
   * Copies every write that the source acknowledged before this call.
   *
   * @throws HistoryLost
   */
  async catchUp(): Promise<void> {
    const { clock, log } = this.#run;
    const caughtUpAtMs = clock.now();
    const goal = await sourceRevision(this.#run);
    await this.#feed.readUpTo(goal, (batch) => this.#copier.copy(batch));
    log.update({ caughtUpAtMs });
  }
}
