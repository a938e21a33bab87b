import { getHeapStatistics } from "node:v8";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { QueryWatch } from "../../state-machine/row-inspection.ts";
import { waitForInterruption } from "../../state-machine/rows/interruptible.ts";
import { outsideCommand } from "../../state-machine/rows/lasting-globals.ts";
import { MIB } from "../../utils/byte-units.ts";
import { type HeapPlan, planHeap } from "../../utils/heap-plan.ts";
import type { Logger } from "../../utils/logger.ts";
import { collectGarbage } from "../memory/collect-garbage.ts";
import type { WatchdogMemory } from "./watchdog-memory.ts";

/** Garbage is collected only this far beyond the mark, so that not every check collects. */
const GARBAGE_BYTES: number = 4 * MIB;
/**
 * A member that is beyond the mark by itself lets a call hold this much. Each slow call would
 * otherwise stop it for a whole time limit, however little memory that call needs.
 */
const CRAMPED_CALL_BYTES: number = 4 * MIB;
/** The timer of `node:vm` counts whole milliseconds, so it may fire a little early. */
const LEFT_MS_MIN = 5;

export interface Heap {
  /** `external` is the memory of buffers, which lie outside the heap. */
  measure(): { readonly used: number; readonly external: number };
  collect(): void;
}

const V8_HEAP: Heap = {
  measure: () => {
    const { used_heap_size: used, external_memory: external } = getHeapStatistics();
    return { used, external };
  },
  collect: () => collectGarbage(),
};

export interface HeapGuardDependencies {
  readonly memory: WatchdogMemory;
  readonly logger: Logger;
  readonly heap?: Heap;
  readonly plan?: Pick<HeapPlan, "guardBytes" | "callBytes">;
}

/**
 * Keeps a query or a trial run that allocates without end from crashing the member, whose client
 * would then retry it at the next. The watchdog has `check` called in the middle of a slow query,
 * and the query is held there until its time limit. It is blamed only if it held more memory than
 * every call is promised. Otherwise the member is at fault.
 *
 * The inspector swallows an interruption that comes during its call. So the watchdog sends a second
 * one behind a check that is held, and after a check that has been interrupted. Only `node:vm` can
 * catch that interruption, and only once its own time limit has passed. So a held check waits for
 * that limit, and a query does not return once the second interruption is on its way.
 */
export class HeapGuard implements QueryWatch {
  readonly #memory: WatchdogMemory;
  readonly #logger: Logger;
  readonly #heap: Heap;
  readonly #plan: Pick<HeapPlan, "guardBytes" | "callBytes">;
  /** The sizes at the first check of this query. */
  #first: ReturnType<Heap["measure"]> | null = null;
  /** The memory that was in use when this query was held, or null if it was not held. */
  #heldBytes: number | null = null;
  #isMemberAtFault = false;
  /** The member's own size when it was last at fault, until the heap is seen to be smaller. */
  #memberBytes = 0;

  constructor({ memory, logger, heap = V8_HEAP, plan = planHeap() }: HeapGuardDependencies) {
    this.#memory = memory;
    this.#logger = logger;
    this.#heap = heap;
    this.#plan = plan;
  }

  begin(): void {
    this.#first = null;
    this.#heldBytes = null;
    this.#isMemberAtFault = false;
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
    if (this.#heldBytes === null) {
      return false;
    }
    this.#heap.collect();
    const memberBytes = this.#heap.measure().used;
    // What a call has added to a variable of its module outlives it, but shows as growth.
    const callBytes = this.#heldBytes - Math.min(memberBytes, this.#first?.used ?? Infinity);
    if (callBytes >= this.#plan.callBytes) {
      return true;
    }
    this.#isMemberAtFault = true;
    this.#memberBytes = memberBytes;
    this.#logger.warn(
      "a call was interrupted because this member's own heap is nearly full: give it more memory, or let the state machine's module keep less in its variables",
      { memberBytes, callBytes },
    );
    return false;
  }

  whyNotFinished(): Error | null {
    return this.#isMemberAtFault
      ? new RpcError(
          RPC_CODE.UNAVAILABLE,
          "this member has too little free memory for the query: continue at another member",
        )
      : null;
  }

  check(): void {
    outsideCommand(() => this.#check());
  }

  #check(): void {
    const leftMs = this.#memory.runningQuery()?.interruptedInMs ?? Infinity;
    // Nothing would end the wait of a check that comes between two queries, or after the limit.
    if (leftMs < LEFT_MS_MIN || leftMs === Infinity) {
      return;
    }
    if (this.#measure() <= this.#markBytes + GARBAGE_BYTES) {
      return;
    }
    this.#heap.collect();
    const bytes = this.#measure();
    if (bytes > this.#markBytes && this.#memory.moveCheck("asked", "held")) {
      this.#heldBytes = bytes;
      waitForInterruption();
    }
  }

  get #markBytes(): number {
    return Math.max(this.#plan.guardBytes, this.#memberBytes + CRAMPED_CALL_BYTES);
  }

  /** Returns the used heap, and the buffers that have been added since this query's first check. */
  #measure(): number {
    const sizes = this.#heap.measure();
    this.#first ??= sizes;
    this.#memberBytes = Math.min(this.#memberBytes, sizes.used);
    return sizes.used + Math.max(0, sizes.external - this.#first.external);
  }
}
