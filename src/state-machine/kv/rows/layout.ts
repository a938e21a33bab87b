import { Buffer } from "node:buffer";
import { ByteReader, readUint64, writeUint64 } from "../../../utils/bytes.ts";
import { asBuffer } from "../../bytes.ts";
import { StateMachineError } from "../../errors.ts";

/**
 * The rows of the key-value state machine. Every value begins with a format version. This is the
 * layout of the first release; `RECORD_IN_CHANGE` describes what differs in the other one.
 *
 * - META, key `1, "revision"`: the current revision. Written once by each batch that changes
 *   something.
 * - META, key `1, "compaction"`: the compacted revision, and how far its rows are removed. Written
 *   by compactions and sweeps.
 * - META, key `1, "lease"`: the number of the last lease. Written by each batch with a grant.
 * - META, key `1, "ancestors"`: the clusters from whose backups the state comes. Written by a
 *   restore.
 * - META, key `1, "copy/", keyspace`: the progress of a copy into a closed keyspace.
 * - LATEST, key `2, key`: the current record of the key. Written by a put, deleted by a delete.
 * - HISTORY, key `3, escaped key, until`: the record that was valid before revision `until`.
 *   Written by a put that replaces a record, and by a delete.
 * - CHANGES, key `4, revision, number within it`: what changed, and the key. Written by each put
 *   and for each deleted key.
 * - LEASES, key `5, id`: the lease's number and time to live. Written by a grant, deleted when the
 *   lease ends.
 * - LEASE_KEYS, key `6, number of the lease, key`: that the key belongs to the lease. Written by a
 *   put with another lease than before, deleted when the key leaves the lease.
 * - ENDED_LEASES, key `7, revision`: a lease that ended at that revision with more keys than one
 *   entry deletes. Until sweeps have deleted the rest, their LATEST rows stay, and readers skip
 *   them.
 * - ENDED_RANGES, key `8, revision`: a range that was deleted at that revision with more keys than
 *   one entry deletes, in the same way.
 * - AUTH, key `9, kind, name`: a user, a role, a tenant, the default limits, whether users are
 *   in force, or whether a keyspace is closed. Written by each change of them.
 * - CHECKPOINTS, key `10`: the latest reading of the lease clock. Key `10, id`: the checkpoint of a
 *   long lease, deleted when the lease ends. Backups leave this table out.
 *
 * LATEST alone is the current state: a get reads one key and a range scans only existing keys,
 * however often they were overwritten. A put of a new key writes two rows. If it replaces a record,
 * it also moves the old bytes unchanged to HISTORY.
 *
 * To find the record of a key at revision R, seek its first HISTORY row with `until` above R. If
 * there is none, the LATEST row is the record. A record with a mod revision above R means that the
 * key did not exist at R. HISTORY is sorted by the end of each record's validity, so that a
 * deletion needs no tombstone row: it leaves uncovered revisions between two records.
 *
 * CHANGES lists all changes in order, as watches report them. For a change at revision N, HISTORY
 * (key, N) is the previous record. After a compaction at revision C, sweeps go through CHANGES up
 * to C and delete each row together with HISTORY (key, N), without any lookup: a record that was
 * replaced at or before C is not visible at C or later.
 *
 * No row depends on how commands were split into batches, so all members and replays have the same
 * rows.
 */
export const KV_ROW_FORMAT_FIRST = 1;
/**
 * A layout that stores each value once: CHANGES has the record that a put has written, and the
 * position of the change whose record it has replaced.
 *
 * - A record of this format knows the position of its change.
 * - LATEST has such a record only if its value is short, else a reference.
 * - HISTORY has a reference where a key was deleted, and for each `CHAIN_LENGTH_MAX` records that
 *   were replaced. From there, the replaced records lead to the older ones.
 * - The row of a put remains until sweeps reach the change that has replaced its record. So rows
 *   before the next change to sweep only hold records.
 * - A put that a deletion in the same transaction has undone keeps a row of the first format.
 * - Each member has a row of its own at revision 0, which no change has: see `ForgottenDeletions`.
 *
 * A record of the first format stays valid, and moves to HISTORY as before once it is replaced. So
 * no row ever has to be converted. The row of the revision has this format from the first such row
 * on, and older programs refuse the store.
 */
export const RECORD_IN_CHANGE = 2;
/**
 * The row format of a reference: a record that has a key's metadata but not its value, and points
 * to the row of the CHANGES table that stores the value. This is the newest format that this code
 * reads.
 */
export const RECORD_REFERENCE = 3;

/**
 * The record of a key at an older revision is found by following each record back to the one that
 * it replaced. This is the maximum length of such a chain.
 */
export const CHAIN_LENGTH_MAX = 16;

export const TABLE_META = 1;
export const TABLE_LATEST = 2;
export const TABLE_HISTORY = 3;
export const TABLE_CHANGES = 4;
export const TABLE_LEASES = 5;
export const TABLE_LEASE_KEYS = 6;
export const TABLE_ENDED_LEASES = 7;
export const TABLE_ENDED_RANGES = 8;
export const TABLE_AUTH = 9;
export const TABLE_CHECKPOINTS = 10;

export const REVISION_KEY: Uint8Array = Buffer.concat([
  Buffer.of(TABLE_META),
  Buffer.from("revision"),
]);

export const COMPACTION_KEY: Uint8Array = Buffer.concat([
  Buffer.of(TABLE_META),
  Buffer.from("compaction"),
]);

export const LEASE_NUMBER_KEY: Uint8Array = Buffer.concat([
  Buffer.of(TABLE_META),
  Buffer.from("lease"),
]);

export const UINT64_BYTES = 8;
export const UINT32_BYTES = 4;
/**
 * A row key of the HISTORY table (the overwritten records) consists of the client's key, a zero
 * byte and a revision. A zero byte inside the client's key is followed by this escape byte. That is
 * unambiguous, because the first byte of a revision never has this value.
 */
const ESCAPE = 0xff;

export function latestKey(key: Uint8Array): Buffer {
  const row = Buffer.allocUnsafe(1 + key.length);
  row[0] = TABLE_LATEST;
  row.set(key, 1);
  return row;
}

/** `latestKey` for a key that is given as a byte string. */
export function latestKeyOfString(keyString: string): Buffer {
  const row = Buffer.allocUnsafe(1 + keyString.length);
  row[0] = TABLE_LATEST;
  row.write(keyString, 1, "latin1");
  return row;
}

/**
 * Extracts the client's key from a row key of the LATEST table (the current records), without
 * copying.
 */
export function keyOfLatest(row: Uint8Array): Uint8Array {
  return row.subarray(1);
}

/** Converts bounds of clients' keys to bounds of row keys in the LATEST table. */
export function latestBounds(bounds: {
  readonly start: Uint8Array;
  readonly end: Uint8Array | null;
}): {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
} {
  return {
    start: latestKey(bounds.start),
    end: bounds.end === null ? Buffer.of(TABLE_LATEST + 1) : latestKey(bounds.end),
  };
}

/**
 * Returns the row key in the HISTORY table (the overwritten records) for the record that was valid
 * until the revision `until`. A search for the record that was valid after `until - 1` starts here
 * too.
 */
export function historyKey(key: Uint8Array, until: number): Buffer {
  let zeros = 0;
  for (const byte of key) {
    zeros += byte === 0 ? 1 : 0;
  }
  const row = Buffer.allocUnsafe(1 + key.length + zeros + 1 + UINT64_BYTES);
  row[0] = TABLE_HISTORY;
  let at = 1;
  if (zeros === 0) {
    row.set(key, at);
    at += key.length;
  } else {
    for (const byte of key) {
      row[at] = byte;
      at += 1;
      if (byte === 0) {
        row[at] = ESCAPE;
        at += 1;
      }
    }
  }
  row[at] = 0;
  writeUint64(row, at + 1, until);
  return row;
}

/**
 * Returns the first possible row key in the HISTORY table (the overwritten records) that belongs to
 * a client's key above `key`.
 */
export function historyKeyAfter(key: Uint8Array): Uint8Array {
  const row = historyKey(key, 0);
  const end = row.length - UINT64_BYTES;
  row[end] = ESCAPE;
  return row.subarray(0, end + 1);
}

/** Converts bounds of clients' keys to bounds of row keys in the HISTORY table. */
export function historyBounds(bounds: {
  readonly start: Uint8Array;
  readonly end: Uint8Array | null;
}): {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
} {
  return {
    start: historyKey(bounds.start, 0),
    end: bounds.end === null ? Buffer.of(TABLE_HISTORY + 1) : historyKey(bounds.end, 0),
  };
}

export function decodeHistoryKey(row: Uint8Array): {
  readonly key: Uint8Array;
  readonly until: number;
} {
  const bytes = asBuffer(row);
  const end = bytes.length - UINT64_BYTES - 1;
  if (end < 1 || bytes[end] !== 0) {
    throw corruptRow("a row of the history has a key of the wrong form");
  }
  const escaped = bytes.subarray(1, end);
  const until = readUint64(bytes, end + 1);
  if (!escaped.includes(0)) {
    return { key: escaped, until };
  }
  const key = Buffer.allocUnsafe(escaped.length);
  let length = 0;
  for (let at = 0; at < escaped.length; at += 1) {
    const byte = escaped[at] ?? 0;
    key[length] = byte;
    length += 1;
    at += byte === 0 ? 1 : 0;
  }
  return { key: key.subarray(0, length), until };
}

/** Checks the format version of a row's value and returns a reader for the rest. */
export function rowReader(
  bytes: Uint8Array,
  what: string,
  supported: number = KV_ROW_FORMAT_FIRST,
): ByteReader {
  const found = bytes[0];
  if (found === undefined || found === 0) {
    throw corruptRow(`${what} has no format version`);
  }
  if (found > supported) {
    throw new StateMachineError(
      `${what} on disk has format version ${found}, but this node understands up to ${supported}: run the version that wrote it, or a newer one`,
      { code: "NEWER_FORMAT", found, supported },
    );
  }
  return new ByteReader(bytes, { start: 1, fail: corruptRow });
}

export function corruptRow(reason: string): StateMachineError {
  return new StateMachineError(
    `the key-value machine's rows are damaged: ${reason}; replace this member's volume`,
    { code: "CORRUPT_ROW" },
  );
}
