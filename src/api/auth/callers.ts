import type { RetiredTokens } from "../../grpc/retired-credentials.ts";
import type { Revocations } from "../../grpc/revoked-connections.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import {
  ANONYMOUS,
  type Caller,
  CLUSTER,
  NEEDS_PASSWORD,
  REVOKED,
  tenantOfCaller,
  UNPROVEN,
} from "../../model/caller.ts";
import { type AuthState, needsPassword } from "../../state-machine/kv/auth/auth-state.ts";
import type { AuthTable } from "../../state-machine/kv/auth/auth-table.ts";
import { PERMISSION_DENIED, ROOT_PASSWORD_ADVICE } from "../../state-machine/kv/auth/auth-texts.ts";
import type { Rights } from "../../state-machine/kv/auth/rights.ts";
import type { ProposalRefusal } from "../../state-machine/types.ts";
import { RefusalLog } from "../../tls/refusal-log.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { type AdminToken, type AdminTokens, bearer, bearerTokenIn } from "../admin-token.ts";
import type { NodeAccess } from "../node-access.ts";
import { rejectionError } from "../status.ts";
import type { AnonymousCalls } from "./auth-status.ts";
import type { ModeSetting } from "./member-auth.ts";
import type { MethodRule } from "./method-rules.ts";
import { isRotatedOut } from "./password-hashes.ts";
import { Tokens } from "./tokens.ts";

/**
 * The headers that may carry a login token, in order of precedence. etcd's Go client and JSON
 * clients send the token alone, without a `Bearer` prefix.
 */
const TOKEN_HEADERS = ["token", "authorization"] as const;

/** What is needed to identify the callers of a running node. */
export interface TokenHolder extends Pick<NodeAccess, "running"> {
  readonly callers: Pick<Callers, "identify">;
  readonly anonymousCalls: Pick<AnonymousCalls, "note">;
}

interface LoginsDependencies extends Pick<NodeAccess, "running"> {
  readonly adminToken: AdminTokens;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Creates the objects that all services of a process share to issue and to check logins. */
export function createLogins(dependencies: LoginsDependencies): {
  readonly tokens: Tokens;
  readonly callers: Callers;
  readonly retiredTokens: RetiredTokens;
} {
  const { adminToken, running } = dependencies;
  const tokens = new Tokens({
    secret: () => adminToken.authorization(),
    otherSecrets: () => adminToken.tokens().others.map(bearer),
    clusterId: () => running().node.position().clusterId,
  });
  const refusals = new RefusalLog({ port: "client", message: "login refused" }, dependencies);
  const retired = (): readonly string[] => adminToken.tokens().retired;
  const isRetired = (value: string | null): boolean =>
    value !== null &&
    retired().some(
      (old) =>
        bearerTokenIn(value) === old || tokens.isSignedWith(loginTokenIn(value), bearer(old)),
    );
  return {
    tokens,
    callers: new Callers({ tokens, clusterToken: adminToken, refusals }),
    retiredTokens: {
      version: retired,
      isUsedBy: (call) => TOKEN_HEADERS.some((name) => isRetired(call.header(name))),
    },
  };
}

function loginTokenIn(header: string): string {
  return header.replace(/^Bearer /, "");
}

/** Tells the client port about revocations. `current` returns null while there are no users. */
export function revocationsOf(current: () => AuthState | null): Revocations {
  return {
    users: current,
    hasToken: (headers) => TOKEN_HEADERS.some((name) => headers.get(name) !== null),
    isRevoked: (identity) => {
      const auth = current();
      if (identity.kind === "invalid") {
        // A certificate that has expired, or whose CA was rotated, logs nobody in.
        return auth?.mode === "Require";
      }
      return auth !== null && auth.mode !== "Off" && byIdentity(identity, auth) === REVOKED;
    },
  };
}

/** A custom state machine has no users to revoke, so only invalid certificates count. */
export function memberRevocations(setting: ModeSetting): Revocations {
  return {
    ...revocationsOf(() => null),
    users: () => setting.mode,
    isRevoked: ({ kind }) => kind === "invalid" && setting.mode === "Require",
  };
}

type Call = Pick<RpcContext, "header" | "identity"> & Partial<Pick<RpcContext, "peer">>;

/** Identifies the caller of each call from its token or client certificate. */
export class Callers {
  readonly #tokens: Pick<Tokens, "read" | "extend">;
  readonly #clusterToken: Pick<AdminToken, "accepts">;
  readonly #refusals: Pick<RefusalLog, "note"> | undefined;

  constructor(dependencies: {
    readonly tokens: Pick<Tokens, "read" | "extend">;
    readonly clusterToken: Pick<AdminToken, "accepts">;
    readonly refusals?: Pick<RefusalLog, "note">;
  }) {
    this.#tokens = dependencies.tokens;
    this.#clusterToken = dependencies.clusterToken;
    this.#refusals = dependencies.refusals;
  }

  /**
   * Returns the caller of a call. As in etcd, a token takes precedence over a client certificate.
   */
  identify(call: Call, auth: AuthState): Caller {
    for (const name of TOKEN_HEADERS) {
      const value = call.header(name);
      if (value !== null) {
        return this.#byToken(value, auth);
      }
    }
    const { identity } = call;
    const caller = byIdentity(identity, auth);
    // A lookup without an address only finds out whom to charge. The call itself follows.
    if (caller === NEEDS_PASSWORD && identity?.kind === "client" && call.peer !== undefined) {
      const reason = `user ${JSON.stringify(identity.name)}: ${ROOT_PASSWORD_ADVICE}`;
      this.#refusals?.note(reason, call.peer);
    }
    return caller;
  }

  #byToken(value: string, auth: AuthState): Caller {
    const token = this.#tokens.read(loginTokenIn(value));
    if (token === null) {
      return this.#clusterToken.accepts(value) ? CLUSTER : UNPROVEN;
    }
    const user = { kind: "user", name: token.name, revision: token.revision } as const;
    // The token's user may have been deleted, or its password changed, since the token was issued.
    if (authorizationOf(user, auth).kind === "refused") {
      return UNPROVEN;
    }
    if (!isRotatedOut(token.passwordId, auth.users.get(token.name))) {
      this.#tokens.extend(token);
    }
    return withTenant(user, auth);
  }
}

function byIdentity(identity: Call["identity"], auth: AuthState): Caller {
  if (identity?.kind === "member") {
    return CLUSTER;
  }
  return identity?.kind === "client" && identity.name !== null
    ? byCertificate({ ...identity, name: identity.name }, auth)
    : ANONYMOUS;
}

/**
 * Identifies a caller by the name in its client certificate. A certificate authority for clients
 * can sign any name. So a certificate alone gives root permissions only if that user was created
 * without a password, or is a managed user (one that the Kubernetes operator maintains) that is
 * declared to accept certificates.
 */
function byCertificate(
  { name, notBeforeSeconds }: { readonly name: string; readonly notBeforeSeconds: number },
  auth: AuthState,
): Caller {
  const user = auth.users.get(name);
  const caller = { kind: "user", name, revision: auth.settings.revision } as const;
  if (user === undefined) {
    return auth.mode === "Allow" ? ANONYMOUS : caller;
  }
  const { managed } = user;
  if (managed !== undefined) {
    return managed.acceptsCertificates && notBeforeSeconds >= managed.notBeforeSeconds
      ? withTenant(caller, auth)
      : REVOKED;
  }
  return needsPassword(user) ? NEEDS_PASSWORD : caller;
}

/** A caller's permissions, or the reason why the caller may do nothing at all. */
type Authorization = Rights | (ProposalRefusal & { readonly kind: "refused" });

/**
 * Returns the caller's permissions, or a refusal tagged with `kind: "refused"`. The tag is added
 * here because the public type `ProposalRefusal` has no `kind`.
 */
function authorizationOf(caller: Caller, auth: AuthState): Authorization {
  const rights = auth.rightsOf(caller);
  return "kind" in rights ? rights : { kind: "refused", ...rights };
}

function withTenant(user: Extract<Caller, { kind: "user" }>, auth: AuthState): Caller {
  const tenant = auth.tenantOf(user.name);
  return tenant === null ? user : { ...user, tenant };
}

/**
 * Returns why the caller may not call a method that has the given access rule (such as "root
 * only"), or null if it may.
 */
export function whyNotCall(rule: MethodRule, caller: Caller, auth: AuthState): RpcError | null {
  if (rule === "open" || rule === "watch") {
    return null;
  }
  const rights = authorizationOf(caller, auth);
  if (rights.kind === "refused") {
    return rejectionError(rights.code, rights.message);
  }
  // A root user can ask to act as a tenant (a user that is confined to its own key prefix). It then
  // expects to reach only that tenant's data, so it may not call methods that are only for root.
  const isAllowed =
    tenantOfCaller(caller) === null
      ? rights.isRoot || rule === "user" || rule === "keys"
      : rule !== "root" && rule !== "unconfined";
  return isAllowed ? null : new RpcError(RPC_CODE.PERMISSION_DENIED, PERMISSION_DENIED.message);
}

/**
 * Returns why an anonymous client may not call a method although the mode Allow admits it, or null
 * if it may. Root's methods return the data of tenants, or can create a user that may read it.
 */
export function whyNotAnonymousCall(
  rule: MethodRule,
  caller: Caller,
  auth: Pick<AuthTable, "isKeptFromTenants">,
): RpcError | null {
  return rule === "root" && caller.kind === "anonymous" && auth.isKeptFromTenants(caller)
    ? new RpcError(
        RPC_CODE.PERMISSION_DENIED,
        `${PERMISSION_DENIED.message}: this cluster holds data of tenants, so a client without a login can only use the other keys. Log in as root for this call`,
      )
    : null;
}
