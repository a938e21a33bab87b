import { type CopiedChange, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { toByteString } from "../state-machine/bytes.ts";
import { entriesOf } from "./entries.ts";
import { LeaseCopies } from "./lease-copies.ts";
import type { SourceWatch, WatchNews } from "./ports.ts";
import type { Run } from "./run.ts";
import { sourceRevision, storedBytesOf } from "./source-reads.ts";
import { landmarkOf } from "./forks.ts";

/** The source can no longer tell what has changed, so all keys must be compared. */
export class HistoryLost extends Error {}

/** Copies the source's changes from the target's position on. */
export class Follower implements Disposable {
  readonly leases: LeaseCopies;
  /** The number of puts that this follower has copied. */
  puts = 0;
  readonly #run: Run;
  readonly #watch: SourceWatch;
  #position: number;

  constructor(run: Run, position: number) {
    this.#run = run;
    this.#position = position;
    this.#watch = run.source.watch(position + 1);
    this.leases = new LeaseCopies(run);
  }

  get position(): number {
    return this.#position;
  }

  /**
   * Copies every write that the source acknowledged before this call.
   *
   * @throws HistoryLost
   */
  async catchUp(): Promise<void> {
    const { clock, log, source } = this.#run;
    const caughtUpAtMs = clock.now();
    const goal = await sourceRevision(this.#run);
    while (this.#position < goal) {
      const news = await this.#watch.next();
      if (news.kind === "lost") {
        throw new HistoryLost(news.why);
      }
      if (source.isConsecutive && skipsRevision(news, this.#position)) {
        throw new HistoryLost(`its watch has skipped a revision after ${this.#position}`);
      }
      await this.#write(lastOfEachKey(news.changes));
      this.#position = Math.max(this.#position, news.through);
      log.update({ position: this.#position });
    }
    log.update({ caughtUpAtMs });
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }

  async #write(all: Iterable<CopiedChange>): Promise<void> {
    const { log, facts, observer } = this.#run;
    for (const { changes, part, completes } of entriesOf(all, facts.requestBytesMax)) {
      const through = facts.space === WHOLE_KEYSPACE ? (completes ?? 0) : 0;
      await log.write(
        { changes, part, through, leases: await this.leases.neededBy(changes) },
        completes === null
          ? { isComplete: part === "head" && log.note.isComplete }
          : { isComplete: true, position: completes, ...landmarkOf({ changes, part }) },
      );
      this.puts += changes.filter(({ record }) => record !== null).length;
      observer.copied(storedBytesOf(changes, facts));
    }
  }
}

function skipsRevision(
  { changes, through }: WatchNews & { kind: "changes" },
  position: number,
): boolean {
  return new Set(changes.map(({ revision }) => revision)).size < through - position;
}

/** A transaction may put a key and then delete it. Only the last change of each key is copied. */
function* lastOfEachKey(changes: readonly CopiedChange[]): Generator<CopiedChange, void, void> {
  const last = new Map<string, CopiedChange>();
  for (const [at, change] of changes.entries()) {
    last.set(toByteString(change.key), change);
    if (changes[at + 1]?.revision !== change.revision) {
      yield* last.values();
      last.clear();
    }
  }
}
