import type { KeyValue, KeyValueView } from "../../../model/key-value.ts";
import { decodeChange } from "./change-rows.ts";
import { corruptRow, decodeHistoryKey, TABLE_CHANGES, TABLE_HISTORY } from "./layout.ts";
import { changeAt, findChangeHead, nextLinkedHead, recordIn, wholeRecord } from "./record-rows.ts";
import { changeOf, decodeHead, decodeRecord } from "./stored-record.ts";

/**
 * Identifies a value on every member. The key of its row does not, because a member that has
 * received a snapshot may store the value in another row.
 */
export interface ValueVersion {
  readonly key: Uint8Array;
  readonly modRevision: number;
}

/**
 * Large values are stored in separate files, outside their rows. This returns the key and revision
 * of the value that such a row refers to. `row.value` holds only the rest of the row.
 *
 * @throws StateMachineError CORRUPT_ROW if the row's table never refers to value files.
 */
export function versionOfRow(row: KeyValue): ValueVersion {
  switch (row.key[0]) {
    case TABLE_HISTORY:
      return { key: decodeHistoryKey(row.key).key, modRevision: decodeHead(row.value).modRevision };
    case TABLE_CHANGES: {
      const { key, revision } = decodeChange(row);
      return { key, modRevision: revision };
    }
    default:
      throw corruptRow(`a row of table ${row.key[0]} refers to a value file`);
  }
}

/**
 * Returns the value that a key got at `modRevision`, or null if no row has it. Unlike a client's
 * read, this also finds values that are compacted or deleted but not yet removed from disk. It
 * reads no other value of the key, because those may be damaged on this member.
 */
export function findValue(
  view: KeyValueView,
  { key, modRevision }: ValueVersion,
): Uint8Array | null {
  const newest = nextLinkedHead(view, { key, revision: modRevision });
  if (newest === null) {
    return null;
  }
  if (decodeHead(newest).modRevision === modRevision) {
    return decodeRecord(wholeRecord(view, { key, record: newest })).value;
  }
  let position = changeOf(newest);
  while (position !== null && position.revision > modRevision) {
    position = findChangeHead(view, position)?.replaced ?? null;
  }
  return position?.revision === modRevision && findChangeHead(view, position) !== null
    ? decodeRecord(recordIn(changeAt(view, position))).value
    : null;
}
