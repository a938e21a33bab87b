import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";

/**
 * The file that `etcdctl snapshot save` writes, and `raftctl snapshot restore` reads:
 *
 * | bytes | what |
 * |---|---|
 * | 512 | a line that names the format, a line of JSON with a `SnapshotFileHeader`, zeros |
 * | rest | the state machine's snapshot: chunks, each after its length (4 bytes, little-endian) |
 * | 4 | a length of 0 |
 * | up to 511 | zeros, so that all of this is a multiple of 512 |
 * | 32 | SHA-256 of all of this |
 *
 * Clients of etcd look at the length alone: 32 modulo 512 says that a digest is there.
 */
export const SNAPSHOT_BLOCK_BYTES = 512;
export const SNAPSHOT_DIGEST_BYTES = 32;
export const SNAPSHOT_LENGTH_BYTES = 4;
/** The first line. A program that does not know the version of the format refuses the file. */
export const SNAPSHOT_MAGIC = "raftcluster snapshot ";
export const SNAPSHOT_FILE_FORMAT = 1;
export const SNAPSHOT_CHUNK_BYTES: number = 64 * 1024;

export interface SnapshotFileHeader {
  /** The program that wrote the file. */
  readonly program: string;
  /** What a program must know to read the state (model/format-versions.ts). */
  readonly formatVersion: number;
  readonly clusterId: string;
  readonly revision: number;
}

/** Yields the file in pieces, the digest last and alone. */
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
  const text = `${SNAPSHOT_MAGIC}${SNAPSHOT_FILE_FORMAT}\n${JSON.stringify(header)}\n`;
  if (Buffer.byteLength(text) > SNAPSHOT_BLOCK_BYTES) {
    throw new RangeError(`the header of a snapshot has at most ${SNAPSHOT_BLOCK_BYTES} bytes`);
  }
  block.write(text);
  return block;
}
