import type { WatchStep } from "../../model/changes.ts";
import type { ChangeWatch } from "./change-source.ts";

/**
 * Reads a watch up to a given revision. The cluster's revision can jump, so a reader may learn that
 * it has all changes up to that revision only by receiving a later one, which is then kept.
 */
export class RevisionReader implements Disposable {
  readonly #watch: ChangeWatch;
  #ahead: WatchStep | null = null;

  constructor(watch: ChangeWatch) {
    this.#watch = watch;
  }

  /**
   * Returns the next step of the watch, with a revision of at most `last`.
   *
   * @throws SourceError
   */
  async nextUpTo(last: number): Promise<WatchStep> {
    const step = this.#ahead ?? (await this.#watch.next());
    const isAhead = step.kind === "revision" && step.revision > last;
    this.#ahead = isAhead ? step : null;
    return isAhead ? { kind: "revision", revision: last, changes: [] } : step;
  }

  /** @throws SourceError if the watch stream has broken. */
  check(): void {
    this.#watch.check();
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]();
  }
}
