import { isClosedFor } from "../model/closure.ts";
import { isCompleteCopy, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import type { AuthState } from "../state-machine/kv/auth/auth-state.ts";
import { storedProgress } from "../state-machine/kv/rows/keyspace-rows.ts";
import { hasIncompleteCopy } from "../state-machine/kv/snapshots/incomplete-copy.ts";
import type { StateStage } from "../state-machine/types.ts";
import { stageWithAuth } from "./restored-users.ts";
import type { SnapshotContent } from "./snapshot.ts";

interface StagedCopies {
  readonly notes: readonly string[];
  readonly auth: AuthState;
  /** The keyspaces that a mirror was filling, unless its note says that the copy was complete. */
  readonly unfinished: readonly string[];
}

/** Writes a snapshot's rows to `stage`, and finds out which keys may be only a part of a copy. */
export async function stageWithCopies(
  snapshot: SnapshotContent,
  stage: StateStage,
): Promise<StagedCopies> {
  const { notes, auth, view } = await stageWithAuth(snapshot, stage);
  // Notes have no history, so a tenant's note says nothing about another revision. A copy of a
  // whole cluster ends with a compaction, so all revisions in its history are complete.
  const isNoteCurrent = (snapshot.fileRevision ?? snapshot.revision) === snapshot.revision;
  const isUnfinished = (keyspace: string): boolean =>
    keyspace === WHOLE_KEYSPACE
      ? hasIncompleteCopy(view)
      : isClosedFor(auth.gateOf(keyspace), "copying") &&
        !(isNoteCurrent && isCompleteCopy(storedProgress(view, keyspace)));
  return { notes, auth, unfinished: [...auth.gates.keys()].filter(isUnfinished) };
}
