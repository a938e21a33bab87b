import {
  whyNotValidRaftConfig,
  type AppendReady,
  type ConfChangeRequest,
  type ConfState,
  type Entry,
  type EntryId,
  type HardState,
  type LightReady,
  type LogIndex,
  type Message,
  type MessageOf,
  type NodeId,
  type Proposal,
  type ProposeResult,
  type RaftConfig,
  type RaftLogger,
  type RaftStatus,
  type RaftStorage,
  RawNode,
  type ReadState,
  type Ready,
  type SoftState,
  type StepResult,
  type Term,
} from "../raft/index.ts";
import { assert } from "../utils/assert.ts";
import type { Logger } from "../utils/logger.ts";
import { PeerActivity } from "./peer-activity.ts";
import type { OutboundMessage, RaftOutput } from "./raft-output.ts";

export interface RaftCoreOptions {
  readonly config: RaftConfig;
  /**
   * True if this node had deleted its applied state, to make space for a snapshot, before this
   * start.
   */
  readonly isStateMissing?: boolean;
}

export interface RaftCoreDependencies {
  readonly storage: RaftStorage;
  readonly random: (bound: number) => number;
  readonly logger: Logger;
  readonly calendarTerm?: () => Term;
}

/**
 * Drives the Raft algorithm. Its outputs (what to send, persist and apply) are processed one at a
 * time, by these calls in this order:
 *
 * 1. `processReady` returns the next output.
 * 2. `advanceAppend` reports that the output is durable, and returns what is committed as a result.
 * 3. `advanceApply` reports how far the committed entries of both steps are applied.
 * 4. `finish` ends the round.
 *
 * Stepping the algorithm between the first and the last of these calls throws an InvariantError,
 * with one exception. While an output of the kind `append` waits for its sync, reads, proposals and
 * the messages that `mayStepDuringSync` allows can be stepped, and `processDuringSync` returns
 * their work. `applyConfChange` and the methods that only ask something may be called at any time.
 */
export class RaftCore {
  readonly #rawNode: RawNode;
  readonly #activity: PeerActivity;
  #softState: SoftState = { leader: null, role: "follower" };
  #hardState: HardState;
  #commit: LogIndex;
  /** The outstanding output, and which of its parts is being processed. */
  #ready: Pick<Ready, "number"> | null = null;
  #stage: RaftOutput["kind"] | null = null;

  /** @throws RangeError with a sentence for each invalid option. */
  constructor(options: RaftCoreOptions, dependencies: RaftCoreDependencies) {
    const problems = [
      ...whyNotValidRaftConfig(options.config),
      ...whyNotSafeConfig(options.config),
    ];
    if (problems.length > 0) {
      throw new RangeError(`the raft options cannot be used: ${problems.join("; ")}`);
    }
    this.#hardState = dependencies.storage.initialState().hardState;
    this.#commit = this.#hardState.commit;
    this.#activity = new PeerActivity({
      recentTicks: options.config.electionTicks,
      isForgotten: options.config.checkQuorum,
    });
    this.#rawNode = new RawNode(options.config, {
      storage: dependencies.storage,
      random: dependencies.random,
      ...(dependencies.calendarTerm === undefined
        ? {}
        : { calendarTerm: dependencies.calendarTerm }),
      logger: createRaftLogger(dependencies.logger),
    });
    if (options.isStateMissing === true) {
      this.#rawNode.giveUpState();
    }
  }

  /**
   * Passes a peer's message to the algorithm. Types that never travel between nodes are ignored.
   */
  receiveRaftMessage(message: Message): StepResult {
    if (!this.mayStepDuringSync(message)) {
      this.#assertStepping("a message");
    }
    this.#activity.received(message);
    return this.#rawNode.step(message);
  }

  /** Returns true if a sync of new entries is running, and this message need not wait for it. */
  mayStepDuringSync(message: Message): boolean {
    return this.#stage === "append" && this.#rawNode.mayStepDuringSync(message);
  }

  /**
   * Steps a proposal that another node has forwarded. It carries the term in which its sender knew
   * this node as leader, and is accepted only in that term. So it is never appended after an entry
   * of a higher term, and the proposer knows that it is lost as soon as such an entry is applied.
   */
  receiveForwarded(message: MessageOf<"propose">): StepResult {
    this.#assertStepping("a forwarded proposal");
    return this.#rawNode.leadsIn(message.term)
      ? this.#rawNode.step({ ...message, term: 0 })
      : { kind: "ignored", reason: "lowerTerm" };
  }

  /** Appends all proposals or none, in order, and sends them to each peer in one append message. */
  propose(proposals: readonly Proposal[]): ProposeResult {
    this.#assertSteppingDuringSync("a proposal");
    return this.#rawNode.proposeEntries(proposals);
  }

  /** Returns all entries after `index`, or null if they are compacted, damaged or too large. */
  entriesAfter(index: LogIndex, maxBytes: number): readonly Entry[] | null {
    return this.#rawNode.entriesAfter(index, maxBytes);
  }

  proposeConfChange(proposal: {
    readonly context: Uint8Array;
    readonly change: ConfChangeRequest;
  }): ProposeResult {
    this.#assertStepping("a configuration change");
    return this.#rawNode.proposeConfChange(proposal.context, proposal.change);
  }

  tick(): void {
    this.#assertStepping("a tick");
    this.#activity.tick();
    this.#rawNode.tick();
    this.#activity.judge(this.isLeader() ? this.#rawNode.status() : null);
  }

  /**
   * Starts an election at once if this node is the only voter. Election timeouts prevent split
   * votes, which a single voter cannot have, and its clients would wait for the timeout at every
   * restart. If configuration changes are unapplied, the algorithm refuses and the timeout applies.
   */
  campaignIfAlone(): void {
    this.#assertStepping("a campaign");
    const { id, confState } = this.status();
    if (
      confState.voters.length === 1 &&
      confState.voters[0] === id &&
      confState.votersOutgoing.length === 0
    ) {
      this.#rawNode.campaign();
    }
  }

  /** Makes a follower grant pre-votes and votes at once, until it hears from a leader again. */
  forgetLeader(): void {
    this.#assertStepping("forgetting the leader");
    this.#rawNode.forgetLeader();
  }

  /**
   * Starts an election as after a timeout. A node whose applied state is missing does not, because
   * it should lead only if no other node can.
   */
  campaign(): void {
    this.#assertStepping("a campaign");
    if (!this.#rawNode.isStateMissing) {
      this.#rawNode.campaign();
    }
  }

  lastEntryId(): EntryId {
    return this.#rawNode.lastEntryId();
  }

  readIndex(context: Uint8Array): StepResult {
    this.#assertSteppingDuringSync("a read");
    return this.#rawNode.readIndex(context);
  }

  transferLeader(to: NodeId): StepResult {
    this.#assertStepping("a leadership transfer");
    return this.#rawNode.transferLeader(to);
  }

  stepDown(): void {
    this.#assertStepping("stepping down");
    this.#rawNode.stepDown();
  }

  /**
   * Tells the Raft algorithm that this node is about to delete its applied state, to make space for
   * a snapshot. The call is ignored unless this node is a follower.
   */
  giveUpState(): StepResult {
    this.#assertStepping("giving up the state");
    return this.#rawNode.giveUpState();
  }

  /**
   * Does nothing unless this node's applied state is missing. Then a follower asks the leader for a
   * snapshot, and a leader transfers leadership to a voter that can send one.
   */
  seekMissingState(): void {
    this.#assertStepping("a request for the state");
    if (!this.#rawNode.isStateMissing) {
      return;
    }
    const { role, id, confState, progress, leadTransferee } = this.status();
    if (role !== "leader") {
      this.#rawNode.requestSnapshot();
    } else if (leadTransferee === null) {
      const [next] = (progress ?? [])
        .filter((peer) => peer.id !== id && peer.recentActive && confState.voters.includes(peer.id))
        .toSorted((left, right) => right.match - left.match);
      if (next !== undefined) {
        this.#rawNode.transferLeader(next.id);
      }
    }
  }

  reportUnreachable(nodeId: NodeId): void {
    this.#assertStepping("an unreachable report");
    this.#rawNode.reportUnreachable(nodeId);
  }

  reportSnapshot(nodeId: NodeId, outcome: "finished" | "failed"): void {
    this.#assertStepping("a snapshot report");
    this.#rawNode.reportSnapshot(nodeId, outcome);
  }

  hasReady(): boolean {
    return this.#ready === null && this.#rawNode.hasReady();
  }

  /**
   * Returns the Raft algorithm's next output (messages to send, entries to persist and entries to
   * apply), or null if there is nothing to do.
   */
  processReady(): RaftOutput | null {
    this.#assertStepping("processReady");
    if (!this.#rawNode.hasReady()) {
      return null;
    }
    const append = this.#rawNode.readyToAppend();
    return append === null ? this.#readyOutput(this.#rawNode.ready()) : this.#appendOutput(append);
  }

  #appendOutput(ready: AppendReady): RaftOutput {
    [this.#ready, this.#stage] = [ready, "append"];
    return {
      kind: "append",
      number: ready.number,
      role: this.#softState.role,
      term: this.#hardState.term,
      outboundMessages: this.#outboundOf(ready),
      persistOps: {
        entries: ready.entries,
        hardState: null,
        snapshot: null,
        commitIndex: null,
        mustSync: true,
      },
      committedEntries: [],
      snapshot: null,
      readStates: ready.readStates,
    };
  }

  #readyOutput(ready: Ready): RaftOutput {
    [this.#ready, this.#stage] = [ready, "ready"];
    this.#softState = ready.softState ?? this.#softState;
    this.#hardState = ready.hardState ?? this.#hardState;
    this.#commit = Math.max(this.#commit, this.#hardState.commit);
    return {
      kind: "ready",
      number: ready.number,
      role: this.#softState.role,
      term: this.#hardState.term,
      outboundMessages: this.#outboundOf(ready),
      persistOps: {
        entries: ready.entries,
        hardState: ready.hardState,
        snapshot: null,
        commitIndex: null,
        mustSync: ready.mustSync || ready.snapshot !== null,
      },
      committedEntries: ready.committedEntries,
      snapshot: ready.snapshot,
      readStates: ready.readStates,
    };
  }

  /**
   * Returns an output that needs nothing from the sync in progress, or null if there is none. It
   * has committed entries only if the caller `applies` them now.
   */
  processDuringSync(options: { readonly applies: boolean }): RaftOutput | null {
    const ready = this.#ready;
    assert(ready !== null && this.#stage === "append", "no entries are being synced");
    const { messages, readStates, committedEntries } = this.#rawNode.readyDuringSync(options);
    if (messages.length + readStates.length + committedEntries.length === 0) {
      return null;
    }
    const commitIndex = committedEntries.at(-1)?.index ?? null;
    return this.#lightOutput(ready, { messages, commitIndex, committedEntries }, readStates);
  }

  /**
   * Tells the Raft algorithm that the writes from `processReady` are durable. Returns a second
   * output (LightReady in raft-rs) with the entries that are committed as a result. It must be
   * processed in the same way as the first.
   */
  advanceAppend(): RaftOutput {
    const ready = this.#ready;
    assert(
      ready !== null && this.#stage !== "light",
      "advanceAppend needs an output that is not acknowledged yet",
    );
    this.#stage = "light";
    return this.#lightOutput(ready, this.#rawNode.advanceAppend(ready), []);
  }

  /** Hands back the unapplied rest of an output's committed entries, for a later output. */
  postponeApply(entries: readonly Entry[]): void {
    this.#rawNode.postponeApply(entries);
  }

  /** Tells the algorithm that everything up to `index` is applied and on disk. */
  advanceApply(index: LogIndex): void {
    assert(
      this.#stage === "light" || this.#stage === "append",
      "advanceApply must follow advanceAppend",
    );
    this.#rawNode.advanceApplyTo(index);
  }

  /**
   * Marks the second output of a Ready, the one from `advanceAppend`, as processed too, so that the
   * Raft algorithm may be stepped again.
   */
  finish(): void {
    assert(this.#stage === "light", "an output ends with its light output");
    [this.#ready, this.#stage] = [null, null];
  }

  /** Returns the configuration that is in force after this change. */
  applyConfChange(change: ConfChangeRequest): ConfState {
    return this.#rawNode.applyConfChange(change);
  }

  /**
   * Returns the algorithm's status. In it, `recentActive` means that the member has responded
   * within the last election timeout or, if the algorithm checks the quorum, since the last check.
   * Each member's `shortfall` is as of the last tick.
   */
  status(): RaftStatus {
    const status = this.#rawNode.status();
    return status.progress === null
      ? status
      : { ...status, progress: this.#activity.amend(status.progress, status.term) };
  }

  /**
   * Returns true if this node was the leader as of the last Ready. A leader whose term is not
   * durable yet does not count.
   */
  isLeader(): boolean {
    return this.#softState.role === "leader";
  }

  /** Returns true if linearizable reads are waiting for responses to this leader's heartbeats. */
  hasUnconfirmedReads(): boolean {
    return this.#rawNode.hasUnconfirmedReads;
  }

  /** Returns the leader that was known as of the last Ready, or null if none was. */
  leader(): NodeId | null {
    return this.#softState.leader;
  }

  /** Returns the term as of the last Ready. */
  term(): Term {
    return this.#hardState.term;
  }

  /** Returns the commit index as of the last Ready or LightReady. */
  commit(): LogIndex {
    return this.#commit;
  }

  #lightOutput(
    ready: Pick<Ready, "number">,
    light: LightReady,
    readStates: readonly ReadState[],
  ): RaftOutput {
    this.#commit = Math.max(this.#commit, light.commitIndex ?? 0);
    const last: Entry | undefined = light.committedEntries.at(-1);
    // A new commit index needs no write of its own if the committed entries reach it, because the
    // batch that applies those entries also raises the stored commit index.
    const isCommitCovered = light.commitIndex === null || last?.index === light.commitIndex;
    return {
      kind: "light",
      number: ready.number,
      // If there are messages to send, read the current role instead of the one from the last
      // Ready. A candidate counts its own vote once that is durable, and may just have become the
      // leader before any Ready reports it.
      role:
        light.messages.length > 0 && this.#rawNode.leadsIn(this.#hardState.term)
          ? "leader"
          : this.#softState.role,
      term: this.#hardState.term,
      outboundMessages: light.messages.map((message) => this.#outbound(message, false)),
      persistOps: {
        entries: [],
        hardState: null,
        snapshot: null,
        commitIndex: isCommitCovered ? null : light.commitIndex,
        mustSync: false,
      },
      committedEntries: light.committedEntries,
      snapshot: null,
      readStates,
    };
  }

  #outboundOf(
    ready: Pick<AppendReady, "messages" | "persistedMessages">,
  ): readonly OutboundMessage[] {
    const immediate = ready.messages.map((message) => this.#outbound(message, false));
    const persisted = ready.persistedMessages.map((message) => this.#outbound(message, true));
    return persisted.length === 0 ? immediate : [...immediate, ...persisted];
  }

  /**
   * Wraps a message of the Raft algorithm for sending. A forwarded proposal, which the algorithm
   * creates without a term, gets the current term, because the leader accepts it only in that term.
   * Nothing has changed the term since the algorithm produced the Ready.
   */
  #outbound(message: Message, requirePersistence: boolean): OutboundMessage {
    const sent = message.type === "propose" ? { ...message, term: this.#hardState.term } : message;
    return { to: message.to, message: sent, requirePersistence };
  }

  #assertSteppingDuringSync(what: string): void {
    if (this.#stage !== "append") {
      this.#assertStepping(what);
    }
  }

  #assertStepping(what: string): void {
    assert(
      this.#ready === null,
      "{} must wait until the outstanding output, number {}, is done",
      what,
      this.#ready?.number,
    );
  }
}

/**
 * Returns a sentence for each option that test scripts may set on the algorithm, but that is unsafe
 * for a real node.
 */
function whyNotSafeConfig(config: RaftConfig): readonly string[] {
  const problems: string[] = [];
  if (config.readOnly !== "safe") {
    problems.push(
      `readOnly must be "safe", found "${config.readOnly}": no read is served from a lease`,
    );
  }
  if (!config.lightReady) {
    problems.push("lightReady must be true: entries are applied after they are durable");
  }
  if (config.disableConfChangeValidation) {
    problems.push("disableConfChangeValidation must be false: one membership change at a time");
  }
  return problems;
}

/**
 * Adapts the program's logger for the Raft algorithm, which logs the same lines as etcd's, with
 * values in the text. Each line goes into a field of the log record, so that the record's message
 * is always the same.
 */
function createRaftLogger(logger: Logger): RaftLogger {
  return {
    debug: (line) => logger.debug("raft", { line }),
    info: (line) => logger.info("raft", { line }),
    warning: (line) => logger.warn("raft", { line }),
    error: (line) => logger.error("raft", { line }),
  };
}
