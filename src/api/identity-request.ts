import type { AuthMode } from "../state-machine/kv/commands/auth-change.ts";
import type { StoreIdentity } from "../storage/types.ts";
import { parseHostPort } from "../utils/host-port.ts";
import { checkInteger } from "../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";

const CLUSTER_ID_LENGTH_MAX = 128;
const CLUSTER_ID = /^[A-Za-z0-9][A-Za-z0-9._:/-]*$/;
/**
 * The most ids of abandoned clusters that a request may list. A cluster id is abandoned when a
 * person starts a disaster recovery, which gives the cluster a new id, so real lists are short.
 */
const ABANDONED_MAX = 1000;
const PEER_ADDRESS_LENGTH_MAX = 300;
/**
 * The longest allowed store id (the unique id of a member's data volume). Ours are UUIDs. Other
 * tools may use longer ids, but the list of all members' addresses and store ids must still fit
 * into one message.
 */
const STORE_ID_LENGTH_MAX = 128;

/**
 * A validated Bootstrap or Join request, which assigns a cluster id and a node id to the data
 * volume with the id `storeId`.
 */
export interface IdentityRequest {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly storeId: string;
}

export interface FoundingRequest extends IdentityRequest {
  readonly peerAddress: string;
  /** The least strict authentication mode to begin with. Null leaves the choice to the node. */
  readonly authMode: AuthMode | null;
}

/**
 * A validated request to recover from a loss of quorum by starting a new cluster from this member.
 */
export interface RecoveryRequest {
  readonly clusterId: string;
  readonly abandonedClusterId: string;
  readonly storeId: string;
  /** If this is given, the revision is raised far above this one and the member's own. */
  readonly raise?: { readonly highestKnown: number };
}

function invalid(message: string): RpcError {
  return new RpcError(RPC_CODE.INVALID_ARGUMENT, message);
}

/** @throws RpcError INVALID_ARGUMENT naming the field. */
export function checkIdentityRequest(request: IdentityRequest): IdentityRequest {
  const { clusterId, nodeId, storeId } = request;
  return {
    clusterId: checkClusterId(clusterId, "cluster_id"),
    nodeId: checkNodeId(nodeId, "node_id"),
    storeId: checkStoreId(storeId),
  };
}

/** @throws RpcError INVALID_ARGUMENT naming the field. */
export function checkRecoveryRequest(
  request: Omit<RecoveryRequest, "raise"> & {
    readonly raise?: { readonly highestKnown?: number | null } | null;
  },
): RecoveryRequest {
  const clusterId = checkClusterId(request.clusterId, "cluster_id");
  const abandonedClusterId = checkClusterId(request.abandonedClusterId, "abandoned_cluster_id");
  if (clusterId === abandonedClusterId) {
    throw invalid("cluster_id must be new, found that of the abandoned cluster");
  }
  const checked = { clusterId, abandonedClusterId, storeId: checkStoreId(request.storeId) };
  if (request.raise === null || request.raise === undefined) {
    return checked;
  }
  const highestKnown = request.raise.highestKnown ?? 0;
  if (!Number.isSafeInteger(highestKnown)) {
    throw invalid(`raise.highest_known must be below 2^53, found ${highestKnown}`);
  }
  return { ...checked, raise: { highestKnown } };
}

/**
 * Validates and returns a request's list of abandoned cluster ids (ids that a disaster recovery has
 * replaced), or null if the request has no such list.
 *
 * @throws RpcError INVALID_ARGUMENT naming the field.
 */
export function checkAbandoned(
  request: { readonly clusterIds?: readonly string[] | null } | null | undefined,
): readonly string[] | null {
  if (request === null || request === undefined) {
    return null;
  }
  const clusterIds = request.clusterIds ?? [];
  if (clusterIds.length > ABANDONED_MAX) {
    throw invalid(
      `abandoned_clusters.cluster_ids must be at most ${ABANDONED_MAX}, found ${clusterIds.length}`,
    );
  }
  return clusterIds.map((id) => checkClusterId(id, "abandoned_clusters.cluster_ids"));
}

export function checkClusterId(clusterId: string, field: string): string {
  if (clusterId.length > CLUSTER_ID_LENGTH_MAX || !CLUSTER_ID.test(clusterId)) {
    throw invalid(
      `${field} must be 1 to ${CLUSTER_ID_LENGTH_MAX} of the characters A-Z a-z 0-9 . _ : / - and begin with a letter or digit, found ${JSON.stringify(clusterId.slice(0, 200))}`,
    );
  }
  return clusterId;
}

/** @throws RpcError INVALID_ARGUMENT naming the field. */
export function checkNodeId(value: number, field: string): number {
  if (checkInteger(value, field) === 0) {
    throw invalid(`${field} must be at least 1, found 0`);
  }
  return value;
}

/**
 * Checks the member that AddLearnerNode adds.
 *
 * @throws RpcError INVALID_ARGUMENT naming the field.
 */
export function checkMemberRequest(request: {
  readonly nodeId: number;
  readonly storeId: string;
  readonly peerAddress: string;
}): { readonly nodeId: number; readonly storeId: string; readonly address: string } {
  return {
    nodeId: checkNodeId(request.nodeId, "node_id"),
    storeId: checkStoreId(request.storeId),
    address: checkPeerAddress(request.peerAddress),
  };
}

function checkStoreId(storeId: string): string {
  if (storeId === "") {
    throw invalid("store_id is missing: use the store_id that the node reports in its Status");
  }
  if (storeId.length > STORE_ID_LENGTH_MAX) {
    throw invalid(
      `store_id must be at most ${STORE_ID_LENGTH_MAX} characters, found ${storeId.length}`,
    );
  }
  return storeId;
}

/** @throws RpcError INVALID_ARGUMENT naming the field. */
export function checkPeerAddress(address: string): string {
  const parsed = address.length > PEER_ADDRESS_LENGTH_MAX ? null : parseHostPort(address);
  if (parsed === null || parsed.port === 0) {
    throw invalid(
      `peer_address must be host:port of at most ${PEER_ADDRESS_LENGTH_MAX} characters, found ${JSON.stringify(address.slice(0, 400))}`,
    );
  }
  return address;
}

/**
 * @throws RpcError FAILED_PRECONDITION if `meant`, the volume id in a request, is not the id of
 * this member's data volume.
 */
export function checkVolume({ storeId }: StoreIdentity, meant: string): void {
  if (storeId !== meant) {
    throw new RpcError(
      RPC_CODE.FAILED_PRECONDITION,
      `store_id is ${JSON.stringify(meant.slice(0, 200))}, but this volume is ${storeId}: the request is for another volume, or this one was replaced`,
    );
  }
}

/**
 * Returns true if this member's data volume has no identity (cluster id and node id) yet, and false
 * if it already has the requested one.
 *
 * @throws RpcError FAILED_PRECONDITION if the request is for another volume, ALREADY_EXISTS if this
 * volume has another identity.
 */
export function needsIdentity(identity: StoreIdentity, request: IdentityRequest): boolean {
  checkVolume(identity, request.storeId);
  if (identity.kind === "unassigned") {
    return true;
  }
  if (identity.clusterId !== request.clusterId || identity.nodeId !== request.nodeId) {
    throw new RpcError(
      RPC_CODE.ALREADY_EXISTS,
      `this volume belongs to node ${identity.nodeId} of cluster ${identity.clusterId} and keeps that identity; the request was for node ${request.nodeId} of cluster ${request.clusterId}`,
    );
  }
  return false;
}
