import { crc32c } from "../utils/crc32c.ts";
import { checksumToSend, noteReceivedChecksum } from "../utils/sealed-chunks.ts";
import { SNAPSHOT_TRAFFIC } from "../utils/snapshot-traffic.ts";
import type { PeerRequests } from "./peer-requests.ts";
import {
  decodeSnapshotPart,
  encodeSnapshotChunk,
  encodeSnapshotEnd,
  type SnapshotPart,
} from "./stream-codec.ts";
import { malformed, TransportError } from "./transport-error.ts";
import { SNAPSHOT_CHUNK_BYTES_MAX } from "./types.ts";

/** Counts chunks and bytes, which both ends of a snapshot must agree on. */
class SnapshotTally {
  chunks = 0;
  bytes = 0;

  add(data: Uint8Array): void {
    this.chunks += 1;
    this.bytes += data.length;
    SNAPSHOT_TRAFFIC.publish(data.length);
  }
}

/**
 * The requests that carry a snapshot: each chunk with its number and checksum, then an end marker.
 * Each request is yielded as the pieces that it consists of.
 */
export async function* encodeChunks(
  chunks: AsyncIterable<Uint8Array>,
): AsyncIterable<readonly Uint8Array[]> {
  const tally = new SnapshotTally();
  for await (const data of chunks) {
    if (data.length > SNAPSHOT_CHUNK_BYTES_MAX) {
      throw new TransportError(
        `the state machine made a snapshot chunk of ${data.length} bytes, at most ${SNAPSHOT_CHUNK_BYTES_MAX} are allowed`,
        { code: "SNAPSHOT_FAILED" },
      );
    }
    tally.add(data);
    yield encodeSnapshotChunk({ number: tally.chunks, data, crc32c: checksumToSend(data) });
  }
  yield [encodeSnapshotEnd({ chunks: tally.chunks, bytes: tally.bytes })];
}

/**
 * Reads and verifies the chunks of a received snapshot. The iteration ends normally only if
 * everything has arrived unchanged.
 */
export class ChunkReader implements AsyncIterable<Uint8Array> {
  readonly #requests: PeerRequests;
  readonly #tally = new SnapshotTally();
  #isComplete = false;

  constructor(dependencies: { readonly requests: PeerRequests }) {
    this.#requests = dependencies.requests;
  }

  get chunksReceived(): number {
    return this.#tally.chunks;
  }

  /**
   * True once the snapshot's end marker has arrived, and its totals match the chunks that were
   * received.
   */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /**
   * @throws TransportError MALFORMED if a chunk is damaged or out of order, or if the end marker is
   * missing or does not match.
   */
  async *[Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    while (!this.#isComplete) {
      const bytes = await this.#requests.next();
      if (bytes === null) {
        throw malformed("snapshot", `was cut short after ${this.#tally.chunks} chunks`);
      }
      const part = decodeSnapshotPart(bytes);
      switch (part.kind) {
        case "chunk":
          this.#check(part);
          this.#tally.add(part.data);
          yield part.data;
          break;
        case "end":
          this.#checkEnd(part);
          this.#isComplete = true;
          break;
        default:
          throw malformed("snapshot", "holds a second message");
      }
    }
  }

  #check(chunk: Extract<SnapshotPart, { readonly kind: "chunk" }>): void {
    const expected = this.#tally.chunks + 1;
    if (chunk.number !== expected) {
      throw malformed("snapshot chunk", `must have the number ${expected}, found ${chunk.number}`);
    }
    if (chunk.data.length > SNAPSHOT_CHUNK_BYTES_MAX) {
      throw malformed(
        `snapshot chunk ${expected}`,
        `must be of at most ${SNAPSHOT_CHUNK_BYTES_MAX} bytes, found ${chunk.data.length}`,
      );
    }
    if (crc32c(chunk.data) !== chunk.crc32c) {
      throw malformed(`snapshot chunk ${expected}`, "was damaged in transit: its checksum differs");
    }
    noteReceivedChecksum(chunk.data, chunk.crc32c);
  }

  #checkEnd(end: Extract<SnapshotPart, { readonly kind: "end" }>): void {
    const { chunks, bytes } = this.#tally;
    if (end.chunks !== chunks || end.bytes !== bytes) {
      throw malformed(
        "snapshot",
        `must be of ${end.chunks} chunks and ${end.bytes} bytes, but ${chunks} and ${bytes} were received`,
      );
    }
  }
}
