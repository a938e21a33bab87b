import type { LogIndex, Message, MessageOf, NodeId } from "../../raft/index.ts";
import type { Clock } from "../../utils/clock.ts";
import { requesterOf } from "../requests/request-id.ts";

/** The last write of a burst reaches a follower's watches about this much later. */
const HELD_MS = 5;

export interface LateCommitsDependencies {
  readonly clock: Clock;
  readonly send: (message: Message) => void;
}

interface Follower {
  held: MessageOf<"append"> | null;
  /** The highest index whose commit a write or a linearizable read at this follower waits for. */
  awaitedIndex: LogIndex;
  sentCommit: LogIndex;
  /** When the last commit message was sent, or the oldest unsent one was held back. */
  committedAtMs: number;
  /** True if the last entries followed the commit before them so soon that they could carry it. */
  isInBurst: boolean;
}

/**
 * During a burst of writes, delays the messages that only tell a follower the new commit index,
 * because the next entries carry that index too. This saves the follower a turn for each write.
 * Nothing is delayed after an isolated write, or if a call at the follower is waiting. Raft allows
 * this, because any message may be late or lost.
 */
export class LateCommits {
  readonly #dependencies: LateCommitsDependencies;
  readonly #followers = new Map<NodeId, Follower>();
  #isWaiting = false;

  constructor(dependencies: LateCommitsDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Must see every outgoing message. Returns true if the message was held back. It is then sent
   * after a short delay, unless a newer append to the same peer replaces it.
   */
  holdBack(message: Message): boolean {
    if (message.type === "append") {
      return this.#holdAppend(message, this.#followerOf(message.to));
    }
    if (message.type === "readIndexResponse") {
      const follower = this.#followerOf(message.to);
      follower.awaitedIndex = Math.max(follower.awaitedIndex, message.index);
      this.#release(follower);
    }
    return false;
  }

  /**
   * Sends everything that is held, and forgets the followers. It is called when the membership
   * changes, because a removed member must learn of its removal before its connection is closed.
   */
  reset(): void {
    for (const follower of this.#followers.values()) {
      this.#release(follower);
    }
    this.#followers.clear();
  }

  #holdAppend(message: MessageOf<"append">, follower: Follower): boolean {
    const { clock } = this.#dependencies;
    if (message.isQuiet === true) {
      if (follower.held === null) {
        follower.committedAtMs = clock.now();
      }
      if (follower.isInBurst && follower.awaitedIndex <= follower.sentCommit) {
        follower.held = message;
        this.#checkAfter(HELD_MS);
        return true;
      }
    } else if (message.entries.length > 0) {
      follower.isInBurst = clock.now() - follower.committedAtMs < HELD_MS;
      for (const { index, context } of message.entries) {
        if (requesterOf(context) === message.to) {
          follower.awaitedIndex = index;
        }
      }
    }
    follower.held = null;
    follower.sentCommit = message.commit;
    return false;
  }

  #followerOf(nodeId: NodeId): Follower {
    let follower = this.#followers.get(nodeId);
    if (follower === undefined) {
      follower = {
        held: null,
        awaitedIndex: 0,
        sentCommit: 0,
        committedAtMs: -Infinity,
        isInBurst: false,
      };
      this.#followers.set(nodeId, follower);
    }
    return follower;
  }

  /** All held messages share one timer, because most are replaced before it fires. */
  #checkAfter(delayMs: number): void {
    if (!this.#isWaiting) {
      this.#isWaiting = true;
      this.#dependencies.clock.after(delayMs, () => this.#releaseDue());
    }
  }

  #releaseDue(): void {
    this.#isWaiting = false;
    for (const follower of this.#followers.values()) {
      const leftMs = follower.committedAtMs + HELD_MS - this.#dependencies.clock.now();
      // Timers count whole milliseconds.
      if (leftMs < 1) {
        this.#release(follower);
      } else if (follower.held !== null) {
        this.#checkAfter(leftMs);
      }
    }
  }

  #release(follower: Follower): void {
    const { held } = follower;
    if (held !== null) {
      follower.held = null;
      follower.sentCommit = held.commit;
      this.#dependencies.send(held);
    }
  }
}
