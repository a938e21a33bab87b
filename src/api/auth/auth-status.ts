import { type AuthState, ROOT } from "../../state-machine/kv/auth/auth-state.ts";
import { prefixOf } from "../../state-machine/kv/auth/managed-users.ts";
import type { AuthMode } from "../../state-machine/kv/commands/auth-change.ts";
import type { UserLimits } from "../../state-machine/kv/commands/managed-change.ts";
import { type ClosedState, WHOLE_KEYSPACE } from "../../model/keyspaces.ts";

/** A call to the client port from a client that is not a known user. */
export interface AnonymousCall {
  /** The time of the call, in milliseconds since 1970. */
  readonly atMs: number;
  /** The gRPC name of the called method, or the path of the requested HTTP page. */
  readonly method: string;
  /** IP address and port of the client. */
  readonly address: string;
}

/**
 * Remembers the latest anonymous call, so that the cluster's owner can see who would be refused if
 * authentication were required.
 */
export class AnonymousCalls {
  #last: AnonymousCall | null = null;

  /** The latest anonymous call, or null if there was none since the process started. */
  get last(): AnonymousCall | null {
    return this.#last;
  }

  note(method: string, address = ""): void {
    this.#last = { atMs: Date.now(), method, address };
  }
}

/** The authentication settings that a member reports in its status. */
export interface AuthStatus {
  readonly mode: AuthMode;
  /**
   * True if the authentication mode was set through the admin port, so clients cannot change it.
   */
  readonly isManaged: boolean;
  readonly lastAnonymousCall: AnonymousCall | null;
  readonly defaultLimits: UserLimits;
  /**
   * The users other than root users that the default storage limit does not apply to. It is absent
   * if there is no such limit.
   */
  readonly unlimitedUsers?: { readonly count: number; readonly names: string[] };
  /** Why a mirror has closed the whole cluster. It is absent while the cluster is open. */
  readonly closedAs?: ClosedState;
}

/** Builds a member's authentication status. Returns null if no key-value state machine runs. */
export function authStatusOf(
  auth: AuthState | undefined,
  { last }: Pick<AnonymousCalls, "last">,
): AuthStatus | null {
  const state = auth?.gateOf(WHOLE_KEYSPACE).state ?? "open";
  return auth === undefined
    ? null
    : {
        mode: auth.mode,
        isManaged: auth.settings.command !== null,
        lastAnonymousCall: last,
        defaultLimits: auth.defaultLimits,
        ...(auth.defaultLimits.storageBytes === 0
          ? {}
          : { unlimitedUsers: unlimitedUsersOf(auth) }),
        ...(state === "open" ? {} : { closedAs: state }),
      };
}

/** The operator asks for the status often, so it has only this many examples of names. */
const NAMES_MAX = 5;

function unlimitedUsersOf({ users }: AuthState): NonNullable<AuthStatus["unlimitedUsers"]> {
  const names = [...users]
    .filter(([, user]) => prefixOf(user) === null && !user.roles.includes(ROOT))
    .map(([name]) => name);
  return { count: names.length, names: names.toSorted().slice(0, NAMES_MAX) };
}
