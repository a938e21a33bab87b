import { type IdentityAssignment, StorageError, type StoreIdentity } from "./types.ts";

/**
 * The advice that ends error messages about damage that cannot be repaired. The only voter of a
 * cluster must not delete its volume, so on such a node the damage report searches for exactly this
 * text and substitutes other advice.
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
