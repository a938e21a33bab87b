import { assert } from "../utils/assert.ts";
import type { RaftConfig } from "./config.ts";
import type { RaftDependencies, RaftLogger } from "./dependencies.ts";
import { describeConfiguration, describeConfStateFields, hex } from "./formatter.ts";
import { isMember, isVoter, memberIds, normalizeConfState, voterIds } from "./membership.ts";
import type { Message } from "./message.ts";
import { Progress } from "./progress.ts";
import { RaftLog } from "./raft-log.ts";
import type { ReadState } from "./ready.ts";
import { type FollowerRole, LeaderRole, type Role } from "./role.ts";
import {
  type ConfState,
  EMPTY_BYTES,
  type HardState,
  type LogIndex,
  type NodeId,
  type Snapshot,
  type Term,
} from "./types.ts";

const NO_READ_STATES: readonly ReadState[] = [];

/**
 * The state of the Raft algorithm, which the inputs in `step.ts` change, and lists of messages to
 * send. A node's votes and acknowledgements for itself are messages too. They are stepped once they
 * are durable, so the node's own part of a quorum never counts before it would survive a crash. The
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
    this.setConfiguration(this.confState);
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

  // The configuration.

  /** A leader must also update its peers' progress, as `applyConfChange` does. */
  setConfiguration(confState: ConfState): void {
    this.confState = confState;
    this.logger.info(
      `${hex(this.id)} switched to configuration ${describeConfiguration(confState)}`,
    );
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
    this.setConfiguration(normalizeConfState(confState));
    const restored = log.lastEntryId();
    this.logger.info(
      `${hex(this.id)} [commit: ${log.committed}, lastindex: ${restored.index}, lastterm: ${restored.term}] restored snapshot [index: ${index}, term: ${term}]`,
    );
    return true;
  }
}
