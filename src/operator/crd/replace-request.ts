import type { RaftCluster } from "./api-types.ts";

/**
 * The annotation with which a user asks to replace one member. Its value is `CLUSTERID/NODEID`,
 * optionally followed by `/accept-data-loss`. A cluster never uses a node id twice, so the
 * annotation has no effect once that member is gone, however often it is applied again.
 */
export const REPLACE_MEMBER = "raft.crabmq.io/replace-member";
const ACCEPTS_DATA_LOSS = "accept-data-loss";

export interface ReplaceRequest {
  readonly nodeID: string;
  /** True if the member's volume may be deleted even if it holds the only copy of some data. */
  readonly acceptsDataLoss: boolean;
}

export function replaceRequestText(clusterID: string, request: ReplaceRequest): string {
  const suffix = request.acceptsDataLoss ? [ACCEPTS_DATA_LOSS] : [];
  return [clusterID, request.nodeID, ...suffix].join("/");
}

/** Returns the request in the annotation, or null if it names no node of the current cluster. */
export function replaceRequestOf({ metadata, status }: RaftCluster): ReplaceRequest | null {
  const text = metadata.annotations?.[REPLACE_MEMBER] ?? "";
  const [clusterID = "", nodeID = "", suffix] = text.split("/");
  const request = { nodeID, acceptsDataLoss: suffix === ACCEPTS_DATA_LOSS };
  return clusterID === status?.clusterID && text === replaceRequestText(clusterID, request)
    ? request
    : null;
}
