import { isClosedFor } from "../model/closure.ts";
import { isCompleteCopy, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { storedAuth } from "../state-machine/kv/auth/auth-rows.ts";
import type { AuthState } from "../state-machine/kv/auth/auth-state.ts";
import { isProgressKey, storedProgress } from "../state-machine/kv/rows/keyspace-rows.ts";
import { TABLE_AUTH } from "../state-machine/kv/rows/layout.ts";
import { hasIncompleteCopy } from "../state-machine/kv/snapshots/incomplete-copy.ts";
import { MemoryStateStage, MemoryStateStore } from "../state-machine/memory-state-store.ts";
import type { StateStage } from "../state-machine/types.ts";
import type { Snapshot } from "./snapshot.ts";

interface StagedCopies {
  readonly notes: readonly string[];
  readonly auth: AuthState;
  /** The keyspaces that a mirror was filling, unless its note says that the copy was complete. */
  readonly unfinished: readonly string[];
}

/** Writes a snapshot's rows to `stage`, and finds out which keys may be only a part of a copy. */
export async function stageWithCopies(
  snapshot: Snapshot,
  stage: StateStage,
): Promise<StagedCopies> {
  const rows = new MemoryStateStage();
  const notes = await snapshot.stageTo({
    write: async (writes) => {
      await rows.write(writes.filter(({ key }) => key[0] === TABLE_AUTH || isProgressKey(key)));
      await stage.write(writes);
    },
  });
  const store = new MemoryStateStore();
  store.install(rows, 1);
  const view = store.view();
  const auth = storedAuth(view);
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
