import { isOpen } from "../model/closure.ts";
import { authWrites } from "../state-machine/kv/auth/auth-rows.ts";
import { AuthState, withoutCredentials } from "../state-machine/kv/auth/auth-state.ts";
import type { AuthMode } from "../state-machine/kv/commands/auth-change.ts";
import { FORMAT_VERSION_USERS } from "../model/format-versions.ts";
import { TABLE_AUTH } from "../state-machine/kv/rows/layout.ts";
import { stageWithAuth } from "./restored-users.ts";
import { writeInGroups } from "./row-stages.ts";
import type { SnapshotContent } from "./snapshot.ts";

/** The names of the users that a backup has, and the key prefixes of its tenants. */
export interface SavedUsers {
  readonly managed: readonly string[];
  /** The users that were created through etcd's API. */
  readonly others: readonly string[];
  readonly tenants: readonly string[];
  /** The tenants that were closed for any reason. */
  readonly closed: readonly string[];
  /** The authentication mode of the backup itself. */
  readonly savedMode: AuthMode;
}

/**
 * Wraps a snapshot so that no managed user can log in to the restored cluster until it is declared
 * again, because its credentials may have been revoked since the backup. The users keep their keys.
 * `mode` replaces the saved authentication mode, and `found` is called with each restore.
 */
export function lockingUsers<S extends SnapshotContent>(
  snapshot: S,
  { mode, found }: { readonly mode: AuthMode | null; readonly found: (users: SavedUsers) => void },
): S {
  const needed = mode === null || mode === "Off" ? 0 : FORMAT_VERSION_USERS;
  return {
    ...snapshot,
    formatVersion: Math.max(snapshot.formatVersion, needed),
    stageTo: async (stage) => {
      const { notes, auth } = await stageWithAuth(snapshot, {
        // The rows of users are written below, so that none of them is written twice.
        write: (writes) => stage.write(writes.filter(({ key }) => key[0] !== TABLE_AUTH)),
      });
      await writeInGroups(stage, authWrites(AuthState.EMPTY, locked(auth, mode)));
      const names = (isManaged: boolean): readonly string[] =>
        [...auth.users].flatMap(([name, { managed }]) =>
          (managed !== undefined) === isManaged ? [name] : [],
        );
      found({
        managed: names(true),
        others: names(false),
        tenants: [...auth.tenants.keys()],
        closed: [...auth.tenants.keys()].filter((one) => !isOpen(auth.gateOf(one))),
        savedMode: auth.settings.mode,
      });
      return notes;
    },
  };
}

/** Tokens need no treatment, because they are signed with the id of the old cluster. */
function locked(auth: AuthState, mode: AuthMode | null): AuthState {
  const { roles, tenants, defaultLimits, gates } = auth;
  const isSame = mode === null || mode === auth.settings.mode;
  const settings = isSame ? auth.settings : { ...auth.settings, mode };
  const users = new Map([...auth.users].map(([name, user]) => [name, withoutCredentials(user)]));
  return new AuthState({ settings, users, roles, tenants, defaultLimits, gates });
}
