import { getHeapStatistics } from "node:v8";
import { MIB } from "./byte-units.ts";

/**
 * The size of each of V8's semi-spaces, which hold young objects. In a container, Node.js chooses
 * only a few MiB. Requests that wait for their commit do not fit into that, and collecting them
 * costs a tenth of the CPU of a leader with 1,000 clients.
 */
export const SEMI_SPACE_MIB = 16;
/** V8's heap limit is its old space plus three semi-spaces, which hold nothing for long. */
export const YOUNG_BYTES: number = 3 * SEMI_SPACE_MIB * MIB;
const OLD_BYTES_MIN: number = 32 * MIB;
/** The old space takes this share of a memory limit, or less where fixed costs weigh more. */
const OLD = { share: 5 / 8, smallShare: 11 / 16, fixedBytes: 32 * MIB };
/** This much stays free. V8 moves up to 16 MiB to the old space at once, and gives up near 80 %. */
const FREE = { bytesMin: 28 * MIB, share: 0.2 };
const IDLE_MEMBER_BYTES: number = 22 * MIB;
/** A heap that is too small for this plan still serves a few clients and small calls. */
const GUARD_BYTES_MIN: number = 40 * MIB;
const CLIENT_BYTES_MIN: number = 8 * MIB;
/** The limits on data leave out this much of the old space, but no more than that share of it. */
const BESIDE_DATA = { bytesMax: 118 * MIB, share: 0.47 };
/** The heap that a command needs at its default limits, which is a sixth of the smallest heap. */
const COMMAND = { bytes: 24 * MIB, share: 1 / 6 };
const LIVE_RANGES = { bytesMin: 0.6 * MIB, bytesMax: 96 * MIB, share: 0.07, besideBytes: 56 * MIB };

/**
 * How V8's old space is divided. The idle member, `liveRangesBytes`, `clientBytes` and `callBytes`
 * add up to `guardBytes`, so that clients can never take what a command or a query is promised.
 */
export interface HeapPlan {
  /** A query or a trial run is stopped once the used heap exceeds this mark. */
  readonly guardBytes: number;
  /** The memory that one command or query may count on, whatever clients keep open. */
  readonly callBytes: number;
  /** The budget for all connections, streams, watches and calls of clients. */
  readonly clientBytes: number;
  /** The memory for the key ranges that all live queries have read. */
  readonly liveRangesBytes: number;
  /** The limits on a query's reads and result, and on the number of leases, are parts of this. */
  readonly dataBytes: number;
}

/** Returns how much the heap of this process can hold for long. */
export function oldHeapBytes(): number {
  return Math.max(OLD_BYTES_MIN, getHeapStatistics().heap_size_limit - YOUNG_BYTES);
}

/** Returns the size of the old space that suits a member's memory limit, in whole MiB. */
export function oldBytesFor(limitBytes: number): number {
  const bytes = Math.min(OLD.share * limitBytes, OLD.smallShare * limitBytes - OLD.fixedBytes);
  return Math.floor(bytes / MIB) * MIB;
}

export function planHeap(oldBytes: number = oldHeapBytes()): HeapPlan {
  const freeBytes = Math.max(FREE.bytesMin, FREE.share * oldBytes);
  const guardBytes = Math.floor(Math.max(GUARD_BYTES_MIN, oldBytes - freeBytes));
  const dataBytes = Math.floor(
    oldBytes - Math.min(BESIDE_DATA.bytesMax, BESIDE_DATA.share * oldBytes),
  );
  const callBytes = Math.floor(
    Math.max(dataBytes / 5, Math.min(COMMAND.bytes, COMMAND.share * oldBytes)),
  );
  const { bytesMin, bytesMax, share, besideBytes } = LIVE_RANGES;
  const liveRangesBytes = Math.floor(
    Math.min(bytesMax, Math.max(bytesMin, share * (dataBytes - besideBytes))),
  );
  const leftBytes = guardBytes - callBytes - liveRangesBytes - IDLE_MEMBER_BYTES;
  const clientBytes = Math.max(CLIENT_BYTES_MIN, leftBytes);
  return { guardBytes, callBytes, clientBytes, liveRangesBytes, dataBytes };
}
