import { SNAPSHOT_BLOCK_BYTES, SNAPSHOT_LENGTH_BYTES } from "../api/maintenance/snapshot-file.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
import { asBuffer } from "../state-machine/bytes.ts";
import { isBboltFile } from "./etcd/bbolt-file.ts";
import { changedWhileRead } from "./seekable-file.ts";
import { isOwnSnapshot, readHeader, type SnapshotHeader } from "./snapshot-header.ts";
import { type CheckedBytes, SnapshotCheck } from "./snapshot-check.ts";

/**
 * The size limit of one length-prefixed chunk of state in a snapshot file. Real chunks are far
 * smaller, so a larger length means that the file is damaged.
 */
const CHUNK_BYTES_MAX = 64 * 1024 * 1024;

/** A snapshot that is read from its beginning to its end, once. */
export interface SnapshotStream<Header = SnapshotHeader> {
  readonly header: Header;
  /** Yields the whole file. The iteration throws at its end if the file is damaged or truncated. */
  readonly pieces: AsyncGenerator<Uint8Array, CheckedBytes, void>;
}

/** @throws ConfigurationError that says what is wrong with the first bytes. */
export async function readSnapshotStream(
  name: string,
  source: AsyncIterable<Uint8Array>,
): Promise<SnapshotStream> {
  return await openStream(name, source, (start) => readStart(name, start));
}

/** Like `readSnapshotStream`, but also accepts a snapshot of an etcd, whose header is null. */
export async function readAnySnapshotStream(
  name: string,
  source: AsyncIterable<Uint8Array>,
): Promise<SnapshotStream<SnapshotHeader | null>> {
  return await openStream(name, source, (start) =>
    isBboltFile(start) ? null : readStart(name, start),
  );
}

/** Reads a stream to its end. @throws ConfigurationError if it is damaged or cut off. */
export async function checkToEnd({ pieces }: SnapshotStream<unknown>): Promise<CheckedBytes> {
  let step = await pieces.next();
  while (step.done !== true) {
    step = await pieces.next();
  }
  return step.value;
}

async function openStream<Header>(
  name: string,
  source: AsyncIterable<Uint8Array>,
  headerOf: (start: Buffer) => Header,
): Promise<SnapshotStream<Header>> {
  const pieces = source[Symbol.asyncIterator]();
  let start: Buffer = Buffer.alloc(0);
  while (start.length < SNAPSHOT_BLOCK_BYTES) {
    const next = await pieces.next();
    if (next.done === true) {
      break;
    }
    start = Buffer.concat([start, next.value]);
  }
  try {
    return { header: headerOf(start), pieces: checked(name, { start, pieces }) };
  } catch (error) {
    await pieces.return?.();
    throw error;
  }
}

function readStart(name: string, start: Buffer): SnapshotHeader {
  if (isBboltFile(start)) {
    throw new ConfigurationError(
      `${name} is a snapshot of an etcd, which cannot be part of a folder of backups: give the name of the file itself`,
    );
  }
  if (!isOwnSnapshot(start)) {
    throw new ConfigurationError(
      `${name} is not a snapshot of a RaftCluster: save one with raftctl snapshot save`,
    );
  }
  return readHeader(name, start.subarray(0, SNAPSHOT_BLOCK_BYTES));
}

async function* checked(
  name: string,
  rest: { readonly start: Buffer; readonly pieces: AsyncIterator<Uint8Array> },
): AsyncGenerator<Uint8Array, CheckedBytes, void> {
  const check = new SnapshotCheck(name);
  try {
    check.add(rest.start);
    yield rest.start;
    for (;;) {
      const next = await rest.pieces.next();
      if (next.done === true) {
        return check.finish();
      }
      check.add(next.value);
      yield next.value;
    }
  } finally {
    await rest.pieces.return?.();
  }
}

/**
 * Yields the state machine's chunks, and then reads the rest of the file, so that the last step
 * fails unless the digest matches. Only a chunk that spans several pieces is copied. The caller
 * closes the stream.
 */
export async function* chunksOf(
  name: string,
  stream: SnapshotStream,
): AsyncGenerator<Uint8Array, void, void> {
  let rest: Buffer = Buffer.alloc(0);
  const take = async (bytes: number): Promise<Buffer> => {
    const parts: Buffer[] = [];
    let missing = bytes;
    while (rest.length < missing) {
      parts.push(rest);
      missing -= rest.length;
      const next = await stream.pieces.next();
      if (next.done === true) {
        throw changedWhileRead(name);
      }
      rest = asBuffer(next.value);
    }
    const last = rest.subarray(0, missing);
    rest = rest.subarray(missing);
    return missing === bytes ? last : Buffer.concat([...parts, last]);
  };
  await take(SNAPSHOT_BLOCK_BYTES);
  for (;;) {
    const length = (await take(SNAPSHOT_LENGTH_BYTES)).readUInt32LE();
    if (length === 0) {
      await checkToEnd(stream);
      return;
    }
    if (length > CHUNK_BYTES_MAX) {
      throw changedWhileRead(name);
    }
    yield await take(length);
  }
}
