import { NumberMap } from "../../utils/number-map.ts";
import type { Http2Stream } from "./http2-stream.ts";

const REMEMBERED_MAX = 128;

/**
 * The side that closed a stream. It decides how frames are treated that arrive afterwards, RFC 9113
 * section 5.1.
 */
export type ClosedBy = "peer" | "us";

/**
 * The streams of a connection: the open ones, the closed ones whose requests still run, and the ids
 * of those closed last.
 */
export class StreamTable {
  readonly #streams = new NumberMap<Http2Stream>();
  readonly #closedIds = new Int32Array(REMEMBERED_MAX);
  readonly #isClosedByUs = new Uint8Array(REMEMBERED_MAX);
  #nextClosed = 0;
  #unfinishedCount = 0;

  get openCount(): number {
    return this.#streams.size;
  }

  /**
   * The number of closed streams whose requests still run. A client that resets its streams leaves
   * such work behind (CVE-2023-44487).
   */
  get unfinishedCount(): number {
    return this.#unfinishedCount;
  }

  get open(): Iterable<Http2Stream> {
    return this.#streams.values();
  }

  get(streamId: number): Http2Stream | undefined {
    return this.#streams.get(streamId);
  }

  add(stream: Http2Stream): void {
    this.#streams.set(stream.id, stream);
  }

  /** Closes a stream. Returns false if it was already closed. */
  close(stream: Http2Stream, by: ClosedBy): boolean {
    if (!this.#streams.delete(stream.id)) {
      return false;
    }
    stream.isClosed = true;
    this.remember(stream.id, by);
    if (!stream.isReleased) {
      this.#unfinishedCount += 1;
    }
    return true;
  }

  /**
   * Records that the server has finished working on a request whose stream had already closed, so
   * that it no longer counts as a cancelled call that still runs.
   */
  countFinished(): void {
    this.#unfinishedCount -= 1;
  }

  remember(streamId: number, by: ClosedBy): void {
    this.#closedIds[this.#nextClosed] = streamId;
    this.#isClosedByUs[this.#nextClosed] = by === "us" ? 1 : 0;
    this.#nextClosed = (this.#nextClosed + 1) % REMEMBERED_MAX;
  }

  /** Returns which side closed a stream, or null if it was closed long ago or never opened. */
  closedBy(streamId: number): ClosedBy | null {
    const at = this.#closedIds.indexOf(streamId);
    if (at < 0) {
      return null;
    }
    return this.#isClosedByUs[at] === 1 ? "us" : "peer";
  }
}
