import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";
import type { KvStateMachine } from "../state-machine/kv/kv-state-machine.ts";
import type { StateMachine } from "../state-machine/types.ts";
import type { GrpcTransport } from "../transport/grpc-transport.ts";
import type { NodeLeases } from "./lease/node-leases.ts";
import type { ServedNode } from "./served-node.ts";

/** The parts of the transport that services use. */
export type TransportPort = Pick<
  GrpcTransport,
  "serveMessages" | "serveSnapshot" | "introductions" | "volumeReports"
>;

/** The parts of NodeLeases that services use. */
export type LeasesPort = Pick<NodeLeases, "times" | "lessor" | "ttlMin" | "leasesMax">;

/** A node that has an identity, with its state machine. */
export interface RunningNode {
  readonly node: ServedNode;
  readonly stateMachine: StateMachine;
  /** The same state machine if it is the default one, else null. */
  readonly kv: KvStateMachine | null;
  /** Null if `kv` is. */
  readonly leases: LeasesPort | null;
}

/** How all services reach the node, which exists from Bootstrap or Join until the process stops. */
export interface NodeAccess {
  /** @throws RpcError UNAVAILABLE while this process has no identity, starts or stops. */
  running(): RunningNode;
  /**
   * Also available while the process stops.
   *
   * @throws RpcError UNAVAILABLE while this process has no identity or starts.
   */
  transport(): TransportPort;
}

/** A running node with the default state machine. */
export interface RunningKvNode {
  readonly node: ServedNode;
  readonly machine: KvStateMachine;
  readonly leases: LeasesPort;
}

/** @throws RpcError as `running` does, and UNIMPLEMENTED with another state machine than kv. */
export function runningKv(access: Pick<NodeAccess, "running">): RunningKvNode {
  const { node, kv, leases } = access.running();
  if (kv === null || leases === null) {
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, "this node runs another state machine than kv");
  }
  return { node, machine: kv, leases };
}
