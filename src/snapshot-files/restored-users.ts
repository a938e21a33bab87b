import type { KeyValueView } from "../model/key-value.ts";
import { isBeingRestored } from "../model/restore-gate.ts";
import { storedAuth } from "../state-machine/kv/auth/auth-rows.ts";
import type { AuthState } from "../state-machine/kv/auth/auth-state.ts";
import { isProgressKey } from "../state-machine/kv/rows/keyspace-rows.ts";
import { TABLE_AUTH } from "../state-machine/kv/rows/layout.ts";
import { MemoryStateStage, MemoryStateStore } from "../state-machine/memory-state-store.ts";
import type { StateStage } from "../state-machine/types.ts";
import { someNames } from "../utils/some-names.ts";
import type { SnapshotContent } from "./snapshot.ts";

/**
 * Writes a snapshot's rows to `stage`, and also returns the users, roles and tenants that the
 * snapshot has. `view` has their rows, and the progress of the copies into its keyspaces.
 */
export async function stageWithAuth(
  snapshot: SnapshotContent,
  stage: StateStage,
): Promise<{
  readonly notes: readonly string[];
  readonly auth: AuthState;
  readonly view: KeyValueView;
}> {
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
  return { notes, auth: storedAuth(view), view };
}

/** Wraps a snapshot so that restoring it also warns about the tenants that may be half restored. */
export function namingClosedTenants<S extends SnapshotContent>(snapshot: S): S {
  if (snapshot.custom !== undefined) {
    return snapshot;
  }
  return {
    ...snapshot,
    stageTo: async (stage) => {
      const { notes, auth } = await stageWithAuth(snapshot, stage);
      const names = [...auth.gates].flatMap(([name, gate]) =>
        isBeingRestored(gate) ? [name] : [],
      );
      return names.length === 0
        ? notes
        : [
            ...notes,
            `at revision ${snapshot.revision}, these tenants may have only a part of a restore, so a restored cluster keeps them closed until you run raftctl tenant restore for them: ${someNames(names, 10)}`,
          ];
    },
  };
}
