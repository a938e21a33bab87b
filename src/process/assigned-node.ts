import type { RunningNode } from "../api/node-access.ts";
import { type ApplyWatch, PASSIVE_APPLY_WATCH } from "../core/apply-watch.ts";
import type { BackupSource } from "../api/maintenance/backup-source.ts";
import { servedNodeOf } from "../api/served-node.ts";
import { randomInt } from "node:crypto";
import { createNodeLeases, type NodeLeases } from "../api/lease/node-leases.ts";
import { DEFAULT_RAFT_NODE_LIMITS, RaftNode } from "../node.ts";
import type { KvStateMachine, ValueRepairs } from "../state-machine/kv/kv-state-machine.ts";
import type { SessionMetrics } from "../state-machine/sessions/session-metrics.ts";
import type { HistoryBounds } from "../state-machine/kv/history-window.ts";
import type { RulesVersions, StateMachine } from "../state-machine/types.ts";
import type { Storage } from "../storage/types.ts";
import type { OutgoingSecurity } from "../tls/secure-socket.ts";
import { GrpcTransport } from "../transport/grpc-transport.ts";
import { Http2Dialer } from "../transport/http2-dialer.ts";
import type { TransportMetrics } from "../transport/transport-metrics.ts";
import type { Introduction } from "../transport/types.ts";
import type { Clock } from "../utils/clock.ts";
import {
  FORMAT_VERSION_CHECKPOINTS,
  FORMAT_VERSION_VALUE_FILES,
  FORMAT_VERSIONS,
} from "../model/format-versions.ts";
import type { Logger } from "../utils/logger.ts";
import { toError } from "../utils/thrown.ts";
import type { NodeMetrics } from "../core/node-metrics.ts";
import { createCheckpointSwitch } from "./chores/checkpoint-switch.ts";
import { FormatSwitch } from "./chores/format-switch.ts";
import type { Application } from "./hosting/application.ts";
import { createApplicationParts } from "./chores/application-parts.ts";
import { guardStateStore } from "./hosting/guarded-state-store.ts";
import { createHostedStateMachine } from "./hosting/hosted-state-machine.ts";
import { createObserver, type MachineObserver } from "./hosting/machine-observer.ts";
import { createBackupSource } from "./hosting/machine-backups.ts";
import { raiseIndex } from "./identity/index-raise.ts";
import { installOwnStore } from "./identity/restored-start.ts";
import type { HoldPolicy } from "../model/history-holds.ts";
import { createNodeHolds, type NodeHolds } from "./holds/node-holds.ts";
import { KeyCounter } from "./chores/key-counter.ts";
import { KvCompactor } from "./chores/kv-compactor.ts";
import { KvSweeper } from "./chores/kv-sweeper.ts";
import type { MemoryPlan } from "./memory/memory-plan.ts";
import type { NodeProcessOptions } from "./options.ts";
import { MIB } from "../utils/byte-units.ts";

/**
 * The most messages that may be queued for one peer, in each of its two lanes (send queues). If a
 * peer falls further behind, the entries are sent to it again later.
 */
const PEER_QUEUE_MESSAGES_MAX = 4096;
const PEER_QUEUE_BYTES_MAX = 16 * MIB;
/**
 * The share of the volume that applied entries may take in the Raft log. The log exists twice on
 * disk while a compaction drops its old part.
 */
const LOG_VOLUME_SHARE = 1 / 64;
/**
 * The share of the memory limit for pending proposals. They wait in buffers outside the heap, in
 * the 30 % of the limit that is not assigned to anything else.
 */
const PROPOSALS_MEMORY_SHARE = 0.1;

export interface AssignedNodeDependencies {
  readonly storage: Storage;
  readonly memory: MemoryPlan;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
  readonly transportMetrics: TransportMetrics;
  readonly sessionMetrics: SessionMetrics;
  /** Returns this member's name and client address, which the other members report to clients. */
  readonly introduction: () => Introduction;
  /** How much history of the key-value store is kept. */
  readonly historyBounds: () => HistoryBounds;
  readonly holdPolicy: () => HoldPolicy;
  /**
   * Returns true if the given cluster has lost its quorum and was replaced by a new one in a
   * disaster recovery.
   */
  readonly isAbandoned: (clusterId: string) => boolean;
  /**
   * Called when a member of another cluster reports that this node's cluster was replaced in a
   * disaster recovery.
   */
  readonly abandoned: () => void;
  /** The `authorization` header for calls to peers. */
  readonly authorization: () => string;
  /** Returns true if members accept this `authorization` header. */
  readonly accepts?: (authorization: string) => boolean;
  /** Whether calls to peers use TLS. */
  readonly security: () => OutgoingSecurity;
  readonly crashPoint: (name: string) => void;
  readonly applyWatch?: ApplyWatch | undefined;
  /** Called when the cluster membership that this node has applied may have changed. */
  readonly peersChanged: () => void;
  /**
   * Repairs damaged stored values with copies from other members. It is null if the store has no
   * values that can be damaged.
   */
  readonly repairs: ValueRepairs | null;
  /** Called when a read of the store has failed for a reason that no repair can remove. */
  readonly failed: (error: unknown) => void;
}

/**
 * The part of a node process that exists only once its volume has been given a cluster id and a
 * node id: state machine, transport and RaftNode.
 */
export class AssignedNode {
  readonly node: RaftNode;
  readonly stateMachine: StateMachine;
  /** The key-value state machine, or null if the node runs a custom state machine. */
  readonly kv: KvStateMachine | null;
  /** What stamps the commands of a custom state machine, or null for the key-value store. */
  readonly application: Application | null;
  readonly transport: GrpcTransport;
  /** The node's lease handling, or null if the node runs a custom state machine. */
  readonly leases: NodeLeases | null;
  /** The holds on the history, or null if the node runs a custom state machine. */
  readonly history: NodeHolds | null;
  /** It is null if the node runs the key-value state machine. */
  readonly observer: MachineObserver | null;
  /** This node as the gRPC services see it. */
  readonly served: RunningNode;
  /** The background tasks of this node. */
  readonly #housekeeping: readonly Disposable[];

  private constructor(parts: {
    readonly node: RaftNode;
    readonly stateMachine: StateMachine;
    readonly kv: KvStateMachine | null;
    readonly application: Application | null;
    readonly transport: GrpcTransport;
    readonly leases: NodeLeases | null;
    readonly holds: NodeHolds | null;
    readonly observer: MachineObserver | null;
    readonly backups: BackupSource | undefined;
    readonly housekeeping: readonly Disposable[];
  }) {
    this.observer = parts.observer;
    this.leases = parts.leases;
    this.history = parts.holds;
    this.#housekeeping = parts.housekeeping;
    this.node = parts.node;
    this.transport = parts.transport;
    this.stateMachine = parts.stateMachine;
    this.kv = parts.kv;
    this.application = parts.application;
    const { node, stateMachine, kv, leases, application, backups } = parts;
    const served = { stateMachine, kv, leases, application, backups, holds: parts.holds?.shared };
    this.served = { node: servedNodeOf(node), ...served };
  }

  /**
   * Creates the state machine, the transport and the RaftNode on a store that has a cluster id and
   * a node id. The Raft node does not run until `run` is called.
   *
   * @throws ConfigurationError if a state machine's module cannot be used, and whatever the state
   * machine throws while it reads its rows or the log.
   */
  static async create(
    options: NodeProcessOptions & {
      readonly identity: { readonly nodeId: number; readonly clusterId: string };
    },
    dependencies: AssignedNodeDependencies,
  ): Promise<AssignedNode> {
    const { storage, memory, sessionMetrics } = dependencies;
    let isServing = false;
    let readFailure: Error | null = null;
    const store = guardStateStore({
      storage,
      isServing: () => isServing,
      failed: (error) => {
        readFailure ??= toError(error);
        dependencies.failed(error);
      },
    });
    const formatUsed = (): number => storage.memberBook().formatVersion ?? FORMAT_VERSIONS.min;
    const { stateMachine, kv, rulesVersions, rows } = await createHostedStateMachine(options, {
      store,
      memory,
      formatUsed,
      // Lease checkpoints came with the first release that loads only the values it needs.
      hasOlderMembers: (): boolean => node.status().formats.knownByAll < FORMAT_VERSION_CHECKPOINTS,
      sessionMetrics,
      repairs: dependencies.repairs,
      logger: dependencies.logger,
    });
    isServing = true;
    if (kv === null) {
      const parts = { ...dependencies, machine: stateMachine, whyUntrusted: () => readFailure };
      await installOwnStore(options.dataDir, parts);
      await raiseIndex(options.dataDir, parts);
    }
    const { limits } = options;
    const transport = createTransport(options, { ...dependencies, rulesVersions });
    const node = new RaftNode(
      {
        ...options.identity,
        tickMs: options.tickMs,
        raft: { electionTicks: options.electionTicks, heartbeatTicks: options.heartbeatTicks },
        limits: {
          ...DEFAULT_RAFT_NODE_LIMITS,
          inboxMessagesMax: limits.inboxMessagesMax,
          proposalsPendingMax: limits.proposalsPendingMax,
          proposalsPendingBytesMax: Math.max(
            limits.requestBytesMax,
            Math.min(
              limits.proposalsPendingBytesMax,
              Math.floor(memory.limitBytes * PROPOSALS_MEMORY_SHARE),
            ),
          ),
          proposalBytesMax: limits.requestBytesMax,
          readsPendingMax: limits.readsPendingMax,
        },
        logRetainEntries: options.logRetainEntries,
        logRetainBytes: Math.min(
          options.logRetainBytes,
          Math.floor((storage.space?.().volumeBytes ?? Infinity) * LOG_VOLUME_SHARE),
        ),
        mayGiveUpState: true,
      },
      {
        storage,
        stateMachine,
        transport,
        clock: dependencies.clock,
        random: (bound) => randomInt(bound),
        logger: dependencies.logger,
        metrics: dependencies.metrics,
        crashPoint: dependencies.crashPoint,
        applyWatch: kv === null ? (dependencies.applyWatch ?? PASSIVE_APPLY_WATCH) : undefined,
        // Once a read from the store has failed, the state of a custom (user-written) state machine
        // may be wrong, because its code may have caught the error and treated the row as missing.
        // This gives the Raft node that failure as the reason not to trust the state.
        whyUntrusted: () => (kv === null ? readFailure : null),
      },
    );
    const observer = await createObserver(options, {
      ...dependencies,
      stateMachine,
      rows,
      rulesVersions,
      addressOf: (nodeId) => transport.reachedAddressOf(nodeId),
    });
    const { clock, logger, failed, historyBounds: bounds } = dependencies;
    const formatVersion = (): number => node.status().formats.used;
    const custom =
      observer !== null
        ? createApplicationParts(
            { ...options, keepsOwnStore: stateMachine.keepsOwnStore === true },
            {
              node,
              rows,
              rules: rulesVersions,
              formatUsed,
              knownBy: (nodeId) => transport.rulesVersionOf(nodeId),
              wallMs: () => observer.exchange.wallMs(),
              queryWatch: dependencies.applyWatch?.queries,
              clock,
              logger,
            },
          )
        : null;
    const application = custom?.application ?? null;
    const holds =
      kv &&
      createNodeHolds(
        { ...options.identity, dataDir: options.dataDir },
        { ...dependencies, machine: kv, transport },
      );
    const readers = holds?.wait;
    const housekeeping: readonly Disposable[] =
      kv === null
        ? (custom?.chores ?? [])
        : [
            new KvCompactor({ node, machine: kv, bounds, readers, formatVersion, clock, logger }),
            new KvSweeper({ node, machine: kv, clock, logger }),
            new FormatSwitch(
              { version: FORMAT_VERSION_VALUE_FILES, delayMs: options.newFormatsAfterMs },
              { node, clock, logger },
            ),
            createCheckpointSwitch(options, { node, machine: kv, clock, logger }),
            new KeyCounter({
              machine: kv,
              isStateMissing: () => storage.isStateMissing?.() === true,
              clock,
              failed,
            }),
          ];
    const leases =
      kv === null
        ? null
        : createNodeLeases(
            {
              clusterId: options.identity.clusterId,
              electionTimeoutMs: options.electionTicks * options.tickMs,
              heapBytes: memory.heapBytes,
              proposalBytesMax: limits.requestBytesMax,
            },
            { ...dependencies, node, machine: kv, transport },
          );
    const machine = {
      keepsOwnStore: stateMachine.keepsOwnStore === true,
      rulesVersions,
      rowInspection: rows,
    };
    const backups =
      kv === null ? createBackupSource(options.stateMachine, { node, store, machine }) : undefined;
    return new AssignedNode({
      backups,
      node,
      stateMachine,
      kv,
      application,
      transport,
      leases,
      holds,
      observer,
      housekeeping,
    });
  }

  /** Runs the Raft node. Resolves when it is closed, or rejects with the error that stopped it. */
  async run(): Promise<void> {
    using _exchange = this.observer?.exchange.start();
    await this.node.run();
  }

  async close(): Promise<void> {
    this.leases?.[Symbol.dispose]();
    this.history?.shared[Symbol.dispose]();
    for (const keeper of this.#housekeeping) {
      keeper[Symbol.dispose]();
    }
    await this.node.close();
    await this.stateMachine.close();
  }
}

function createTransport(
  options: NodeProcessOptions & {
    readonly identity: { readonly nodeId: number; readonly clusterId: string };
  },
  dependencies: AssignedNodeDependencies & { readonly rulesVersions: RulesVersions | null },
): GrpcTransport {
  const { storage, clock, logger, transportMetrics, introduction } = dependencies;
  const { authorization, accepts, security, peersChanged, rulesVersions } = dependencies;
  const { isAbandoned, abandoned } = dependencies;
  const { nodeId, clusterId } = options.identity;
  const { storeId } = storage.identity();
  const known = storage.memberBook().members.find((member) => member.nodeId === nodeId);
  const address = options.advertisePeerAddress ?? known?.address ?? "";
  return new GrpcTransport(
    {
      clusterId,
      self: { nodeId, address, storeId },
      versions: FORMAT_VERSIONS,
      ...(rulesVersions === null ? {} : { rulesVersion: rulesVersions.known }),
      tickMs: options.tickMs,
      electionTimeoutMs: options.electionTicks * options.tickMs,
      queueMessagesMax: PEER_QUEUE_MESSAGES_MAX,
      // The send queue for each peer has extra room for one Raft message of the maximum size. Most
      // of such a message is one client's request, so the extra room is derived from the request
      // size limit.
      queueBytesMax: PEER_QUEUE_BYTES_MAX + 2 * options.limits.requestBytesMax,
      epochStart: Date.now() * 1000,
    },
    {
      dialer: new Http2Dialer({ authorization, accepts, security }),
      identify: async (peer, { signal = new AbortController().signal }) => {
        // The gRPC client is loaded lazily, so that it does not delay a node's start.
        const { identifyPeer } = await import("../api/admin/describe-volume.ts");
        return await identifyPeer(peer, {
          authorization: authorization(),
          security: security(),
          signal,
        });
      },
      introduction,
      peersChanged,
      isAbandoned,
      abandoned,
      clock,
      random: Math.random,
      logger,
      metrics: transportMetrics,
    },
  );
}
