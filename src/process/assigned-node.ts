import { randomInt } from "node:crypto";
import type { RunningNode } from "../api/node-access.ts";
import type { MemberAccess } from "../api/process-control.ts";
import { servedNodeOf } from "../api/served-node.ts";
import type { NodeMetrics } from "../core/node-metrics.ts";
import { DEFAULT_RAFT_NODE_LIMITS, RaftNode } from "../node.ts";
import type { GrpcTransport } from "../transport/grpc-transport.ts";
import type { TransportMetrics } from "../transport/transport-metrics.ts";
import type { AdmittedStream, ClientRules, Introduction } from "../transport/types.ts";
import { announcedVersion } from "./hosting/rules-choice.ts";
import type {
  AssignedOptions,
  HostedMachine,
  MachineDependencies,
  MachineKind,
} from "./machines/machine-kind.ts";
import { proposalBytesFor } from "./memory/memory-plan.ts";
import { createTransport } from "./peer-transport.ts";

/**
 * The share of the volume that applied entries may take in the Raft log. The log exists twice on
 * disk while a compaction drops its old part.
 */
const LOG_VOLUME_SHARE = 1 / 64;

export interface AssignedNodeDependencies extends MachineDependencies {
  readonly kind: Pick<MachineKind, "create">;
  readonly metrics: NodeMetrics;
  readonly transportMetrics: TransportMetrics;
  /** Returns this member's name and client address, which the other members report to clients. */
  readonly introduction: () => Introduction;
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
  /** Returns true if members accept this `authorization` header. */
  readonly accepts?: (authorization: string) => boolean;
  /** Returns the highest format version that the owner allows, or 0 for any. */
  readonly formatLimit?: () => number;
  readonly crashPoint: (name: string) => void;
  /** Called when the cluster membership that this node has applied may have changed. */
  readonly peersChanged: () => void;
  /** Is awaited before anything is read from an accepted stream of another member. */
  readonly admitted: (stream: AdmittedStream) => Promise<void>;
  readonly clientRules: () => ClientRules;
}

/**
 * The part of a node process that exists only once its volume has been given a cluster id and a
 * node id: state machine, transport and RaftNode.
 */
export class AssignedNode {
  readonly node: RaftNode;
  readonly transport: GrpcTransport;
  readonly machine: HostedMachine;
  /** This node as the gRPC services see it. */
  readonly served: RunningNode;

  private constructor(parts: Pick<AssignedNode, "node" | "transport" | "machine">) {
    this.node = parts.node;
    this.transport = parts.transport;
    this.machine = parts.machine;
    this.served = { node: servedNodeOf(parts.node), ...parts.machine.served };
  }

  /**
   * Creates the state machine, the transport and the RaftNode on a store that has a cluster id and
   * a node id. The Raft node does not run until `run` is called.
   *
   * @throws ConfigurationError if a state machine's module cannot be used, and whatever the state
   * machine throws while it reads its rows or the log.
   */
  static async create(
    options: AssignedOptions,
    dependencies: AssignedNodeDependencies,
  ): Promise<AssignedNode> {
    const { storage, memory } = dependencies;
    const created = await dependencies.kind.create(options, dependencies);
    const { stateMachine, rulesVersions } = created;
    const { limits } = options;
    const rulesVersion =
      rulesVersions === null ? undefined : announcedVersion(rulesVersions, options);
    const transport = createTransport({ ...options, rulesVersion }, dependencies);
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
            Math.min(limits.proposalsPendingBytesMax, proposalBytesFor(memory)),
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
        formatLimit: dependencies.formatLimit,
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
        ...created.guards,
      },
    );
    return new AssignedNode({ node, transport, machine: await created.start({ node, transport }) });
  }

  /** Returns the users and fences that this node has applied, or null if it has none. */
  access(isFrozen: boolean): MemberAccess | null {
    const { kv } = this.served;
    if (!kv || this.node.appliedState().isStateMissing) {
      return null;
    }
    const [state, appliedIndex] = [kv.auth.state, kv.appliedIndex()];
    return appliedIndex === 0 ? null : { state, appliedIndex, isFrozen };
  }

  /** Runs the Raft node. Resolves when it is closed, or rejects with the error that stopped it. */
  async run(): Promise<void> {
    using _work = this.machine.whileRunning();
    await this.node.run();
  }

  async close(): Promise<void> {
    this.machine[Symbol.dispose]();
    await this.node.close();
    await this.served.stateMachine.close();
  }
}
