import { VOLUMES } from "../../gen/methods.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { isCallError } from "../../grpc/unary-client.ts";
import type { MemberBook } from "../../storage/types.ts";
import { PEER_MODE_TRAILER } from "../../tls/policy.ts";
import type { PeerIdentity } from "../../transport/types.ts";
import { callMember, type MemberAccess } from "../member-channel.ts";
import type { ChangeOutcome, Enrolment, MemberChange } from "./enrol-member.ts";

const ANSWER_MS_MAX = 1000;
const CHANGE_MS_MAX = 6000;

/**
 * What a member reports about its data volume: the volume's unique id, and the cluster that the
 * volume belongs to.
 */
export interface VolumeDescription {
  readonly storeId: string;
  /** Null while the volume belongs to no cluster. */
  readonly cluster: {
    readonly clusterId: string;
    readonly book: MemberBook;
    readonly nodeId: number;
  } | null;
  readonly isRestored: boolean;
  /** The addresses with which the member would found a cluster. It is empty if it does not say. */
  readonly founders: readonly string[];
  /** The cluster id in the member's options, or null if they have none. */
  readonly wantedClusterId: string | null;
}

/**
 * Asks the member at `address` to describe its volume. Rejects with a CallError if the member does
 * not respond.
 */
export async function describeVolume(
  address: string,
  options: MemberAccess,
): Promise<VolumeDescription> {
  const request = { knowsRestored: true };
  const call = { method: VOLUMES.Describe, request, timeoutMs: ANSWER_MS_MAX };
  const answer = await callMember(address, call, options);
  const { storeId, clusterId, nodeId, highestNodeId, configurationIndex } = answer;
  const members = answer.members.map((member) => ({
    nodeId: member.nodeId ?? 0,
    address: member.address ?? "",
    storeId: member.storeId ?? "",
  }));
  const book = { members, highestNodeId, configurationIndex };
  return {
    storeId,
    cluster: clusterId === "" ? null : { clusterId, book, nodeId },
    isRestored: answer.isRestored,
    founders: answer.founders,
    wantedClusterId: answer.wantedClusterId || null,
  };
}

/**
 * Asks the member at `address` for its `PeerMode`, without sending the admin token. Rejects if
 * the member does not respond or does not name its mode.
 */
export async function askPeerMode(address: string, options: MemberAccess): Promise<string> {
  try {
    await describeVolume(address, { ...options, authorization: "Bearer none" });
  } catch (error) {
    if (!isCallError(error) || error.code !== RPC_CODE.UNAUTHENTICATED) {
      throw error;
    }
    const [mode] = error.metadata.get(PEER_MODE_TRAILER);
    if (mode === undefined) {
      throw new Error(`${address} names no TLS mode: upgrade it first`, { cause: error });
    }
    return mode.toString();
  }
  throw new Error(`${address} is no member, because it answers without the admin token`);
}

/** Asks the node at `address` who it is. Rejects if it does not respond or has no cluster. */
export async function identifyPeer(address: string, options: MemberAccess): Promise<PeerIdentity> {
  const { storeId, cluster } = await describeVolume(address, options);
  if (cluster === null) {
    throw new Error("it belongs to no cluster yet");
  }
  return { storeId, clusterId: cluster.clusterId, nodeId: cluster.nodeId };
}

/**
 * Asks the member at `address` to add the caller as a learner, and returns the caller's node id.
 * Rejects with a CallError if the member does not respond or does not lead.
 */
export async function askToEnrol(
  address: string,
  request: Enrolment,
  options: MemberAccess,
): Promise<number> {
  const call = { method: VOLUMES.Enrol, request, timeoutMs: CHANGE_MS_MAX };
  return (await callMember(address, call, options)).nodeId;
}

/**
 * Asks the member at `address` to promote or remove a member. Rejects with a CallError if it does
 * not respond or does not lead, or if the change has to be repeated.
 */
export async function askToChange(
  address: string,
  { kind, ...request }: MemberChange,
  options: MemberAccess,
): Promise<ChangeOutcome> {
  const method = kind === "promote" ? VOLUMES.Promote : VOLUMES.Remove;
  return await callMember(address, { method, request, timeoutMs: CHANGE_MS_MAX }, options);
}
