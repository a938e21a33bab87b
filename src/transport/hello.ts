import type { NodeId } from "../raft/index.ts";
import { OTHER_CLUSTER } from "./other-cluster.ts";
import { TransportError } from "./transport-error.ts";
import type { ClientRules, Introduction, PeerAddress } from "./types.ts";

/** A range of format versions, which cover log entries, snapshots, streams and records on disk. */
export interface VersionRange {
  /** The lowest data format version that a peer must support, at least the one in use. */
  readonly min: number;
  /** The newest data format version that the member supports. */
  readonly max: number;
}

/**
 * The first message of every stream between peers. It has the caller's identity, and the identity
 * that the caller expects the receiver to have.
 */
export interface Hello {
  readonly clusterId: string;
  /** The caller's identity. Its `address` is empty if the caller does not know its own. */
  readonly from: PeerAddress;
  readonly toNodeId: NodeId;
  readonly toStoreId: string;
  readonly versions: VersionRange;
  readonly epoch: number;
  /** It changes whenever the caller restarts, and is missing if the caller does not say. */
  readonly runId?: number;
  /** How clients reach the caller. It is missing if the caller serves no clients. */
  readonly introduction?: Introduction;
  /** It is missing if the caller requires nothing of its clients, or does not say. */
  readonly clientRules?: ClientRules;
  /** The newest version of the user's state machine code that the calling peer knows. */
  readonly rulesVersion?: number;
}

/**
 * This node's identity and what it knows of others, to check a peer's handshake message (`Hello`)
 * against.
 */
export interface HelloPolicy {
  readonly clusterId: string;
  readonly nodeId: NodeId;
  readonly storeId: string;
  readonly versions: VersionRange;
  /**
   * Returns a peer's address and volume id, or undefined for a node that is not in the
   * configuration.
   */
  peer(nodeId: NodeId): PeerAddress | undefined;
  isRemoved(nodeId: NodeId): boolean;
}

/**
 * Checks the identities and data format versions in a peer's handshake message.
 *
 * @throws TransportError with the sentence that the caller is refused with.
 */
export function checkHello(hello: Hello, policy: HelloPolicy): void {
  checkMeant(hello, policy);
  checkCaller(hello, policy);
  const { min, max } = hello.versions;
  const caller = `node ${hello.from.nodeId}`;
  if (max < policy.versions.min) {
    throw new TransportError(
      `node ${policy.nodeId} needs peers that support format version ${policy.versions.min}, but ${caller} knows up to ${max}: upgrade ${caller} as docs/operating/upgrading.md describes`,
      { code: "NEWER_FORMAT", min, max },
    );
  }
  if (min > policy.versions.max) {
    throw new TransportError(
      `${caller} speaks format version ${min} and newer and this node, ${policy.nodeId}, knows up to ${policy.versions.max}: run the version of ${caller} here, or a newer one`,
      { code: "NEWER_FORMAT", min, max },
    );
  }
}

/**
 * Checks that the caller meant to reach this cluster, node and volume. Addresses are reused, so the
 * caller may expect another node at this one.
 */
function checkMeant(hello: Hello, policy: HelloPolicy): void {
  const caller = `node ${hello.from.nodeId}`;
  if (hello.clusterId !== policy.clusterId) {
    throw new TransportError(
      `${caller} of cluster ${JSON.stringify(hello.clusterId)} called a node of cluster ${JSON.stringify(policy.clusterId)}: ${OTHER_CLUSTER}`,
      { code: "WRONG_IDENTITY", field: "clusterId" },
    );
  }
  if (hello.toNodeId !== policy.nodeId) {
    throw new TransportError(
      `${caller} called node ${hello.toNodeId}, this is node ${policy.nodeId}: the address now belongs to another member`,
      { code: "WRONG_IDENTITY", field: "nodeId" },
    );
  }
  if (hello.toStoreId !== policy.storeId) {
    throw new TransportError(
      `${caller} called node ${hello.toNodeId} on volume ${hello.toStoreId}, it is on volume ${policy.storeId}: a member on another volume is another member`,
      { code: "WRONG_IDENTITY", field: "storeId" },
    );
  }
}

function checkCaller({ from }: Hello, policy: HelloPolicy): void {
  if (from.nodeId === policy.nodeId || from.nodeId === 0) {
    throw new TransportError(
      `a caller said that it is node ${from.nodeId}, which this node ${from.nodeId === 0 ? "cannot name" : "is itself"}`,
      { code: "WRONG_IDENTITY", field: "nodeId" },
    );
  }
  if (policy.isRemoved(from.nodeId)) {
    throw new TransportError(
      `node ${from.nodeId} was removed from cluster ${policy.clusterId}: delete its volume, its id is never used again`,
      { code: "REMOVED", nodeId: from.nodeId },
    );
  }
  const known = policy.peer(from.nodeId);
  if (known !== undefined && known.storeId !== from.storeId) {
    throw new TransportError(
      `node ${from.nodeId} called from volume ${from.storeId}, the cluster knows it on volume ${known.storeId}: a member on another volume is another member`,
      { code: "WRONG_IDENTITY", field: "storeId" },
    );
  }
}
