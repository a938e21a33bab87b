import { checkSafeInteger, EMPTY_BYTES } from "../../raft/index.ts";
import type { MemberAddress } from "../../storage/types.ts";
import { FORMAT_VERSIONS } from "../../model/format-versions.ts";

/**
 * The version of the encoding of members in a configuration change's context. A node that meets a
 * newer version stops instead of guessing at addresses.
 */
const MEMBER_CONTEXT_VERSION = 1;
/**
 * The version byte of a configuration change's `context` field that carries no members, but the
 * data format version that the cluster uses from then on.
 */
const FORMAT_CONTEXT_VERSION = 2;
const MEMBERS_MAX = 255;
const STRING_BYTES_MAX = 0xff_ff;

export type MemberContextErrorDetail =
  | { readonly code: "NEWER_FORMAT"; readonly found: number; readonly supported: number }
  | { readonly code: "MALFORMED"; readonly offset: number };

/**
 * The `context` field of a committed configuration change, which holds members' addresses, cannot
 * be read. This is fatal, because all members must have the same member list.
 */
export class MemberContextError extends Error {
  override readonly name = "MemberContextError";
  readonly detail: MemberContextErrorDetail;

  constructor(message: string, detail: MemberContextErrorDetail) {
    super(message);
    this.detail = detail;
  }

  get code(): MemberContextErrorDetail["code"] {
    return this.detail.code;
  }
}

/**
 * Encodes the members of a ConfChange as its context: version, count, then for each member the id
 * (8 bytes, big endian), address and storeId (length in 2 bytes, UTF-8). Without members the result
 * is empty.
 *
 * @throws RangeError if a value does not fit.
 */
export function encodeMemberContext(members: readonly MemberAddress[]): Uint8Array {
  if (members.length === 0) {
    return EMPTY_BYTES;
  }
  if (members.length > MEMBERS_MAX) {
    throw new RangeError(
      `a configuration change names at most ${MEMBERS_MAX} members, found ${members.length}`,
    );
  }
  const parts: Buffer[] = [Buffer.from([MEMBER_CONTEXT_VERSION, members.length])];
  for (const member of members) {
    const id = Buffer.alloc(8);
    id.writeBigUInt64BE(BigInt(checkSafeInteger(member.nodeId, "a member's nodeId")));
    parts.push(id, encodeString(member.address), encodeString(member.storeId));
  }
  return new Uint8Array(Buffer.concat(parts));
}

/**
 * Encodes the `context` field of the configuration change that switches the cluster to a data
 * format version. One byte gives the version of the field's own encoding, and the format version
 * follows in 2 bytes. A release that does not know the version stops at this log entry and reports
 * a newer format.
 */
export function encodeFormatContext(formatVersion: number): Uint8Array {
  const bytes = Buffer.alloc(3);
  bytes.writeUInt8(FORMAT_CONTEXT_VERSION, 0);
  bytes.writeUInt16BE(formatVersion, 1);
  return new Uint8Array(bytes);
}

/**
 * Returns the format version that a configuration change switches to, or null if its context holds
 * members instead.
 *
 * @throws MemberContextError if this program does not know the version.
 */
export function decodeFormatContext(bytes: Uint8Array): number | null {
  if (bytes[0] !== FORMAT_CONTEXT_VERSION) {
    return null;
  }
  const reader = new Reader(bytes);
  reader.unsigned(1);
  const found = reader.unsigned(2);
  reader.end();
  if (found > FORMAT_VERSIONS.max) {
    throw new MemberContextError(
      `the cluster uses format version ${found} from here on and this program knows up to ${FORMAT_VERSIONS.max}: run the version that the other members run, or a newer one`,
      { code: "NEWER_FORMAT", found, supported: FORMAT_VERSIONS.max },
    );
  }
  return found;
}

/** @throws MemberContextError if the bytes have a newer version or the wrong length. */
export function decodeMemberContext(bytes: Uint8Array): readonly MemberAddress[] {
  if (bytes.length === 0 || bytes[0] === FORMAT_CONTEXT_VERSION) {
    return [];
  }
  const reader = new Reader(bytes);
  const version = reader.unsigned(1);
  if (version !== MEMBER_CONTEXT_VERSION) {
    throw new MemberContextError(
      `the member addresses of a configuration change have format version ${version}, this node reads up to ${FORMAT_CONTEXT_VERSION}: run a newer version`,
      { code: "NEWER_FORMAT", found: version, supported: FORMAT_CONTEXT_VERSION },
    );
  }
  const count = reader.unsigned(1);
  const members: MemberAddress[] = [];
  for (let read = 0; read < count; read++) {
    const nodeId = reader.id();
    members.push({ nodeId, address: reader.string(), storeId: reader.string() });
  }
  reader.end();
  return members;
}

function encodeString(text: string): Buffer {
  const bytes = Buffer.from(text, "utf8");
  if (bytes.length > STRING_BYTES_MAX) {
    throw new RangeError(
      `a member's address and storeId have at most ${STRING_BYTES_MAX} bytes, found ${bytes.length}`,
    );
  }
  const length = Buffer.alloc(2);
  length.writeUInt16BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

class Reader {
  readonly #bytes: Buffer;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  unsigned(sizeBytes: 1 | 2): number {
    const start = this.#take(sizeBytes);
    return this.#bytes.readUIntBE(start, sizeBytes);
  }

  id(): number {
    const start = this.#take(8);
    const value = this.#bytes.readBigUInt64BE(start);
    if (value > BigInt(Number.MAX_SAFE_INTEGER)) {
      throw malformed(start, `a node id of ${value}`);
    }
    return Number(value);
  }

  string(): string {
    const length = this.unsigned(2);
    const start = this.#take(length);
    return this.#bytes.toString("utf8", start, start + length);
  }

  end(): void {
    if (this.#offset !== this.#bytes.length) {
      throw malformed(this.#offset, `${this.#bytes.length - this.#offset} bytes too many`);
    }
  }

  #take(sizeBytes: number): number {
    const start = this.#offset;
    if (start + sizeBytes > this.#bytes.length) {
      throw malformed(start, `the end of the bytes, ${sizeBytes} more were expected`);
    }
    this.#offset += sizeBytes;
    return start;
  }
}

function malformed(offset: number, found: string): MemberContextError {
  return new MemberContextError(
    `the member addresses of a configuration change cannot be read: found ${found} at byte ${offset}`,
    { code: "MALFORMED", offset },
  );
}
