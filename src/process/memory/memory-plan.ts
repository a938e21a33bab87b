import { MIB } from "../../utils/byte-units.ts";

/**
 * Share of the memory limit that is planned. The rest is for socket buffers, the runtime, the
 * RocksDB binding's own structures and spikes.
 */
const PLANNED_SHARE = 0.7;
/** With less than this, RocksDB flushes tiny files all the time. */
const CACHES_BYTES_MIN = 24 * MIB;
/** More brings no benefit for the amount of data that one node holds. */
const CACHES_BYTES_MAX = 768 * MIB;
/** The caches' share where a small limit must also fit the heap. */
const CACHES_SHARE = 0.3;
/**
 * Share of the limit for answers of reads in flight: what the smallest allowed limit has left after
 * its heap and caches.
 */
const RANGES_SHARE = 0.07;
/**
 * More brings no benefit: reads are computed one after another, and clients receive answers at
 * about the same speed.
 */
const RANGES_BYTES_MAX = 256 * MIB;
/**
 * The part of the answers' memory that is kept for single keys, so that these reads do not wait for
 * lists or slow clients.
 */
const KEYS_SHARE = 0.25;
/** The part for ranges that are read while they are sent, at about 1 MiB each. */
const LONG_RANGES_SHARE = 0.2;
/** The largest answer, however much memory there is. */
const RANGE_ANSWER_BYTES_MAX = 16 * MIB;
/** What an answer takes besides its largest value: the key and the header. */
const ANSWER_OVERHEAD_BYTES = 64 * 1024;
/**
 * Of a heap's spaces for young objects. In a container, Node.js chooses one of a few MiB. Requests
 * that wait for their commit do not fit into it, and collecting them costs a tenth of the CPU of a
 * leader with 1,000 clients.
 */
export const SEMI_SPACE_MIB = 16;
/** V8 adds three semi-spaces to --max-old-space-size. */
const YOUNG_BYTES: number = 3 * SEMI_SPACE_MIB * MIB;
/** With a smaller old space, a node under load collects garbage all the time. */
const OLD_BYTES_MIN = 48 * MIB;

/** Below this limit no plan can stay within its memory. */
export const MEMORY_LIMIT_MIB_MIN = 192;

export interface MemoryPlan {
  readonly limitBytes: number;
  readonly heapBytes: number;
  /** RocksDB's memtables and block caches. */
  readonly databaseBytes: number;
  /** Log entries that are to be applied. */
  readonly entryWindowBytes: number;
  /** The key-value state machine's cache of recent records. */
  readonly recordCacheBytes: number;
  /** Answers of reads, reserved before reading and released when sent. */
  readonly rangeBytes: number;
}

/** How `rangeBytes` is divided. */
export interface RangeShares {
  /** For all answers with the value of a single key together. */
  readonly keysBytesMax: number;
  /** For all answers together that are read while they are sent. */
  readonly longRangesBytesMax: number;
  /** For all other answers together. */
  readonly rangesBytesMax: number;
  /** For one answer with the value of a single key. */
  readonly keyAnswerBytesMax: number;
  /** For one other answer. */
  readonly rangeAnswerBytesMax: number;
  /**
   * For one other answer while it is read: as objects, small records take several times their size.
   */
  readonly rangeReadBytesMax: number;
}

export type MemoryPlanResult =
  | { readonly kind: "plan"; readonly plan: MemoryPlan }
  /**
   * The heap could outgrow its share. Its limit is fixed when Node.js starts, so the process should
   * restart with `--max-old-space-size` set to `oldSpaceMib`. `plan` is the best that is possible
   * without a restart.
   */
  | { readonly kind: "heapTooLarge"; readonly oldSpaceMib: number; readonly plan: MemoryPlan }
  /** A sentence for the user. */
  | { readonly kind: "limitTooSmall"; readonly problem: string };

/**
 * Divides the memory so that heap, memtables, caches and answers together stay below 70 % of the
 * limit. Only memtables that RocksDB cannot write to files in time take some of the rest.
 */
export function planMemory(facts: {
  readonly limitBytes: number;
  readonly heapLimitBytes: number;
}): MemoryPlanResult {
  const { limitBytes, heapLimitBytes } = facts;
  if (limitBytes < MEMORY_LIMIT_MIB_MIN * MIB) {
    return {
      kind: "limitTooSmall",
      problem: `a memory limit of ${toMib(limitBytes)} MiB is too small for a node: at least ${MEMORY_LIMIT_MIB_MIN} MiB are needed`,
    };
  }
  const budgetBytes = Math.floor(limitBytes * PLANNED_SHARE);
  const rangeBytes = Math.min(RANGES_BYTES_MAX, Math.floor(limitBytes * RANGES_SHARE));
  const restBytes = budgetBytes - heapLimitBytes - rangeBytes;
  if (restBytes < CACHES_BYTES_MIN) {
    const besideHeapBytes = Math.max(
      CACHES_BYTES_MIN + rangeBytes,
      Math.floor(budgetBytes * CACHES_SHARE),
    );
    const oldBytes = Math.max(OLD_BYTES_MIN, budgetBytes - besideHeapBytes - YOUNG_BYTES);
    return {
      kind: "heapTooLarge",
      oldSpaceMib: toMib(oldBytes),
      plan: shareCaches(CACHES_BYTES_MIN, { limitBytes, heapBytes: heapLimitBytes, rangeBytes }),
    };
  }
  return {
    kind: "plan",
    plan: shareCaches(Math.min(restBytes, CACHES_BYTES_MAX), {
      limitBytes,
      heapBytes: heapLimitBytes,
      rangeBytes,
    }),
  };
}

/**
 * Divides `rangeBytes`. One list that must be in memory as a whole may take a third of the lists'
 * memory, and two thirds while it is read. So a small node reads one such list at a time, which its
 * heap can hold. A value that one put could write can always be read: if `requestBytesMax` is
 * larger than a share, the share grows.
 */
export function shareRangeBytes(facts: {
  readonly rangeBytes: number;
  readonly requestBytesMax: number;
}): RangeShares {
  const keyAnswerBytesMax = facts.requestBytesMax + ANSWER_OVERHEAD_BYTES;
  const keysBytes = Math.floor(facts.rangeBytes * KEYS_SHARE);
  const longRangesBytesMax = Math.floor(facts.rangeBytes * LONG_RANGES_SHARE);
  const listsBytes = facts.rangeBytes - keysBytes;
  const rangeAnswerBytesMax = Math.max(
    keyAnswerBytesMax,
    Math.min(RANGE_ANSWER_BYTES_MAX, Math.floor(listsBytes / 3)),
  );
  const rangeReadBytesMax = 2 * rangeAnswerBytesMax;
  return {
    keysBytesMax: Math.max(keysBytes, keyAnswerBytesMax),
    longRangesBytesMax,
    rangesBytesMax: Math.max(listsBytes - longRangesBytesMax, rangeReadBytesMax),
    keyAnswerBytesMax,
    rangeAnswerBytesMax,
    rangeReadBytesMax,
  };
}

function shareCaches(
  cachesBytes: number,
  rest: Pick<MemoryPlan, "limitBytes" | "heapBytes" | "rangeBytes">,
): MemoryPlan {
  const entryWindowBytes = Math.floor(cachesBytes * 0.15);
  // Each put needs the record before it, and each list its records.
  const recordCacheBytes = Math.floor(cachesBytes * 0.2);
  return {
    ...rest,
    databaseBytes: cachesBytes - entryWindowBytes - recordCacheBytes,
    entryWindowBytes,
    recordCacheBytes,
  };
}

function toMib(bytes: number): number {
  return Math.floor(bytes / MIB);
}

/**
 * Why a process that was planned for one limit should start again with another, a sentence. Null
 * also if the new limit is too small for any node: it would not start with it.
 */
export function whyPlanAgain(plannedBytes: number, limitBytes: number): string | null {
  return limitBytes === plannedBytes || limitBytes < MEMORY_LIMIT_MIB_MIN * MIB
    ? null
    : `its memory limit is ${toMib(limitBytes)} MiB now, and it started with ${toMib(plannedBytes)} MiB`;
}

/** The smallest of the configured limit, the control group's limit and the machine's memory. */
export function memoryLimit(facts: {
  readonly optionBytes: number | null;
  /** From process.constrainedMemory: 0 or a huge number if there is no limit. */
  readonly constrainedBytes: number;
  readonly totalBytes: number;
}): number {
  const constrained = facts.constrainedBytes > 0 ? facts.constrainedBytes : facts.totalBytes;
  return Math.min(facts.optionBytes ?? facts.totalBytes, constrained, facts.totalBytes);
}
