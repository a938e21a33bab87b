import { Buffer } from "node:buffer";
import { varintBytes, writeVarint } from "../../../utils/bytes.ts";
import type { KeyValueView } from "../../../model/key-value.ts";
import { type Compaction, decodeCompaction, NO_COMPACTION } from "./compaction.ts";
import { LargeDeletions } from "./large-deletions.ts";
import {
  COMPACTION_KEY,
  KV_ROW_FORMAT_FIRST,
  RECORD_REFERENCE,
  REVISION_KEY,
  rowReader,
} from "./layout.ts";

/** The revision of an empty store. */
export const FIRST_REVISION = 1;

/** The facts about the whole store that nearly every read and command needs. */
export interface StoredState {
  readonly revision: number;
  readonly compaction: Compaction;
  readonly deletions: LargeDeletions;
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function storedState(view: KeyValueView): StoredState {
  return {
    revision: storedRevision(view),
    compaction: storedCompaction(view),
    deletions: LargeDeletions.load(view),
  };
}

export function storedRevision(view: KeyValueView): number {
  const row = view.get(REVISION_KEY);
  return row === null ? FIRST_REVISION : decodeRevision(row);
}

export function storedCompaction(view: KeyValueView): Compaction {
  const row = view.get(COMPACTION_KEY);
  return row === null ? NO_COMPACTION : decodeCompaction(row);
}

/**
 * Returns true if the store uses the row layout that stores each value only once, in the CHANGES
 * table. See `RECORD_IN_CHANGE`.
 */
export function storesOnce(view: KeyValueView): boolean {
  const row = view.get(REVISION_KEY);
  return row !== null && row[0] !== KV_ROW_FORMAT_FIRST;
}

/**
 * Encodes the row of the current revision. `format` is the newest format that the store's rows of
 * records and changes may have.
 */
export function encodeRevision(revision: number, format: number = KV_ROW_FORMAT_FIRST): Buffer {
  const bytes = Buffer.allocUnsafe(1 + varintBytes(revision));
  bytes[0] = format;
  writeVarint(bytes, 1, revision);
  return bytes;
}

/** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function decodeRevision(bytes: Uint8Array): number {
  const reader = rowReader(bytes, "the revision", RECORD_REFERENCE);
  const revision = reader.varint("the revision");
  reader.end("the revision");
  return revision;
}
