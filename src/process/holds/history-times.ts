import type { RevisionMark } from "../../state-machine/kv/history-window.ts";
import type { Clock } from "../../utils/clock.ts";
import { integerAt } from "../../utils/json.ts";
import type { Logger } from "../../utils/logger.ts";
import { readAged, type SideFile, writeAged } from "./side-file.ts";

const WRITE_EVERY_MS = 60_000;

export interface HistoryTimesDependencies {
  readonly clock: Pick<Clock, "now">;
  readonly wallMs: () => number;
  readonly logger: Pick<Logger, "warn">;
}

/**
 * Keeps the ages of the revisions on the volume, so that a restart does not postpone a compaction.
 * Without the file, the history is only compacted later.
 */
export class HistoryTimes {
  readonly #file: SideFile;
  readonly #dependencies: HistoryTimesDependencies;
  #written = { revision: 0, atMs: -Infinity };
  #writing: Promise<void> | null = null;
  #hasFailed = false;

  constructor(
    place: Omit<SideFile, "name">,
    dependencies: HistoryTimesDependencies,
    name: SideFile["name"] = "times",
  ) {
    this.#file = { ...place, name };
    this.#dependencies = dependencies;
  }

  read(): RevisionMark[] {
    const { clock, wallMs, logger } = this.#dependencies;
    try {
      return readAged(this.#file, wallMs()).map(({ item, ageMs }) => ({
        revision: integerAt(item, "revision") ?? 0,
        atMs: clock.now() - ageMs,
      }));
    } catch (err) {
      logger.warn("the stored ages of the revisions cannot be read", { err });
      return [];
    }
  }

  /** Stores the marks if there is a new one. It never rejects, and need not be awaited. */
  async keep(marks: readonly RevisionMark[]): Promise<void> {
    const revision = marks.at(-1)?.revision ?? 0;
    const atMs = this.#dependencies.clock.now();
    const isDue = revision > this.#written.revision && atMs - this.#written.atMs >= WRITE_EVERY_MS;
    if (isDue && this.#writing === null) {
      this.#written = { revision, atMs };
      this.#writing = this.#write(marks, atMs);
      await this.#writing;
      this.#writing = null;
    }
  }

  async #write(marks: readonly RevisionMark[], nowMs: number): Promise<void> {
    const { wallMs, logger } = this.#dependencies;
    const items = marks.map(({ revision, atMs }) => ({
      revision,
      ageMs: Math.floor(nowMs - atMs),
    }));
    try {
      await writeAged(this.#file, items, wallMs());
      this.#hasFailed = false;
    } catch (err) {
      if (!this.#hasFailed) {
        logger.warn("the ages of the revisions cannot be stored", { err });
      }
      this.#hasFailed = true;
    }
  }
}
