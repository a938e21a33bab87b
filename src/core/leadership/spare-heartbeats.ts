import type { Message, MessageOf, NodeId } from "../../raft/index.ts";
import type { Clock } from "../../utils/clock.ts";

/**
 * Far longer than a fast peer needs to respond, and short enough for a read to wait if it does not.
 */
const HELD_MS = 5;

export interface SpareHeartbeatsDependencies {
  readonly clock: Clock;
  readonly send: (message: Message) => void;
}

/**
 * Holds back heartbeats for waiting reads to peers that are probably not needed to confirm them, so
 * that a read wakes no more than a majority. If one of these does not answer, the others are asked
 * a moment later. Raft allows that: any message may be late or lost.
 */
export class SpareHeartbeats {
  readonly #dependencies: SpareHeartbeatsDependencies;
  /**
   * The newest held heartbeat of each peer. Its response confirms everything that the earlier ones
   * would have confirmed.
   */
  readonly #held = new Map<NodeId, MessageOf<"heartbeat">>();
  #isWaiting = false;

  constructor(dependencies: SpareHeartbeatsDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns true if the message is held back. Then this or a newer one is sent in time. */
  holdBack(message: Message): boolean {
    if (message.type !== "heartbeat") {
      return false;
    }
    if (message.isSpare !== true) {
      this.#held.delete(message.to);
      return false;
    }
    this.#held.set(message.to, message);
    if (!this.#isWaiting) {
      this.#isWaiting = true;
      this.#dependencies.clock.after(HELD_MS, () => this.#sendAll());
    }
    return true;
  }

  #sendAll(): void {
    this.#isWaiting = false;
    for (const message of this.#held.values()) {
      this.#dependencies.send(message);
    }
    this.#held.clear();
  }
}
