import type { LogIndex, Message, NodeId, Term } from "../raft/index.ts";
import type { BusyTime } from "../utils/busy-time.ts";
import type { Logger } from "../utils/logger.ts";
import { RefusalError } from "./errors.ts";
import type { RaftCore } from "./raft-core.ts";
import type { Reads } from "./requests/reads.ts";

/**
 * Whether a member can serve. `reason` names the cause in a sentence.
 *
 * - `serving`: it has recently completed a round trip with the leader, and applied what the leader
 *   had committed.
 * - `waiting`: it cannot serve, but nothing shows that another member would do better, so requests
 *   keep waiting for it.
 * - `refusing`: it cannot serve, so requests fail at once. This has lasted `forMs`. `othersServe`
 *   is true if it hears a leader or a peer that serves, so that its clients have a place to go.
 */
export type Serving =
  | { readonly kind: "serving" }
  | { readonly kind: "waiting"; readonly reason: string }
  | {
      readonly kind: "refusing";
      readonly reason: string;
      readonly forMs: number;
      readonly othersServe?: boolean;
    };

/** The time between two probes. Like the next five limits, it is in election timeouts. */
const PROBE_INTERVAL_TIMEOUTS = 0.5;
/** How long a probe may make no progress. An ordinary election takes up to two timeouts. */
const SILENT_TIMEOUTS_MAX = 3;
/**
 * How far a member that makes progress may be behind its leader. With the default options, calls
 * time out after as long, so no call is refused that could have succeeded.
 */
const BEHIND_TIMEOUTS_MAX = 7;
/**
 * How long a member that hears no leader assumes that the others are stuck as well. After that, it
 * is more likely to have lost both its disk and its network.
 */
const STUCK_TIMEOUTS_MAX = 30;
/** How long requests wait for the result of an election that a majority has agreed to hold. */
const ELECTION_TIMEOUTS_MAX = 2;
/**
 * How long a leader's message shows that others serve. A leader without a majority steps down
 * within two timeouts, so its last message is older than this when a follower begins to refuse.
 */
const HEARD_TIMEOUTS_MAX = 0.5;

const SERVING: Serving = { kind: "serving" };

/**
 * Returns true if a member should make its clients leave. Without a majority, a client that gives
 * up its connection loses even its serializable reads, because a Service has no ready member then.
 */
export function sendsClientsAway(serving: Serving): boolean {
  return serving.kind === "refusing" && serving.othersServe === true;
}

export interface ServingWatchOptions {
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
}

export interface ServingWatchDependencies {
  readonly core: Pick<RaftCore, "leader" | "isLeader" | "term" | "status">;
  readonly reads: Pick<Reads, "requestRound" | "lastConfirmed">;
  readonly storage: { appliedIndex(): LogIndex };
  readonly diskTime: Pick<BusyTime, "isBusy">;
  /** Says which peer refuses this node's connection, and why, or returns null if none does. */
  readonly peerRefusal: () => string | null;
  readonly anyPeerServes: () => boolean;
  /** Called when the verdict has turned to `refusing`. */
  readonly onRefusing: () => void;
  readonly logger: Logger;
}

/** A linearizable read that the member makes for itself. */
interface Probe {
  readonly openedAt: number;
  /** Only a ReadIndex round with a higher number has begun after this probe. */
  readonly afterRound: number;
  /** The index that must be applied, or null until the leader has confirmed the probe. */
  index: LogIndex | null;
}

/**
 * Decides whether this member can serve, by the result of its own linearizable reads. Those add no
 * log entries, and fail for any cause that would fail a client's call. The watch runs on the tick
 * timer and sees messages as they arrive, so it keeps working while the run loop waits for the
 * disk.
 *
 * Time is counted in ticks, so a process that is paused or short of CPU is not blamed for that
 * time. Nor is a tick counted while the run loop is stuck and no leader is heard: if all disks are
 * slow, or if this is the only member, turning clients away would make a slowdown an outage.
 */
export class ServingWatch {
  readonly #options: ServingWatchOptions;
  readonly #dependencies: ServingWatchDependencies;
  /** The unanswered probes, oldest first. */
  #probes: Probe[] = [];
  #hasServed = false;
  /** True from the moment that a limit is exceeded until a probe is answered promptly. */
  #isOverdue = false;
  #verdict: Serving["kind"] = "waiting";
  #isLogged = false;

  /** The ticks that were counted. The next five fields are times on this scale. */
  #now = 0;
  #probedAt = Number.NEGATIVE_INFINITY;
  #answeredAt = 0;
  #progressAt = 0;
  #electionEndsAt = 0;
  #refusingAt = 0;
  #stuckTicks = 0;
  #uncountedTicks = 0;
  /** The counted ticks since the last answer during which a disk write was running. */
  #diskTicks = 0;

  #ticksSinceLeaderHeard = Number.POSITIVE_INFINITY;
  #heardTerm: Term = 0;
  #heardCommit: LogIndex = 0;
  /** True if the leader has shown, since the last progress, that it hears this member. */
  #isHeard = false;
  #appliedAtProgress: LogIndex = 0;
  #term: Term;
  #leader: NodeId | null = null;

  constructor(options: ServingWatchOptions, dependencies: ServingWatchDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#term = dependencies.core.term();
  }

  get verdict(): Serving {
    if (this.#verdict === "serving") {
      return SERVING;
    }
    const reason = this.#reason();
    if (!this.isRefusing) {
      return { kind: "waiting", reason };
    }
    const { tickMs, heartbeatTicks } = this.#options;
    const heardTicksMax = Math.max(2 * heartbeatTicks, this.#ticksOf(HEARD_TIMEOUTS_MAX));
    return {
      kind: "refusing",
      reason,
      forMs: (this.#now - this.#refusingAt) * tickMs,
      othersServe:
        this.#ticksSinceLeaderHeard <= heardTicksMax || this.#dependencies.anyPeerServes(),
    };
  }

  /**
   * True if a probe was answered within the last election timeout. The verdict `serving` would not
   * do as a sign for peers, because it outlasts the loss of the majority by three timeouts.
   */
  get hasJustServed(): boolean {
    const ticks = this.#now - this.#answeredAt + this.#stuckTicks;
    return this.#verdict === "serving" && ticks <= this.#options.electionTicks;
  }

  get isRefusing(): boolean {
    return this.#verdict === "refusing";
  }

  /** Returns the error for a request that is refused, and so has certainly had no effect. */
  createRefusal(): RefusalError {
    const reason = this.#dependencies.core.leader() === null ? "noLeader" : "cannotServe";
    return new RefusalError(this.#reason(), reason);
  }

  /** Must see each message from a peer when it arrives, before it waits for the run loop. */
  received(message: Message): void {
    if (message.type !== "heartbeat" && message.type !== "append") {
      return;
    }
    this.#ticksSinceLeaderHeard = 0;
    this.#heardTerm = Math.max(this.#heardTerm, message.term);
    // A heartbeat's commit index never exceeds what the follower has acknowledged.
    if (message.type === "heartbeat" && message.commit > this.#heardCommit) {
      this.#heardCommit = message.commit;
      this.#isHeard = true;
    }
  }

  /** `turnMs` is how long the run loop's current turn has lasted. */
  tick(turnMs: number): void {
    this.#stuckTicks = turnMs > this.#options.tickMs ? this.#stuckTicks + 1 : 0;
    this.#count();
    this.#ticksSinceLeaderHeard += 1;
    this.#settleProbes();
    if (this.#now - this.#probedAt >= this.#ticksOf(PROBE_INTERVAL_TIMEOUTS)) {
      this.#openProbe();
    }
    this.#isOverdue ||=
      this.#now - this.#progressAt >=
        this.#ticksOf(PROBE_INTERVAL_TIMEOUTS + SILENT_TIMEOUTS_MAX) ||
      this.#now - this.#answeredAt >= this.#ticksOf(BEHIND_TIMEOUTS_MAX);
    this.#judge();
  }

  /** Must be called after each output of the Raft algorithm, so that service resumes at once. */
  observe(): void {
    const { core } = this.#dependencies;
    if (core.term() !== this.#term) {
      this.#term = core.term();
      this.#electionEndsAt = this.#now + this.#ticksOf(ELECTION_TIMEOUTS_MAX);
    }
    if (core.leader() !== this.#leader) {
      this.#leader = core.leader();
      this.#openProbe();
    }
    if (this.#verdict !== "serving") {
      this.#stuckTicks = 0;
      this.#settleProbes();
      this.#judge();
    }
  }

  #count(): void {
    const { core, diskTime } = this.#dependencies;
    const isLeaderHeard = this.#ticksSinceLeaderHeard <= this.#options.heartbeatTicks;
    if (this.#stuckTicks === 0) {
      this.#uncountedTicks = 0;
    } else if (!isLeaderHeard && !this.#isStuckForGood()) {
      this.#uncountedTicks += 1;
      return;
    }
    // If the others have elected a leader meanwhile, they were never stuck.
    const isLeftOut = this.#heardTerm > core.term() || this.#isStuckForGood();
    const ticks = 1 + (isLeftOut ? this.#uncountedTicks : 0);
    this.#uncountedTicks -= ticks - 1;
    this.#now += ticks;
    this.#diskTicks += diskTime.isBusy ? ticks : 0;
  }

  #isStuckForGood(): boolean {
    return this.#stuckTicks >= this.#ticksOf(STUCK_TIMEOUTS_MAX) && !this.#isOnlyVoter();
  }

  #isOnlyVoter(): boolean {
    const { id, confState } = this.#dependencies.core.status();
    const voters = [...confState.voters, ...confState.votersOutgoing];
    return voters.length > 0 && voters.every((voter) => voter === id);
  }

  #openProbe(): void {
    const { core, reads } = this.#dependencies;
    if (core.leader() === null) {
      return;
    }
    this.#probedAt = this.#now;
    const oldest = this.#now - this.#ticksOf(BEHIND_TIMEOUTS_MAX);
    this.#probes = this.#probes.filter(({ openedAt }) => openedAt > oldest && openedAt < this.#now);
    this.#probes.push({
      openedAt: this.#now,
      afterRound: reads.requestRound(),
      index: null,
    });
  }

  #settleProbes(): void {
    const { reads, storage } = this.#dependencies;
    const { round, index } = reads.lastConfirmed;
    const applied = storage.appliedIndex();
    for (const probe of this.#probes) {
      if (probe.index === null && probe.afterRound < round) {
        probe.index = index;
        this.#isHeard = true;
      }
    }
    const answered = this.#probes.findLast(
      (probe) => probe.index !== null && probe.index <= applied,
    );
    if (answered !== undefined) {
      this.#probes = this.#probes.slice(this.#probes.indexOf(answered) + 1);
      this.#answeredAt = this.#now;
      this.#diskTicks = 0;
      this.#hasServed = true;
      // A member that is still far behind does not take clients back, or it would soon lose them.
      this.#isOverdue &&= this.#now - answered.openedAt >= this.#ticksOf(SILENT_TIMEOUTS_MAX);
    }
    if (answered !== undefined || (this.#isHeard && applied > this.#appliedAtProgress)) {
      this.#progressAt = this.#now;
      this.#appliedAtProgress = applied;
      this.#isHeard = false;
    }
    // With nothing left to apply, the sign would otherwise be saved for a later entry, which may
    // arrive long after the leader has stopped hearing this member.
    this.#isHeard &&= applied < Math.max(this.#heardCommit, index);
  }

  #judge(): void {
    const { logger, onRefusing } = this.#dependencies;
    const before = this.#verdict;
    const isFailing = this.#isOverdue || this.#stuckTicks >= this.#ticksOf(SILENT_TIMEOUTS_MAX);
    if (this.#isOverdue && this.#now >= this.#electionEndsAt && !this.#isOnlyVoter()) {
      this.#verdict = "refusing";
    } else {
      this.#verdict = isFailing || !this.#hasServed ? "waiting" : "serving";
    }
    if (isFailing !== this.#isLogged) {
      this.#isLogged = isFailing;
      if (isFailing) {
        logger.warn("this member cannot serve", { reason: this.#reason() });
      } else {
        logger.info("this member can serve again");
      }
    }
    if (this.#verdict === "refusing" && before !== "refusing") {
      this.#refusingAt = this.#now;
      onRefusing();
    }
  }

  #reason(): string {
    const { core, storage, diskTime, peerRefusal } = this.#dependencies;
    if (this.#stuckTicks >= this.#options.electionTicks) {
      const time = this.#timeOf(this.#stuckTicks);
      return diskTime.isBusy
        ? `the disk has not finished a write for ${time}`
        : `one batch of entries has been in the state machine or the storage for ${time}`;
    }
    const waitedTicks = this.#now - this.#answeredAt;
    const time = this.#timeOf(waitedTicks);
    const leader = core.leader();
    if (leader === null) {
      const refusal = peerRefusal();
      const since = this.#hasServed ? `for ${time}` : "has been seen since the start";
      return `no leader ${since}${refusal === null ? "" : `; ${refusal}`}`;
    }
    if (!this.#isOverdue) {
      return "this member has not caught up with its leader yet";
    }
    if (2 * this.#diskTicks > waitedTicks) {
      return "the disk is too slow for this member to keep up with the others";
    }
    const confirmed = this.#probes.findLast(({ index }) => index !== null);
    if (core.isLeader()) {
      return confirmed === undefined
        ? `a majority has not answered this leader for ${time}`
        : `the state machine has been behind the log for ${time}: it has applied index ${storage.appliedIndex()} of ${confirmed.index}`;
    }
    return confirmed === undefined
      ? `the leader, node ${leader}, has not answered this member for ${time}: check the leader, and the network in both directions`
      : `this member has been behind its leader for ${time}: it has applied index ${storage.appliedIndex()} of ${confirmed.index}`;
  }

  #ticksOf(electionTimeouts: number): number {
    return electionTimeouts * this.#options.electionTicks;
  }

  #timeOf(ticks: number): string {
    return `${Math.round((ticks * this.#options.tickMs) / 1000)} s`;
  }
}
