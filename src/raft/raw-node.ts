import { assert } from "../utils/assert.ts";
import { applyConfChange } from "./committed-changes.ts";
import { encodeConfChange } from "./conf-change-codec.ts";
import { whyNotValidRaftConfig, type RaftConfig } from "./config.ts";
import type { RaftDependencies } from "./dependencies.ts";
import { requestSnapshot } from "./follower.ts";
import { type ProposedEntry, propose, sendWaitingReads, standAside } from "./leader.ts";
import { isMember } from "./membership.ts";
import type { Message } from "./message.ts";
import { Raft } from "./raft.ts";
import type { AppendReady, LightReady, Ready, DuringSyncReady, SoftState } from "./ready.ts";
import { ignored, type ProposeResult, STEPPED, type StepResult } from "./results.ts";
import { describeStatus, type RaftStatus } from "./status.ts";
import { appliedTo, persisted, startCampaign, step, tick } from "./step.ts";
import type {
  ConfChangeRequest,
  ConfState,
  Entry,
  EntryId,
  HardState,
  LogIndex,
  NodeId,
  Term,
} from "./types.ts";

export type { RaftDependencies } from "./dependencies.ts";
export type { ProposeResult, StepResult } from "./results.ts";
export type { RaftStatus } from "./status.ts";

/** A proposal for the log. */
export interface Proposal {
  /** Opaque bytes by which the proposer recognises its entry when it is applied. */
  readonly context: Uint8Array;
  readonly data: Uint8Array;
}

/**
 * What must be remembered of a Ready that was handed to the application, until the application
 * reports it as durable.
 */
interface OutstandingReady {
  readonly number: number;
  readonly term: Term;
  /**
   * The last log entry that the application was asked to write, by this Ready or an earlier one;
   * null if no entry is waiting to become durable.
   */
  readonly last: EntryId | null;
  readonly snapshotIndex: LogIndex | null;
  /**
   * The votes and append acknowledgements that this node addressed to itself in this Ready. They
   * are counted only once the Ready is durable.
   */
  readonly ownMessages: readonly Message[];
  readonly lastCommitted: LogIndex | null;
}

const NO_MESSAGES: readonly Message[] = [];
const NO_IMMEDIATE_MESSAGES: readonly [] = [];
const NOTHING_AFTER_APPEND = { own: NO_MESSAGES, promises: NO_MESSAGES };
const EMPTY_LIGHT_READY: LightReady = {
  commitIndex: null,
  committedEntries: [],
  messages: NO_MESSAGES,
};

/** The message types that are never sent between nodes. */
const LOCAL_TYPES: ReadonlySet<Message["type"]> = new Set([
  "hup",
  "beat",
  "unreachable",
  "snapStatus",
  "checkQuorum",
  "forgetLeader",
]);

/** The message types that are responses. They are accepted only from members. */
const RESPONSE_TYPES: ReadonlySet<Message["type"]> = new Set([
  "appendResponse",
  "requestVoteResponse",
  "requestPreVoteResponse",
  "heartbeatResponse",
  "readIndexResponse",
]);

/** Within one term, these message types change no role and no vote. */
const STEADY_TYPES: ReadonlySet<Message["type"]> = new Set([
  "append",
  "appendResponse",
  "heartbeat",
  "heartbeatResponse",
  "readIndex",
  "readIndexResponse",
]);

/** The message types that are sent without a term. */
const TERMLESS_TYPES: ReadonlySet<Message["type"]> = new Set(["propose", "readIndex"]);

/**
 * The interface to one member's Raft algorithm. It is synchronous and does no I/O: the host feeds
 * it by `tick`, `step`, `propose` and the like, and `ready` returns what the host has to do. The
 * calls are those of raft-rs:
 *
 *   ready() -> send messages; install snapshot; persist; send persistedMessages ->
 *   advanceAppend(ready) -> apply committedEntries of both, send the light ready's messages ->
 *   advanceApply()
 *
 * One Ready is outstanding at a time. `readyToAppend` and `readyDuringSync` are an addition, which
 * lets the host go on while the log is being synced, and so is `postponeApply`.
 */
export class RawNode {
  readonly #raft: Raft;
  readonly #lightReady: boolean;
  #readyNumber = 0;
  #outstanding: OutstandingReady | null = null;
  #softState: SoftState;
  /** The hard state as it was last handed to the application in a Ready. */
  #hardState: HardState;
  /**
   * The highest term that this node has persisted. Messages of a later term must wait until that
   * term is persisted too.
   */
  #durableTerm: Term;

  /**
   * @throws InvariantError if `config` does not pass `whyNotValidRaftConfig`, or if the stored data
   * contradict each other.
   */
  constructor(config: RaftConfig, dependencies: RaftDependencies) {
    const problems = whyNotValidRaftConfig(config);
    assert(problems.length === 0, "raft configuration: {}", problems.join("; "));
    this.#lightReady = config.lightReady;
    this.#raft = new Raft(config, dependencies);
    this.#softState = this.#currentSoftState();
    this.#hardState = this.#raft.hardState();
    this.#durableTerm = this.#hardState.term;
  }

  // Inputs.

  /** Advances the algorithm's clock by one tick. */
  tick(): void {
    tick(this.#raft);
  }

  /** Starts an election now, under the same rules as after a timeout. */
  campaign(): StepResult {
    return startCampaign(this.#raft);
  }

  /** Handles a message from another node. */
  step(message: Message): StepResult {
    const { type, from, term } = message;
    if (LOCAL_TYPES.has(type) || (term === 0 && !TERMLESS_TYPES.has(type))) {
      return ignored("localMessage");
    }
    if (RESPONSE_TYPES.has(type) && !isMember(this.#raft.confState, from)) {
      return ignored("unknownPeer");
    }
    return step(this.#raft, message);
  }

  propose(context: Uint8Array, data: Uint8Array): ProposeResult {
    return this.#propose([{ type: "normal", context, data }]);
  }

  /** Proposes one or more entries. Either all are appended, at consecutive indexes, or none. */
  proposeEntries(proposals: readonly Proposal[]): ProposeResult {
    assert(proposals.length > 0, "a batch of proposals has at least one");
    return this.#propose(proposals.map(({ context, data }) => ({ type: "normal", context, data })));
  }

  /**
   * Proposes a configuration change. If the leader cannot accept it now, it appends an empty normal
   * entry with the same context instead, and the result's `refusal` field says why. A follower that
   * forwarded the change learns of the refusal when it applies that empty entry.
   */
  proposeConfChange(context: Uint8Array, change: ConfChangeRequest): ProposeResult {
    const type = change.version === "v1" ? "confChange" : "confChangeV2";
    return this.#propose([{ type, context, data: encodeConfChange(change) }]);
  }

  /**
   * Must be called for each committed configuration change, in order. Returns the new
   * configuration, which must be stored together with the applied index.
   */
  applyConfChange(change: ConfChangeRequest): ConfState {
    return applyConfChange(this.#raft, change);
  }

  /**
   * Asks for a linearizable read, whose ReadState will carry `context`. The request may be lost
   * with a message or a change of leader. In that case, ask again with another context.
   */
  readIndex(context: Uint8Array): StepResult {
    const { id } = this.#raft;
    return step(this.#raft, { type: "readIndex", from: id, to: id, term: 0, context });
  }

  /**
   * Transfers leadership to a voter once it is up to date; given up after an election timeout. A
   * follower forwards the request.
   */
  transferLeader(to: NodeId): StepResult {
    const { id } = this.#raft;
    return step(this.#raft, { type: "transferLeader", from: to, to: id, term: 0 });
  }

  /** Makes a follower forget its leader, so that it can vote for another node at once. */
  forgetLeader(): StepResult {
    const { id } = this.#raft;
    return step(this.#raft, { type: "forgetLeader", from: id, to: id, term: 0 });
  }

  /** Makes a follower ask its leader for a snapshot that replaces its log. */
  requestSnapshot(): StepResult {
    return requestSnapshot(this.#raft);
  }

  /** Makes a leader a follower, which lets the others campaign first. */
  stepDown(): void {
    if (this.#raft.role.name === "leader") {
      standAside(this.#raft);
    }
  }

  /**
   * Tells the algorithm that the application has deleted the state that entries are applied to, or
   * is about to. Until a snapshot replaces the state, this node votes and appends, but gets nothing
   * to apply. The application must call `requestSnapshot` repeatedly. If the node has to lead
   * because nobody else can, it must transfer leadership, since it has no snapshot for others. The
   * call is ignored unless this node is a follower.
   */
  giveUpState(): StepResult {
    const { role, log } = this.#raft;
    if (role.name !== "follower") {
      return ignored(role.name === "leader" ? "alreadyLeader" : "noLeader");
    }
    if (log.unstable.snapshot !== null) {
      return ignored("snapshotPending");
    }
    log.isStateMissing = true;
    return STEPPED;
  }

  get isStateMissing(): boolean {
    return this.#raft.log.isStateMissing;
  }

  /** Reports that messages to node `id` were lost. */
  reportUnreachable(id: NodeId): void {
    step(this.#raft, { type: "unreachable", from: id, to: this.#raft.id, term: 0 });
  }

  /**
   * Must be called for every snapshot that was handed out for sending; until then the peer is sent
   * nothing else.
   */
  reportSnapshot(id: NodeId, outcome: "finished" | "failed"): void {
    const reject = outcome === "failed";
    step(this.#raft, { type: "snapStatus", from: id, to: this.#raft.id, term: 0, reject });
  }

  /**
   * For test scripts and simulations: sets the election timeout until the next change of role or
   * term.
   */
  setRandomizedElectionTicks(ticks: number): void {
    this.#raft.randomizedElectionTicks = ticks;
  }

  // Outputs.

  hasReady(): boolean {
    const raft = this.#raft;
    const { log } = raft;
    this.#prepare();
    return (
      raft.messages.length > 0 ||
      raft.messagesAfterAppend.length > 0 ||
      raft.readStates.length > 0 ||
      log.unstable.hasNextEntries() ||
      log.unstable.nextSnapshot() !== null ||
      log.hasNextCommittedEntries(!this.#lightReady) ||
      this.#changedSoftState() !== null ||
      this.#changedHardState() !== null
    );
  }

  /**
   * Returns the work to do; it is empty if `hasReady` is false. The previous Ready must have been
   * acknowledged by `advanceAppend`.
   */
  ready(): Ready {
    assert(this.#outstanding === null, "Ready {} is still outstanding", this.#readyNumber);
    this.#prepare();
    const raft = this.#raft;
    const { log } = raft;
    const softState = this.#changedSoftState();
    const hardState = this.#changedHardState();
    const entries = log.unstable.nextEntries();
    const snapshot = log.unstable.nextSnapshot();
    const committedEntries = this.#takeCommittedEntries();
    const isTermOrVoteNew =
      raft.term !== this.#hardState.term || raft.vote !== this.#hardState.vote;
    const outgoing = this.#takeMessages();
    const readStates = raft.takeReadStates();
    log.unstable.acceptInProgress();
    this.#softState = softState ?? this.#softState;
    this.#hardState = hardState ?? this.#hardState;
    this.#readyNumber += 1;
    this.#outstanding = {
      number: this.#readyNumber,
      term: raft.term,
      last: log.unstable.length > 0 ? log.lastEntryId() : null,
      snapshotIndex: log.unstable.snapshot?.metadata.index ?? null,
      ownMessages: outgoing.own,
      lastCommitted: committedEntries.at(-1)?.index ?? null,
    };
    const number = this.#readyNumber;
    const mustSync = entries.length > 0 || snapshot !== null || isTermOrVoteNew;
    const { immediate, persistedMessages } = outgoing;
    // The two kinds of Ready differ only in `kind` and `messages`. Both are written out in full,
    // because copying the shared fields with a spread would cost more time than the rest of
    // creating a Ready.
    return immediate === null
      ? {
          kind: "waiting",
          number,
          softState,
          hardState,
          readStates,
          entries,
          snapshot,
          committedEntries,
          messages: NO_IMMEDIATE_MESSAGES,
          persistedMessages,
          mustSync,
        }
      : {
          kind: "leading",
          number,
          softState,
          hardState,
          readStates,
          entries,
          snapshot,
          committedEntries,
          messages: immediate,
          persistedMessages,
          mustSync,
        };
  }

  /**
   * Takes the place of `ready` if all that has to be stored is commands at the end of the log, and
   * otherwise returns null. Until `advanceAppend`, the host may then step what `mayStepDuringSync`
   * allows, and call `readyDuringSync`. `docs/decisions/consensus.md` argues why each condition
   * is needed.
   */
  readyToAppend(): AppendReady | null {
    assert(this.#outstanding === null, "Ready {} is still outstanding", this.#readyNumber);
    const raft = this.#raft;
    const { log } = raft;
    const isSteady =
      raft.term === this.#hardState.term &&
      raft.vote === this.#hardState.vote &&
      this.#changedSoftState() === null;
    const entries = isSteady && log.onlyGrows() ? log.unstable.nextEntries() : null;
    // A change of membership must be stored together with the commit index that came with it.
    if (entries === null || entries.some(({ type }) => type !== "normal")) {
      return null;
    }
    this.#prepare();
    const { own, promises } = this.#takeAfterAppend();
    log.commitMax = log.unstable.offset - 1;
    log.unstable.acceptInProgress();
    this.#readyNumber += 1;
    const number = this.#readyNumber;
    this.#outstanding = {
      number,
      term: raft.term,
      last: log.lastEntryId(),
      snapshotIndex: null,
      ownMessages: own,
      lastCommitted: null,
    };
    const readStates = raft.takeReadStates();
    return {
      number,
      entries,
      readStates,
      messages: this.#takeImmediate(),
      persistedMessages: promises,
    };
  }

  /** Returns true if this message can change neither the term, nor the vote, nor the role. */
  mayStepDuringSync({ type, term }: Message): boolean {
    return STEADY_TYPES.has(type) && (term === 0 || term === this.#raft.term);
  }

  /**
   * Returns the work that needs nothing from the outstanding AppendReady. Committed entries are
   * only included if the host `applies` them now.
   */
  readyDuringSync({ applies }: { readonly applies: boolean }): DuringSyncReady {
    const raft = this.#raft;
    const { log } = raft;
    this.#prepare();
    const committed = applies ? log.nextCommittedEntries(false) : [];
    // A change of membership can end this node's role, and its batch is synced.
    const change = committed.findIndex(({ type }) => type !== "normal");
    const committedEntries = change === -1 ? committed : committed.slice(0, change);
    log.acceptApplying(committedEntries, false);
    this.#noteStoredCommit(committedEntries.at(-1)?.index ?? 0);
    return { messages: this.#takeImmediate(), readStates: raft.takeReadStates(), committedEntries };
  }

  /**
   * Reports that `ready` is durable, its snapshot installed and its committed entries applied.
   * Entries that the returned LightReady commits need their own `advanceApply`.
   */
  advance(ready: Ready): LightReady {
    const lastCommitted = this.#outstanding?.lastCommitted ?? null;
    const light = this.advanceAppend(ready);
    if (lastCommitted !== null) {
      this.advanceApplyTo(lastCommitted);
    }
    return light;
  }

  /**
   * Reports that `ready` is durable and its snapshot installed. From now on, this node's own votes
   * and acknowledgements in it count.
   */
  advanceAppend(ready: Pick<Ready, "number">): LightReady {
    const outstanding = this.#outstanding;
    assert(
      outstanding !== null && outstanding.number === ready.number,
      "Ready {} is not the one outstanding ({})",
      ready.number,
      outstanding?.number ?? null,
    );
    this.#outstanding = null;
    this.#raft.log.commitMax = Infinity;
    this.#durableTerm = this.#hardState.term;
    for (const message of outstanding.ownMessages) {
      step(this.#raft, message);
    }
    // Mark the Ready's entries as durable only after this node has processed the votes and
    // acknowledgements that it addressed to itself, as etcd does. If its pre-vote for itself has
    // just started an election and so raised the term, this call leaves the entries unmarked, and
    // they are marked with the next Ready instead.
    persisted(this.#raft, outstanding);
    return this.#lightReady ? this.#takeLightReady() : EMPTY_LIGHT_READY;
  }

  /**
   * Reports that the application has applied all committed entries that it was given in Readies.
   */
  advanceApply(): void {
    this.advanceApplyTo(this.#raft.log.applying);
  }

  /** Reports that the committed entries up to `index` are applied. */
  advanceApplyTo(index: LogIndex): void {
    const { applying } = this.#raft.log;
    assert(index <= applying, "applied {}, but only {} was handed out", index, applying);
    appliedTo(this.#raft, index);
  }

  /**
   * Returns the last of the committed entries that were handed out, because the host has no time to
   * apply them now. It must do so before it takes further entries, and gets them again after its
   * next `advanceApplyTo`. A snapshot may replace them meanwhile.
   */
  postponeApply(entries: readonly Entry[]): void {
    const { log } = this.#raft;
    log.postpone(entries);
    // The host may have relied on these entries to store the commit index. A later change of
    // membership must not be stored without that index, so it is reported again.
    this.#hardState = { ...this.#hardState, commit: log.applying };
  }

  status(): RaftStatus {
    return describeStatus(this.#raft);
  }

  /** Returns the term and index of the log's last entry, which may not be durable yet. */
  lastEntryId(): EntryId {
    return this.#raft.log.lastEntryId();
  }

  /** Returns all entries after `index`, or null if they are compacted, damaged or too large. */
  entriesAfter(index: LogIndex, maxBytes: number): readonly Entry[] | null {
    const { log } = this.#raft;
    const entries = log.entriesFrom(index + 1, maxBytes);
    return entries?.length === log.lastIndex() - index ? entries : null;
  }

  /**
   * Returns true if this node is now the leader of `term`, even if it has not persisted that term
   * yet.
   */
  leadsIn(term: Term): boolean {
    return this.#raft.role.name === "leader" && this.#raft.term === term;
  }

  /** True if this node leads, and linearizable reads are waiting for responses to heartbeats. */
  get hasUnconfirmedReads(): boolean {
    const { role } = this.#raft;
    return role.name === "leader" && role.reads.newestSequence() > 0;
  }

  // Internal steps.

  #propose(entries: readonly ProposedEntry[]): ProposeResult {
    const raft = this.#raft;
    const { role, id } = raft;
    if (role.name === "leader") {
      return propose(raft, role, entries);
    }
    const result = step(raft, {
      type: "propose",
      from: id,
      to: id,
      term: 0,
      entries: entries.map((entry): Entry => ({ ...entry, term: 0, index: 0 })),
    });
    if (result.kind === "stepped" && raft.leader !== null) {
      return { kind: "forwarded", to: raft.leader };
    }
    const isDisabled = result.kind === "ignored" && result.reason === "forwardingDisabled";
    return { kind: "dropped", reason: isDisabled ? "forwardingDisabled" : "noLeader" };
  }

  /**
   * On a leader, sends one round of heartbeats to confirm all linearizable reads that have arrived
   * since the last Ready.
   */
  #prepare(): void {
    const { role } = this.#raft;
    if (role.name === "leader") {
      sendWaitingReads(this.#raft, role);
    }
  }

  #currentSoftState(): SoftState {
    return { leader: this.#raft.leader, role: this.#raft.role.name };
  }

  #changedSoftState(): SoftState | null {
    const { leader, role } = this.#raft;
    return leader === this.#softState.leader && role.name === this.#softState.role
      ? null
      : this.#currentSoftState();
  }

  #changedHardState(): HardState | null {
    const raft = this.#raft;
    const before = this.#hardState;
    return raft.term === before.term &&
      raft.vote === before.vote &&
      raft.log.committed === before.commit
      ? null
      : raft.hardState();
  }

  #takeCommittedEntries(): readonly Entry[] {
    const { log } = this.#raft;
    const committed = log.nextCommittedEntries(!this.#lightReady);
    log.acceptApplying(committed, !this.#lightReady);
    return committed;
  }

  /**
   * Takes the outgoing messages, divided by when they may be sent. A leader's messages promise
   * nothing about its own log, so they may be sent before the log is written. Only its term must be
   * durable; otherwise it could lead that term again after a crash, with other entries. Messages of
   * all other roles wait for the disk.
   */
  #takeMessages(): {
    /**
     * The messages that may be sent before the disk write; null if this node's role or term allows
     * none.
     */
    readonly immediate: readonly Message[] | null;
    readonly persistedMessages: readonly Message[];
    readonly own: readonly Message[];
  } {
    const immediate = this.#takeImmediate();
    const { own, promises } = this.#takeAfterAppend();
    return this.#maySendAtOnce()
      ? { immediate, persistedMessages: promises, own }
      : {
          immediate: null,
          persistedMessages: immediate.length === 0 ? promises : [...immediate, ...promises],
          own,
        };
  }

  #takeAfterAppend(): { readonly own: readonly Message[]; readonly promises: readonly Message[] } {
    const raft = this.#raft;
    const { messagesAfterAppend: taken } = raft;
    if (taken.length === 0) {
      return NOTHING_AFTER_APPEND;
    }
    raft.messagesAfterAppend = [];
    const own: Message[] = [];
    const promises: Message[] = [];
    for (const message of taken) {
      (message.to === raft.id ? own : promises).push(message);
    }
    return { own, promises };
  }

  #takeImmediate(): readonly Message[] {
    const raft = this.#raft;
    const { messages } = raft;
    if (messages.length === 0) {
      return NO_MESSAGES;
    }
    raft.messages = [];
    raft.outboxNumber += 1;
    return messages;
  }

  #maySendAtOnce(): boolean {
    return this.#raft.role.name === "leader" && this.#durableTerm === this.#raft.term;
  }

  /** Notes that the host is about to store a commit index. Returns false if it is not new. */
  #noteStoredCommit(commit: LogIndex): boolean {
    const { term, vote, commit: stored } = this.#hardState;
    if (commit > stored) {
      this.#hardState = { term, vote, commit };
    }
    return commit > stored;
  }

  #takeLightReady(): LightReady {
    const { committed, unstable } = this.#raft.log;
    // A follower may have received and committed further entries during the sync. The stored commit
    // index must not pass the stored log.
    const commit = Math.min(committed, unstable.offset - 1);
    const commitIndex = this.#noteStoredCommit(commit) ? commit : null;
    const committedEntries = this.#takeCommittedEntries();
    const messages = this.#maySendAtOnce() ? this.#takeImmediate() : NO_MESSAGES;
    return { commitIndex, committedEntries, messages };
  }
}
