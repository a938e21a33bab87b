import { assert, assertNever } from "../utils/assert.ts";
import { stepCandidate } from "./candidate.ts";
import { followCommittedChanges } from "./committed-changes.ts";
import type { RaftConfig } from "./config.ts";
import type { RaftDependencies, RaftLogger } from "./dependencies.ts";
import { campaignIfAllowed, receiveVoteRequest } from "./election.ts";
import { stepFollower } from "./follower.ts";
import {
  describeConfiguration,
  describeConfStateFields,
  describeRefusal,
  hex,
  messageName,
} from "./formatter.ts";
import {
  broadcastAppend,
  broadcastHeartbeat,
  checkQuorum,
  followConfiguration,
  proposeLeavingJoint,
  stepLeader,
} from "./leader.ts";
import {
  changeMembership,
  isMember,
  isVoter,
  memberIds,
  normalizeConfState,
  voterIds,
} from "./membership.ts";
import type { Message } from "./message.ts";
import { Progress } from "./progress.ts";
import { jointCommittedIndex } from "./quorum.ts";
import { RaftLog } from "./raft-log.ts";
import { releaseConfirmedReads, releasePostponedReads } from "./read-index.ts";
import type { ReadState } from "./ready.ts";
import { ignored, type StepResult } from "./results.ts";
import { type FollowerRole, LeaderRole, type Role } from "./role.ts";
import {
  type ConfChangeRequest,
  type ConfState,
  EMPTY_BYTES,
  type EntryId,
  type HardState,
  type LogIndex,
  type NodeId,
  type Snapshot,
  type Term,
} from "./types.ts";

const NO_READ_STATES: readonly ReadState[] = [];
/**
 * A node that has deleted its applied state to make space for a snapshot waits this many times as
 * long as usual before it starts an election, so that another node wins if it can.
 */
const PATIENCE_WITHOUT_STATE = 4;

/**
 * The Raft algorithm: a state that only `tick` and `step` change, and lists of messages to send. A
 * node's votes and acknowledgements for itself are messages too. They are stepped once they are
 * durable, so the node's own part of a quorum never counts before it would survive a crash. The
 * fields are open to the other files of this folder; callers use `RawNode`.
 */
export class Raft {
  readonly id: NodeId;
  readonly config: RaftConfig;
  readonly log: RaftLog;
  readonly logger: RaftLogger;
  term: Term = 0;
  vote: NodeId | null = null;
  role: Role = {
    name: "follower",
    leader: null,
    requestedSnapshot: 0,
    agreedTo: 0,
    contradictedAt: null,
    heartbeatsContradicted: 0,
  };
  confState: ConfState;
  /**
   * The outgoing messages that promise nothing about this node's disk. A leader whose term is
   * durable may send them before the Ready is persisted.
   */
  messages: Message[] = [];
  /**
   * The votes and acknowledgements, including those to this node itself, that may be sent only once
   * what they promise is durable.
   */
  messagesAfterAppend: Message[] = [];
  /**
   * Counts how often the outgoing messages have been collected for sending. An append message
   * records this number when it is created; once the number has increased, the message has been
   * sent and no entries can be added to it.
   */
  outboxNumber = 0;
  readStates: ReadState[] = [];
  electionElapsed = 0;
  heartbeatElapsed = 0;
  randomizedElectionTicks = 0;
  /** The sequence number of the newest linearizable read. It keeps growing across terms. */
  readSequence = 0;
  /**
   * On a node that has deleted its applied state and waits for a snapshot, `confState` includes the
   * committed configuration changes up to this index, although they are not applied.
   */
  followedTo: LogIndex = 0;
  readonly #random: (bound: number) => number;
  readonly #calendarTerm: () => Term;
  /**
   * The bound on the random number of terms that the first election after a start skips, in case
   * the volume was restored from an old copy. It becomes 0 once this node has been a candidate.
   */
  #termsSkippedMax: number;

  constructor(config: RaftConfig, dependencies: RaftDependencies) {
    const { hardState, confState } = dependencies.storage.initialState();
    this.id = config.nodeId;
    this.config = config;
    this.logger = dependencies.logger;
    this.#random = dependencies.random;
    this.#calendarTerm = dependencies.calendarTerm ?? (() => 0);
    this.log = new RaftLog(
      {
        applied: config.applied,
        commit: hardState.commit,
        maxApplyingBytes: config.maxCommittedBytesPerReady,
      },
      dependencies,
    );
    // The first election after a start skips terms, because a volume that was restored from an old
    // copy may have forgotten terms that were already used. An empty log cannot come from such a
    // copy, so no terms are skipped then.
    this.#termsSkippedMax =
      this.log.lastIndex() < this.log.firstIndex() ? 0 : config.termsSkippedMax;
    this.confState = normalizeConfState(confState);
    this.#switchConfiguration(this.confState, new Set());
    this.vote = hardState.vote;
    this.term = hardState.term;
    this.becomeFollower(this.term, null);
    const last = this.log.lastEntryId();
    const peers = voterIds(this.confState).map(hex).join(",");
    this.logger.info(
      `newRaft ${hex(this.id)} [peers: [${peers}], term: ${this.term}, commit: ${this.log.committed}, applied: ${this.log.applied}, lastindex: ${last.index}, lastterm: ${last.term}]`,
    );
  }

  get leader(): NodeId | null {
    switch (this.role.name) {
      case "follower":
        return this.role.leader;
      case "leader":
        return this.id;
      default:
        return null;
    }
  }

  hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.committed };
  }

  /**
   * Returns true if this node may become the leader: it is a voter and has no snapshot waiting to
   * be installed.
   */
  isPromotable(): boolean {
    return isVoter(this.confState, this.id) && this.log.unstable.snapshot === null;
  }

  hasCommittedInTerm(): boolean {
    return this.log.term(this.log.committed) === this.term;
  }

  send(message: Message): void {
    switch (message.type) {
      case "appendResponse":
      case "requestVoteResponse":
      case "requestPreVoteResponse":
        this.messagesAfterAppend.push(message);
        return;
      default:
        assert(message.to !== this.id, "a {} to the node itself would be lost", message.type);
        this.messages.push(message);
    }
  }

  /**
   * Tells the sender of an append or a snapshot that this log agrees with its log up to `index`.
   */
  acknowledgeAppend(to: NodeId, index: LogIndex): void {
    this.send({
      type: "appendResponse",
      from: this.id,
      to,
      term: this.term,
      index,
      logTerm: 0,
      reject: false,
      rejectHint: 0,
      requestSnapshot: 0,
    });
  }

  /** The log index up to which `confState` includes all configuration changes. */
  get configuredTo(): LogIndex {
    return Math.max(this.log.applied, this.followedTo);
  }

  // Time.

  tick(): void {
    this.log.retryDamaged();
    if (this.log.isStateMissing) {
      followCommittedChanges(this);
    }
    this.electionElapsed += 1;
    if (this.role.name === "leader") {
      this.#tickLeader(this.role);
    } else if (this.isPromotable() && this.electionElapsed >= this.#campaignTicks) {
      this.electionElapsed = 0;
      this.campaign();
    }
  }

  /**
   * The ticks without a leader after which this node starts an election. A node that has deleted
   * its applied state and waits for a snapshot waits longer, so that it leads only if nobody else
   * can. That may be necessary, because its log may hold committed entries that the others lack.
   */
  get #campaignTicks(): number {
    return this.randomizedElectionTicks * (this.log.isStateMissing ? PATIENCE_WITHOUT_STATE : 1);
  }

  #tickLeader(role: LeaderRole): void {
    this.heartbeatElapsed += 1;
    if (this.electionElapsed >= this.config.electionTicks) {
      this.electionElapsed = 0;
      if (this.config.checkQuorum) {
        checkQuorum(this, role);
      }
      // A leadership transfer is given up after an election timeout, or proposals would be refused
      // for ever.
      role.transferee = null;
    }
    if (this.role.name === "leader" && this.heartbeatElapsed >= this.config.heartbeatTicks) {
      this.heartbeatElapsed = 0;
      broadcastHeartbeat(this, role);
    }
  }

  // Messages.

  campaign(): StepResult {
    return campaignIfAllowed(this, this.config.preVote ? "preElection" : "election");
  }

  step(message: Message): StepResult {
    if (message.term > this.term) {
      const refused = this.#enterHigherTerm(message);
      if (refused !== null) {
        return refused;
      }
    } else if (message.term !== 0 && message.term < this.term) {
      return this.#answerLowerTerm(message);
    }
    switch (message.type) {
      case "requestVote":
      case "requestPreVote":
        return receiveVoteRequest(this, message);
      default:
        return this.#stepInRole(message);
    }
  }

  #stepInRole(message: Message): StepResult {
    const { role } = this;
    switch (role.name) {
      case "follower":
        return stepFollower(this, role, message);
      case "preCandidate":
      case "candidate":
        return stepCandidate(this, role, message);
      case "leader":
        return stepLeader(this, role, message);
      default:
        return assertNever(role);
    }
  }

  /**
   * Handles a message with a higher term, which usually makes this node a follower in that term.
   * Returns a result if the message needs no further processing, else null.
   */
  #enterHigherTerm(message: Message): StepResult | null {
    switch (message.type) {
      case "requestVote":
      case "requestPreVote": {
        // A node that has heard from a leader within an election timeout neither votes nor adopts
        // the higher term. Otherwise a node that was removed, or that cannot hear the leader, could
        // depose it (Raft section 6). It does not respond either, because the response would make
        // that node step down.
        const isLeaseValid =
          this.config.checkQuorum &&
          this.leader !== null &&
          this.electionElapsed < this.config.electionTicks;
        if (isLeaseValid && message.campaign !== "transfer") {
          const last = this.log.lastEntryId();
          this.logger.info(
            `${hex(this.id)} [logterm: ${last.term}, index: ${last.index}, vote: ${hex(this.vote)}] ignored ${messageName(message.type)} from ${hex(message.from)} [logterm: ${message.logTerm}, index: ${message.index}] at term ${this.term}: lease is not expired (remaining ticks: ${this.config.electionTicks - this.electionElapsed})`,
          );
          return ignored("lease");
        }
        if (message.type === "requestPreVote") {
          return null;
        }
        break;
      }
      case "requestPreVoteResponse":
        // A granted pre-vote carries the term of the future election; a refusal carries the term of
        // the node that refuses.
        if (!message.reject) {
          return null;
        }
        break;
      default:
    }
    this.logger.info(
      `${hex(this.id)} [term: ${this.term}] received a ${messageName(message.type)} message with higher term from ${hex(message.from)} [term: ${message.term}]`,
    );
    const isFromLeader =
      message.type === "append" || message.type === "heartbeat" || message.type === "snapshot";
    const { electionElapsed } = this;
    this.becomeFollower(message.term, isFromLeader ? message.from : null);
    if (message.type === "requestVote" && this.log.isStateMissing) {
      // The vote request has made this node a follower in a higher term, which reset its election
      // timer. Undo that reset if the node has deleted its applied state and waits for a snapshot.
      // Such a node has the longest election timeout, so without pre-vote, candidates that can
      // never win would keep it from ever campaigning. Granting a vote still resets the timer.
      this.electionElapsed = electionElapsed;
    }
    return null;
  }

  #answerLowerTerm(message: Message): StepResult {
    const { config } = this;
    if (
      (config.checkQuorum || config.preVote) &&
      (message.type === "heartbeat" || message.type === "append")
    ) {
      // A leader of a lower term has sent a heartbeat or an append. Respond with this node's higher
      // term, which makes that leader step down, so that a new election includes this node.
      // Otherwise this node would be isolated for ever, because with checkQuorum the others ignore
      // its vote requests while they hear from their leader. With pre-vote alone, the response
      // helps if the leader was elected before the others enabled pre-vote.
      this.acknowledgeAppend(message.from, 0);
    } else if (message.type === "requestPreVote") {
      // Reject a pre-vote request of an older term explicitly instead of ignoring it, so that the
      // candidate learns the current term. Otherwise two nodes could refuse each other their votes
      // for ever.
      const last = this.log.lastEntryId();
      this.logger.info(
        `${hex(this.id)} [logterm: ${last.term}, index: ${last.index}, vote: ${hex(this.vote)}] rejected ${messageName(message.type)} from ${hex(message.from)} [logterm: ${message.logTerm}, index: ${message.index}] at term ${this.term}`,
      );
      this.send({
        type: "requestPreVoteResponse",
        from: this.id,
        to: message.from,
        term: this.term,
        reject: true,
        commit: 0,
        commitTerm: 0,
      });
    } else {
      this.logger.info(
        `${hex(this.id)} [term: ${this.term}] ignored a ${messageName(message.type)} message with lower term from ${hex(message.from)} [term: ${message.term}]`,
      );
    }
    return ignored("lowerTerm");
  }

  // Roles.

  becomeFollower(term: Term, leader: NodeId | null): FollowerRole {
    this.#reset(term);
    const role: FollowerRole = {
      name: "follower",
      leader,
      requestedSnapshot: 0,
      agreedTo: 0,
      contradictedAt: null,
      heartbeatsContradicted: 0,
    };
    this.role = role;
    this.logger.info(`${hex(this.id)} became follower at term ${this.term}`);
    return role;
  }

  becomeCandidate(): void {
    assert(this.role.name !== "leader", "a leader does not become a candidate");
    this.#reset(this.#nextTerm());
    this.vote = this.id;
    this.role = { name: "candidate", votes: new Map() };
    this.logger.info(`${hex(this.id)} became candidate at term ${this.term}`);
  }

  /**
   * Returns the term for a new election. The first election after a start skips ahead, because the
   * volumes may have been restored from older copies. Such members know nothing of the terms that
   * came after the copy. They must neither reuse those terms nor stay below them, because a vote
   * goes to the log that ends in the later term.
   */
  #nextTerm(): Term {
    const next = this.term + 1;
    if (this.#termsSkippedMax === 0) {
      return next;
    }
    const apart = next + this.#random(this.#termsSkippedMax);
    this.#termsSkippedMax = 0;
    const byCalendar = this.#calendarTerm();
    return byCalendar > next ? byCalendar : apart;
  }

  /** Starts a pre-vote. Term, vote and timers stay the same, because the pre-vote may fail. */
  becomePreCandidate(): void {
    assert(this.role.name !== "leader", "a leader does not become a pre-candidate");
    this.role = { name: "preCandidate", votes: new Map() };
    this.logger.info(`${hex(this.id)} became pre-candidate at term ${this.term}`);
  }

  becomeLeader(): void {
    assert(this.role.name === "candidate", "a {} does not become leader", this.role.name);
    this.#reset(this.term);
    const lastIndex = this.log.lastIndex();
    // A new leader does not know whether its log holds an unapplied configuration change. So it
    // accepts no new change until it has applied everything up to its current last index.
    const role = new LeaderRole(lastIndex, this.config);
    for (const id of memberIds(this.confState)) {
      const isSelf = id === this.id;
      const progress = new Progress({
        match: isSelf ? lastIndex : 0,
        next: lastIndex + 1,
        isLearner: this.confState.learners.includes(id),
        recentActive: isSelf,
        maxInflightMessages: this.config.maxInflightMessages,
        maxInflightBytes: this.config.maxInflightBytes,
      });
      if (isSelf) {
        progress.becomeReplicate();
      }
      role.progress.set(id, progress);
    }
    this.role = role;
    // Append an empty entry of the new term. Committing it also commits everything before it (Raft
    // sections 5.4.2 and 8).
    this.appendOwn([
      {
        type: "normal",
        term: this.term,
        index: lastIndex + 1,
        data: EMPTY_BYTES,
        context: EMPTY_BYTES,
      },
    ]);
    this.logger.info(`${hex(this.id)} became leader at term ${this.term}`);
  }

  #reset(term: Term): void {
    if (term !== this.term) {
      assert(term > this.term, "the term cannot go back from {} to {}", this.term, term);
      this.term = term;
      this.vote = null;
    }
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.randomizedElectionTicks =
      this.config.electionTicks + this.#random(this.config.electionTicks);
  }

  // The log.

  /**
   * Appends entries to this leader's log. The leader's acknowledgement to itself counts only once
   * they are durable.
   */
  appendOwn(entries: Parameters<RaftLog["append"]>[0]): void {
    this.log.append(entries);
    const index = this.log.lastIndex();
    const newest = this.messagesAfterAppend.at(-1);
    if (
      this.config.batchAppend &&
      newest?.type === "appendResponse" &&
      newest.to === this.id &&
      newest.term === this.term
    ) {
      // The last queued message is this leader's acknowledgement of its own earlier entries. Drop
      // it, because the acknowledgement that is queued next has a higher index and covers them too.
      this.messagesAfterAppend.pop();
    }
    this.acknowledgeAppend(this.id, index);
  }

  /** Removes and returns the linearizable reads that were confirmed since the last call. */
  takeReadStates(): readonly ReadState[] {
    if (this.readStates.length === 0) {
      return NO_READ_STATES;
    }
    const taken = this.readStates;
    this.readStates = [];
    return taken;
  }

  /** Commits what a quorum has acknowledged; returns true if the commit index has increased. */
  maybeCommit(role: LeaderRole): boolean {
    const index = jointCommittedIndex(this.confState, role.matchIndexes);
    if (!this.log.maybeCommit({ term: this.term, index })) {
      return false;
    }
    releasePostponedReads(this, role);
    return true;
  }

  /**
   * Records that a Ready, which was created in `term`, is durable: its entries up to `last`, and
   * its snapshot at `snapshotIndex`, which is also installed.
   *
   * If the node's term has changed since, the entries are not marked as durable, and only a later
   * report counts. Another leader may have replaced them and a third one restored them in the
   * meantime, so pending writes could still overwrite what is on disk now.
   */
  persisted(done: {
    readonly term: Term;
    readonly last: EntryId | null;
    readonly snapshotIndex: LogIndex | null;
  }): void {
    if (done.last !== null) {
      if (done.term === this.term) {
        this.log.unstable.stableTo(done.last);
      } else {
        this.logger.info(
          `${hex(this.id)} [term: ${this.term}] ignored entry appends from a MsgStorageAppendResp message with lower term [term: ${done.term}]`,
        );
      }
    }
    if (done.snapshotIndex !== null) {
      this.log.unstable.stableSnapshotTo(done.snapshotIndex);
      this.appliedTo(Math.max(done.snapshotIndex, this.log.applied));
    }
  }

  appliedTo(index: LogIndex): void {
    const payloadBytes = this.log.appliedTo(index);
    const { role } = this;
    if (role.name === "leader") {
      role.uncommittedBytes = Math.max(0, role.uncommittedBytes - payloadBytes);
      if (this.confState.autoLeave && index >= role.pendingConfIndex) {
        proposeLeavingJoint(this, role);
      }
    }
  }

  // The configuration.

  /**
   * Applies a committed configuration change. An invalid change is ignored, in the same way on
   * every node, because stopping at it would stop all nodes for ever. A leader appends an invalid
   * change only if `disableConfChangeValidation` is set.
   */
  applyConfChange(change: ConfChangeRequest): ConfState {
    const result = changeMembership(this.confState, change);
    if (result.kind === "refused") {
      this.logger.error(
        `${hex(this.id)} cannot apply conf change at config ${describeConfiguration(this.confState)}: ${describeRefusal(result.reason)}`,
      );
    } else {
      this.#switchConfiguration(result.confState, result.dropped);
    }
    return this.confState;
  }

  #switchConfiguration(confState: ConfState, dropped: ReadonlySet<NodeId>): void {
    this.confState = confState;
    this.logger.info(
      `${hex(this.id)} switched to configuration ${describeConfiguration(confState)}`,
    );
    const { role } = this;
    if (role.name !== "leader") {
      return;
    }
    followConfiguration(this, role, dropped);
    const canLead = isVoter(confState, this.id);
    if (!canLead && this.config.stepDownOnRemoval) {
      this.becomeFollower(this.term, null);
      return;
    }
    if (!canLead || confState.voters.length === 0) {
      return;
    }
    if (this.maybeCommit(role)) {
      broadcastAppend(this, role);
    } else {
      broadcastAppend(this, role, { evenIfEmpty: false });
    }
    releaseConfirmedReads(this, role);
    if (role.transferee !== null && !isVoter(confState, role.transferee)) {
      role.transferee = null;
    }
  }

  /**
   * Replaces this follower's log by a snapshot from the leader. Returns false and keeps the log if
   * the snapshot is outdated, if its configuration lacks this node, or if it was not requested and
   * the log already has its last entry. In that last case, only the commit index advances.
   */
  restore(snapshot: Snapshot): boolean {
    const { index, term, confState } = snapshot.metadata;
    const { role, log } = this;
    assert(role.name === "follower", "a {} cannot take a snapshot", role.name);
    const isRequested = role.requestedSnapshot !== 0 && index >= role.requestedSnapshot;
    if (index < log.committed || (index === log.committed && !isRequested)) {
      return false;
    }
    if (!isMember(confState, this.id)) {
      this.logger.warning(
        `${hex(this.id)} attempted to restore snapshot but it is not in the ConfState ${describeConfStateFields(confState)}; should never happen`,
      );
      return false;
    }
    const last = log.lastEntryId();
    if (!isRequested && log.matches({ index, term })) {
      this.logger.info(
        `${hex(this.id)} [commit: ${log.committed}, lastindex: ${last.index}, lastterm: ${last.term}] fast-forwarded commit to snapshot [index: ${index}, term: ${term}]`,
      );
      log.commitTo(index);
      return false;
    }
    log.restore(snapshot);
    role.requestedSnapshot = 0;
    this.#switchConfiguration(normalizeConfState(confState), new Set());
    const restored = log.lastEntryId();
    this.logger.info(
      `${hex(this.id)} [commit: ${log.committed}, lastindex: ${restored.index}, lastterm: ${restored.term}] restored snapshot [index: ${index}, term: ${term}]`,
    );
    return true;
  }
}
