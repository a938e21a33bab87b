import type { ApplySlice } from "../core/apply-slice.ts";
import type { EarlyElection } from "../core/leadership/early-election.ts";
import type { ElectionGuard } from "../core/leadership/election-guard.ts";
import type { LoopTasks } from "../core/loop-tasks.ts";
import type { NodeCrashPoint } from "../core/crash-points.ts";
import type { FormatAgreement } from "../core/members/format-agreement.ts";
import type { IncomingSnapshots } from "../core/snapshots/incoming-snapshots.ts";
import type { LeadershipTransfers } from "../core/leadership/leadership-transfers.ts";
import type { LogCompactor } from "../core/log-compactor.ts";
import type { SnapshotOutcome } from "../core/snapshots/outgoing-snapshots.ts";
import type { OutputProcessor } from "../core/output-processor.ts";
import type { PeerDirectory } from "../core/members/peer-directory.ts";
import type { Proposals } from "../core/requests/proposals.ts";
import type { RaftCore } from "../core/raft-core.ts";
import type { RaftOutput } from "../core/raft-output.ts";
import type { Reads } from "../core/requests/reads.ts";
import type { StalledReplication } from "../core/leadership/stalled-replication.ts";
import type { Message, NodeId } from "../raft/index.ts";
import type { Storage } from "../storage/types.ts";
import type { PeerAddress } from "../transport/types.ts";
import { assertNever } from "../utils/assert.ts";
import { BoundedQueue } from "../utils/bounded-queue.ts";
import type { Clock } from "../utils/clock.ts";
import type { CrashPointHook } from "../utils/crash-point.ts";
import type { Logger } from "../utils/logger.ts";
import type { NodeMetrics } from "../core/node-metrics.ts";
import { andThen, type Pending } from "../utils/pending.ts";
import { WakeUp } from "../utils/wake-up.ts";
import type { ApplicationInput } from "./application-input.ts";
import { ForwardedProposals } from "./forwarded-proposals.ts";
import type { LoopObserver } from "./loop-observer.ts";
import { messageBytes } from "./message-size.ts";
import { type ConfigChangeInput, ProposalRouter } from "./proposal-router.ts";
import { TickSource } from "./tick-source.ts";
import { TurnPacer } from "./turn-pacer.ts";

export interface MessageRouterOptions {
  readonly nodeId: NodeId;
  readonly tickMs: number;
  readonly inboxMessagesMax: number;
  readonly inboxBytesMax: number;
  /** The most proposals that are appended in one turn of the run loop. */
  readonly batchEntriesMax: number;
  readonly batchBytesMax: number;
  /**
   * The most log entries that a learner may lag behind the leader and still be promoted to a voter.
   */
  readonly learnerLagEntriesMax: number;
}

export interface MessageRouterDependencies {
  readonly electionGuard: ElectionGuard;
  readonly earlyElection: Pick<EarlyElection, "admits" | "route" | "stop">;
  readonly core: RaftCore;
  readonly processor: OutputProcessor;
  readonly slice: Pick<ApplySlice, "beginTurn" | "isUsedUp" | "hasBacklog">;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly transfers: LeadershipTransfers;
  readonly observer: Pick<LoopObserver, "received" | "ticked" | "finished">;
  readonly replication: Pick<StalledReplication, "tick">;
  readonly peers: PeerDirectory;
  readonly formats: FormatAgreement;
  readonly snapshots: IncomingSnapshots;
  readonly compactor: LogCompactor;
  readonly loopTasks: LoopTasks;
  readonly storage: Storage;
  readonly clock: Clock;
  readonly yieldToIo: () => Promise<void>;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
  readonly crashPoint: CrashPointHook<NodeCrashPoint>;
}

/**
 * The most addresses announced by connecting peers that are queued for one iteration of the run
 * loop. No cluster has more peers.
 */
const DISCOVERIES_MAX = 64;

/**
 * Once a turn has lasted this many ticks, nothing more is stepped during its sync. The member then
 * falls silent, so that a leader with a hung disk is replaced.
 */
const DURING_SYNC_TICKS_MAX = 3;
const YIELDS_EVERY = 16;

/**
 * The run loop, and the only caller that steps the Raft algorithm. Each turn (iteration) steps all
 * waiting inputs, carries out one Ready, then lets the event loop serve its sockets. Committed
 * entries that it cannot apply within about one tick are left for the next turn.
 * Inputs that arrive during a turn are queued for the next Ready and share its fsync, unless they
 * need nothing from the disk and can be stepped during the sync.
 *
 * Ticks and the transport's reports about peers do not wait in the message queue but are kept as a
 * flag and sets, so that a flood of messages cannot delay elections.
 */
export class MessageRouter {
  readonly #dependencies: MessageRouterDependencies;
  readonly #inbox: BoundedQueue<Message>;
  readonly #proposalRouter: ProposalRouter;
  readonly #forwarded: ForwardedProposals;
  /**
   * The membership changes that wait for the run loop's next iteration. The list needs no limit of
   * its own, because the number of pending changes is limited when they are registered as
   * proposals.
   */
  #configChanges: ConfigChangeInput[] = [];
  readonly #discoveries = new Map<NodeId, PeerAddress>();
  readonly #unreachable = new Set<NodeId>();
  readonly #snapshotReports = new Map<NodeId, SnapshotOutcome>();
  readonly #ticks: TickSource;
  readonly #wakeUp = new WakeUp();
  /** Wakes the work during a sync, which must not use up a signal that is meant for a turn. */
  readonly #wakeUpDuringSync = new WakeUp();
  readonly #duringSyncMsMax: number;
  #isStopping = false;
  #turnSinceMs: number | null = null;
  /**
   * True if linearizable reads are on hold because there was no leader to send a ReadIndex request
   * to. They are tried again after the next Ready.
   */
  #areReadsHeld = false;

  constructor(options: MessageRouterOptions, dependencies: MessageRouterDependencies) {
    this.#dependencies = dependencies;
    this.#duringSyncMsMax = DURING_SYNC_TICKS_MAX * options.tickMs;
    this.#inbox = new BoundedQueue({
      itemsMax: options.inboxMessagesMax,
      bytesMax: options.inboxBytesMax,
    });
    this.#proposalRouter = new ProposalRouter(options, dependencies);
    this.#forwarded = new ForwardedProposals(
      { messagesMax: options.inboxMessagesMax, bytesMax: options.inboxBytesMax },
      dependencies,
    );
    this.#ticks = new TickSource(
      { tickMs: options.tickMs },
      { clock: dependencies.clock, due: () => this.#passTick() },
    );
  }

  get inboxSize(): number {
    return this.#inbox.size;
  }

  get missedTicks(): number {
    return this.#ticks.missedCount;
  }

  /**
   * How long the run loop's current turn has lasted; 0 between turns. A turn ends when its writes
   * are done. No tick is stepped until then, so the periodic heartbeats wait, although those that
   * confirm reads can be sent during a sync.
   */
  get turnMs(): number {
    return this.#turnSinceMs === null ? 0 : this.#dependencies.clock.now() - this.#turnSinceMs;
  }

  /**
   * Queues an input for the run loop's next iteration. A Raft message beyond the queue's limits is
   * dropped; Raft resends what matters.
   */
  receive(input: ApplicationInput): void {
    switch (input.kind) {
      case "raftProtocol":
        this.#receiveMessage(input.message);
        break;
      case "configChange":
        this.#receiveConfigChange(input);
        break;
      case "proposalUnsent":
        this.#proposalRouter.receiveUnsent(input.message);
        break;
      case "peerDiscovery":
        this.#receiveDiscovery(input.peer);
        break;
      default:
        assertNever(input);
    }
    this.wake();
  }

  /**
   * Wakes the run loop, because a proposal, a read, a transfer, a snapshot or a task is waiting.
   */
  wake(): void {
    this.#wakeUp.ring();
    this.#wakeUpDuringSync.ring();
  }

  reportUnreachable(nodeId: NodeId): void {
    this.#unreachable.add(nodeId);
    this.#wakeUp.ring();
  }

  reportSnapshot(nodeId: NodeId, outcome: SnapshotOutcome): void {
    this.#snapshotReports.set(nodeId, outcome);
    this.#wakeUp.ring();
  }

  /** Ends `run` after the loop's current iteration. */
  stop(): void {
    this.#isStopping = true;
    this.#wakeUp.ring();
  }

  /**
   * Runs the loop, and resolves after `stop`. Rejects with the first error in the loop, after which
   * the Raft algorithm is never stepped again.
   */
  async run(): Promise<void> {
    const { electionGuard, processor, snapshots, compactor, loopTasks } = this.#dependencies;
    const countTurn = this.#dependencies.metrics.turnsTotal.tally({});
    const pacer = new TurnPacer(this.#dependencies);
    await processor.replay();
    electionGuard.start();
    this.#ticks.start();
    try {
      while (!this.#isStopping) {
        this.#turnSinceMs = this.#dependencies.clock.now();
        this.#wakeUp.clear();
        this.#dependencies.slice.beginTurn();
        countTurn();
        const isTick = this.#ticks.isDue;
        this.routeWaiting();
        const processing = this.processRaftOutput();
        if (processing !== null) {
          await processing;
        }
        snapshots.settle();
        if (isTick || compactor.hasNewWork) {
          await compactor.compactIfDue();
        }
        if (loopTasks.isAnyWaiting) {
          await loopTasks.run();
        }
        this.#observeTransfers();
        if (this.#hasWork()) {
          this.#wakeUp.ring();
        }
        this.#turnSinceMs = null;
        const hasSlept = !this.#wakeUp.isRung;
        await this.#wakeUp.wait();
        const pause = pacer.beforeTurn(hasSlept);
        if (pause !== null) {
          await pause;
        }
      }
    } finally {
      this.#ticks.stop();
      this.#dependencies.earlyElection.stop();
    }
  }

  /**
   * Passes all waiting inputs to the Raft algorithm. It is synchronous, so nothing else can run
   * between reading and changing the algorithm's state.
   */
  routeWaiting(): void {
    const { electionGuard, core, reads, transfers, snapshots, replication, observer } =
      this.#dependencies;
    electionGuard.observe();
    // Reports about new peers, unreachable peers and snapshot transfers are rare, so skip this if
    // there are none: even clearing an empty map allocates a new table.
    if (this.#discoveries.size + this.#unreachable.size + this.#snapshotReports.size > 0) {
      this.#routeReports();
    }
    if (this.#ticks.take()) {
      if (electionGuard.tick()) {
        core.tick();
      }
      if (snapshots.isIdle) {
        core.seekMissingState();
      }
      replication.tick();
      reads.tick();
      this.#proposalRouter.tick();
    }
    // Pass all queued peer messages to the Raft algorithm. The loop ends even under a flood of
    // messages, because it is synchronous and so none can arrive meanwhile.
    for (let message = this.#inbox.shift(); message !== undefined; message = this.#inbox.shift()) {
      this.routeMessage(message);
    }
    const snapshot = snapshots.offer();
    if (snapshot !== null) {
      observer.received(snapshot);
      core.receiveRaftMessage(snapshot);
    }
    this.#dependencies.earlyElection.route();
    if (transfers.isAnyPending || this.#configChanges.length > 0) {
      this.#routeAdminRequests();
    }
    if (this.#takesProposals) {
      this.#forwarded.routeWaiting();
      this.#proposalRouter.routeProposals();
    }
    this.#routeReads();
  }

  /**
   * Passes one message from a peer to the Raft algorithm, which may ignore it. A snapshot message
   * that comes without the snapshot's data is refused here.
   */
  routeMessage(message: Message): void {
    const { electionGuard, earlyElection, core, formats, logger } = this.#dependencies;
    if (message.type === "snapshot") {
      logger.warn("a snapshot without its state is refused", {
        from: message.from,
        index: message.snapshot.metadata.index,
      });
      return;
    }
    if (message.type === "propose") {
      if (!formats.admits(message.entries)) {
        logger.warn("a forwarded change of the configuration is refused", { from: message.from });
        return;
      }
      this.#forwarded.add(message);
      return;
    }
    if (electionGuard.admits(message) && earlyElection.admits(message)) {
      core.receiveRaftMessage(message);
    }
  }

  #routeAdminRequests(): void {
    const { transfers } = this.#dependencies;
    transfers.startWaiting((request) => this.#proposalRouter.startTransfer(request));
    for (const input of this.#configChanges.splice(0)) {
      this.#proposalRouter.routeConfigChange(input);
    }
  }

  #routeReports(): void {
    const { core, peers } = this.#dependencies;
    for (const peer of this.#discoveries.values()) {
      peers.discover(peer);
    }
    this.#discoveries.clear();
    for (const nodeId of this.#unreachable) {
      core.reportUnreachable(nodeId);
    }
    this.#unreachable.clear();
    for (const [nodeId, outcome] of this.#snapshotReports) {
      core.reportSnapshot(nodeId, outcome);
    }
    this.#snapshotReports.clear();
  }

  /**
   * Processes the Raft algorithm's next Ready, if any, and the LightReady that follows it (as in
   * raft-rs): sends the messages, persists the entries and applies those that are committed.
   */
  processRaftOutput(): Pending {
    const { core, crashPoint } = this.#dependencies;
    const output = core.processReady();
    if (output === null) {
      return null;
    }
    crashPoint("node-after-ready");
    const writing = this.#process(output);
    const isOverlapped = writing !== null && output.kind === "append";
    return andThen(isOverlapped ? this.#workDuringSync(writing) : writing, () => {
      const light = core.advanceAppend();
      this.#advanceApply(output);
      return andThen(this.#process(light), () => this.#finishOutput(light));
    });
  }

  #process(output: RaftOutput): Pending {
    const { processor, reads, storage } = this.#dependencies;
    // A confirmed read depends only on the applied index, and on nothing that this output writes.
    if (output.readStates.length > 0) {
      reads.confirmed(output.readStates, storage.appliedIndex());
    }
    return processor.process(output);
  }

  /**
   * Steps, sends and applies whatever needs nothing from the sync of new entries, until that ends.
   * `docs/decisions/consensus.md` has the safety argument.
   */
  async #workDuringSync(writing: Promise<unknown>): Promise<void> {
    const { core, storage, slice, yieldToIo } = this.#dependencies;
    const applies = storage.appliesDuringSync === true;
    let isWritten = false;
    const end = (): void => {
      isWritten = true;
      this.#wakeUpDuringSync.ring();
    };
    const ended = writing.then(end, end);
    const mayGoOn = (): boolean =>
      !isWritten && !this.#isStopping && this.turnMs < this.#duringSyncMsMax;
    try {
      for (let count = 1; mayGoOn(); count += 1) {
        this.#wakeUpDuringSync.clear();
        this.#routeDuringSync();
        const output = core.processDuringSync({ applies: applies && !slice.isUsedUp });
        if (output !== null) {
          await this.#process(output);
          this.#advanceApply(output);
        }
        const hasApplied = output !== null && output.committedEntries.length > 0;
        if (!hasApplied && !this.#isReadRoundDue) {
          await this.#wakeUpDuringSync.wait();
        }
        // The end of the sync must be noticed even if all inputs come from this process's promises.
        if (count % YIELDS_EVERY === 0) {
          await yieldToIo();
        }
      }
    } catch (error) {
      // The node's owner may close the storage as soon as the loop has ended.
      await ended;
      throw error;
    }
    await writing;
  }

  /**
   * Any other message, and all that follow it, wait for the next turn. So do a leader's proposals,
   * which could not be synced any sooner, and then share one message to each peer.
   */
  #routeDuringSync(): void {
    const { core } = this.#dependencies;
    const mayRoute = (message: Message | undefined): message is Message =>
      message !== undefined && (message.type === "propose" || core.mayStepDuringSync(message));
    for (let next = this.#inbox.peek(); mayRoute(next); next = this.#inbox.peek()) {
      this.#inbox.shift();
      this.routeMessage(next);
    }
    if (!core.isLeader() && this.#takesProposals) {
      this.#proposalRouter.routeProposals();
    }
    this.#routeReads();
  }

  #finishOutput(light: RaftOutput): null {
    const { core, observer } = this.#dependencies;
    this.#advanceApply(light);
    core.finish();
    observer.finished();
    this.#proposalRouter.release();
    this.#forwarded.release();
    this.#areReadsHeld = false;
    return null;
  }

  #passTick(): void {
    this.#dependencies.observer.ticked(this.turnMs, this.#ticks.missedCount);
    this.#wakeUp.ring();
  }

  #receiveMessage(message: Message): void {
    const { metrics, observer } = this.#dependencies;
    observer.received(message);
    if (!this.#inbox.push(message, messageBytes(message))) {
      metrics.messagesDroppedTotal.inc();
    }
  }

  #receiveConfigChange(input: ConfigChangeInput): void {
    const { proposals } = this.#dependencies;
    // Remove the queued membership changes that have expired before adding a new one. The run loop
    // normally empties this list, but cannot while a disk write hangs, and the list would then grow
    // without bound.
    this.#configChanges = this.#configChanges.filter(({ proposal }) =>
      proposals.isPending(proposal),
    );
    this.#configChanges.push(input);
  }

  #receiveDiscovery(peer: PeerAddress): void {
    if (this.#discoveries.size < DISCOVERIES_MAX || this.#discoveries.has(peer.nodeId)) {
      this.#discoveries.set(peer.nodeId, peer);
    }
  }

  /**
   * While committed entries wait to be applied, proposals stay in their queues, where they are
   * limited and can expire. In the log, they would outlive their callers, whose retries would make
   * the backlog grow faster than it is applied.
   */
  get #takesProposals(): boolean {
    return !this.#dependencies.slice.hasBacklog;
  }

  get #isReadRoundDue(): boolean {
    return this.#dependencies.reads.isRoundDue && !this.#areReadsHeld;
  }

  #routeReads(): void {
    const { core, reads } = this.#dependencies;
    if (!this.#isReadRoundDue) {
      return;
    }
    const stepped = core.readIndex(reads.beginRound());
    if (stepped.kind === "ignored") {
      reads.abandonRound();
      this.#areReadsHeld = true;
    }
  }

  #advanceApply(output: RaftOutput): void {
    const { core, storage } = this.#dependencies;
    if (output.committedEntries.length > 0 || output.snapshot !== null) {
      // Some of the output's entries may have been postponed.
      core.advanceApply(storage.appliedIndex());
    }
  }

  #hasWork(): boolean {
    const { core, transfers } = this.#dependencies;
    return (
      this.#inbox.size > 0 ||
      this.#configChanges.length > 0 ||
      this.#ticks.isDue ||
      transfers.isStartDue ||
      this.#proposalRouter.hasWork ||
      this.#forwarded.hasWork ||
      this.#isReadRoundDue ||
      core.hasReady()
    );
  }

  #observeTransfers(): void {
    const { core, transfers } = this.#dependencies;
    if (transfers.isAnyPending) {
      transfers.observe(core.status());
    }
  }
}
