import { FreedBytes } from "../../state-machine/kv/counting/freed-bytes.ts";
import { HistoryWindow } from "../../state-machine/kv/history-window.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { HistoryTimes } from "./history-times.ts";
import type { ReaderWait } from "./reader-wait.ts";

/** A kube-apiserver keeps this much history, so its clients are used to it. */
const KEPT = { maxAgeSeconds: 300, maxRevisions: 0 };
/** The history is only cut if that frees this share of a volume's margin. */
const MARGIN_SHARE_MIN = 1 / 8;
const COUNT_PAUSE_MS = 5;

export interface SpaceCutDependencies {
  readonly machine: Pick<KvStateMachine, "readRows">;
  readonly volumes: Pick<ReaderWait, "lowVolume">;
  /** The ages for the compaction by age would not do: they are too coarse, or missing. */
  readonly times?: Pick<HistoryTimes, "read" | "keep"> | undefined;
  readonly clock: Pick<Clock, "after">;
  readonly logger: Pick<Logger, "debug" | "warn">;
}

export interface SpaceLook {
  readonly atMs: number;
  readonly revision: number;
  readonly compacted: number;
  /** The highest revision that may be compacted for space. It is 0 unless this member leads. */
  readonly limit: number;
  /** False while automatic compaction is off, so that no ages need to be stored. */
  readonly isAutomatic: boolean;
}

/** Decides when the history is compacted beyond its limits, because a volume is getting full. */
export class SpaceCut implements Disposable {
  readonly #dependencies: SpaceCutDependencies;
  readonly #window: HistoryWindow;
  #freed = new FreedBytes(0);
  #counting: Disposable | null = null;
  #target = 0;
  #count = 0;

  constructor(dependencies: SpaceCutDependencies) {
    this.#dependencies = dependencies;
    this.#window = new HistoryWindow(dependencies.times?.read());
  }

  [Symbol.dispose](): void {
    this.#counting?.[Symbol.dispose]();
  }

  /** How often this member has begun to cut the history. */
  get count(): number {
    return this.#count;
  }

  /** Returns the revision up to which the history must go, or 0. Call it about every second. */
  look(look: SpaceLook): number {
    const { volumes, times, logger } = this.#dependencies;
    const { compacted, limit } = look;
    const through = Math.min(this.#window.look(look, KEPT), limit);
    if (look.isAutomatic) {
      void times?.keep(this.#window.marks);
    }
    const volume = volumes.lowVolume;
    if (volume === undefined || through <= compacted) {
      this.#target = 0;
    } else if (this.#target <= compacted) {
      if (this.#freed.compacted !== compacted) {
        this.#freed = new FreedBytes(compacted);
      }
      const wantedBytes = volume.marginBytes * MARGIN_SHARE_MIN;
      if (this.#freed.bytes >= wantedBytes) {
        this.#target = through;
        this.#count += 1;
        logger.warn("the history is compacted early, because a volume is getting full", {
          revision: through,
          freeBytes: volume.freeBytes,
        });
      } else {
        this.#countSoon(through, wantedBytes);
      }
    }
    return Math.min(this.#target, through);
  }

  #countSoon(through: number, wantedBytes: number): void {
    const { machine, clock, logger } = this.#dependencies;
    if (this.#freed.hasReached(through) || this.#freed.bytes >= wantedBytes) {
      return;
    }
    this.#counting ??= clock.after(COUNT_PAUSE_MS, () => {
      this.#counting = null;
      try {
        machine.readRows(({ past }) => this.#freed.countNext(past().view, through));
        this.#countSoon(through, wantedBytes);
      } catch (err) {
        // A snapshot may be replacing the store. The next look tries again.
        logger.debug("the size of the history cannot be counted", { err });
      }
    });
  }
}
