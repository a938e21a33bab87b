import { checkSafeInteger } from "../../raft/index.ts";
import type { MemberBook } from "../../storage/types.ts";
import { decodeMemberContext, encodeMemberContext } from "../members/member-context.ts";

/**
 * The first byte of `Snapshot.data` in a snapshot message, which gives the version of the encoding
 * of the member list that follows. A node refuses a version that is newer than it knows.
 */
const SNAPSHOT_DESCRIPTION_VERSION = 1;
/**
 * The version of the encoding of `Snapshot.data` that is used once the cluster has switched from
 * its first data format version to a later one. This encoding stores the data format version in 2
 * bytes before the list of members.
 */
const FORMAT_DESCRIPTION_VERSION = 2;
const HEAD_BYTES = 17;

export type SnapshotDescriptionErrorDetail =
  | { readonly code: "NEWER_FORMAT"; readonly found: number; readonly supported: number }
  | { readonly code: "MALFORMED" };

/**
 * The description (the encoded member list) in a snapshot message cannot be read, so the message
 * must not reach the Raft algorithm.
 */
export class SnapshotDescriptionError extends Error {
  override readonly name = "SnapshotDescriptionError";
  readonly detail: SnapshotDescriptionErrorDetail;

  constructor(message: string, detail: SnapshotDescriptionErrorDetail, options?: ErrorOptions) {
    super(message, options);
    this.detail = detail;
  }

  get code(): SnapshotDescriptionErrorDetail["code"] {
    return this.detail.code;
  }
}

/**
 * Encodes `Snapshot.data`: the list of members' addresses and volumes at the snapshot's index. The
 * state itself is sent in chunks.
 */
export function encodeSnapshotDescription(memberBook: MemberBook): Uint8Array {
  const { formatVersion } = memberBook;
  const head = Buffer.alloc(HEAD_BYTES + (formatVersion === undefined ? 0 : 2));
  head.writeUInt8(
    formatVersion === undefined ? SNAPSHOT_DESCRIPTION_VERSION : FORMAT_DESCRIPTION_VERSION,
    0,
  );
  if (formatVersion !== undefined) {
    head.writeUInt16BE(formatVersion, HEAD_BYTES);
  }
  head.writeBigUInt64BE(BigInt(memberBook.highestNodeId), 1);
  head.writeBigUInt64BE(BigInt(memberBook.configurationIndex), 9);
  return new Uint8Array(Buffer.concat([head, encodeMemberContext(memberBook.members)]));
}

/** @throws SnapshotDescriptionError if the bytes have a newer version or are cut short. */
export function decodeSnapshotDescription(data: Uint8Array): MemberBook {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const version = bytes[0];
  if (version !== undefined && version > FORMAT_DESCRIPTION_VERSION) {
    throw new SnapshotDescriptionError(
      `the snapshot's description has format version ${version}, this node reads up to ${FORMAT_DESCRIPTION_VERSION}: run a newer version`,
      { code: "NEWER_FORMAT", found: version, supported: FORMAT_DESCRIPTION_VERSION },
    );
  }
  try {
    const hasFormat = version === FORMAT_DESCRIPTION_VERSION;
    return {
      ...(hasFormat ? { formatVersion: bytes.readUInt16BE(HEAD_BYTES) } : {}),
      highestNodeId: checkSafeInteger(Number(bytes.readBigUInt64BE(1)), "the highest node id"),
      configurationIndex: checkSafeInteger(
        Number(bytes.readBigUInt64BE(9)),
        "the configuration index",
      ),
      members: decodeMemberContext(bytes.subarray(HEAD_BYTES + (hasFormat ? 2 : 0))),
    };
  } catch (cause) {
    throw new SnapshotDescriptionError(
      `the snapshot's description of ${bytes.length} bytes cannot be read`,
      { code: "MALFORMED" },
      { cause },
    );
  }
}
