import { writeUint64 } from "../../utils/bytes.ts";

/**
 * The length of a key in etcd's `key` bucket: `revision u64 | "_" | sub-revision u64`. A deletion
 * has an additional "t" at the end.
 */
const EVENT_KEY_BYTES = 17;
const SEPARATOR = "_".charCodeAt(0);
const DELETED_MARK = "t".charCodeAt(0);

/** The position of a change in etcd's history: its revision, and its number (`sub`) within it. */
export interface EventPosition {
  readonly revision: number;
  readonly sub: number;
  readonly isDeleted: boolean;
}

export function eventKey({ revision, sub, isDeleted }: EventPosition): Buffer {
  const key = Buffer.allocUnsafe(EVENT_KEY_BYTES + (isDeleted ? 1 : 0));
  writeUint64(key, 0, revision);
  key[8] = SEPARATOR;
  writeUint64(key, 9, sub);
  if (isDeleted) {
    key[EVENT_KEY_BYTES] = DELETED_MARK;
  }
  return key;
}

/** Parses a key of etcd's `key` bucket. Returns null if the key is malformed. */
export function parseEventKey(key: Buffer): EventPosition | null {
  if (key.length < EVENT_KEY_BYTES) {
    return null;
  }
  const [revision, sub] = [Number(key.readBigUInt64BE(0)), Number(key.readBigUInt64BE(9))];
  return Number.isSafeInteger(revision) && sub < 2 ** 32
    ? { revision, sub, isDeleted: key[EVENT_KEY_BYTES] === DELETED_MARK }
    : null;
}
