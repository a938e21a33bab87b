import type {
  LogIndex,
  Message,
  NodeId,
  ProgressStatus,
  RaftStatus,
  Shortfall,
  Term,
} from "../raft/index.ts";

/**
 * A member has a shortfall once it has failed to keep up for this many election timeouts. That is
 * longer than an election, a burst of writes or a slow sync holds up a working member.
 */
const PATIENCE_TIMEOUTS = 3;

interface Sign {
  readonly term: Term;
  readonly tick: number;
}

interface Pace {
  /** The tick at which this leader began to observe the member. */
  readonly firstTick: number;
  match: LogIndex;
  /** The last tick at which the member had the whole log, or more of it than before. */
  advancedTick: number;
  shortfall: Shortfall | null;
}

/** What a leader has observed in its term. A new leader begins with no doubt about any member. */
interface Observed {
  readonly term: Term;
  /** The commit index at each of the latest ticks, oldest first. */
  readonly commits: LogIndex[];
  readonly paces: Map<NodeId, Pace>;
}

/**
 * Tracks when each member last responded to this leader, and whether it keeps up with the log.
 *
 * The algorithm resets its own `recentActive` flags at every quorum check, so right after a check
 * every member seems to be gone. Membership decisions must not be based on that. If quorum checks
 * are off, the algorithm never resets the flags, which makes them useless.
 *
 * Time is counted in ticks, and a leader that is busy or waits for its disk misses ticks. So the
 * leader's own delays are never held against the other members.
 */
export class PeerActivity {
  readonly #recentTicks: number;
  readonly #isForgotten: boolean;
  /**
   * The term and tick of each member's last append or heartbeat response to this leader. The
   * transport has checked that each sender is a member.
   */
  readonly #signs = new Map<NodeId, Sign>();
  #observed: Observed | null = null;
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
   * Decides which members keep up. Call it once after each tick, with null unless this node leads.
   */
  judge(status: Pick<RaftStatus, "id" | "term" | "commit" | "progress"> | null): void {
    if (status === null || status.progress === null) {
      this.#observed = null;
      return;
    }
    const { id, term, commit, progress } = status;
    if (this.#observed?.term !== term) {
      this.#observed = { term, commits: [], paces: new Map() };
    }
    const { commits, paces } = this.#observed;
    if (commits.push(commit) > PATIENCE_TIMEOUTS * this.#recentTicks + 1) {
      commits.shift();
    }
    for (const peer of progress.filter((one) => one.id !== id)) {
      const pace = paces.get(peer.id) ?? {
        firstTick: this.#tick,
        match: peer.match,
        advancedTick: this.#tick,
        shortfall: null,
      };
      paces.set(peer.id, pace);
      if (peer.lag === 0 || peer.match > pace.match) {
        pace.advancedTick = this.#tick;
      }
      pace.match = peer.match;
      pace.shortfall = this.#shortfallOf(peer.id, pace, this.#observed);
    }
    for (const known of paces.keys()) {
      if (!progress.some((peer) => peer.id === known)) {
        paces.delete(known);
      }
    }
  }

  #shortfallOf(id: NodeId, pace: Pace, { term, commits }: Observed): Shortfall | null {
    const patienceTicks = PATIENCE_TIMEOUTS * this.#recentTicks;
    const sign = this.#signs.get(id);
    if (this.#tick - (sign?.term === term ? sign.tick : pace.firstTick) >= patienceTicks) {
      return "silent";
    }
    if (this.#tick - pace.advancedTick >= patienceTicks) {
      return "stalled";
    }
    // The measure is the commit index, which moves only as fast as a majority does, so nobody is
    // behind just because all members are slow. A member that has fallen short must come closer
    // than that to count again, or the verdict would flap while it is near the limit.
    const allowedTicks = pace.shortfall === null ? patienceTicks : this.#recentTicks;
    return pace.match < (commits.at(-1 - allowedTicks) ?? 0) ? "behind" : null;
  }

  /**
   * Returns the members' replication progress with each member's `shortfall`, and with
   * `recentActive` also set for those that have recently responded in this term. It also forgets
   * the responses of members that have left the cluster.
   */
  amend(progress: readonly ProgressStatus[], term: Term): readonly ProgressStatus[] {
    const ids = new Set(progress.map(({ id }) => id));
    for (const id of this.#signs.keys()) {
      if (!ids.has(id)) {
        this.#signs.delete(id);
      }
    }
    const paces = this.#observed?.term === term ? this.#observed.paces : null;
    return progress.map((peer) => {
      const recentActive =
        (peer.recentActive && this.#isForgotten) || this.#isRecent(peer.id, term);
      const shortfall = paces?.get(peer.id)?.shortfall ?? null;
      return { ...peer, recentActive, ...(shortfall === null ? {} : { shortfall }) };
    });
  }

  #isRecent(id: NodeId, term: Term): boolean {
    const sign = this.#signs.get(id);
    return sign?.term === term && this.#tick - sign.tick < this.#recentTicks;
  }
}

/**
 * Whether a leader can count on this member right now, to commit entries or to take over the
 * leadership. A member may answer every heartbeat although its log does not advance.
 */
export function keepsUp({ recentActive, shortfall }: ProgressStatus): boolean {
  return recentActive && shortfall === undefined;
}
