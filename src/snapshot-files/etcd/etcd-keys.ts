/** `revision u64 | "_" | number within it u64`, followed by "t" if the key was deleted. */
const EVENT_KEY_BYTES = 17;
const SEPARATOR = "_".charCodeAt(0);
const DELETED_MARK = "t".charCodeAt(0);

/** What etcd sorts its history by. */
export interface EventPosition {
  readonly revision: number;
  readonly sub: number;
  readonly isDeleted: boolean;
}

export function eventKey({ revision, sub, isDeleted }: EventPosition): Buffer {
  const key = Buffer.alloc(EVENT_KEY_BYTES + (isDeleted ? 1 : 0), DELETED_MARK);
  key.writeBigUInt64BE(BigInt(revision), 0);
  key[8] = SEPARATOR;
  key.writeBigUInt64BE(BigInt(sub), 9);
  return key;
}

/** Null for bytes of another form. */
export function parseEventKey(key: Buffer): EventPosition | null {
  if (key.length < EVENT_KEY_BYTES) {
    return null;
  }
  const [revision, sub] = [Number(key.readBigUInt64BE(0)), Number(key.readBigUInt64BE(9))];
  return Number.isSafeInteger(revision) && sub < 2 ** 32
    ? { revision, sub, isDeleted: key[EVENT_KEY_BYTES] === DELETED_MARK }
    : null;
}
