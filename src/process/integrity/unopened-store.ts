import { MemoryStorage } from "../../storage/memory/memory-storage.ts";
import { StorageError } from "../../storage/types.ts";
import { corruptionIn, forOnlyVoter } from "./damage-report.ts";
import type { IntegrityNotes } from "./integrity-notes.ts";

/**
 * Returns an empty store with the ids of a member whose database is too damaged to be opened. The
 * process runs no node on it. It only reports the damage, so that the operator can tell this member
 * from one that crashes for another reason, and can replace it safely.
 *
 * @throws `error` if it has another cause, or if there is no other member to replace this one from.
 */
export async function standInForDamaged(
  error: unknown,
  notes: IntegrityNotes,
): Promise<MemoryStorage> {
  const corruption = corruptionIn(error);
  const { member } = notes.current;
  if (corruption === null || member === null) {
    throw error;
  }
  if (member.isOnlyVoter) {
    throw new StorageError(forOnlyVoter(corruption.message), corruption.detail, { cause: error });
  }
  const { storeId, clusterId, nodeId } = member;
  const storage = new MemoryStorage({ storeId });
  await storage.assign({ clusterId, nodeId, initial: null });
  return storage;
}
