import type { CopiedChange } from "../model/keyspaces.ts";
import { toByteString } from "../state-machine/bytes.ts";
import type { Source, SourceWatch, WatchNews } from "./ports.ts";

/** The source can no longer tell what has changed, so all keys must be compared. */
export class HistoryLost extends Error {}

/** The changes of the revisions after `from` and up to `through`, in the order of the revisions. */
export interface ChangeBatch {
  readonly changes: Iterable<CopiedChange>;
  readonly from: number;
  readonly through: number;
}

/** Reads the source's changes after a revision, and checks that none is missing. */
export class ChangeFeed implements Disposable {
  readonly #source: Source;
  readonly #watch: SourceWatch;
  #position: number;

  constructor(source: Source, position: number) {
    this.#source = source;
    this.#position = position;
    this.#watch = source.watch(position + 1);
  }

  /** The last revision whose changes have been handed over. */
  get position(): number {
    return this.#position;
  }

  /** Must be called before long work, during which the source may compact the position. */
  async open(): Promise<void> {
    await this.#watch.open();
  }

  /**
   * Hands over all changes up to the revision `goal`, and possibly some later ones.
   *
   * @throws HistoryLost
   */
  async readUpTo(goal: number, take: (batch: ChangeBatch) => Promise<void>): Promise<void> {
    while (this.#position < goal) {
      const from = this.#position;
      const news = await this.#watch.next();
      if (news.kind === "lost") {
        throw new HistoryLost(news.why);
      }
      if (this.#source.isConsecutive && skipsRevision(news, from)) {
        throw new HistoryLost(`its watch has skipped a revision after ${from}`);
      }
      const through = Math.max(from, news.through);
      await take({ changes: lastOfEachKey(news.changes), from, through });
      this.#position = through;
    }
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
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
