import type { Message, MessageOf, NodeId } from "../../raft/index.ts";
import type { Clock } from "../../utils/clock.ts";

/**
 * A linearizable read needs heartbeat responses from a quorum only, so the leader delays the
 * heartbeats to the other peers by this long. It is far longer than a fast peer needs to respond,
 * and short enough for a read to wait if a peer of the quorum does not respond.
 */
const HELD_MS = 5;

export interface SpareHeartbeatsDependencies {
  readonly clock: Clock;
  readonly send: (message: Message) => void;
  readonly hasUnconfirmedReads: () => boolean;
}

/**
 * Delays the heartbeats that confirm linearizable reads to those peers that are probably not needed
 * for the quorum, so that a read wakes no more than a majority. If a peer of that majority does not
 * respond, the others get their heartbeats a moment later. Raft allows this, because any message
 * may be late or lost.
 */
export class SpareHeartbeats {
  readonly #dependencies: SpareHeartbeatsDependencies;
  /**
   * The newest delayed heartbeat for each peer. Its response confirms all reads that the earlier
   * heartbeats would have confirmed.
   */
  readonly #held = new Map<NodeId, MessageOf<"heartbeat">>();
  #isWaiting = false;

  constructor(dependencies: SpareHeartbeatsDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Returns true if the message was held back because it is a spare heartbeat (one that is probably
   * not needed for a read's quorum). It is then sent after a short delay, unless a newer heartbeat
   * to the same peer replaces it or all reads have been confirmed.
   */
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
    if (this.#dependencies.hasUnconfirmedReads()) {
      for (const message of this.#held.values()) {
        this.#dependencies.send(message);
      }
    }
    this.#held.clear();
  }
}
