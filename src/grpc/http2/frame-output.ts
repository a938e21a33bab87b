import type { Duplex } from "node:stream";
import { FRAME_HEAD_BYTES } from "./protocol.ts";
import { SLAB_BYTES, type SlabPool } from "./slab-pool.ts";

/**
 * Pieces up to this size are copied into the slab (the pooled output buffer), which is cheaper than
 * passing another buffer to the socket.
 */
const COPY_BYTES_MAX = 2048;

export interface FrameHead {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  /** The length of the frame's payload, which the caller adds with `append`. */
  readonly length: number;
  /**
   * If true, the frame is not urgent and triggers no socket write. It is sent together with the
   * next frame that does, or when the output's `sendWaiting` method is called.
   */
  readonly canWait?: boolean;
}

export interface FrameOutputDependencies {
  readonly socket: Duplex;
  readonly slabs: SlabPool;
  /** Called when the socket has sent everything that it was given. */
  readonly onWritten: () => void;
}

/**
 * Collects frames and writes them to the socket. All frames of one event loop iteration leave in
 * one write, and the next write waits until the socket has finished the previous one. Meanwhile
 * frames collect here, counted by `pendingBytes`.
 */
export class FrameOutput {
  readonly #socket: Duplex;
  readonly #slabs: SlabPool;
  readonly #onWritten: () => void;
  #slab: Buffer | null = null;
  /**
   * Frames are assembled in a pooled output buffer. `#from` and `#at` are the start and end offsets
   * of the bytes in that buffer that are not yet queued for the socket.
   */
  #from = 0;
  #at = 0;
  #chunks: Uint8Array[] = [];
  #slabsUsed: Buffer[] = [];
  #slabsWriting: Buffer[] = [];
  #callbacks: (() => void)[] = [];
  #callbacksWriting: (() => void)[] = [];
  #isScheduled = false;
  #isWriting = false;
  #isClosed = false;
  #pendingBytes = 0;

  constructor(dependencies: FrameOutputDependencies) {
    this.#socket = dependencies.socket;
    this.#slabs = dependencies.slabs;
    this.#onWritten = dependencies.onWritten;
  }

  /** The number of bytes that have not been passed to the socket yet. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get isIdle(): boolean {
    return this.#pendingBytes === 0 && !this.#isWriting;
  }

  /**
   * True if all unsent frames are ones that trigger no socket write of their own (`canWait`), and
   * no write is scheduled or running.
   */
  get isWaiting(): boolean {
    return this.#pendingBytes > 0 && !this.#isScheduled && !this.#isWriting;
  }

  sendWaiting(): void {
    if (this.isWaiting) {
      this.#schedule();
    }
  }

  /** Announces that the caller is about to call `flush`, so that none has to be scheduled. */
  expectFlush(): void {
    this.#isScheduled = true;
  }

  /** Writes the nine-byte header of a frame (RFC 9113 section 4.1). */
  beginFrame(head: FrameHead): void {
    const slab = this.#slabFor(FRAME_HEAD_BYTES);
    const { length, streamId } = head;
    let at = this.#at;
    slab[at] = length >>> 16;
    slab[at + 1] = length >>> 8;
    slab[at + 2] = length;
    slab[at + 3] = head.type;
    slab[at + 4] = head.flags;
    at += 5;
    slab[at] = streamId >>> 24;
    slab[at + 1] = streamId >>> 16;
    slab[at + 2] = streamId >>> 8;
    slab[at + 3] = streamId;
    this.#at = at + 4;
    this.#pendingBytes += FRAME_HEAD_BYTES;
    if (head.canWait !== true) {
      this.#schedule();
    }
  }

  /**
   * Appends bytes to the payload of the frame that is being written. Returns true if they were
   * copied. A large piece is not copied, so the caller must not modify it until a callback
   * registered with `afterWrite` has run.
   */
  append(bytes: Uint8Array): boolean {
    const { length } = bytes;
    this.#pendingBytes += length;
    if (length > COPY_BYTES_MAX) {
      this.#closeRegion();
      this.#chunks.push(bytes);
      return false;
    }
    const slab = this.#slabFor(length);
    if (length < 32) {
      for (let at = 0; at < length; at += 1) {
        slab[this.#at + at] = bytes[at] ?? 0;
      }
    } else {
      slab.set(bytes, this.#at);
    }
    this.#at += length;
    return true;
  }

  appendUint32(value: number): void {
    const slab = this.#slabFor(4);
    slab.writeUInt32BE(value, this.#at);
    this.#at += 4;
    this.#pendingBytes += 4;
  }

  appendUint16(value: number): void {
    const slab = this.#slabFor(2);
    slab.writeUInt16BE(value, this.#at);
    this.#at += 2;
    this.#pendingBytes += 2;
  }

  /** Calls back when everything appended so far was sent, or never will be. */
  afterWrite(callback: () => void): void {
    this.#callbacks.push(callback);
    this.#schedule();
  }

  /**
   * Discards the frames that are not yet written to the socket. Nothing more is sent afterwards.
   */
  close(): void {
    this.#isClosed = true;
    this.#chunks = [];
    this.#slab = null;
    this.#pendingBytes = 0;
    for (const callback of [...this.#callbacksWriting.splice(0), ...this.#callbacks.splice(0)]) {
      callback();
    }
  }

  /**
   * Writes the collected frames to the socket now or, if a write is in progress, as soon as that
   * has finished.
   */
  flush(): void {
    this.#isScheduled = false;
    if (this.#isWriting || this.#isClosed) {
      return;
    }
    this.#closeRegion();
    if (this.#slab !== null) {
      this.#slabsUsed.push(this.#slab);
      this.#slab = null;
    }
    const chunks = this.#chunks;
    [this.#slabsWriting, this.#slabsUsed] = [this.#slabsUsed, this.#slabsWriting];
    [this.#callbacksWriting, this.#callbacks] = [this.#callbacks, this.#callbacksWriting];
    const [first] = chunks;
    if (first === undefined) {
      this.#settleWrite();
      return;
    }
    this.#isWriting = true;
    this.#pendingBytes = 0;
    this.#chunks = [];
    if (chunks.length === 1) {
      this.#socket.write(first, this.#written);
      return;
    }
    this.#socket.cork();
    for (const [at, chunk] of chunks.entries()) {
      if (at === chunks.length - 1) {
        this.#socket.write(chunk, this.#written);
      } else {
        this.#socket.write(chunk);
      }
    }
    this.#socket.uncork();
  }

  readonly #written = (error?: Error | null): void => {
    this.#isWriting = false;
    if (this.#isClosed || (error !== null && error !== undefined)) {
      // The socket write has failed or the output is closed, and the socket's close event will do
      // the cleanup. The output buffers are not returned to their pool, because an unfinished write
      // may still read them.
      return;
    }
    this.#settleWrite();
    this.#onWritten();
    if ((this.#pendingBytes > 0 || this.#callbacks.length > 0) && !this.#isScheduled) {
      this.flush();
    }
  };

  #settleWrite(): void {
    for (let slab = this.#slabsWriting.pop(); slab !== undefined; slab = this.#slabsWriting.pop()) {
      this.#slabs.give(slab);
    }
    if (this.#callbacksWriting.length > 0) {
      for (const callback of this.#callbacksWriting.splice(0)) {
        callback();
      }
    }
  }

  #schedule(): void {
    if (!this.#isScheduled && !this.#isClosed) {
      this.#isScheduled = true;
      process.nextTick(this.#flushScheduled);
    }
  }

  readonly #flushScheduled = (): void => this.flush();

  /**
   * Returns the pooled output buffer to write to next, which has at least `bytes` free bytes after
   * the write position. If the current buffer is too full, a new one is taken from the pool.
   */
  #slabFor(bytes: number): Buffer {
    if (this.#slab !== null && this.#at + bytes <= SLAB_BYTES) {
      return this.#slab;
    }
    if (this.#slab !== null) {
      this.#closeRegion();
      this.#slabsUsed.push(this.#slab);
    }
    this.#slab = this.#slabs.take();
    this.#from = 0;
    this.#at = 0;
    return this.#slab;
  }

  #closeRegion(): void {
    if (this.#slab !== null && this.#at > this.#from) {
      this.#chunks.push(this.#slab.subarray(this.#from, this.#at));
      this.#from = this.#at;
    }
  }
}
