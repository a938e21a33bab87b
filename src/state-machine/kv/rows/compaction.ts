import { Buffer } from "node:buffer";
import { varintBytes, writeVarint } from "../../../utils/bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import { COMPACTED_REVISION, FUTURE_REVISION } from "../commands/etcd-errors.ts";
import type { ChangePosition } from "./change-rows.ts";
import { KV_ROW_FORMAT_FIRST, rowReader } from "./layout.ts";

/**
 * The progress of a compaction. Reads below `revision` fail at once; cleanup commands (sweeps) then
 * remove the rows that only such reads needed.
 */
export interface Compaction {
  /**
   * The compacted revision. As in etcd, it is -1 before the first compaction, so that revision 0
   * can be compacted once.
   */
  readonly revision: number;
  /** The position in the revision history at which the removal of compacted rows continues. */
  readonly next: ChangePosition;
}

/**
 * The most recent compaction, and the compacted revision before it. It is kept in memory only, so a
 * member forgets it when it restarts.
 */
export interface LastCompaction {
  readonly revision: number;
  readonly before: number;
}

export interface CompactionProgress {
  readonly revision: number;
  /** The oldest revision that a reader with a hold can still read. */
  readonly sweptRevision: number;
  /** False while rows of compacted revisions or of large deletions are left to be removed. */
  readonly isSwept: boolean;
}

export const NO_COMPACTION: Compaction = { revision: -1, next: { revision: 0, sub: 0 } };

/** Why history cannot be compacted up to `revision`, in etcd's words; null if it can. */
export function whyNotCompact(
  revision: number,
  state: { readonly compactedRevision: number; readonly latestRevision: number },
): ProposalRefusal | null {
  if (revision <= state.compactedRevision) {
    return { code: "OUT_OF_RANGE", message: COMPACTED_REVISION };
  }
  return revision > state.latestRevision
    ? { code: "OUT_OF_RANGE", message: FUTURE_REVISION }
    : null;
}

/**
 * Returns true if the cleanup after a compaction has removed all rows that only reads below the
 * compacted revision needed.
 */
export function isSwept({ revision, next }: Compaction): boolean {
  return next.revision > revision;
}

/**
 * Returns the oldest revision whose rows are all still stored. It is below the compacted revision
 * until the sweeps have finished.
 */
export function sweptRevision({ revision, next }: Compaction): number {
  return Math.min(revision, next.sub > 0 ? next.revision : next.revision - 1);
}

export function encodeCompaction({ revision, next }: Compaction): Buffer {
  const numbers = [revision, next.revision, next.sub];
  const size = numbers.reduce((bytes, number) => bytes + varintBytes(number), 1);
  const bytes = Buffer.allocUnsafe(size);
  bytes[0] = KV_ROW_FORMAT_FIRST;
  let at = 1;
  for (const number of numbers) {
    at = writeVarint(bytes, at, number);
  }
  return bytes;
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeCompaction(bytes: Uint8Array): Compaction {
  const reader = rowReader(bytes, "the compaction");
  const revision = reader.varint("the compacted revision");
  const next = {
    revision: reader.varint("the revision of the next change"),
    sub: reader.varint("the number of the next change"),
  };
  reader.end("the compaction");
  return { revision, next };
}
