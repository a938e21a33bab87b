import type { Socket } from "node:net";

/** A thin link stops reading from the sender when it needs this long for what it has read. */
const BACKLOG_MS = 200;
/** A thin link delivers pieces that each take this long, so that bytes arrive steadily. */
const PIECE_MS = 20;

/** One direction of a link. All connections through the link share it. */
export interface Wire {
  /** Nothing is read, so the sender's windows fill up. */
  isPaused: boolean;
  delayMs: number;
  bytesPerSecond: number;
  /** The time by which a limited bandwidth has carried all bytes that were read. */
  busyUntilMs: number;
}

/**
 * Carries the bytes of one socket to another, in order, with a wire's delay and bandwidth. It holds
 * any number of bytes for the delay, but stops reading while the receiver or the wire is behind.
 */
export class DelayLine {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #wire: Wire;
  readonly #waiting: { readonly dueMs: number; readonly deliver: () => void }[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor({ from, to }: { readonly from: Socket; readonly to: Socket }, wire: Wire) {
    [this.#from, this.#to, this.#wire] = [from, to, wire];
    to.on("drain", () => this.regulate());
    to.on("close", () => {
      clearTimeout(this.#timer);
      this.#waiting.length = 0;
    });
  }

  send(bytes: Buffer): void {
    const wire = this.#wire;
    const pieceBytes = Math.ceil((wire.bytesPerSecond * PIECE_MS) / 1000);
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      const piece = bytes.subarray(at, at + pieceBytes);
      const startMs = Math.max(performance.now(), wire.busyUntilMs);
      wire.busyUntilMs = startMs + (1000 * piece.length) / wire.bytesPerSecond;
      this.#add(wire.busyUntilMs + wire.delayMs, () => this.#to.write(piece));
    }
    this.regulate();
  }

  /** Runs the action when all bytes that were sent before have been delivered. */
  afterAll(action: () => void): void {
    this.#add(0, action);
  }

  /** Pauses or resumes the sender. */
  regulate(): void {
    const { isPaused, busyUntilMs } = this.#wire;
    // A line with nothing waiting must read on, because no timer would resume it.
    const isBehind = this.#waiting.length > 0 && busyUntilMs - performance.now() > BACKLOG_MS;
    if (isPaused || isBehind || this.#to.writableNeedDrain) {
      this.#from.pause();
    } else {
      this.#from.resume();
    }
  }

  #add(dueMs: number, deliver: () => void): void {
    if (!this.#to.destroyed && this.#waiting.push({ dueMs, deliver }) === 1) {
      this.#release();
    }
  }

  #release(): void {
    for (let [first] = this.#waiting; first !== undefined; [first] = this.#waiting) {
      const waitMs = first.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.#release(), waitMs);
        break;
      }
      this.#waiting.shift();
      if (!this.#to.destroyed) {
        first.deliver();
      }
    }
    this.regulate();
  }
}
