import { SNAPSHOT_BLOCK_BYTES, SNAPSHOT_LENGTH_BYTES } from "../api/maintenance/snapshot-file.ts";
import { ConfigurationError } from "../process/process-outcome.ts";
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
 * Reads the state machine's chunks from a file that was checked before. The last step fails unless
 * the file still has the same content, since a nightly backup may have replaced it in between. The
 * caller closes the stream.
 */
export async function* chunksOf(
  name: string,
  stream: SnapshotStream,
  { sha256 }: CheckedBytes,
): AsyncGenerator<Uint8Array, void, void> {
  let waiting: Uint8Array[] = [];
  let waitingBytes = 0;
  /**
   * Each chunk of a snapshot file is preceded by its length. This is the offset of the next such
   * length within the bytes that have been read but not yet yielded.
   */
  let start = SNAPSHOT_BLOCK_BYTES;
  let end = start + SNAPSHOT_LENGTH_BYTES;
  // Leaving a `for await` loop closes its iterator. This wrapper prevents that, because after the
  // last chunk, the rest of the snapshot file must still be read to verify its digest.
  const rest = { [Symbol.asyncIterator]: () => ({ next: () => stream.pieces.next() }) };
  for await (const piece of rest) {
    waiting.push(piece);
    waitingBytes += piece.length;
    if (waitingBytes < end) {
      continue;
    }
    const bytes = Buffer.concat(waiting);
    while (bytes.length >= end) {
      const length = bytes.readUInt32LE(start);
      if (length === 0) {
        if ((await checkToEnd(stream)).sha256 !== sha256) {
          throw changedWhileRead(name);
        }
        return;
      }
      if (length > CHUNK_BYTES_MAX) {
        throw changedWhileRead(name);
      }
      end = start + SNAPSHOT_LENGTH_BYTES + length;
      if (bytes.length >= end) {
        yield bytes.subarray(start + SNAPSHOT_LENGTH_BYTES, end);
        start = end;
        end += SNAPSHOT_LENGTH_BYTES;
      }
    }
    waiting = [bytes.subarray(start)];
    waitingBytes = bytes.length - start;
    end -= start;
    start = 0;
  }
  throw changedWhileRead(name);
}
