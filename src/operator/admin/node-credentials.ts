import type { raft } from "../../gen/proto.js";

/** How far a node has followed a rotation. */
export interface NodeCredentials {
  /** The ids of the admin tokens that the node accepts. It sends the first one itself. */
  readonly tokenIds: readonly string[];
  /** The number of connections that are still open although their CA is no longer trusted. */
  readonly distrustedConnections: number;
  /** The streams to other members that still use earlier credentials. It is absent if none does. */
  readonly outdatedStreams?: number;
}

export function credentialsFrom({ credentials }: raft.v1.StatusResponse): {
  readonly credentials?: NodeCredentials;
} {
  if (credentials === null || credentials === undefined) {
    return {};
  }
  const { tokenIds, distrustedConnections, outdatedStreams } = credentials;
  return {
    credentials: {
      tokenIds: tokenIds ?? [],
      distrustedConnections: distrustedConnections ?? 0,
      ...(outdatedStreams ? { outdatedStreams } : {}),
    },
  };
}
