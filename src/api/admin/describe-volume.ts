import { VOLUMES } from "../../gen/methods.ts";
import { memberSecurity } from "../../grpc/member-security.ts";
import { callUnary, openChannel, tokenMetadata } from "../../grpc/unary-client.ts";
import type { MemberBook } from "../../storage/types.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";

const ANSWER_MS_MAX = 1000;

/**
 * What a member reports about its data volume: the volume's unique id, and the cluster that the
 * volume belongs to.
 */
export interface VolumeDescription {
  readonly storeId: string;
  /** Null while the volume belongs to no cluster. */
  readonly cluster: { readonly clusterId: string; readonly book: MemberBook } | null;
}

/**
 * Asks the member at `address` to describe its volume. Rejects with a CallError if the member does
 * not respond.
 */
export async function describeVolume(
  address: string,
  options: {
    /** The `authorization` header. */
    readonly authorization: string;
    readonly security: OutgoingSecurity;
    readonly signal: AbortSignal;
  },
): Promise<VolumeDescription> {
  const security = memberSecurity(options.security);
  const channel = openChannel(address, { isShared: false, security });
  try {
    const answer = await callUnary(channel, {
      method: VOLUMES.Describe,
      request: {},
      deadline: Date.now() + ANSWER_MS_MAX,
      signal: options.signal,
      metadata: tokenMetadata(options.authorization.replace(/^Bearer /, "")),
    });
    const { storeId, clusterId, highestNodeId, configurationIndex } = answer;
    const members = answer.members.map((member) => ({
      nodeId: member.nodeId ?? 0,
      address: member.address ?? "",
      storeId: member.storeId ?? "",
    }));
    const book = { members, highestNodeId, configurationIndex };
    return { storeId, cluster: clusterId === "" ? null : { clusterId, book } };
  } finally {
    channel.close();
  }
}
