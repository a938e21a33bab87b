import type { Party } from "../fairness/party.ts";
import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";
import type { HistoryHold, SharedHold } from "../model/history-holds.ts";
import type { KvStateMachine } from "../state-machine/kv/kv-state-machine.ts";
import type { QueryLimits, RowInspection } from "../state-machine/row-inspection.ts";
import type { ProposalRefusal, StateMachine } from "../state-machine/types.ts";
import type { GrpcTransport } from "../transport/grpc-transport.ts";
import type { NodeLeases } from "./lease/node-leases.ts";
import type { BackupSource } from "./maintenance/backup-source.ts";
import type { ServedNode } from "./served-node.ts";

/** The methods of the transport between Raft peers that the gRPC services use. */
export type TransportPort = Pick<
  GrpcTransport,
  "serveMessages" | "serveSnapshot" | "introductions" | "volumeReports"
>;

/** The parts of NodeLeases that services use. */
export type LeasesPort = Pick<NodeLeases, "times" | "lessor" | "ttlMin" | "leasesMax">;

/** The holds that make automatic compaction wait for archivers and mirrors. */
export interface HoldsPort {
  inForce(): readonly SharedHold[];
  /** Creates or renews a hold. Returns false if there are too many for a new one. */
  hold(hold: HistoryHold): Promise<boolean>;
  /** Returns false if no hold with this name was in force. */
  release(name: string): Promise<boolean>;
  /** Takes the holds of another member, and returns all that this member knows. */
  merge(holds: readonly SharedHold[]): Promise<readonly SharedHold[]>;
  /** Merges the holds of this member and of all others that respond. */
  exchange(): Promise<void>;
}

/** The call of a client or a program that proposes to a custom state machine. */
export interface ApplicationCall {
  readonly deadlineMs: number;
  readonly caller: string | null;
  /** If true, the call does not wait while this member refuses clients. */
  readonly failsFast?: boolean | undefined;
  /** Trial runs are served round-robin among parties. The default is the cluster itself. */
  readonly party?: Party;
  readonly signal?: AbortSignal | undefined;
}

/** What the services need of a custom state machine, besides the methods of `StateMachine`. */
export interface ApplicationPort {
  /** This is null unless the machine keeps its state in rows of JSON. */
  readonly rows: RowInspection | null;
  /**
   * Every command passes through this function on its way into the log. It returns `proposal` with
   * the time and the caller, if the cluster uses stamps, or the refusal of its trial run.
   *
   * @throws RaftError; the command must not be proposed then.
   */
  prepare(proposal: Uint8Array, call: ApplicationCall): Promise<Uint8Array | ProposalRefusal>;
  /** Returns the bytes that open a session, which from format version 18 on is the caller's. */
  openSession(call: ApplicationCall): Promise<Uint8Array>;
  readonly queryLimits: Omit<QueryLimits, "roundMs" | "clock">;
}

/** A Raft node that has been assigned a cluster id and a node id, with its state machine. */
export interface RunningNode {
  readonly node: ServedNode;
  readonly stateMachine: StateMachine;
  /**
   * The same object as `stateMachine` if that is the built-in key-value machine, and otherwise
   * null.
   */
  readonly kv: KvStateMachine | null;
  /** The node's leases, or null if it does not run the key-value state machine. */
  readonly leases: LeasesPort | null;
  /** This is absent if the node does not run the key-value state machine. */
  readonly holds?: HoldsPort | undefined;
  /** How a custom state machine is backed up. It is absent for the key-value store. */
  readonly backups?: BackupSource | undefined;
  /** This is null if the node runs the key-value state machine. */
  readonly application: ApplicationPort | null;
}

/**
 * How all gRPC services reach the Raft node, which exists from the Bootstrap or Join call until the
 * process stops.
 */
export interface NodeAccess {
  /**
   * Returns the running Raft node.
   *
   * @throws RpcError UNAVAILABLE while this process belongs to no cluster yet, is starting or is
   * stopping.
   */
  running(): RunningNode;
  /**
   * Returns the peer transport, which stays available while the process is stopping.
   *
   * @throws RpcError UNAVAILABLE while this process belongs to no cluster yet or is starting.
   */
  transport(): TransportPort;
}

/** A running node with the default state machine. */
export interface RunningKvNode {
  readonly node: ServedNode;
  readonly machine: KvStateMachine;
  readonly leases: LeasesPort;
}

/**
 * Returns the running node with its key-value state machine.
 *
 * @throws RpcError as `running` does, and UNIMPLEMENTED if the node runs another state machine.
 */
export function runningKv(access: Pick<NodeAccess, "running">): RunningKvNode {
  const { node, kv, leases } = access.running();
  if (kv === null || leases === null) {
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, "this node runs another state machine than kv");
  }
  return { node, machine: kv, leases };
}

/** @throws RpcError as `runningKv` does. */
export function runningHolds(access: Pick<NodeAccess, "running">): HoldsPort {
  const { holds } = access.running();
  if (holds === undefined) {
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, "this node runs another state machine than kv");
  }
  return holds;
}
