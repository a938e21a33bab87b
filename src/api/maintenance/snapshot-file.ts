import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import type { SavedMachine } from "../../model/saved-machine.ts";

/**
 * The file that `etcdctl snapshot save` writes, and `raftctl snapshot restore` reads:
 *
 * | bytes | what |
 * |---|---|
 * | 512 | a line that names the format, a line of JSON with a `SnapshotFileHeader`, zeros |
 * | rest | the state machine's snapshot: chunks, each after its length (4 bytes, little-endian) |
 * | 4 | a length of 0 |
 * | up to 511 | zeros, so that the length up to here is a multiple of 512 |
 * | 32 | SHA-256 of all preceding bytes |
 *
 * etcd's clients check only the file's length: 32 modulo 512 means that it ends with a digest.
 */
export const SNAPSHOT_BLOCK_BYTES = 512;
export const SNAPSHOT_DIGEST_BYTES = 32;
export const SNAPSHOT_LENGTH_BYTES = 4;
/**
 * The start of a snapshot file's first line. The format version follows, and a program that does
 * not know that version refuses the file.
 */
export const SNAPSHOT_MAGIC = "raftcluster snapshot ";
export const SNAPSHOT_FILE_FORMAT = 1;
/**
 * The format of a custom state machine's snapshot. It has the same layout, and its own number keeps
 * the file from being taken for keys and values.
 */
export const SNAPSHOT_FILE_FORMAT_CUSTOM = 2;
export const SNAPSHOT_CHUNK_BYTES: number = 64 * 1024;

export const REPLACED_CLUSTERS_MAX = 8;

export interface SnapshotFileHeader {
  /** The version of the program that wrote the file. */
  readonly program: string;
  /**
   * The format version that a program must support to read the state (model/format-versions.ts).
   */
  readonly formatVersion: number;
  readonly clusterId: string;
  /**
   * The clusters that the saved one has replaced, by their ids in etcd's headers. The state does
   * not record a quorum recovery. The header has room for `REPLACED_CLUSTERS_MAX` ids.
   */
  readonly replacedClusterIds?: readonly number[];
  /** The revision of the key-value store, or the log index of a custom state machine. */
  readonly revision: number;
  /** It is absent for the key-value store. */
  readonly stateMachine?: SavedMachine;
}

/** Yields a snapshot file in pieces. The last piece holds only the SHA-256 digest. */
export async function* snapshotFile(
  header: SnapshotFileHeader,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, void> {
  const digest = createHash("sha256");
  let bytes = 0;
  const counted = (piece: Buffer): Buffer => {
    digest.update(piece);
    bytes += piece.length;
    return piece;
  };
  yield counted(encodeHeader(header));
  for await (const chunk of chunks) {
    const length = Buffer.alloc(SNAPSHOT_LENGTH_BYTES);
    length.writeUInt32LE(chunk.length);
    yield counted(Buffer.concat([length, chunk]));
  }
  const used = (bytes + SNAPSHOT_LENGTH_BYTES) % SNAPSHOT_BLOCK_BYTES;
  const padding = used === 0 ? 0 : SNAPSHOT_BLOCK_BYTES - used;
  yield counted(Buffer.alloc(SNAPSHOT_LENGTH_BYTES + padding));
  yield digest.digest();
}

function encodeHeader(header: SnapshotFileHeader): Buffer {
  const block = Buffer.alloc(SNAPSHOT_BLOCK_BYTES);
  const format =
    header.stateMachine === undefined ? SNAPSHOT_FILE_FORMAT : SNAPSHOT_FILE_FORMAT_CUSTOM;
  const text = `${SNAPSHOT_MAGIC}${format}\n${JSON.stringify(header)}\n`;
  if (Buffer.byteLength(text) > SNAPSHOT_BLOCK_BYTES) {
    throw new RangeError(`the header of a snapshot has at most ${SNAPSHOT_BLOCK_BYTES} bytes`);
  }
  block.write(text);
  return block;
}
