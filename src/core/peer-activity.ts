import type { Message, NodeId, ProgressStatus, Term } from "../raft/index.ts";

interface Sign {
  readonly term: Term;
  readonly tick: number;
}

/**
 * Tracks when each member last responded to this leader. The algorithm resets its own
 * `recentActive` flags at every quorum check, so right after a check every member seems to be gone.
 * Membership decisions must not be based on that. If quorum checks are off, the algorithm never
 * resets the flags, which makes them useless.
 */
export class PeerActivity {
  readonly #recentTicks: number;
  readonly #isForgotten: boolean;
  /**
   * The term and tick of each member's last append or heartbeat response to this leader. The
   * transport has checked that each sender is a member.
   */
  readonly #signs = new Map<NodeId, Sign>();
  #tick = 0;

  /**
   * `recentTicks` is the number of ticks for which a member's response to the leader counts as
   * recent. `isForgotten` is true if CheckQuorum is on, because the Raft algorithm then resets its
   * own `recentActive` flags at every check.
   */
  constructor(options: { readonly recentTicks: number; readonly isForgotten: boolean }) {
    this.#recentTicks = options.recentTicks;
    this.#isForgotten = options.isForgotten;
  }

  tick(): void {
    this.#tick += 1;
  }

  received({ type, from, term }: Message): void {
    if (type === "appendResponse" || type === "heartbeatResponse") {
      this.#signs.set(from, { term, tick: this.#tick });
    }
  }

  /**
   * Returns the members' replication progress with `recentActive` also set for those that have
   * recently responded in this term. It also forgets the responses of members that have left the
   * cluster.
   */
  amend(progress: readonly ProgressStatus[], term: Term): readonly ProgressStatus[] {
    const ids = new Set(progress.map(({ id }) => id));
    for (const id of this.#signs.keys()) {
      if (!ids.has(id)) {
        this.#signs.delete(id);
      }
    }
    return progress.map((peer) => {
      const recentActive =
        (peer.recentActive && this.#isForgotten) || this.#isRecent(peer.id, term);
      return recentActive === peer.recentActive ? peer : { ...peer, recentActive };
    });
  }

  #isRecent(id: NodeId, term: Term): boolean {
    const sign = this.#signs.get(id);
    return sign?.term === term && this.#tick - sign.tick < this.#recentTicks;
  }
}
