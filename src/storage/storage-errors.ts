import { type IdentityAssignment, StorageError, type StoreIdentity } from "./types.ts";

/**
 * The advice in errors about damage that cannot be repaired. If the node is the only voter of its
 * cluster, the process replaces exactly these words, because that volume must not be deleted.
 */
export const REPLACE_ADVICE = "replace this member by a new one on an empty volume";
export const REPLACE_OR_RESTORE_ADVICE: string = `${REPLACE_ADVICE}, or restore the volume`;

export function createClosedError(): StorageError {
  return new StorageError("the store is closed: open it again before use", { code: "CLOSED" });
}

export function createIdentityConflict(
  found: StoreIdentity,
  { clusterId, nodeId }: IdentityAssignment,
): StorageError {
  const owner =
    found.kind === "assigned" ? `node ${found.nodeId} of cluster "${found.clusterId}"` : "nobody";
  return new StorageError(
    `cannot make this volume (store id ${found.storeId}) node ${nodeId} of cluster "${clusterId}": it belongs to ${owner}; use an empty volume`,
    { code: "IDENTITY_CONFLICT", found },
  );
}
