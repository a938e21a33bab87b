import type { Message, MessageOf, NodeId, RaftConfig, Term } from "../../raft/index.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { RaftCore } from "../raft-core.ts";
import type { ElectionGuard } from "./election-guard.ts";
import { FalseAlarms } from "./false-alarms.ts";

/** The voters campaign one after another, so that the votes are not split. Each gets this long. */
const SLOT_TICKS = 0.25;
/** The most campaigns of one voter. After those, only the election timeout starts elections. */
const CAMPAIGNS_MAX = 8;
/** How long a request for pre-votes is expected to lead to an election. */
const REQUEST_TICKS = 3;

type VoteRequest = MessageOf<"requestVote" | "requestPreVote">;

export interface EarlyElectionOptions
  extends Pick<RaftConfig, "electionTicks" | "preVote" | "checkQuorum"> {
  readonly tickMs: number;
}

export interface EarlyElectionDependencies {
  readonly core: Pick<
    RaftCore,
    "status" | "term" | "lastEntryId" | "forgetLeader" | "campaign" | "receiveRaftMessage"
  >;
  readonly electionGuard: Pick<ElectionGuard, "isHeld" | "admits">;
  readonly clock: Clock;
  readonly wake: () => void;
  readonly logger: Logger;
}

/** This member's part in replacing the leader of `term`. */
interface Plan {
  readonly term: Term;
  /** The time in which every voter has one slot. */
  readonly roundMs: number;
  campaignsLeft: number;
  yieldsUntilMs: number;
  isDue: boolean;
  timer: Disposable | null;
}

/**
 * Replaces a leader whose process has evidently ended, without waiting for the election timeout.
 * This member only forgets its leader and asks for pre-votes, which the members that still hear the
 * leader ignore. So the term changes only if a majority has lost the leader, each member by itself.
 * `docs/decisions/consensus.md` has the safety argument.
 */
export class EarlyElection {
  readonly #options: EarlyElectionOptions;
  readonly #dependencies: EarlyElectionDependencies;
  readonly #falseAlarms: FalseAlarms;
  readonly #gone = new Set<NodeId>();
  /** The latest requests for pre-votes, from members that may have noticed the loss sooner. */
  readonly #requests = new Map<NodeId, { request: VoteRequest; untilMs: number }>();
  #plan: Plan | null = null;

  constructor(options: EarlyElectionOptions, dependencies: EarlyElectionDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#falseAlarms = new FalseAlarms(dependencies);
  }

  reportGone(nodeId: NodeId): void {
    // Without these two options, one member that is mistaken could depose the leader by itself.
    if (this.#options.preVote && this.#options.checkQuorum) {
      this.#gone.add(nodeId);
      this.#falseAlarms.gone(nodeId);
      this.#dependencies.wake();
    }
  }

  reportConnected(nodeId: NodeId, details: { readonly isSameRun: boolean }): void {
    this.#gone.delete(nodeId);
    this.#falseAlarms.connected(nodeId, details);
  }

  /** Returns false for a granted pre-vote that must not count, because this member yields. */
  admits(message: Message): boolean {
    if (message.type === "requestPreVote") {
      this.#noteRequest(message);
    }
    return message.type !== "requestPreVoteResponse" || message.reject || !this.#isYielding;
  }

  /** Call it after the queued messages are stepped, because the leader's would undo its effect. */
  route(): void {
    this.#falseAlarms.observe(this.#dependencies.core.term());
    if (this.#gone.size > 0) {
      this.#forgetIfGone();
      this.#gone.clear();
    }
    if (this.#plan !== null) {
      this.#follow(this.#plan);
    }
  }

  stop(): void {
    this.#plan?.timer?.[Symbol.dispose]();
    this.#plan = null;
  }

  get #isYielding(): boolean {
    return this.#plan !== null && this.#dependencies.clock.now() < this.#plan.yieldsUntilMs;
  }

  #noteRequest(request: VoteRequest): void {
    const nowMs = this.#dependencies.clock.now();
    const untilMs = nowMs + REQUEST_TICKS * this.#options.tickMs;
    if (this.#plan === null) {
      this.#dropOldRequests();
      this.#requests.set(request.from, { request, untilMs });
    } else if (request.term > this.#plan.term && this.#yieldsTo(request)) {
      this.#plan.yieldsUntilMs = untilMs;
    }
  }

  #dropOldRequests(): void {
    for (const [from, { untilMs }] of this.#requests) {
      if (untilMs <= this.#dependencies.clock.now()) {
        this.#requests.delete(from);
      }
    }
  }

  /**
   * If a round trip takes longer than a slot, two voters ask each other at once. Both could get
   * their pre-votes and then split the real votes, which costs a whole election timeout. So the one
   * whose log is less up to date yields, and of two equals the one with the higher id.
   */
  #yieldsTo({ from, logTerm, index }: VoteRequest): boolean {
    const { core } = this.#dependencies;
    const last = core.lastEntryId();
    if (logTerm !== last.term) {
      return logTerm > last.term;
    }
    if (index !== last.index) {
      return index > last.index;
    }
    const { id, role } = core.status();
    return role !== "preCandidate" || from < id;
  }

  #forgetIfGone(): void {
    const { core, clock, logger } = this.#dependencies;
    const { tickMs, electionTicks } = this.#options;
    const { id, leader, term, confState } = core.status();
    if (leader === null || !this.#gone.has(leader) || this.#falseAlarms.areElectionsSuspended) {
      return;
    }
    logger.info("the leader's stream has ended, and it accepts no new connection", { leader });
    core.forgetLeader();
    const voters = [...new Set([...confState.voters, ...confState.votersOutgoing])];
    this.#falseAlarms.keepOnly([...voters, ...confState.learners]);
    this.#falseAlarms.suspect(leader, { term, untilMs: clock.now() + electionTicks * tickMs });
    const candidates = voters.filter((voter) => voter !== leader).sort((a, b) => a - b);
    this.stop();
    if (candidates.includes(id)) {
      const slotMs = SLOT_TICKS * tickMs;
      this.#plan = {
        term,
        roundMs: candidates.length * slotMs,
        campaignsLeft: CAMPAIGNS_MAX,
        yieldsUntilMs: Number.NEGATIVE_INFINITY,
        isDue: false,
        timer: null,
      };
      this.#wait(this.#plan, candidates.indexOf(id) * slotMs);
    }
    this.#answerRequests();
  }

  /**
   * Answers the requests that the algorithm has just ignored because it still had a leader. Their
   * senders would otherwise wait for a whole round. To Raft, these are merely late duplicates.
   */
  #answerRequests(): void {
    const { core, electionGuard } = this.#dependencies;
    this.#dropOldRequests();
    for (const { request } of this.#requests.values()) {
      if (electionGuard.admits(request) && this.admits(request)) {
        core.receiveRaftMessage(request);
      }
    }
    this.#requests.clear();
  }

  #follow(plan: Plan): void {
    const { core, electionGuard } = this.#dependencies;
    const { leader, term } = core.status();
    if (leader !== null || term !== plan.term || (plan.isDue && plan.campaignsLeft === 0)) {
      this.stop();
    } else if (plan.isDue) {
      plan.campaignsLeft -= 1;
      if (!electionGuard.isHeld && !this.#isYielding) {
        core.campaign();
      }
      this.#wait(plan, plan.roundMs);
    }
  }

  #wait(plan: Plan, delayMs: number): void {
    const { clock, wake } = this.#dependencies;
    plan.isDue = false;
    plan.timer = clock.after(delayMs, () => {
      plan.isDue = true;
      wake();
    });
  }
}
