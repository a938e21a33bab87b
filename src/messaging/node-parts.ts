import { ApplySlice } from "../core/apply-slice.ts";
import { EarlyElection } from "../core/leadership/early-election.ts";
import { ElectionGuard } from "../core/leadership/election-guard.ts";
import { LoopTasks } from "../core/loop-tasks.ts";
import { ClusterSpace } from "../core/space/cluster-space.ts";
import { FormatAgreement } from "../core/members/format-agreement.ts";
import { IncomingSnapshots } from "../core/snapshots/incoming-snapshots.ts";
import { JointExits } from "../core/members/joint-exits.ts";
import { LeadershipListeners } from "../core/leadership/leadership-listeners.ts";
import { LeadershipTransfers } from "../core/leadership/leadership-transfers.ts";
import { LogCompactor } from "../core/log-compactor.ts";
import type { RaftNodeDependencies } from "../core/node-dependencies.ts";
import type { RaftNodeOptions } from "../core/node-options.ts";
import { OutgoingSnapshots } from "../core/snapshots/outgoing-snapshots.ts";
import { type AppliedListener, OutputProcessor } from "../core/output-processor.ts";
import { PeerDirectory } from "../core/members/peer-directory.ts";
import { Proposals } from "../core/requests/proposals.ts";
import { RaftCore } from "../core/raft-core.ts";
import { QueryGate } from "../core/requests/query-gate.ts";
import { Reads } from "../core/requests/reads.ts";
import { drawStartNonce } from "../core/requests/request-id.ts";
import { ServingWatch } from "../core/serving-watch.ts";
import { SlowDiskHandover } from "../core/leadership/slow-disk-handover.ts";
import { SnapshotSpace } from "../core/snapshots/snapshot-space.ts";
import { SpaceGate } from "../core/space/space-gate.ts";
import { StalledReplication } from "../core/leadership/stalled-replication.ts";
import { StateMarks } from "../core/state-marks.ts";
import { DEFAULT_RAFT_CONFIG, type RaftConfig } from "../raft/index.ts";
import { yieldToIo } from "../utils/clock.ts";
import { NO_CRASH_POINTS } from "../utils/crash-point.ts";
import { DeadlineTimers } from "../utils/deadline.ts";
import { LoopObserver } from "./loop-observer.ts";
import { MessageRouter } from "./message-router.ts";

/**
 * The most log entries that a learner may lag behind the leader and still be promoted to a voter.
 * Under load even a healthy member lags this far for a moment.
 */
const LEARNER_LAG_ENTRIES_MAX = 1000;
/**
 * After members' volumes are restored from an old copy, the members must not reuse Raft terms that
 * the lost history already used. So the first election after a start normally uses the wall-clock
 * time in seconds as its term. If that time is below the node's current term, the election instead
 * skips a random number of terms, fewer than this constant. Even so, 2^53 terms are enough for any
 * cluster.
 */
const TERMS_SKIPPED_MAX = 65_536;
/** The resolution of request deadlines: a deadline may fire up to this much late. */
const DEADLINE_STEP_MS = 10;
/**
 * How long a leader with a slow disk waits for its transfer, each step of which waits for a sync.
 */
const SLOW_TRANSFER_MS = 30_000;

/** The parts of one node, already connected to each other. `RaftNode` starts and stops them. */
export interface NodeParts {
  readonly core: RaftCore;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly transfers: LeadershipTransfers;
  readonly leadership: LeadershipListeners;
  readonly earlyElection: EarlyElection;
  readonly jointExits: JointExits;
  readonly deadlines: DeadlineTimers;
  readonly peers: PeerDirectory;
  readonly formats: FormatAgreement;
  readonly space: ClusterSpace;
  readonly spaceGate: SpaceGate;
  readonly incoming: IncomingSnapshots;
  readonly outgoing: OutgoingSnapshots;
  readonly compactor: LogCompactor;
  readonly loopTasks: LoopTasks;
  readonly marks: StateMarks;
  readonly serving: ServingWatch;
  /** This is null for a state machine that may be read during a batch. */
  readonly queries: QueryGate | null;
  readonly router: MessageRouter;
}

/** The parts of a node that hold pending requests, one for each kind, and their deadline timers. */
type Requests = Pick<
  NodeParts,
  "deadlines" | "proposals" | "reads" | "transfers" | "jointExits" | "loopTasks"
>;

/** @throws RangeError if an option of the Raft algorithm is invalid. */
export function createNodeParts(
  options: RaftNodeOptions,
  dependencies: RaftNodeDependencies,
): NodeParts {
  const { storage, stateMachine, transport, clock, random, logger, metrics } = dependencies;
  const { nodeId } = options;
  const crashPoint = dependencies.crashPoint ?? NO_CRASH_POINTS;
  const config: RaftConfig = {
    ...DEFAULT_RAFT_CONFIG,
    termsSkippedMax: TERMS_SKIPPED_MAX,
    namesSuccessor: true,
    ...options.raft,
    nodeId,
    applied: storage.appliedIndex(),
  };
  const requests = createRequests(
    { ...options, electionTicks: config.electionTicks },
    dependencies,
  );
  const unixMs = dependencies.unixMs ?? Date.now;
  const calendarTerm = (): number => Math.floor(unixMs() / 1000);
  const core = new RaftCore(
    { config, isStateMissing: storage.isStateMissing?.() ?? false },
    { storage, random, logger, calendarTerm },
  );
  const peers = new PeerDirectory({ nodeId }, { transport, logger, metrics });
  const formats = new FormatAgreement(options, { storage, transport });
  const space = new ClusterSpace({ nodeId }, { storage, transport });
  const { proposals, reads, transfers } = requests;
  const spaceGate = new SpaceGate({ space, stateMachine, proposals, clock });
  const snapshotDependencies = { storage, stateMachine, transport, clock, logger, metrics };
  const snapshotSpace = new SnapshotSpace(
    // A member may delete its applied state to make space for a snapshot only if that state is in
    // the node's storage. A state machine with its own store keeps nothing there that could be
    // deleted.
    {
      mayGiveUpState: options.mayGiveUpState === true && stateMachine.keepsOwnStore !== true,
    },
    {
      storage,
      core,
      loopTasks: async (task) => {
        const done = requests.loopTasks.add(task);
        router.wake();
        await done;
      },
      crashPoint,
      clock,
      logger,
    },
  );
  const incoming = new IncomingSnapshots({
    ...snapshotDependencies,
    space: snapshotSpace,
    crashPoint,
    arrived: () => router.wake(),
  });
  const outgoing = new OutgoingSnapshots({
    ...snapshotDependencies,
    reportSnapshot: (to, outcome) => router.reportSnapshot(to, outcome),
  });
  const compactor = new LogCompactor(
    { retainEntries: options.logRetainEntries, retainBytes: options.logRetainBytes },
    {
      storage,
      stateMachine,
      progress: () => core.status().progress,
      snapshotBytesSent: (nodeId) => outgoing.bytesSent(nodeId),
      isClusterShort: () => space.isShort(),
      crashPoint,
    },
  );
  const marks = new StateMarks();
  const queries =
    stateMachine.readsFromViews === true
      ? null
      : new QueryGate({ deadlines: requests.deadlines, clock });
  const serving: ServingWatch = new ServingWatch(
    { ...config, tickMs: options.tickMs },
    {
      core,
      reads,
      storage,
      diskTime: metrics.diskTime,
      peerRefusal: () => peers.refusal,
      anyPeerServes: () => transport.anyPeerServes?.() === true,
      onRefusing: () => {
        const refusal = serving.createRefusal();
        proposals.failFast(refusal);
        reads.failFast(refusal);
        queries?.failFast(refusal);
      },
      logger,
    },
  );
  const slowDisk = new SlowDiskHandover({
    core,
    // This is called during a turn of the run loop, so the loop needs no waking.
    transfer: async (to) =>
      await transfers.open({
        to,
        configurationIndex: null,
        deadlineMs: clock.now() + SLOW_TRANSFER_MS,
        signal: undefined,
      }),
    clock,
    logger,
    metrics,
  });
  const slice = new ApplySlice(options, { clock });
  const processor = new OutputProcessor({
    slice,
    postpone: (entries) => core.postponeApply(entries),
    onLogSynced: (sync) => slowDisk.synced(sync),
    marks,
    queries,
    whyUntrusted: dependencies.whyUntrusted,
    applyWatch: dependencies.applyWatch,
    storage,
    stateMachine,
    transport,
    peers,
    incoming,
    outgoing,
    configuration: core,
    hasUnconfirmedReads: () => core.hasUnconfirmedReads(),
    listener: createListener(requests, { storage }),
    clock,
    metrics,
    crashPoint,
  });
  const electionGuard = new ElectionGuard(
    { nodeId, electionTicks: config.electionTicks, tickMs: options.tickMs },
    { core, storage, transport, clock, logger },
  );
  const earlyElection = new EarlyElection(
    { ...config, tickMs: options.tickMs },
    { core, electionGuard, clock, wake: () => router.wake(), logger },
  );
  const leadership = new LeadershipListeners({ nodeId, term: core.term() });
  const observer = new LoopObserver({
    ...requests,
    core,
    storage,
    leadership,
    serving,
    slowDisk,
    inboxSize: () => router.inboxSize,
    logger,
    metrics,
  });
  const router: MessageRouter = new MessageRouter(
    {
      nodeId,
      tickMs: options.tickMs,
      learnerLagEntriesMax: LEARNER_LAG_ENTRIES_MAX,
      ...options.limits,
    },
    {
      ...requests,
      electionGuard,
      earlyElection,
      core,
      processor,
      slice,
      observer,
      replication: new StalledReplication(config, { core, storage, logger }),
      peers,
      formats,
      snapshots: incoming,
      compactor,
      storage,
      clock,
      yieldToIo: dependencies.yieldToIo ?? yieldToIo,
      logger,
      metrics,
      crashPoint,
    },
  );
  return {
    ...requests,
    core,
    peers,
    formats,
    space,
    spaceGate,
    incoming,
    outgoing,
    compactor,
    marks,
    serving,
    queries,
    leadership,
    earlyElection,
    router,
  };
}

function createRequests(
  options: Pick<RaftNodeOptions, "nodeId" | "limits"> & { readonly electionTicks: number },
  { clock, random, metrics }: RaftNodeDependencies,
): Requests {
  const { nodeId, limits } = options;
  const startNonce = drawStartNonce(random);
  const deadlines = new DeadlineTimers({ stepMs: DEADLINE_STEP_MS }, { clock });
  return {
    deadlines,
    proposals: new Proposals(
      {
        nodeId,
        startNonce,
        pendingMax: limits.proposalsPendingMax,
        pendingBytesMax: limits.proposalsPendingBytesMax,
        configChangesPendingMax: limits.configChangesPendingMax,
      },
      { deadlines, metrics },
    ),
    reads: new Reads(
      {
        nodeId,
        startNonce,
        pendingMax: limits.readsPendingMax,
        retryTicks: Math.max(2, Math.ceil(options.electionTicks / 2)),
      },
      { deadlines, metrics },
    ),
    transfers: new LeadershipTransfers({ deadlines }),
    jointExits: new JointExits({ deadlines }),
    loopTasks: new LoopTasks(),
  };
}

function createListener(
  { proposals, reads, jointExits }: Requests,
  { storage }: Pick<RaftNodeDependencies, "storage">,
): AppliedListener {
  let observedIndex = storage.memberBook().configurationIndex;
  const observeConfiguration = (): void => {
    const { configurationIndex } = storage.memberBook();
    jointExits.observe(configurationIndex);
    if (configurationIndex !== observedIndex) {
      observedIndex = configurationIndex;
      // Raft drops responses from a leader that is not in this member's configuration. That happens
      // to a new member, and to one that was away while the leader was added.
      reads.restartRound();
    }
  };
  return {
    applied: (entries, ticksEach) => {
      proposals.applied(entries, ticksEach);
      reads.applied(storage.appliedIndex());
      observeConfiguration();
    },
    installed: (index) => {
      proposals.installed(index);
      reads.applied(index);
      observeConfiguration();
    },
  };
}
