import { MIB } from "../../utils/byte-units.ts";

/**
 * The share of the memory limit that is divided among the heap, caches and read responses. The rest
 * is for socket buffers, the runtime, the RocksDB binding's own structures and spikes.
 */
const PLANNED_SHARE = 0.7;
/**
 * The least memory for memtables and caches. With less, RocksDB flushes tiny files all the time.
 */
const CACHES_BYTES_MIN = 24 * MIB;
/** The most memory for memtables and caches. More is useless for the data that one node holds. */
const CACHES_BYTES_MAX = 768 * MIB;
/**
 * If V8's heap limit is too large for the node's memory limit, the process restarts with a smaller
 * heap. At least this share of the memory budget is then left outside the heap, for caches and read
 * responses.
 */
const CACHES_SHARE = 0.3;
/**
 * The share of the memory limit for read responses in flight. At the smallest allowed memory limit,
 * this is what is left after the heap and the caches have got their minimum.
 */
const RANGES_SHARE = 0.07;
/**
 * The most memory for read responses in flight. More brings no benefit, because reads are computed
 * one after another, and clients receive the responses at about the same speed.
 */
const RANGES_BYTES_MAX = 256 * MIB;
/**
 * The share of the memory for read responses that is reserved for reads of single keys, so that
 * these do not wait for lists or slow clients.
 */
const KEYS_SHARE = 0.25;
/**
 * The share of the memory for read responses that is reserved for long ranges. These are read while
 * they are sent, and take about 1 MiB each.
 */
const LONG_RANGES_SHARE = 0.2;
/** The size limit of a response that is held in memory as a whole, however much memory there is. */
const RANGE_ANSWER_BYTES_MAX = 16 * MIB;
/**
 * The bytes that the response to a read of a single key needs besides the value, for the key and
 * the header.
 */
const ANSWER_OVERHEAD_BYTES = 64 * 1024;
/**
 * The size of each of V8's semi-spaces, which hold young objects. In a container, Node.js chooses
 * only a few MiB. Requests that wait for their commit do not fit into that, and collecting them
 * costs a tenth of the CPU of a leader with 1,000 clients.
 */
export const SEMI_SPACE_MIB = 16;
/**
 * The memory for V8's young generation. V8's heap limit is --max-old-space-size plus three
 * semi-spaces, the areas that hold young objects.
 */
const YOUNG_BYTES: number = 3 * SEMI_SPACE_MIB * MIB;
/** The smallest size of V8's old space. With less, a loaded node collects garbage all the time. */
const OLD_BYTES_MIN = 48 * MIB;

/** The smallest memory limit with which a node can run. */
export const MEMORY_LIMIT_MIB_MIN = 192;

/**
 * Whether a node has to save memory at the cost of CPU time. Much of the memory outside the plan
 * does not shrink with the limit, so it leaves a small node too little for spikes.
 */
export function isSmallNode({ limitBytes }: { readonly limitBytes: number }): boolean {
  return limitBytes < 512 * MIB;
}

export interface MemoryPlan {
  readonly limitBytes: number;
  readonly heapBytes: number;
  /** The memory for RocksDB's memtables and block caches. */
  readonly databaseBytes: number;
  /** The memory for log entries that are waiting to be applied, and for places of large values. */
  readonly entryWindowBytes: number;
  /** The memory for the key-value state machine's cache of recent records. */
  readonly recordCacheBytes: number;
  /** The memory for read responses. It is reserved before a read and released after sending. */
  readonly rangeBytes: number;
}

/** How the memory for read responses (`MemoryPlan.rangeBytes`) is divided among kinds of reads. */
export interface RangeShares {
  /** The total memory for responses to reads of a single key. */
  readonly keysBytesMax: number;
  /** The total memory for long range responses, which are read while they are sent. */
  readonly longRangesBytesMax: number;
  /** The total memory for range responses that are held in memory as a whole. */
  readonly rangesBytesMax: number;
  /** The size limit of one response to a read of a single key. */
  readonly keyAnswerBytesMax: number;
  /** The size limit of one range response that is held in memory as a whole. */
  readonly rangeAnswerBytesMax: number;
  /**
   * The memory limit for one range response while it is being read. It is higher than the size
   * limit, because small records take several times their size as objects.
   */
  readonly rangeReadBytesMax: number;
}

export type MemoryPlanResult =
  | { readonly kind: "plan"; readonly plan: MemoryPlan }
  /**
   * The JavaScript heap could outgrow its share of the memory limit. The heap's limit is fixed when
   * Node.js starts, so the process should restart with `--max-old-space-size` set to `oldSpaceMib`.
   * `plan` is the best division of memory that is possible without a restart.
   */
  | { readonly kind: "heapTooLarge"; readonly oldSpaceMib: number; readonly plan: MemoryPlan }
  /** No node can run with this memory limit. `problem` explains that to the user. */
  | { readonly kind: "limitTooSmall"; readonly problem: string };

/**
 * Divides the memory so that heap, memtables, caches and read responses together stay below 70 % of
 * the limit. Memtables take some of the rest if RocksDB cannot flush them in time.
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
 * Divides the memory for read responses among reads of single keys, range responses that are held
 * in memory as a whole, and long ranges that are read while they are sent.
 *
 * One range response that is held as a whole may take a third of the memory for all ranges, and two
 * thirds while it is being read. A small node therefore reads one such range at a time, which its
 * heap can hold. Any value that one put could write can also be read: if the largest request
 * (`requestBytesMax`) exceeds a share, that share grows.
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
  // The cache of recent key-value records serves puts, which need the key's previous record, and
  // range reads.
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
 * Returns why a process should restart because its memory limit has changed. Returns null if the
 * limit is unchanged, or if the new limit is too small for a node to start.
 */
export function whyPlanAgain(plannedBytes: number, limitBytes: number): string | null {
  return limitBytes === plannedBytes || limitBytes < MEMORY_LIMIT_MIB_MIN * MIB
    ? null
    : `its memory limit is ${toMib(limitBytes)} MiB now, and it started with ${toMib(plannedBytes)} MiB`;
}

/** The smallest of the configured limit, the control group's limit and the machine's memory. */
export function memoryLimit(facts: {
  readonly optionBytes: number | null;
  /** The result of `process.constrainedMemory()`, which is 0 or huge if there is no limit. */
  readonly constrainedBytes: number;
  readonly totalBytes: number;
}): number {
  const constrained = facts.constrainedBytes > 0 ? facts.constrainedBytes : facts.totalBytes;
  return Math.min(facts.optionBytes ?? facts.totalBytes, constrained, facts.totalBytes);
}
