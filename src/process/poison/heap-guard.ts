import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { QueryWatch } from "../../state-machine/row-inspection.ts";
import { oldHeapBytes } from "../../state-machine/rows/query-memory.ts";
import { MIB } from "../../utils/byte-units.ts";
import type { WatchdogMemory } from "./watchdog-memory.ts";

/** A query is held once less than this is free. V8 moves up to 16 MiB to the old space at once. */
const FREE = { bytesMin: 28 * MIB, share: 0.2 };
/** An idle member uses half of this, so a member below 256 MiB is left less free memory. */
const USED_MIN: number = 40 * MIB;
/** Garbage is collected only this far beyond that point, so that not every check collects. */
const GARBAGE_BYTES: number = 4 * MIB;
/**
 * The inspector would swallow an interruption that came during its call, so the call ends first.
 */
const RELEASE_BEFORE_MS = 10;

/**
 * Keeps a query that allocates without end from crashing the member, whose client would then retry
 * it at the next. The watchdog has `check` called in the middle of a slow query. Nothing can end
 * the query from there, so it is held until its time limit does.
 */
export class HeapGuard implements QueryWatch {
  readonly #memory: WatchdogMemory;
  #collect: (() => void) | null = null;
  #hasHeld = false;

  constructor({ memory }: { readonly memory: WatchdogMemory }) {
    this.#memory = memory;
  }

  begin(): void {
    this.#hasHeld = false;
    this.#memory.toggleQueries();
  }

  next(name: string, interruptedInMs: number): void {
    this.#memory.setQuery(name, interruptedInMs);
  }

  end(): boolean {
    this.#memory.toggleQueries();
    return this.#hasHeld;
  }

  check(): void {
    const leftMs = (): number =>
      (this.#memory.runningQuery()?.interruptedInMs ?? 0) - RELEASE_BEFORE_MS;
    const oldBytes = oldHeapBytes();
    const usedMax = Math.max(oldBytes - Math.max(FREE.bytesMin, FREE.share * oldBytes), USED_MIN);
    const excess = (): number => getHeapStatistics().used_heap_size - usedMax;
    if (leftMs() > 0 && leftMs() < Infinity && excess() > GARBAGE_BYTES) {
      this.#collectGarbage();
      if (excess() > 0) {
        this.#hasHeld = true;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Math.max(0, leftMs()));
      }
    }
    this.#memory.setChecking(false);
  }

  #collectGarbage(): void {
    if (this.#collect === null) {
      setFlagsFromString("--expose-gc");
      this.#collect = runInNewContext("gc");
    }
    this.#collect?.();
  }
}
