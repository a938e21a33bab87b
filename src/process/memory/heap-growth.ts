import { Buffer } from "node:buffer";
import { PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import { collectGarbage } from "./collect-garbage.ts";
import { CollectorLoad } from "./collector-load.ts";
import { isSmallNode } from "./memory-plan.ts";
import type { Clock } from "../../utils/clock.ts";
import { SNAPSHOT_TRAFFIC } from "../../utils/snapshot-traffic.ts";

/**
 * The percentage by which V8's old space may grow before the next full garbage collection. With few
 * old objects, as in a node, V8 allows almost no growth by default, and it counts the memory of all
 * new Buffers as old. With values of 4 KiB, a node then ran two full collections a second, which
 * took a quarter of its CPU. This setting does not change the heap limits.
 */
const GROWTH_PERCENT = 200;
/**
 * The allowed growth of the old space for nodes with a large memory limit. With this much, the
 * Buffers of 16 kB values are freed as young objects before they trigger a full garbage collection.
 * That saves a seventh of a follower's CPU, but takes memory that a small node does not have.
 */
const GROWTH_PERCENT_ROOMY = 320;
const ROOMY_LIMIT_BYTES: number = 900 * 1024 * 1024;
const GROWTH_PERCENT_MIN = 40;
const GROWTH_PERCENT_STEP = 20;
/**
 * V8 doubles the young generation whenever enough objects have survived in it, however long that
 * took. A small one is collected faster without helper threads than it takes to wake them.
 */
const SMALL_HEAP = `--semi-space-growth-factor=1 --no-parallel-scavenge --heap-growing-percent=${GROWTH_PERCENT_MIN}`;
/**
 * The share of the memory limit that uncollected garbage may take. Normally the heap may grow by
 * twice the size of its live old objects between full collections. But thousands of connections
 * keep so many old objects alive that this much garbage would not fit into memory.
 */
const GARBAGE_SHARE = 0.1;
const GARBAGE_BYTES_MIN: number = 96 * 1024 * 1024;
const ADJUST_EVERY_MS = 1000;
/** A heap that had to shrink is kept small for this long, whatever its collections cost. */
const SHRUNK_MS = 300_000;
/**
 * The size of the pool from which Node.js allocates small Buffers. Newer versions default to 64
 * KiB, which wastes memory: a small Buffer keeps its whole pool alive, and each idle stream keeps
 * its last message.
 */
const POOL_BYTES: number = 8 * 1024;
/** The first major version of Node.js with `--external-memory-accounted-in-global-limit`. */
const COUNTS_BUFFERS_WITH_HEAP = 24;

/** Keeps the heap and the pools of Buffers small, until `limitGarbage` finds that too costly. */
export function startWithSmallHeap(): void {
  Buffer.poolSize = POOL_BYTES;
  setFlagsFromString(SMALL_HEAP);
}

/**
 * Starts to adjust the garbage collector periodically. While collections are costly, the young
 * generation may grow, and full collections run as rarely as the memory limit allows. The
 * returned `shrink` takes that room back at once, for a process that is running out of memory.
 */
export function limitGarbage(
  { limitBytes }: { readonly limitBytes: number },
  {
    clock,
    lastIndex,
  }: { readonly clock: Pick<Clock, "every" | "now">; readonly lastIndex: () => number },
): { readonly shrink: () => void } {
  // Without the V8 flag that is set below, V8 also runs a full garbage collection after each 64 MiB
  // of new Buffers, which is every 600 puts of 16 kB. With the flag, Buffers count towards the
  // heap's own limit instead, and a snapshot leaves 150 MiB of them uncollected. So only nodes with
  // a large memory limit set the flag.
  if (
    limitBytes >= ROOMY_LIMIT_BYTES &&
    Number.parseInt(process.versions.node, 10) >= COUNTS_BUFFERS_WITH_HEAP
  ) {
    setFlagsFromString("--external-memory-accounted-in-global-limit");
  }
  if (isSmallNode({ limitBytes })) {
    // This affects only the threads that start later, such as the one that writes batches. Each
    // would otherwise get a young generation as large as that of the main thread.
    setFlagsFromString("--max-semi-space-size=1");
  }
  const load = new CollectorLoad();
  let period = { startMs: clock.now(), collectingMs: 0, startIndex: lastIndex() };
  new PerformanceObserver((list) => {
    for (const { duration } of list.getEntries()) {
      period.collectingMs += duration;
    }
  }).observe({ type: "gc" });
  let flags = SMALL_HEAP;
  let smallUntilMs = 0;
  const adjust = (): void => {
    const next = load.needsRoom && clock.now() >= smallUntilMs ? roomyHeap(limitBytes) : SMALL_HEAP;
    if (next !== flags) {
      flags = next;
      setFlagsFromString(flags);
    }
  };
  clock.every(ADJUST_EVERY_MS, () => {
    const [tookMs, index] = [clock.now() - period.startMs, lastIndex()];
    load.endPeriod(period.collectingMs / tookMs, (1000 * (index - period.startIndex)) / tookMs);
    period = { startMs: clock.now(), collectingMs: 0, startIndex: index };
    adjust();
  });
  if (!isSmallNode({ limitBytes })) {
    SNAPSHOT_TRAFFIC.subscribe((bytes) => {
      if (load.addSnapshotBytes(Number(bytes))) {
        adjust();
      }
    });
  }
  return {
    shrink: () => {
      smallUntilMs = clock.now() + SHRUNK_MS;
      adjust();
      collectGarbage({ returnsMemory: true });
    },
  };
}

function roomyHeap(limitBytes: number): string {
  const old = getHeapSpaceStatistics().find(({ space_name: name }) => name === "old_space");
  const percent = growthPercent({ oldBytes: old?.space_used_size ?? 0, limitBytes });
  return `--semi-space-growth-factor=2 --parallel-scavenge --heap-growing-percent=${percent}`;
}

export function growthPercent(memory: {
  readonly oldBytes: number;
  readonly limitBytes: number;
}): number {
  const garbageBytes = Math.max(GARBAGE_BYTES_MIN, memory.limitBytes * GARBAGE_SHARE);
  const steps = Math.floor((100 * garbageBytes) / memory.oldBytes / GROWTH_PERCENT_STEP);
  const max = memory.limitBytes >= ROOMY_LIMIT_BYTES ? GROWTH_PERCENT_ROOMY : GROWTH_PERCENT;
  return Math.min(max, Math.max(GROWTH_PERCENT_MIN, steps * GROWTH_PERCENT_STEP));
}
