import { ADMIN } from "../../gen/methods.ts";
import { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcMethod, unaryMethod } from "../../grpc/rpc.ts";
import { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import {
  AUTH_MODES,
  type AuthChange,
  type AuthMode,
} from "../../state-machine/kv/commands/auth-change.ts";
import type { ManagedChange } from "../../state-machine/kv/commands/managed-change.ts";
import { CLUSTER } from "../../model/caller.ts";
import type { AnonymousCall, AuthStatus } from "./auth-status.ts";
import type { MemberAuth, MemberAuthStatus } from "./member-auth.ts";
import { checkAdvisedCommand } from "../limits/advised-command.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { proposeCommand } from "../propose-command.ts";
import { ResponseHeaders } from "../response-header.ts";
import { rejectionError } from "../status.ts";

const { v1 } = raft;

const MODES: Readonly<Record<AuthMode, raft.v1.AuthMode>> = {
  Off: v1.AuthMode.AUTH_MODE_OFF,
  Allow: v1.AuthMode.AUTH_MODE_ALLOW,
  Require: v1.AuthMode.AUTH_MODE_REQUIRE,
};

/**
 * Creates the `SetAuthMode` method of `raft.v1.Admin`, which sets whether clients must
 * authenticate.
 */
export function setAuthModeMethod({
  access,
  memberAuth,
}: {
  readonly access: NodeAccess;
  readonly memberAuth?: MemberAuth | undefined;
}): RpcMethod {
  const headers = new ResponseHeaders();
  return unaryMethod(ADMIN.SetAuthMode, async (request, { deadlineMs, peer }) => {
    const wanted = toChange(request);
    if (request.forMember) {
      if (memberAuth === undefined) {
        const message =
          "for_member must be false for the key-value store, whose members share one mode";
        throw new RpcError(RPC_CODE.INVALID_ARGUMENT, message);
      }
      await memberAuth.setting.set(wanted.type === "setMode" ? wanted.mode : null);
      return {};
    }
    const { node, machine } = runningKv(access);
    await node.read({ deadlineMs });
    const { state } = machine.auth;
    const change = withoutNeedOfRoot(wanted, state);
    const after = state.after(change);
    if (!(after instanceof AuthState)) {
      throw rejectionError(after.code, after.message);
    }
    if (after !== state) {
      const command = { type: "auth", change } as const;
      await proposeCommand(command, { deadlineMs, caller: CLUSTER, peer }, { node, headers });
    }
    return {};
  });
}

export function toAuthStatus(status: AuthStatus): raft.v1.AuthStatus.$Shape {
  const { mode, isManaged, lastAnonymousCall: last, defaultLimits, unlimitedUsers } = status;
  return {
    mode: MODES[mode],
    managed: isManaged,
    defaultLimits,
    ...(unlimitedUsers === undefined ? {} : { unlimitedUsers }),
    ...(last === null ? {} : { lastAnonymousCall: toAnonymousCall(last) }),
  };
}

export function toMemberAuthStatus(status: MemberAuthStatus): raft.v1.MemberAuthStatus.$Shape {
  const { mode, lastAnonymousCall: last, anonymousHosts } = status;
  return {
    mode: mode === null ? v1.AuthMode.AUTH_MODE_UNSPECIFIED : MODES[mode],
    lastAnonymousCall: last && toAnonymousCall(last),
    anonymousHosts: [...anonymousHosts],
  };
}

function toAnonymousCall({ atMs, method, address }: AnonymousCall): raft.v1.AnonymousCall.$Shape {
  return { atSeconds: Math.floor(atMs / 1000), method, address };
}

/**
 * Returns the change to propose when an admin sets the authentication mode. Setting the mode
 * Require is refused while no root user exists. In that case this returns a `requireUsers` change
 * instead, which also makes clients authenticate but needs no root user. Fewer releases understand
 * `requireUsers`, so it is only the fallback.
 */
function withoutNeedOfRoot(change: AuthChange, state: AuthState): AuthChange | ManagedChange {
  const isRequired = change.type === "setMode" && change.mode === "Require";
  return isRequired && !(state.after(change) instanceof AuthState)
    ? { type: "requireUsers", command: change.command }
    : change;
}

/**
 * Returns the mode in a request's field, or null if the field is not set.
 *
 * @throws RpcError INVALID_ARGUMENT if the field holds an unknown mode.
 */
export function checkAuthMode(field: string, value: raft.v1.AuthMode): AuthMode | null {
  const mode = AUTH_MODES.find((name) => MODES[name] === value) ?? null;
  if (mode === null && value !== v1.AuthMode.AUTH_MODE_UNSPECIFIED) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `${field} must be AUTH_MODE_OFF, AUTH_MODE_ALLOW, AUTH_MODE_REQUIRE or not set, found ${String(value)}`,
    );
  }
  return mode;
}

/** @throws RpcError INVALID_ARGUMENT if the request has an unknown mode or no valid command. */
function toChange(request: raft.v1.SetAuthModeRequest): AuthChange {
  const mode = checkAuthMode("mode", request.mode);
  if (mode === null) {
    return { type: "releaseMode" };
  }
  if (request.command === "") {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      "command is missing: set it to the command line that changes the mode, which is shown to clients that may not change it themselves",
    );
  }
  return { type: "setMode", mode, command: checkAdvisedCommand("command", request.command) };
}
