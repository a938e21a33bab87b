import type { KeyValueView } from "../../../model/key-value.ts";
import { isCompleteCopy, WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { storedGate } from "../auth/auth-rows.ts";
import { storedProgress } from "../rows/keyspace-rows.ts";

/**
 * Returns true if the whole cluster is receiving a copy, and has a state that its source never had.
 * A restore opens the cluster, so a backup of that state would pass for a complete one.
 */
export function hasIncompleteCopy(view: KeyValueView): boolean {
  if (storedGate(view, WHOLE_KEYSPACE).state !== "target") {
    return false;
  }
  const progress = storedProgress(view, WHOLE_KEYSPACE);
  return progress.unfinishedChanges > 0 || !isCompleteCopy(progress);
}
