import type { MessageOf } from "../raft/message.ts";
import { BoundedQueue, type BoundedQueueOptions } from "../utils/bounded-queue.ts";
import type { SizedMessage } from "./message-codec.ts";
import type { PeerMessage } from "./types.ts";

interface WaitingMessage {
  readonly sized: SizedMessage;
  /**
   * The original message if it is a proposal, kept so that it can be returned to the node if it is
   * never sent; otherwise null.
   */
  readonly proposal: MessageOf<"propose"> | null;
}

/** Messages that were dropped from a queue. */
export interface DroppedMessages {
  readonly count: number;
  readonly proposals: readonly MessageOf<"propose">[];
}

/**
 * The Raft messages that wait to be sent to one peer. There are two queues: one for messages with
 * log entries, and one for all others, which are sent first. So heartbeats and votes do not wait
 * behind megabytes of entries. Each queue keeps its order, because a follower rejects an append
 * that has overtaken an earlier one. Raft needs no order between the two queues.
 */
export class OutgoingQueue {
  readonly #control: BoundedQueue<WaitingMessage>;
  readonly #entries: BoundedQueue<WaitingMessage>;

  /**
   * Creates a queue whose limits apply separately to messages with log entries and to all other
   * messages.
   */
  constructor(options: BoundedQueueOptions) {
    this.#control = new BoundedQueue(options);
    this.#entries = new BoundedQueue(options);
  }

  get size(): number {
    return this.#control.size + this.#entries.size;
  }

  get bytes(): number {
    return this.#control.bytes + this.#entries.bytes;
  }

  /**
   * Queues a message. Returns false if the queue for its kind (messages with log entries, or all
   * others) is full.
   */
  push(message: PeerMessage, sized: SizedMessage): boolean {
    const proposal = message.type === "propose" ? message : null;
    const lane = message.type === "append" || proposal !== null ? this.#entries : this.#control;
    return lane.push({ sized, proposal }, sized.sizeBytes);
  }

  /**
   * Removes and returns the messages for the next frame (the batch that is sent together): as many
   * as fit into `bytesMax`, but at least one if any is waiting.
   */
  take(bytesMax: number): readonly SizedMessage[] {
    const taken: SizedMessage[] = [];
    let bytes = 0;
    for (const lane of [this.#control, this.#entries]) {
      for (let next = lane.peek(); next !== undefined; next = lane.peek()) {
        const { sized } = next;
        if (taken.length > 0 && bytes + sized.sizeBytes > bytesMax) {
          return taken;
        }
        bytes += sized.sizeBytes;
        taken.push(sized);
        lane.shift();
      }
    }
    return taken;
  }

  clear(): DroppedMessages {
    const { size: count } = this;
    const proposals: MessageOf<"propose">[] = [];
    for (const lane of [this.#control, this.#entries]) {
      for (let next = lane.shift(); next !== undefined; next = lane.shift()) {
        if (next.proposal !== null) {
          proposals.push(next.proposal);
        }
      }
    }
    return { count, proposals };
  }
}
