import { assertNever } from "../../../utils/assert.ts";
import { compareBytes } from "../../bytes.ts";
import type {
  KvDeleteLargeRangeCommand,
  KvDeleteRangeCommand,
  KvTxnCommand,
  KvTxnOperation,
} from "../commands/operations.ts";
import type { KvRangeRequest } from "../commands/query.ts";
import { countSince } from "../counting/count-at.ts";
import type { Compaction } from "../rows/compaction.ts";
import { isEmpty, type KeyBounds, keyBounds } from "../rows/key-bounds.ts";
import type { LargeDeletions } from "../rows/large-deletions.ts";
import { runAtOnce } from "../rows/pages.ts";
import { latestRows, type PastRecords } from "../rows/records-at.ts";
import { recordSize } from "../rows/stored-record.ts";

/**
 * How many keys one DeleteRange may delete, and how many records one transaction may delete or
 * overwrite. Beyond it every member refuses the command. Both limits are part of the command format
 * and not options, because members with different limits would get different results; they can
 * never change. They limit the memory that a command needs, because the old records move to the
 * history.
 */
export const DELETE_KEYS_MAX = 10_000;
export const DELETE_BYTES_MAX: number = 8 * 1024 * 1024;

/**
 * Limits for deleting a large range: how many changes may have happened since its keys were
 * counted, and how many deleted ranges may be waiting for the background removal of their rows.
 * Beyond either, every member refuses the deletion.
 */
const CHANGES_SINCE_COUNT_MAX = 10_000;
const DELETED_RANGES_MAX = 16;

/** The error for a `KvDeleteRangeCommand` with too many keys. */
export const TOO_MANY_DELETED: string = `the range to delete holds more than ${DELETE_KEYS_MAX} keys or ${DELETE_BYTES_MAX} bytes: delete it in smaller ranges`;
export const TXN_MOVES_TOO_MUCH: string = `the transaction deletes and puts over more than ${DELETE_KEYS_MAX} keys or ${DELETE_BYTES_MAX} bytes: split it`;
/**
 * The error for a command that must wait until the rows of large deleted ranges have been removed
 * in the background. The refusal is temporary: the member that received the request retries it
 * until the client's deadline.
 */
export const BEING_REMOVED =
  "very many keys of this range were deleted just now and are still being removed: repeat the request in some seconds";
export const COUNTED_TOO_LONG_AGO =
  "too much has changed since the keys of the range were counted: repeat the request";

/**
 * Returns the number of keys that a large range deletion deletes, or a message that says why the
 * command cannot be applied in the current state.
 */
export function keysToDelete(
  command: KvDeleteLargeRangeCommand,
  state: {
    readonly revision: number;
    readonly compaction: Compaction;
    readonly past: PastRecords;
  },
): number | string {
  const { past } = state;
  if (past.deletions.ranges.length >= DELETED_RANGES_MAX) {
    return BEING_REMOVED;
  }
  const { revision, keys } = command.counted;
  if (revision < state.compaction.revision || revision > state.revision) {
    return COUNTED_TOO_LONG_AGO;
  }
  const bounds = keyBounds(command);
  if (isEmpty(bounds)) {
    return 0;
  }
  // Find out how the number of keys in the range has changed since the proposing member counted
  // them. Only a limited number of changes is read for that, so there is no need to yield to the
  // event loop.
  const since = runAtOnce(
    countSince(past, { bounds, revision, changesMax: CHANGES_SINCE_COUNT_MAX }),
  );
  // The number of deleted keys is based on a count in the command, which the proposing member may
  // have got wrong. The result is clamped to a valid number, so that a wrong count cannot stop the
  // members that apply the command.
  const deleted = Math.min(keys + (since ?? 0), Number.MAX_SAFE_INTEGER);
  return since === null ? COUNTED_TOO_LONG_AGO : Math.max(0, deleted);
}

export type RangeCommand = KvDeleteRangeCommand | KvTxnCommand;

/**
 * Returns true if one of the command's key ranges overlaps a deleted range whose rows still await
 * background removal.
 */
export function isAmongDeleted(command: RangeCommand, deletions: LargeDeletions): boolean {
  return deletions.ranges.length > 0 && deletedWithin(command, deletions).length > 0;
}

/**
 * Returns true if the command's key ranges contain so many leftover rows of deleted keys that
 * skipping them would delay the other commands too long.
 */
export function isCrowded(command: RangeCommand, { view, deletions }: PastRecords): boolean {
  let keys = 0;
  let bytes = 0;
  for (const bounds of deletedWithin(command, deletions)) {
    for (const page of latestRows(view, bounds)) {
      for (const { key, record } of page) {
        keys += 1;
        bytes += key.length + recordSize(record);
        if (keys > DELETE_KEYS_MAX || bytes > DELETE_BYTES_MAX) {
          return true;
        }
      }
    }
  }
  return false;
}

/**
 * Returns the parts of the command's key ranges that overlap deleted ranges whose rows still await
 * background removal.
 */
function deletedWithin(command: RangeCommand, { ranges }: LargeDeletions): readonly KeyBounds[] {
  return boundsOf(command).flatMap((bounds) =>
    ranges.map((range) => intersection(bounds, range)).filter((part) => !isEmpty(part)),
  );
}

/**
 * Returns the key ranges of an operation, including both branches and nested transactions. Single
 * keys are left out.
 */
function boundsOf(operation: KvTxnOperation): readonly KeyBounds[] {
  switch (operation.type) {
    case "put":
      return [];
    case "deleteRange":
      return rangeBounds(operation);
    case "range":
      return rangeBounds(operation.request);
    case "txn": {
      const { compares, success, failure } = operation;
      return [...compares.flatMap(rangeBounds), ...[...success, ...failure].flatMap(boundsOf)];
    }
    default:
      return assertNever(operation);
  }
}

function rangeBounds(range: Pick<KvRangeRequest, "key" | "rangeEnd">): readonly KeyBounds[] {
  return range.rangeEnd.length === 0 ? [] : [keyBounds(range)];
}

function intersection(left: KeyBounds, right: KeyBounds): KeyBounds {
  const start = compareBytes(left.start, right.start) > 0 ? left.start : right.start;
  if (left.end === null || right.end === null) {
    return { start, end: left.end ?? right.end };
  }
  return { start, end: compareBytes(left.end, right.end) < 0 ? left.end : right.end };
}
