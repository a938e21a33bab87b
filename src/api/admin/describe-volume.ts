import { VOLUMES } from "../../gen/methods.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { callUnary, isCallError, tokenMetadata } from "../../grpc/unary-client.ts";
import type { MemberBook } from "../../storage/types.ts";
import { PEER_MODE_TRAILER } from "../../tls/policy.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import type { PeerIdentity } from "../../transport/types.ts";
import { openMemberChannel } from "../member-channel.ts";

const ANSWER_MS_MAX = 1000;
const ENROL_MS_MAX = 6000;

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
}

export interface VolumeCall {
  /** The `authorization` header. */
  readonly authorization: string;
  readonly security: OutgoingSecurity;
  readonly signal: AbortSignal;
}

/**
 * Asks the member at `address` to describe its volume. Rejects with a CallError if the member does
 * not respond.
 */
export async function describeVolume(
  address: string,
  options: VolumeCall,
): Promise<VolumeDescription> {
  const answer = await withChannel(address, options, (channel, call) =>
    callUnary(channel, {
      ...call,
      method: VOLUMES.Describe,
      request: {},
      deadline: Date.now() + ANSWER_MS_MAX,
    }),
  );
  const { storeId, clusterId, nodeId, highestNodeId, configurationIndex } = answer;
  const members = answer.members.map((member) => ({
    nodeId: member.nodeId ?? 0,
    address: member.address ?? "",
    storeId: member.storeId ?? "",
  }));
  const book = { members, highestNodeId, configurationIndex };
  return { storeId, cluster: clusterId === "" ? null : { clusterId, book, nodeId } };
}

/**
 * Asks the member at `address` for its `PeerMode`, without sending the admin token. Rejects if
 * the member does not respond or does not name its mode.
 */
export async function askPeerMode(address: string, options: VolumeCall): Promise<string> {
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
export async function identifyPeer(address: string, options: VolumeCall): Promise<PeerIdentity> {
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
  request: { readonly address: string; readonly storeId: string },
  options: VolumeCall,
): Promise<number> {
  const { nodeId } = await withChannel(address, options, (channel, call) =>
    callUnary(channel, {
      ...call,
      method: VOLUMES.Enrol,
      request,
      deadline: Date.now() + ENROL_MS_MAX,
    }),
  );
  return nodeId;
}

async function withChannel<Answer>(
  address: string,
  { authorization, security, signal }: VolumeCall,
  ask: (
    channel: ReturnType<typeof openMemberChannel>,
    call: { readonly signal: AbortSignal; readonly metadata: ReturnType<typeof tokenMetadata> },
  ) => Promise<Answer>,
): Promise<Answer> {
  const channel = openMemberChannel(address, security);
  try {
    const metadata = tokenMetadata(authorization.replace(/^Bearer /, ""));
    return await ask(channel, { signal, metadata });
  } finally {
    channel.close();
  }
}
