import { CLIENT_PRICES } from "../../grpc/client-prices.ts";
import { assert } from "../../utils/assert.ts";
import { MIB } from "../../utils/byte-units.ts";
import { oldBytesFor, planHeap, YOUNG_BYTES } from "../../utils/heap-plan.ts";
import { type ClientPlan, planClients } from "./client-plan.ts";

/**
 * Caches and read responses get what the heap leaves of this share of the memory limit, but at
 * least `CACHES_SHARE`. The rest is for socket buffers, the runtime, the RocksDB binding and
 * spikes.
 */
const PLANNED_SHARE = 0.7;
/**
 * The least memory for memtables and caches. With less, RocksDB flushes tiny files all the time.
 */
const CACHES_BYTES_MIN = 24 * MIB;
/** The most memory for memtables and caches. More is useless for the data that one node holds. */
const CACHES_BYTES_MAX = 768 * MIB;
/**
 * Caches and read responses get this share of the memory limit even beside a heap of the planned
 * size. A part of such a heap always stays free, so it does not count in full.
 */
const CACHES_SHARE = 0.21;
/** Leases may take this share of the heap's room for data and young objects. */
const LEASES_SHARE = 0.2;
/** The share of the memory limit for read responses in flight. */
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

/** Waiting writes may take one of these parts of the memory beyond the fixed costs. */
const PROPOSALS = { parts: 14, besideBytes: 128 * MIB };

/** The smallest memory limit with which a node can run. */
export const MEMORY_LIMIT_MIB_MIN = 192;

/**
 * Whether a node has to save memory at the cost of CPU time. Much of the memory outside the plan
 * does not shrink with the limit, so it leaves a small node too little for spikes.
 */
export function isSmallNode({ limitBytes }: { readonly limitBytes: number }): boolean {
  return limitBytes < 512 * MIB;
}

/**
 * Returns the memory for writes that wait to be committed. On its way to the log, the followers and
 * the state, a write takes about five times its size, and that must fit beside a full heap.
 */
export function proposalBytesFor({ limitBytes }: { readonly limitBytes: number }): number {
  return Math.floor((limitBytes - PROPOSALS.besideBytes) / PROPOSALS.parts);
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
  readonly clients: ClientPlan;
  /** The most leases that this member lets the cluster have. */
  readonly leasesMax: number;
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
  /** The heap holds fewer clients than the memory limit allows. A restart is optional. */
  | { readonly kind: "heapTooSmall"; readonly oldSpaceMib: number; readonly plan: MemoryPlan }
  /** No node can run with this memory limit. `problem` explains that to the user. */
  | { readonly kind: "limitTooSmall"; readonly problem: string };

/**
 * Divides the memory among the heap, memtables, caches and read responses. `heapLimitBytes` is V8's
 * real limit, or 0 if the heap does not count, because another program embeds the member.
 */
export function planMemory(facts: {
  readonly limitBytes: number;
  readonly heapLimitBytes: number;
  /** The old space of the program that embeds the member. Its clients' objects are in there. */
  readonly sharedOldBytes?: number;
}): MemoryPlanResult {
  const { limitBytes, heapLimitBytes } = facts;
  if (limitBytes < MEMORY_LIMIT_MIB_MIN * MIB) {
    return {
      kind: "limitTooSmall",
      problem: `a memory limit of ${toMib(limitBytes)} MiB is too small for a node: at least ${MEMORY_LIMIT_MIB_MIN} MiB are needed`,
    };
  }
  const plannedBytes = oldBytesFor(limitBytes);
  const oldBytes = heapLimitBytes - YOUNG_BYTES;
  const { clientBytes, dataBytes } = planHeap(
    facts.sharedOldBytes ?? Math.min(oldBytes, plannedBytes),
  );
  const rangeBytes = Math.min(RANGES_BYTES_MAX, Math.floor(limitBytes * RANGES_SHARE));
  const parts = {
    limitBytes,
    heapBytes: heapLimitBytes,
    rangeBytes,
    clients: planClients({ limitBytes, clientBytes }),
    leasesMax: Math.floor((LEASES_SHARE * (dataBytes + YOUNG_BYTES)) / CLIENT_PRICES.lease),
  };
  const oldSpaceMib = toMib(plannedBytes);
  if (oldBytes > plannedBytes) {
    return { kind: "heapTooLarge", oldSpaceMib, plan: shareCaches(CACHES_BYTES_MIN, parts) };
  }
  const besideHeapBytes = Math.max(
    limitBytes * CACHES_SHARE,
    limitBytes * PLANNED_SHARE - heapLimitBytes,
  );
  const cachesBytes = Math.max(CACHES_BYTES_MIN, Math.floor(besideHeapBytes - rangeBytes));
  const plan = shareCaches(Math.min(cachesBytes, CACHES_BYTES_MAX), parts);
  return oldBytes < plannedBytes
    ? { kind: "heapTooSmall", oldSpaceMib, plan }
    : { kind: "plan", plan };
}

/** Returns the plan of a member that has restarted with the heap that suits its memory limit. */
export function planForLimit(limitBytes: number): MemoryPlan {
  const result = planMemory({ limitBytes, heapLimitBytes: oldBytesFor(limitBytes) + YOUNG_BYTES });
  assert(result.kind === "plan", "the planned heap suits its own limit");
  return result.plan;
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
  rest: Pick<MemoryPlan, "limitBytes" | "heapBytes" | "rangeBytes" | "clients" | "leasesMax">,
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
