import { raft } from "../../gen/proto.js";
import { AUTH_MODES, type AuthMode } from "../crd/api-types.ts";
import type { UserLimits } from "../crd/user-limits.ts";

const { AuthMode: Message } = raft.v1;

const MODES = {
  Off: Message.AUTH_MODE_OFF,
  Allow: Message.AUTH_MODE_ALLOW,
  Require: Message.AUTH_MODE_REQUIRE,
} as const satisfies Readonly<Record<AuthMode, number>>;

/** The authentication state that a node reports. */
export interface NodeAuth {
  /** The authentication mode that the node currently enforces. */
  readonly mode: AuthMode;
  /** True if the operator manages the authentication mode, so that clients cannot change it. */
  readonly isManaged: boolean;
  readonly lastAnonymousCall: AnonymousCall | null;
  /** The limits for users that have none of their own. */
  readonly defaultLimits: UserLimits;
  /**
   * The number of users that the default storage limit does not apply to, and a few of their names.
   * It is absent without such a limit.
   */
  readonly unlimitedUsers?: { readonly count: number; readonly names: readonly string[] };
}

/** The authentication state of a node with a custom state machine, which has its own mode. */
export interface NodeMemberAuth {
  /** It is null if the node was never given a mode, in which case it serves every client. */
  readonly mode: AuthMode | null;
  readonly lastAnonymousCall: AnonymousCall | null;
  /** The IP addresses that have called without valid credentials within the last hour. */
  readonly anonymousHosts: readonly string[];
}

/** A call from an unauthenticated client, which the node has received since its process started. */
export interface AnonymousCall {
  readonly atMs: number;
  readonly method: string;
  readonly address: string;
}

/**
 * Encodes an authentication mode for the SetAuthMode call. Null means that the operator does not
 * manage the mode, so that clients may change it themselves.
 */
export function encodeAuthMode(mode: AuthMode | null): raft.v1.AuthMode {
  return mode === null ? Message.AUTH_MODE_UNSPECIFIED : MODES[mode];
}

/**
 * Decodes the authentication state in a node's status, or returns null if the node does not support
 * users. `unknown` creates the error for a mode that this release does not know.
 */
export function decodeAuth(
  { auth }: Pick<raft.v1.StatusResponse, "auth">,
  unknown: (mode: number) => Error,
): NodeAuth | null {
  if (auth === null || auth === undefined) {
    return null;
  }
  const { mode: number = 0, managed, lastAnonymousCall: last, defaultLimits: limits } = auth;
  const unlimited = auth.unlimitedUsers ?? null;
  const mode = AUTH_MODES.find((name) => MODES[name] === number);
  if (mode === undefined) {
    throw unknown(number ?? 0);
  }
  return {
    mode,
    isManaged: managed ?? false,
    defaultLimits: {
      storageBytes: limits?.storageBytes ?? 0,
      watches: limits?.watches ?? 0,
      callsPerSecond: limits?.callsPerSecond ?? 0,
    },
    ...(unlimited === null
      ? {}
      : { unlimitedUsers: { count: unlimited.count ?? 0, names: unlimited.names ?? [] } }),
    lastAnonymousCall: last ? decodeCall(last) : null,
  };
}

/** Decodes the field that only a node with a custom state machine has. */
export function memberAuthFrom(
  { memberAuth }: Pick<raft.v1.StatusResponse, "memberAuth">,
  unknown: (mode: number) => Error,
): { readonly memberAuth?: NodeMemberAuth } {
  if (memberAuth === null || memberAuth === undefined) {
    return {};
  }
  const number = memberAuth.mode ?? Message.AUTH_MODE_UNSPECIFIED;
  const mode = AUTH_MODES.find((name) => MODES[name] === number);
  if (mode === undefined && number !== Message.AUTH_MODE_UNSPECIFIED) {
    throw unknown(number);
  }
  const last = memberAuth.lastAnonymousCall;
  return {
    memberAuth: {
      mode: mode ?? null,
      lastAnonymousCall: last ? decodeCall(last) : null,
      anonymousHosts: memberAuth.anonymousHosts ?? [],
    },
  };
}

function decodeCall(call: raft.v1.AnonymousCall.$Properties): AnonymousCall {
  const { atSeconds, method, address } = call;
  return { atMs: (atSeconds ?? 0) * 1000, method: method ?? "", address: address ?? "" };
}
