import { Buffer } from "node:buffer";
import { assertNever } from "../../../utils/assert.ts";
import { ByteWriter, readUint64, writeUint64 } from "../../../utils/bytes.ts";
import type { KeyValue } from "../../../model/key-value.ts";
import type { LeaseId } from "../commands/operations.ts";
import {
  corruptRow,
  KV_ROW_FORMAT_FIRST,
  rowReader,
  TABLE_ENDED_LEASES,
  TABLE_ENDED_RANGES,
  UINT64_BYTES,
} from "./layout.ts";

/**
 * A lease that ended with more keys than one log entry may delete, so that later entries remove
 * their rows.
 */
export interface EndedLease {
  readonly kind: "lease";
  readonly id: LeaseId;
  readonly number: number;
  readonly revision: number;
  /**
   * How many keys of this ended lease have had their deletion written to the revision history so
   * far.
   */
  readonly changes: number;
  /**
   * The background removal of the ended lease's keys has already handled all keys below this key.
   */
  readonly next: Uint8Array;
}

/**
 * A range that was deleted with more keys than one log entry may delete, so that later entries
 * remove their rows.
 */
export interface EndedRange {
  readonly kind: "range";
  readonly revision: number;
  /**
   * How many keys of this deleted range have had their deletion written to the revision history so
   * far.
   */
  readonly changes: number;
  /**
   * The start of the part of the deleted range whose rows remain to be removed. No deleted key
   * below it still has a row.
   */
  readonly start: Uint8Array;
  /** The exclusive upper bound; null if there is none. */
  readonly end: Uint8Array | null;
}

/**
 * A deletion of more keys than one log entry may delete. Readers treat all of its keys as deleted
 * from `revision` on, and cleanup commands (sweeps) write the deletion of each key later.
 */
export type LargeDeletion = EndedLease | EndedRange;

/**
 * Returns the key of the row that tracks the progress of a large deletion (one that is spread over
 * several log entries).
 */
export function largeDeletionKey({ kind, revision }: LargeDeletion): Buffer {
  const row = Buffer.allocUnsafe(1 + UINT64_BYTES);
  row[0] = kind === "lease" ? TABLE_ENDED_LEASES : TABLE_ENDED_RANGES;
  writeUint64(row, 1, revision);
  return row;
}

export function encodeLargeDeletion(deletion: LargeDeletion): Uint8Array {
  const writer = new ByteWriter().byte(KV_ROW_FORMAT_FIRST);
  switch (deletion.kind) {
    case "lease": {
      const { id, number, changes, next } = deletion;
      return writer.int64(id).varint(number).varint(changes).bytes(next).finish();
    }
    case "range": {
      const { start, end, changes } = deletion;
      // No range ends at the empty key, so the empty key encodes a missing upper bound.
      const bound = end ?? new Uint8Array(0);
      return writer.varint(changes).bytes(start).bytes(bound).finish();
    }
    default:
      return assertNever(deletion);
  }
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeEndedLease(row: KeyValue): EndedLease {
  const revision = revisionOfDeletion(row, "an ended lease");
  const reader = rowReader(row.value, "an ended lease");
  const ended = {
    kind: "lease",
    id: reader.int64("the id of an ended lease"),
    number: reader.varint("the number of an ended lease"),
    revision,
    changes: reader.varint("the number of deletions"),
    next: new Uint8Array(reader.bytes("the next key")),
  } as const;
  reader.end("an ended lease");
  return ended;
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeEndedRange(row: KeyValue): EndedRange {
  const revision = revisionOfDeletion(row, "a deleted range");
  const reader = rowReader(row.value, "a deleted range");
  const changes = reader.varint("the number of deletions");
  const start = new Uint8Array(reader.bytes("the next key"));
  const end = new Uint8Array(reader.bytes("the end of a deleted range"));
  reader.end("a deleted range");
  return { kind: "range", revision, changes, start, end: end.length === 0 ? null : end };
}

function revisionOfDeletion(row: KeyValue, what: string): number {
  if (row.key.length !== 1 + UINT64_BYTES) {
    throw corruptRow(`${what} has a key of the wrong form`);
  }
  return readUint64(row.key, 1);
}
