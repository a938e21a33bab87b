import { getHeapStatistics } from "node:v8";
import type { QueryWatch } from "../../state-machine/row-inspection.ts";
import { waitForInterruption } from "../../state-machine/rows/interruptible.ts";
import { oldHeapBytes } from "../../state-machine/rows/query-memory.ts";
import { MIB } from "../../utils/byte-units.ts";
import { collectGarbage } from "../memory/collect-garbage.ts";
import type { WatchdogMemory } from "./watchdog-memory.ts";

/** A query is held once less than this is free. V8 moves up to 16 MiB to the old space at once. */
const FREE = { bytesMin: 28 * MIB, share: 0.2 };
/** An idle member uses half of this, so a member below 256 MiB is left less free memory. */
const USED_MIN: number = 40 * MIB;
/** Garbage is collected only this far beyond that point, so that not every check collects. */
const GARBAGE_BYTES: number = 4 * MIB;
/** The timer of `node:vm` counts whole milliseconds, so it may fire a little early. */
const LEFT_MS_MIN = 5;

/**
 * Keeps a query or a trial run that allocates without end from crashing the member, whose client
 * would then retry it at the next. The watchdog has `check` called in the middle of a slow query,
 * and the query is held there until its time limit.
 *
 * The inspector swallows an interruption that comes during its call. So the watchdog sends a second
 * one behind a check that is held, and after a check that has been interrupted. Only `node:vm` can
 * catch that interruption, and only once its own time limit has passed. So a held check waits for
 * that limit, and a query does not return once the second interruption is on its way.
 */
export class HeapGuard implements QueryWatch {
  readonly #memory: WatchdogMemory;
  #hasHeld = false;
  /** The memory of buffers at the first check of this query. They lie outside the heap. */
  #externalBytes: number | null = null;

  constructor({ memory }: { readonly memory: WatchdogMemory }) {
    this.#memory = memory;
  }

  begin(): void {
    this.#hasHeld = false;
    this.#externalBytes = null;
    this.#memory.toggleQueries();
  }

  next(name: string, interruptedInMs: number): void {
    this.#memory.setQuery(name, interruptedInMs);
  }

  settle(): void {
    const memory = this.#memory;
    memory.setQuery("", Infinity);
    const isOver = memory.moveCheck("asked", "idle") || memory.moveCheck("held", "idle");
    if (!isOver && memory.checkState() === "ending") {
      waitForInterruption();
    }
  }

  end(): boolean {
    this.#memory.toggleQueries();
    for (const state of ["asked", "held", "ending"] as const) {
      this.#memory.moveCheck(state, "idle");
    }
    return this.#hasHeld;
  }

  check(): void {
    const leftMs = this.#memory.runningQuery()?.interruptedInMs ?? Infinity;
    // Nothing would end the wait of a check that comes between two queries, or after the limit.
    if (leftMs < LEFT_MS_MIN || leftMs === Infinity || this.#excessBytes() <= GARBAGE_BYTES) {
      return;
    }
    collectGarbage();
    if (this.#excessBytes() > 0 && this.#memory.moveCheck("asked", "held")) {
      this.#hasHeld = true;
      waitForInterruption();
    }
  }

  #excessBytes(): number {
    const { used_heap_size: used, external_memory: external } = getHeapStatistics();
    const oldBytes = oldHeapBytes();
    const usedMax = Math.max(oldBytes - Math.max(FREE.bytesMin, FREE.share * oldBytes), USED_MIN);
    this.#externalBytes ??= external;
    return used + Math.max(0, external - this.#externalBytes) - usedMax;
  }
}
