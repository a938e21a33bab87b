import type { Clock } from "../../utils/clock.ts";
import { NumberMap } from "../../utils/number-map.ts";

/**
 * The most watch messages that are built before yielding to the event loop. Messages built in one
 * such batch for the same connection share a socket write, which costs more than building most
 * messages.
 */
const TURN_MESSAGES = 512;
const TURN_MS = 5;
/**
 * Once a watch response has this many bytes, the events of further revisions go into the next
 * response.
 */
const MESSAGE_BYTES = 64 * 1024;
/**
 * The fraction of the free memory budget for undelivered watch messages that one message may take.
 * Messages shrink as the budget runs out, so clients that stop reading cannot fill it and block the
 * others.
 */
const MESSAGE_SHARE = 1 / 16;
/**
 * How long a client may take to receive a watch message, while other streams wait for that
 * message's memory, before it is disconnected.
 */
const TAKE_TIMEOUT_MS = 30_000;

export interface DeliveryGateOptions {
  /**
   * The memory limit for watch messages that clients have not received yet. At the limit no further
   * message is built, but the last message may exceed it.
   */
  readonly bytesMax: number;
}

export interface DeliveryGateDependencies {
  readonly clock: Pick<Clock, "now" | "after">;
  readonly yieldToIo: () => Promise<void>;
}

interface Held {
  readonly bytes: number;
  readonly sinceMs: number;
  readonly disconnect: () => void;
}

/**
 * Lets watch streams build their messages one at a time, in order of arrival. It limits how long
 * they occupy the event loop, and how much memory undelivered messages take. That memory runs out
 * only if the events of a single revision exceed the fraction that one message may take
 * (`MESSAGE_SHARE`). In that case, clients that have stopped reading are disconnected.
 */
export class DeliveryGate {
  readonly #options: DeliveryGateOptions;
  readonly #dependencies: DeliveryGateDependencies;
  readonly #waiters: (() => void)[] = [];
  /** The watch messages that clients have not received yet, oldest first. */
  readonly #held = new NumberMap<Held>();
  #heldBytes = 0;
  #isEntered = false;
  #turnsLeft = TURN_MESSAGES;
  /**
   * Watch messages are built in batches, between which the event loop runs. This is the time at
   * which the current batch must end, or null if no batch has begun.
   */
  #turnEndMs: number | null = null;
  #isDisconnecting = false;

  constructor(options: DeliveryGateOptions, dependencies: DeliveryGateDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /**
   * The target size of the next watch message, in bytes. Once the message is this large, the events
   * of further revisions are left for a later message. The size shrinks as undelivered messages use
   * up their memory budget.
   */
  get messageBytes(): number {
    const free = this.#options.bytesMax - this.#heldBytes;
    return Math.min(MESSAGE_BYTES, Math.max(0, free) * MESSAGE_SHARE);
  }

  /**
   * Returns true if a watch message of this size, whose revision has further events still to be
   * read, may stay in memory until it is complete. Incomplete messages must never use up the memory
   * budget for watch messages, because a stream needs free memory to continue, so they could never
   * be finished.
   */
  mayWait(bytes: number): boolean {
    return (this.#heldBytes + bytes) * 2 < this.#options.bytesMax;
  }

  /**
   * Returns null if the caller may build a watch message at once, and otherwise a promise that
   * resolves when it may. The caller must then build the message and call `leave` without awaiting
   * anything.
   */
  enter(): Promise<void> | null {
    if (this.#waiters.length === 0 && this.#isOpen) {
      this.#take();
      return null;
    }
    const turn = new Promise<void>((resolve) => {
      this.#waiters.push(resolve);
    });
    this.#admit();
    return turn;
  }

  /**
   * Watch streams take turns to build their messages. This ends the caller's turn, and counts the
   * message that it has built against the memory limit for undelivered messages. Dispose of the
   * result when the client has received the message.
   */
  leave(message: { readonly bytes: number; readonly disconnect: () => void }): Disposable {
    const now = this.#dependencies.clock.now();
    if (this.#turnEndMs !== null && now >= this.#turnEndMs) {
      this.#turnsLeft = 0;
    }
    const held: Held = { ...message, sinceMs: now };
    this.#isEntered = false;
    const key = this.#held.nextKey();
    this.#held.set(key, held);
    this.#heldBytes += held.bytes;
    this.#admit();
    return {
      [Symbol.dispose]: () => {
        if (this.#held.delete(key)) {
          this.#heldBytes -= held.bytes;
          this.#admit();
        }
      },
    };
  }

  get #isOpen(): boolean {
    return !this.#isEntered && this.#turnsLeft > 0 && this.#heldBytes < this.#options.bytesMax;
  }

  /**
   * True if watch streams are waiting to build a message because undelivered messages have used up
   * their memory budget.
   */
  get #isBlocked(): boolean {
    return this.#waiters.length > 0 && this.#heldBytes >= this.#options.bytesMax;
  }

  #take(): void {
    this.#isEntered = true;
    this.#turnsLeft -= 1;
    if (this.#turnEndMs === null) {
      this.#turnEndMs = this.#dependencies.clock.now() + TURN_MS;
      void this.#dependencies.yieldToIo().then(() => {
        this.#turnEndMs = null;
        this.#turnsLeft = TURN_MESSAGES;
        this.#admit();
      });
    }
  }

  #admit(): void {
    if (this.#waiters.length > 0 && this.#isOpen) {
      this.#take();
      this.#waiters.shift()?.();
    }
    if (this.#isBlocked && !this.#isDisconnecting) {
      this.#isDisconnecting = true;
      this.#dependencies.clock.after(TAKE_TIMEOUT_MS, () => this.#disconnect());
    }
  }

  #disconnect(): void {
    this.#isDisconnecting = false;
    if (!this.#isBlocked) {
      return;
    }
    const dueMs = this.#dependencies.clock.now() - TAKE_TIMEOUT_MS;
    for (const held of this.#held.values()) {
      if (held.sinceMs <= dueMs) {
        held.disconnect();
      }
    }
    this.#admit();
  }
}
