import { Buffer } from "node:buffer";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import type { Clock } from "../../utils/clock.ts";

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
 * The share of the memory limit that uncollected garbage may take. Normally the heap may grow by
 * twice the size of its live old objects between full collections. But thousands of connections
 * keep so many old objects alive that this much garbage would not fit into memory.
 */
const GARBAGE_SHARE = 0.1;
const GARBAGE_BYTES_MIN: number = 96 * 1024 * 1024;
const ADJUST_EVERY_MS = 1000;
/**
 * The size of the pool from which Node.js allocates small Buffers. Newer versions default to 64
 * KiB, which wastes memory: a small Buffer keeps its whole pool alive, and each idle stream keeps
 * its last message.
 */
const POOL_BYTES: number = 8 * 1024;
/** The first major version of Node.js with `--external-memory-accounted-in-global-limit`. */
const COUNTS_BUFFERS_WITH_HEAP = 24;

/** Makes full garbage collections rarer and Buffer pools smaller, for the rest of this process. */
export function collectOldObjectsLater(): void {
  Buffer.poolSize = POOL_BYTES;
  setGrowth(GROWTH_PERCENT);
}

/**
 * Starts to adjust the garbage collector periodically. Full collections run less often if the
 * memory limit has room for garbage, and more often if there are many old objects.
 */
export function limitGarbage(
  { limitBytes }: { readonly limitBytes: number },
  { clock }: { readonly clock: Pick<Clock, "every"> },
): void {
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
  let percent = GROWTH_PERCENT;
  clock.every(ADJUST_EVERY_MS, () => {
    const old = getHeapSpaceStatistics().find(({ space_name: name }) => name === "old_space");
    const next = growthPercent({ oldBytes: old?.space_used_size ?? 0, limitBytes });
    if (next !== percent) {
      percent = next;
      setGrowth(percent);
    }
  });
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

function setGrowth(percent: number): void {
  setFlagsFromString(`--heap-growing-percent=${percent}`);
}
