import { Buffer } from "node:buffer";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import type { Clock } from "../../utils/clock.ts";

/**
 * By how much the old objects may grow before all objects are collected. V8's own choice is a
 * little more than nothing where they are few, as in a node, and it counts the memory of all new
 * Buffers as old. With values of 4 KiB, a node then collected everything twice a second, which took
 * a quarter of its CPU. The limits of the heap are not changed by this.
 */
const GROWTH_PERCENT = 200;
/**
 * With this much, the Buffers of 16 kB values die young before they add up to the limit. That saves
 * a seventh of a follower's CPU, and takes memory that a small node does not have.
 */
const GROWTH_PERCENT_ROOMY = 320;
const ROOMY_LIMIT_BYTES: number = 900 * 1024 * 1024;
const GROWTH_PERCENT_MIN = 40;
const GROWTH_PERCENT_STEP = 20;
/** Thousands of connections have many old objects: twice as much garbage would not fit. */
const GARBAGE_SHARE = 0.1;
const GARBAGE_BYTES_MIN: number = 96 * 1024 * 1024;
const ADJUST_EVERY_MS = 1000;
/**
 * A small Buffer keeps its whole pool in memory, and each idle stream its last message. Newer
 * versions of Node.js have pools of 64 KiB.
 */
const POOL_BYTES: number = 8 * 1024;
/** The first major version of Node.js whose V8 has the flag below. */
const COUNTS_BUFFERS_WITH_HEAP = 24;

/** For this process, from now on. */
export function collectOldObjectsLater(): void {
  Buffer.poolSize = POOL_BYTES;
  setGrowth(GROWTH_PERCENT);
}

/** From now on, this process collects later where it has room, sooner with many old objects. */
export function limitGarbage(
  { limitBytes }: { readonly limitBytes: number },
  { clock }: { readonly clock: Pick<Clock, "every"> },
): void {
  // Without it, V8 also collects everything after each 64 MiB of new Buffers: every 600 puts of
  // 16 kB. With it, they count towards the heap's own limit, and a snapshot leaves 150 MiB of them.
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
