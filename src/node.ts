import { RaftError } from "./core/errors.ts";
import { checkStateKept } from "./core/snapshots/missing-state.ts";
import { isRemovedMember } from "./core/members/member-book.ts";
import type { LeadershipListener } from "./core/leadership/leadership-listeners.ts";
import type { MembershipRequest } from "./core/members/membership.ts";
import { PeerChanges } from "./core/members/peer-changes.ts";
import { withDeadline } from "./core/requests/call-options.ts";
import type { RaftNodeDependencies } from "./core/node-dependencies.ts";
import { checkIdentity, checkNodeOptions, type RaftNodeOptions } from "./core/node-options.ts";
import type {
  AddLearnerRequest,
  AddPeerRequest,
  CallOptions,
  MembershipCall,
  ProposalResult,
  RemovePeerRequest,
  RequestOptions,
  StateHash,
  TransferLeadershipRequest,
} from "./core/requests/node-requests.ts";
import type { NodePosition, NodeStatus } from "./core/node-status.ts";
import { hashState, type OpenedState, openState, openStateAt } from "./core/state-hash.ts";
import type { PassedIndex } from "./core/state-marks.ts";
import { createNodeParts, type NodeParts } from "./messaging/node-parts.ts";
import { EMPTY_BYTES, type EntryId, type LogIndex, type NodeId } from "./raft/index.ts";
import { StorageError } from "./storage/types.ts";
import type { SnapshotTransfer, TransportReceiver } from "./transport/types.ts";
import { assert } from "./utils/assert.ts";
import { yieldToIo } from "./utils/clock.ts";
import { toError } from "./utils/thrown.ts";
import { pause } from "./utils/pause.ts";

/** The default timeout of `addPeer(nodeId, address)`, which includes sending a snapshot. */
const ADD_PEER_TIMEOUT_MS = 300_000;

/**
 * One member of a Raft cluster, and the public interface to its consensus, storage and transport
 * code. It owns the transport and starts and closes it. The storage and the state machine belong to
 * the caller, who closes them after `run` has settled.
 *
 * Requests may be made before and during `run`. Each gets exactly one answer: its result, or a
 * RaftError that tells whether the request may still take effect (OUTCOME_UNKNOWN) or certainly did
 * not. A request whose deadline has already passed fails with PROPOSAL_DROPPED.
 */
export class RaftNode {
  readonly #options: RaftNodeOptions;
  readonly #dependencies: RaftNodeDependencies;
  readonly #parts: NodeParts;
  readonly #peerChanges: PeerChanges;
  #running: Promise<void> | null = null;
  #isStopped = false;
  /** True while this node's request to switch the cluster to a new format version is pending. */
  #isBeginningFormat = false;
  #fatal: Error | null = null;

  /**
   * @throws RangeError if an option is invalid; RaftError STORAGE if the volume belongs to another
   * node or cluster; TypeError for a state machine that keeps rows, which needs `startMember`.
   */
  constructor(options: RaftNodeOptions, dependencies: RaftNodeDependencies) {
    checkNodeOptions(options);
    checkIdentity(options, dependencies.storage);
    checkStateMachine(dependencies);
    this.#options = options;
    this.#dependencies = dependencies;
    this.#parts = createNodeParts(options, dependencies);
    this.#peerChanges = new PeerChanges(options, {
      transport: dependencies.transport,
      clock: dependencies.clock,
      memberBook: () => dependencies.storage.memberBook(),
      isLeader: () => this.isLeader(),
      read: (call) => this.read(call),
      change: (request, call) => this.#changeMembership(request, call),
    });
  }

  /**
   * Runs the node until `close`. Rejects with the fatal error that stopped it. The process should
   * then end, except that the state may still be read after an error whose `name` is
   * `DivergedError`. Call it only once; after `close` it resolves at once. Its timers do not keep
   * the process alive.
   */
  run(): Promise<void> {
    if (this.#isStopped) {
      return Promise.resolve();
    }
    assert(this.#running === null, "a node runs once");
    this.#running = this.#run();
    return this.#running;
  }

  /**
   * Resolves when the command is committed, applied and on disk. The result is the state machine's,
   * which may also be a refusal. Without a leader it waits for one until the deadline, by
   * default for 10 seconds.
   *
   * @throws RaftError PROPOSAL_DROPPED | NOT_LEADER | STATE_MACHINE (the command is empty or fails
   * the state machine's check or its trial run) | STOPPED if the command certainly did not take
   * effect, OUTCOME_UNKNOWN if it may.
   */
  async propose(data: Uint8Array, call: CallOptions = {}): Promise<ProposalResult> {
    this.#checkServing();
    this.#checkSize(data);
    const { prepareProposal, stateMachine } = this.#dependencies;
    if (prepareProposal !== undefined && call.isPrepared !== true) {
      const timed = this.#withDeadline(call);
      const prepared = await prepareProposal(data, timed);
      if ("code" in prepared) {
        throw refused(prepared);
      }
      return await this.propose(prepared, { ...timed, isPrepared: true });
    }
    const refusal = stateMachine.checkProposal?.(data) ?? null;
    if (refusal !== null) {
      throw refused(refusal);
    }
    const options = this.#withDeadline(call);
    this.#checkProposalNotRefused(options);
    if (!this.#parts.spaceGate.isOpen(data)) {
      const checkRunning = (): void => {
        this.#checkRunning();
        this.#checkProposalNotRefused(options);
      };
      await this.#parts.spaceGate.pass(data, { ...options, checkRunning });
    }
    const formatVersion = stateMachine.formatVersionOf?.(data) ?? 1;
    if (formatVersion > this.#parts.formats.used) {
      await this.useFormat(formatVersion, options);
    }
    const proposal = this.#parts.proposals.open({
      kind: "command",
      data,
      deadlineMs: options.deadlineMs,
      signal: options.signal,
      failsFast: options.failsFast,
      onLateResult: options.onLateResult,
      onApplied: options.onApplied,
      premise: options.premise,
    });
    this.#parts.router.wake();
    const { index, term, result } = await proposal.answer;
    assert(result !== null, "the command at index {} must have a result", index);
    return { index, term, result };
  }

  /**
   * Performs a linearizable read by ReadIndex: resolves when the state machine has applied
   * everything that was committed before the call, and may be read. The default timeout is 10
   * seconds.
   *
   * @throws RaftError NOT_LEADER if no leader was confirmed before the deadline, PROPOSAL_DROPPED
   * (expired: this node is behind with applying; queueFull, cancelled; with `failsFast` also
   * noLeader and cannotServe), STOPPED.
   */
  async read(call: CallOptions = {}): Promise<LogIndex> {
    this.#checkServing();
    const options = this.#withDeadline(call);
    this.#checkNotRefused(options);
    const readPoint = this.#parts.reads.open({
      deadlineMs: options.deadlineMs,
      signal: options.signal,
      failsFast: options.failsFast,
    });
    this.#parts.router.wake();
    const index = await readPoint;
    if (this.#parts.queries !== null) {
      this.#checkRunning();
      const { deadlineMs, signal, failsFast } = options;
      this.#leaveSoon(await this.#parts.queries.enter({ deadlineMs, signal, failsFast }));
    }
    return index;
  }

  /**
   * Runs a query of the state machine between two batches. It sees what this member has applied, so
   * call `read` first for a linearizable result.
   *
   * @throws RaftError PROPOSAL_DROPPED (cancelled) | STOPPED; the errors of the state machine.
   */
  async query(
    ...args: Parameters<RaftNodeDependencies["stateMachine"]["query"]>
  ): Promise<Uint8Array> {
    const { stateMachine, applyWatch } = this.#dependencies;
    // Only the part before a query's first wait can hang the member.
    const start = (): Promise<Uint8Array> => {
      applyWatch?.queries?.begin();
      try {
        return stateMachine.query(...args);
      } finally {
        applyWatch?.queries?.end();
      }
    };
    if (this.#parts.queries === null) {
      return await start();
    }
    const [, { signal }] = args;
    this.#checkRunning();
    signal.throwIfAborted();
    const reader = await this.#parts.queries.enter({ deadlineMs: Infinity, signal });
    // A query of the node's store has a view, which later batches do not change.
    if (stateMachine.keepsOwnStore !== true) {
      this.#leaveSoon(reader);
    }
    using _reader = reader;
    return await start();
  }

  /** Lets the next batch begin once a reader's caller has run up to its first real wait. */
  #leaveSoon(reader: Disposable): void {
    void (this.#dependencies.yieldToIo ?? yieldToIo)().then(() => reader[Symbol.dispose]());
  }

  /**
   * AddLearnerNode: adds a member that does not vote yet. Resolves with the index of the new
   * configuration.
   *
   * @throws RaftError NOT_LEADER | RAFT, and the errors of `propose`.
   */
  addLearner(request: AddLearnerRequest): Promise<LogIndex> {
    return this.#changeMembership({ kind: "addLearner", member: request.member }, request);
  }

  /**
   * Makes the node at `address` a voter: asks it for its identity, adds it as a learner, waits
   * until it has caught up, and promotes it. Call it on the leader. The default timeout is five
   * minutes. After a failure the peer may remain a learner, and the call may be repeated.
   *
   * @throws RaftError RAFT (invalidMember) if another node answers, and like `addLearner`.
   */
  addPeer(nodeId: NodeId, address: string, options?: CallOptions): Promise<LogIndex>;
  /**
   * AddNode: makes a caught-up learner a voter. If `replacesNodeId` is given, that voter is removed
   * in the same change. Throws like `addLearner`.
   */
  addPeer(request: AddPeerRequest): Promise<LogIndex>;
  async addPeer(
    peer: NodeId | AddPeerRequest,
    address = "",
    options: CallOptions = {},
  ): Promise<LogIndex> {
    if (typeof peer !== "object") {
      const call = this.#withDeadline(options, ADD_PEER_TIMEOUT_MS);
      return await this.#peerChanges.add({ nodeId: peer, address }, call);
    }
    const { nodeId, replacesNodeId } = peer;
    return await this.#changeMembership({ kind: "addPeer", nodeId, replacesNodeId }, peer);
  }

  /**
   * RemoveNode: removes a member. Resolves at once if it was removed before. Call it on the leader.
   * The default timeout is 10 seconds. Throws like `addLearner`.
   */
  removePeer(nodeId: NodeId, options?: CallOptions): Promise<LogIndex>;
  /** Removes a member only if the configuration is still the one that the caller planned on. */
  removePeer(request: RemovePeerRequest): Promise<LogIndex>;
  async removePeer(peer: NodeId | RemovePeerRequest, options: CallOptions = {}): Promise<LogIndex> {
    return typeof peer === "object"
      ? await this.#changeMembership({ kind: "removePeer", nodeId: peer.nodeId }, peer)
      : await this.#peerChanges.remove(peer, this.#withDeadline(options));
  }

  /**
   * Calls `listener` with the current leadership, and then after every change, including the one to
   * no leader when this node stops. Returns a function that ends the calls.
   */
  onLeadershipChange(listener: LeadershipListener): () => void {
    return this.#parts.leadership.add(listener);
  }

  /**
   * Resolves with the new leader once it leads. Proposals wait meanwhile.
   *
   * @throws RaftError NOT_LEADER | RAFT at once if the transfer is not allowed or not possible,
   * OUTCOME_UNKNOWN at the deadline, STOPPED.
   */
  async transferLeadership(request: TransferLeadershipRequest): Promise<NodeId> {
    this.#checkRunning();
    const arrival = this.#parts.transfers.open({
      to: request.nodeId,
      configurationIndex: request.configurationIndex ?? null,
      deadlineMs: this.#withDeadline(request).deadlineMs,
      signal: request.signal,
    });
    this.#parts.router.wake();
    return await arrival;
  }

  /**
   * Transfers leadership to the best voter before a planned stop, if this node leads. Resolves with
   * the new leader, or with null if this node does not lead or could not hand over before the
   * deadline. In the latter case the others elect a leader after their timeouts. Never rejects.
   */
  async handOverLeadership(options: RequestOptions): Promise<NodeId | null> {
    if (!this.isLeader()) {
      return null;
    }
    try {
      return await this.transferLeadership({ nodeId: null, ...options });
    } catch (err) {
      this.#dependencies.logger.info("leadership was not handed over", { err });
      return null;
    }
  }

  /**
   * Compacts the log up to the applied index, so that the applied state serves as this member's
   * snapshot. Resolves with the index and term of the last removed entry. Members that still need
   * removed entries are sent a snapshot.
   *
   * @throws RaftError STOPPED | PROPOSAL_DROPPED (queueFull).
   */
  async compactLog(): Promise<EntryId> {
    this.#checkRunning();
    return await this.#runLoopTask(() => this.#parts.compactor.compactAll());
  }

  /**
   * Asks the storage to free the disk space of deleted data soon. Otherwise that happens only after
   * more writes.
   *
   * @throws RaftError STOPPED | PROPOSAL_DROPPED (queueFull).
   */
  async reclaimSpace(): Promise<void> {
    this.#checkRunning();
    const { storage } = this.#dependencies;
    await this.#runLoopTask(async () => {
      await storage.reclaim?.({ isAsked: true });
    });
  }

  /**
   * Hashes the whole current state, in pieces, while the node keeps running.
   *
   * @throws RaftError STOPPED | PROPOSAL_DROPPED (queueFull) | STATE_MACHINE if the state cannot be
   * read; the reason of the signal's abort.
   */
  async hashState(options: { readonly signal: AbortSignal }): Promise<StateHash> {
    this.#checkServing();
    const { storage, stateMachine } = this.#dependencies;
    // Read the applied index and open the state between two iterations of the run loop. No batch of
    // entries is half applied then, so the index matches the state that is hashed.
    const { index, chunks } = await this.#runLoopTask(() => ({
      index: storage.appliedIndex(),
      chunks: openState(stateMachine, options),
    }));
    return { index, hash: await hashState(chunks, options) };
  }

  /**
   * Opens the state machine's snapshot between two batches, and returns it with the last index that
   * it may include. The caller must read all chunks or call the iterator's `return`.
   *
   * @throws RaftError STOPPED | PROPOSAL_DROPPED (queueFull); the errors of `createSnapshot`.
   */
  async openSnapshot(
    options: Parameters<RaftNodeDependencies["stateMachine"]["createSnapshot"]>[0],
  ): Promise<{ readonly index: LogIndex; readonly chunks: AsyncIterable<Uint8Array> }> {
    this.#checkServing();
    const { storage, stateMachine } = this.#dependencies;
    const opened = await this.#runLoopTask(() => {
      // After a crash, a state machine with its own store may be ahead of the node.
      const index = Math.max(storage.appliedIndex(), stateMachine.appliedIndex());
      try {
        return { index, chunks: stateMachine.createSnapshot(options) };
      } catch (error) {
        return toError(error);
      }
    });
    if (opened instanceof Error) {
      throw opened;
    }
    return opened;
  }

  /**
   * Waits until exactly the entries up to `index` are applied, and opens the state machine's data
   * at that index as an iterator of chunks for hashing. The caller must read all chunks or call the
   * iterator's `return`. If later entries are already applied, the result is a `PassedIndex`. The
   * wait has no timeout, so only the signal can cancel it.
   *
   * @throws the same errors as `hashState`.
   */
  async openStateAt(
    index: LogIndex,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<OpenedState | PassedIndex> {
    this.#checkServing();
    const { storage, stateMachine } = this.#dependencies;
    return await openStateAt(index, {
      signal,
      stateMachine,
      appliedIndex: () => storage.appliedIndex(),
      marks: this.#parts.marks,
      loopTasks: (task) => this.#runLoopTask(task),
    });
  }

  status(): NodeStatus {
    const { storage } = this.#dependencies;
    const status = this.#parts.core.status();
    return {
      nodeId: this.#options.nodeId,
      clusterId: this.#options.clusterId,
      role: status.role,
      leader: status.leader,
      term: status.term,
      commit: status.commit,
      ...this.appliedState(),
      firstIndex: status.firstIndex,
      lastIndex: status.lastIndex,
      memberBook: storage.memberBook(),
      progress: status.progress,
      leadTransferee: status.leadTransferee,
      isChangePending: status.pendingConfIndex > storage.appliedIndex(),
      refusal: status.leader === null ? this.#parts.peers.refusal : null,
      serving: this.#parts.serving.verdict,
      formats: this.#parts.formats.status(),
      pendingProposals: this.#parts.proposals.pendingCount,
      pendingProposalBytes: this.#parts.proposals.pendingBytes,
      pendingReads: this.#parts.reads.pendingCount,
      inboxMessages: this.#parts.router.inboxSize,
      missedTicks: this.#parts.router.missedTicks,
      turnMs: this.#parts.router.turnMs,
    };
  }

  /**
   * Describes the state that this node has applied, and any snapshot that is to replace it. This
   * tells whether the node has data to serve, and is much cheaper than `status`.
   */
  appliedState(): Pick<
    NodeStatus,
    "applied" | "isStateMissing" | "confState" | "incomingSnapshot"
  > {
    const { storage } = this.#dependencies;
    return {
      applied: storage.appliedIndex(),
      isStateMissing: storage.isStateMissing?.() ?? false,
      // A crash could undo a configuration that is only in memory, so the stored one is reported.
      confState: storage.initialState().confState,
      incomingSnapshot: this.#parts.incoming.current,
    };
  }

  /**
   * This node's identity and term, which every response to a client carries. It is much cheaper
   * than `status`.
   */
  position(): NodePosition {
    const { nodeId, clusterId } = this.#options;
    return { nodeId, clusterId, term: this.#parts.core.term() };
  }

  /** Says who leads and whether this node can serve. It is much cheaper than `status`. */
  leadership(): Pick<NodeStatus, "nodeId" | "leader" | "serving" | "turnMs"> {
    const { core, serving, router } = this.#parts;
    const { nodeId } = this.#options;
    return { nodeId, leader: core.leader(), serving: serving.verdict, turnMs: router.turnMs };
  }

  /**
   * Returns true if this node is a member of the cluster. It is not one before a leader has sent it
   * a configuration, or after its removal, and can then serve no client.
   */
  isMember(): boolean {
    const { members } = this.#dependencies.storage.memberBook();
    const { core, peers } = this.#parts;
    return (
      members.some(({ nodeId }) => nodeId === this.#options.nodeId) &&
      !(peers.isRemoved && core.status().leader === null)
    );
  }

  /**
   * Returns true once this node has applied its own removal, or a member has refused it as removed.
   * It will never be a member again.
   */
  isRemoved(): boolean {
    const book = this.#dependencies.storage.memberBook();
    return this.#parts.peers.isRemoved || isRemovedMember(this.#options.nodeId, book);
  }

  /** Returns true if this node is the leader and has not stopped. */
  isLeader(): boolean {
    return !this.#isStopped && this.#parts.core.isLeader();
  }

  /**
   * Ends `run` after the current Ready and fails all waiting requests. Idempotent; never rejects,
   * because `run` reports fatal errors.
   */
  async close(): Promise<void> {
    this.#parts.router.stop();
    if (this.#running === null) {
      this.#running = Promise.resolve();
      this.#stop(null);
      await this.#dependencies.transport.close();
      return;
    }
    await this.#running.catch(() => undefined);
  }

  async #run(): Promise<void> {
    const { transport, storage, logger } = this.#dependencies;
    let fatal: Error | null = null;
    try {
      await transport.start(this.#createReceiver());
      this.#parts.peers.update(storage.memberBook());
      await this.#parts.router.run();
    } catch (error) {
      fatal = toError(error);
      logger.error("the node stops after a fatal error", { err: fatal });
    }
    this.#stop(fatal);
    // Wait for any snapshot transfer to stop writing, because the caller may close the storage as
    // soon as `run` has settled.
    await this.#parts.incoming.close();
    try {
      await transport.close();
    } catch (error) {
      logger.error("the transport did not close", { err: error });
      fatal ??= toError(error);
    }
    if (fatal !== null) {
      throw fatal;
    }
  }

  #stop(cause: Error | null): void {
    this.#isStopped = true;
    this.#fatal = cause;
    this.#parts.proposals.stop(cause);
    this.#parts.reads.stop(cause);
    this.#parts.queries?.stop(cause);
    this.#parts.transfers.stop(cause);
    this.#parts.jointExits.stop(cause);
    this.#parts.loopTasks.stop(cause);
    this.#parts.outgoing.close();
    this.#parts.deadlines.clear();
    this.#parts.leadership.observe(null, this.#parts.core.term());
  }

  #createReceiver(): TransportReceiver {
    return {
      receive: (message) => this.#parts.router.receive({ kind: "raftProtocol", message }),
      discovered: (peer) => this.#parts.router.receive({ kind: "peerDiscovery", peer }),
      unsent: (message) => this.#parts.router.receive({ kind: "proposalUnsent", message }),
      unreachable: (nodeId) => this.#parts.router.reportUnreachable(nodeId),
      gone: (nodeId) => this.#parts.earlyElection.reportGone(nodeId),
      connected: (nodeId, details) => this.#parts.earlyElection.reportConnected(nodeId, details),
      refused: (...refusal) => this.#parts.peers.refused(...refusal),
      isRemoved: (nodeId) => isRemovedMember(nodeId, this.#dependencies.storage.memberBook()),
      formatVersion: () => this.#parts.formats.used,
      tightVolumes: () => this.#parts.space.tightVolumes(),
      serves: () => this.#parts.serving.hasJustServed,
      snapshotSent: (nodeId, outcome) => this.#parts.outgoing.report(nodeId, outcome),
      receiveSnapshot: async (snapshot, options) => await this.#receiveSnapshot(snapshot, options),
    };
  }

  /**
   * Receives a peer's snapshot. An invalid snapshot does not stop the node, but a failed write to
   * the disk does, as with any other write.
   */
  async #receiveSnapshot(
    snapshot: SnapshotTransfer,
    options: { readonly signal: AbortSignal },
  ): Promise<void> {
    try {
      await this.#parts.incoming.receive(snapshot, options);
    } catch (error) {
      if (error instanceof StorageError && error.code !== "CLOSED") {
        await this.#runLoopTask(() => Promise.reject(error));
      }
      throw error;
    }
  }

  async #runLoopTask<T>(task: () => T | Promise<T>): Promise<T> {
    const result = this.#parts.loopTasks.add(task);
    this.#parts.router.wake();
    return await result;
  }

  async #changeMembership(request: MembershipRequest, call: MembershipCall): Promise<LogIndex> {
    this.#checkRunning();
    const { deadlineMs } = this.#withDeadline(call);
    const proposal = this.#parts.proposals.open({
      kind: "confChange",
      data: EMPTY_BYTES,
      deadlineMs,
      signal: call.signal,
    });
    this.#parts.router.receive({
      kind: "configChange",
      proposal,
      request,
      configurationIndex: call.configurationIndex,
    });
    const { index } = await proposal.answer;
    if (request.kind !== "addPeer" || request.replacesNodeId === null) {
      return index;
    }
    return await this.#leaveJoint(index, { ...call, deadlineMs });
  }

  /**
   * Switches the cluster to a data format version, if all members support it and the owner's limit
   * allows it.
   *
   * @throws RaftError STATE_MACHINE with the reason why the version cannot be used, and the errors
   * of `read`.
   */
  async useFormat(version: number, options: RequestOptions): Promise<void> {
    for (;;) {
      // Do a linearizable read to catch up with the log first, because another member may already
      // have switched the cluster to the requested format version.
      await this.read(options);
      if (this.#parts.formats.used >= version) {
        return;
      }
      this.#parts.formats.checkAllowed(version);
      if (this.#isBeginningFormat || !(await this.#beginFormat(version, options))) {
        await pause(this.#options.tickMs, null, this.#dependencies.clock);
      }
    }
  }

  /**
   * Proposes the switch to a format version. Returns false if another configuration change must
   * finish first.
   */
  async #beginFormat(version: number, options: RequestOptions): Promise<boolean> {
    // Allow only one pending proposal to switch the data format version. Clients may send any
    // number of commands that need the new format, and each would propose the switch. But it is a
    // configuration change, and only a few of those may be pending.
    this.#isBeginningFormat = true;
    try {
      const proposal = this.#parts.proposals.open({
        kind: "confChange",
        data: EMPTY_BYTES,
        deadlineMs: options.deadlineMs,
        signal: options.signal,
      });
      const request = { kind: "useFormat", version } as const;
      this.#parts.router.receive({
        kind: "configChange",
        proposal,
        request,
        configurationIndex: 0,
      });
      await proposal.answer;
      return true;
    } catch (error) {
      if (isOtherChangePending(error)) {
        return false;
      }
      throw toNotProposed(error);
    } finally {
      this.#isBeginningFormat = false;
    }
  }

  /**
   * Waits until the joint configuration at `index` has been left, because only then is the
   * replacement of a voter complete. Resolves with the index of the final configuration.
   */
  async #leaveJoint(index: LogIndex, call: MembershipCall): Promise<LogIndex> {
    const { configurationIndex } = this.#dependencies.storage.memberBook();
    const { votersOutgoing } = this.#parts.core.status().confState;
    if (configurationIndex > index || votersOutgoing.length === 0) {
      return configurationIndex;
    }
    return await this.#parts.jointExits.wait({
      index,
      deadlineMs: call.deadlineMs,
      signal: call.signal,
    });
  }

  #withDeadline(options: CallOptions, timeoutMsDefault?: number): RequestOptions {
    return withDeadline(options, this.#dependencies.clock.now(), timeoutMsDefault);
  }

  #checkRunning(): void {
    if (this.#isStopped) {
      throw new RaftError(
        this.#fatal === null ? "the node is closed" : "the node has stopped after a fatal error",
        { code: "STOPPED" },
        this.#fatal === null ? {} : { cause: this.#fatal },
      );
    }
  }

  #checkServing(): void {
    this.#checkRunning();
    checkStateKept(this.#dependencies.storage);
  }

  #checkNotRefused({ failsFast }: RequestOptions): void {
    if (failsFast === true && this.#parts.serving.isRefusing) {
      throw this.#parts.serving.createRefusal();
    }
  }

  #checkProposalNotRefused(options: RequestOptions): void {
    try {
      this.#checkNotRefused(options);
    } catch (error) {
      this.#parts.proposals.countRefused();
      throw error;
    }
  }

  #checkSize(data: Uint8Array): void {
    const { proposalBytesMax } = this.#options.limits;
    if (data.length > proposalBytesMax) {
      throw new RaftError(
        `a proposal of ${data.length} bytes is too large, allowed are ${proposalBytesMax}`,
        { code: "PROPOSAL_DROPPED", reason: "tooLarge" },
      );
    }
    if (data.length === 0) {
      // An entry without data is a new leader's no-op and never reaches the state machine, so the
      // proposer would never get a result.
      throw new RaftError("a proposal needs at least one byte of data", {
        code: "STATE_MACHINE",
        rejection: "INVALID_ARGUMENT",
      });
    }
  }
}

/** Without the time in each entry, `Date` and `Math.random` would differ between the members. */
function checkStateMachine({ stateMachine, prepareProposal }: RaftNodeDependencies): void {
  const keepsRows = stateMachine.rowInspection !== undefined || "needsStamps" in stateMachine;
  if (keepsRows && prepareProposal === undefined) {
    throw new TypeError(
      "a plain RaftNode cannot run a state machine that keeps rows, because it gives commands neither the time nor a trial run: pass the state machine to startMember",
    );
  }
}

function refused({
  code,
  message,
}: {
  readonly code: string;
  readonly message: string;
}): RaftError {
  return new RaftError(message, { code: "STATE_MACHINE", rejection: code });
}

function isOtherChangePending(error: unknown): boolean {
  return (
    error instanceof RaftError &&
    error.detail.code === "RAFT" &&
    error.detail.reason === "confChangeRefused"
  );
}

/**
 * Turns an unknown outcome of the switch to a new data format version into PROPOSAL_DROPPED.
 * Whatever happened to the switch, the command that needed it was certainly not proposed.
 */
function toNotProposed(error: unknown): unknown {
  return error instanceof RaftError && error.code === "OUTCOME_UNKNOWN"
    ? new RaftError(
        "the command was not proposed: the use of its format version did not begin in time, try again",
        { code: "PROPOSAL_DROPPED", reason: "expired" },
        { cause: error },
      )
    : error;
}

export {
  DEFAULT_RAFT_NODE_LIMITS,
  DEFAULT_RAFT_NODE_OPTIONS,
  type RaftNodeLimits,
  type RaftNodeOptions,
} from "./core/node-options.ts";
export type { RaftNodeDependencies } from "./core/node-dependencies.ts";
export { initialClusterState } from "./core/members/initial-cluster-state.ts";
export { NODE_CRASH_POINTS } from "./core/crash-points.ts";
export { checkStateKept } from "./core/snapshots/missing-state.ts";
export type { IncomingSnapshot } from "./core/snapshots/incoming-snapshots.ts";
export type { Leadership } from "./core/leadership/leadership-listeners.ts";
export type { Serving } from "./core/serving-watch.ts";
export type { NodePosition, NodeStatus } from "./core/node-status.ts";
export type {
  AddLearnerRequest,
  AddPeerRequest,
  CallOptions,
  MembershipCall,
  ProposalResult,
  RemovePeerRequest,
  RequestOptions,
  StateHash,
  TransferLeadershipRequest,
} from "./core/requests/node-requests.ts";
