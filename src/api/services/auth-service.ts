import { AUTH } from "../../gen/methods.ts";
import { authpb, type etcdserverpb } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { fromByteString, toByteString } from "../../state-machine/bytes.ts";
import { type AuthChange, PERMISSION_TYPES } from "../../state-machine/kv/commands/auth-change.ts";
import { AuthState, ROOT } from "../../state-machine/kv/auth/auth-state.ts";
import {
  AUTH_FAILED,
  AUTH_NOT_ENABLED,
  PERMISSION_NOT_GIVEN,
  ROLE_NOT_FOUND,
  USER_NOT_FOUND,
} from "../../state-machine/kv/auth/auth-texts.ts";
import type { ProposalRefusal } from "../../state-machine/types.ts";
import { type Callers, whyNotCall } from "../auth/callers.ts";
import { checkTenantShield, checkCaller, checkRoot } from "../auth/key-rights.ts";
import type { MethodRule } from "../auth/method-rules.ts";
import { decodeHashedPassword, passwordIdOf, validHashes } from "../auth/password-hashes.ts";
import { Passwords } from "../auth/passwords.ts";
import type { Tokens } from "../auth/tokens.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { proposeCommand } from "../propose-command.ts";
import { ResponseHeaders } from "../response-header.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { rejectionError, toEtcdStatus } from "../status.ts";
import type { UserMeters } from "../tenants/user-meters.ts";

/**
 * The permission that is reported for the role root: reading and writing all keys, regardless of
 * what was granted to the role.
 */
const ROOT_PERMISSION: authpb.Permission.$Properties = {
  permType: authpb.Permission.Type.READWRITE,
  rangeEnd: Uint8Array.of(0),
};

export interface AuthServiceDependencies {
  readonly access: NodeAccess;
  readonly tokens: Pick<Tokens, "issue">;
  readonly callers: Pick<Callers, "identify">;
  readonly passwords: Pick<Passwords, "hash" | "isRight">;
  readonly meters: Pick<UserMeters, "partyOf">;
}

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: (environment) =>
    createAuthService({ ...environment, passwords: new Passwords(environment.fairness) }),
};

type Header = etcdserverpb.ResponseHeader.$Shape;

/** The service `etcdserverpb.Auth`. */
export function createAuthService(dependencies: AuthServiceDependencies): RpcService {
  const service = new AuthService(dependencies);
  return {
    name: AUTH.name,
    toStatus: toEtcdStatus,
    methods: [
      unaryMethod(AUTH.AuthStatus, async (_request, context) => await service.status(context)),
      unaryMethod(
        AUTH.Authenticate,
        async (request, context) => await service.authenticate(request, context),
      ),
      unaryMethod(
        AUTH.AuthEnable,
        async (_request, context) => await service.change({ type: "enable" }, context),
      ),
      unaryMethod(
        AUTH.AuthDisable,
        async (_request, context) => await service.change({ type: "disable" }, context),
      ),
      unaryMethod(
        AUTH.UserAdd,
        async (request, context) => await service.addUser(request, context),
      ),
      unaryMethod(AUTH.UserGet, async ({ name }, context) => await service.user(name, context)),
      unaryMethod(AUTH.UserList, async (_request, context) => {
        const { header, auth } = await service.readAs("root", context);
        return { header, users: [...auth.users.keys()].toSorted() };
      }),
      unaryMethod(
        AUTH.UserDelete,
        async ({ name }, context) => await service.change({ type: "userDelete", name }, context),
      ),
      unaryMethod(
        AUTH.UserChangePassword,
        async (request, context) => await service.changePassword(request, context),
      ),
      unaryMethod(
        AUTH.UserGrantRole,
        async ({ user: name, role }, context) =>
          await service.change({ type: "userGrantRole", name, role }, context),
      ),
      unaryMethod(
        AUTH.UserRevokeRole,
        async ({ name, role }, context) =>
          await service.change({ type: "userRevokeRole", name, role }, context),
      ),
      unaryMethod(
        AUTH.RoleAdd,
        async ({ name }, context) => await service.change({ type: "roleAdd", name }, context),
      ),
      unaryMethod(AUTH.RoleGet, async ({ role }, context) => await service.role(role, context)),
      unaryMethod(AUTH.RoleList, async (_request, context) => {
        const { header, auth } = await service.readAs("root", context);
        return { header, roles: [...auth.roles.keys()].toSorted() };
      }),
      unaryMethod(
        AUTH.RoleDelete,
        async ({ role: name }, context) =>
          await service.change({ type: "roleDelete", name }, context),
      ),
      unaryMethod(
        AUTH.RoleGrantPermission,
        async (request, context) => await service.change(toGrant(request), context),
      ),
      unaryMethod(AUTH.RoleRevokePermission, async ({ role: name, key, rangeEnd }, context) => {
        const keys = { key: toByteString(key), rangeEnd: toByteString(rangeEnd) };
        return await service.change({ type: "roleRevokePermission", name, ...keys }, context);
      }),
    ],
  };
}

class AuthService {
  readonly #dependencies: AuthServiceDependencies;
  readonly #headers = new ResponseHeaders();

  constructor(dependencies: AuthServiceDependencies) {
    this.#dependencies = dependencies;
  }

  async status(context: RpcContext): Promise<etcdserverpb.AuthStatusResponse.$Shape> {
    const { header, auth } = await this.read(context);
    // If there are tenants, only root sees the auth revision (the counter of changes to users and
    // roles), because it would reveal when other tenants are added or removed.
    const isHidden =
      auth.tenants.size > 0 &&
      whyNotCall("root", this.#dependencies.callers.identify(context, auth), auth) !== null;
    const authRevision = isHidden ? 0 : auth.settings.revision;
    return { header, enabled: auth.mode !== "Off", authRevision };
  }

  /**
   * Checks a password and issues a login token, without writing to the log. The token becomes
   * invalid when the password changes, even if that happens during this check.
   */
  async authenticate(
    { name, password }: etcdserverpb.AuthenticateRequest,
    context: RpcContext,
  ): Promise<etcdserverpb.AuthenticateResponse.$Shape> {
    const { tokens, passwords, meters } = this.#dependencies;
    context.trace?.enter("consensus");
    const { header, auth } = await this.read(context);
    context.trace?.enter("other");
    if (auth.mode === "Off") {
      throw refusal(AUTH_NOT_ENABLED);
    }
    const user = auth.users.get(name);
    const { managed, since = 0 } = user ?? {};
    let passwordId: string | null = null;
    for (const hash of validHashes(user)) {
      if ((await passwords.isRight({ name, password, hash }, context)) && hash !== null) {
        passwordId = passwordIdOf(hash);
        break;
      }
    }
    if (passwordId === null) {
      throw refusal(AUTH_FAILED);
    }
    // A login token normally holds the current auth revision (the counter of changes to users and
    // roles). Clients can decode their tokens, so that would reveal changes to other users. A user
    // that the Kubernetes operator manages therefore gets the oldest revision at which its token is
    // valid instead.
    const { settings } = auth;
    const revision = managed === undefined ? settings.revision : Math.max(since, settings.since);
    // The connection now belongs to the user, even if the client makes no other call for a while.
    context.party = meters.partyOf({ kind: "user", name, revision }) ?? context.party;
    context.chargeParty?.();
    return { header, token: tokens.issue({ name, revision, passwordId }) };
  }

  async addUser(
    { name, password, hashedPassword, options }: etcdserverpb.AuthUserAddRequest,
    context: RpcContext,
  ): Promise<{ readonly header: Header }> {
    const change = { type: "userAdd", name, hash: null } as const;
    if (options?.noPassword === true) {
      return await this.change(change, context);
    }
    // etcd ignores the hash here, which lets anybody log in as the user with an empty password.
    if (password === "" && hashedPassword !== "") {
      return await this.change({ ...change, hash: decodeHashedPassword(hashedPassword) }, context);
    }
    // Check that the user can be added before hashing its password, because hashing is expensive.
    await this.#checkChange(change, context);
    const hash = await this.#dependencies.passwords.hash(password, context);
    return await this.change({ ...change, hash }, context);
  }

  async changePassword(
    { name, password, hashedPassword }: etcdserverpb.AuthUserChangePasswordRequest,
    context: RpcContext,
  ): Promise<{ readonly header: Header }> {
    const change = { type: "userChangePassword", name, hash: "" } as const;
    if (hashedPassword !== "") {
      return await this.change({ ...change, hash: decodeHashedPassword(hashedPassword) }, context);
    }
    await this.#checkChange(change, context);
    // As in etcd, changing the password to an empty one means that nobody can log in with it.
    const hash = password === "" ? "" : await this.#dependencies.passwords.hash(password, context);
    return await this.change({ ...change, hash }, context);
  }

  async user(name: string, context: RpcContext): Promise<etcdserverpb.AuthUserGetResponse.$Shape> {
    const { header, auth } = await this.readAs("user", context);
    if (!isUser(name, context)) {
      checkRoot(context, runningKv(this.#dependencies.access).machine);
    }
    const user = auth.users.get(name);
    if (user === undefined) {
      throw refusal(USER_NOT_FOUND);
    }
    return { header, roles: [...user.roles] };
  }

  async role(name: string, context: RpcContext): Promise<etcdserverpb.AuthRoleGetResponse.$Shape> {
    const { header, auth } = await this.readAs("user", context);
    const { caller } = context;
    const own = caller?.kind === "user" ? auth.users.get(caller.name)?.roles : undefined;
    if (own?.includes(name) !== true) {
      checkRoot(context, runningKv(this.#dependencies.access).machine);
    }
    const role = auth.roles.get(name);
    if (role === undefined) {
      throw refusal(ROLE_NOT_FOUND);
    }
    const permissions = role.permissions.map(({ type, key, rangeEnd }) => ({
      permType: PERMISSION_TYPES.indexOf(type),
      key: fromByteString(key),
      rangeEnd: fromByteString(rangeEnd),
    }));
    return { header, perm: name === ROOT ? [ROOT_PERMISSION] : permissions };
  }

  /** Returns the users and roles after a linearizable read, with a response header. */
  async read({ deadlineMs }: RpcContext): Promise<{
    readonly header: Header;
    readonly auth: AuthState;
  }> {
    const { node, machine } = runningKv(this.#dependencies.access);
    await node.read({ deadlineMs });
    const header = this.#headers.create(node, { revision: machine.revision(), term: null });
    return { header, auth: machine.auth.state };
  }

  /** Like `read`, but throws unless those users and roles still admit the caller under `rule`. */
  async readAs(rule: MethodRule, context: RpcContext): ReturnType<AuthService["read"]> {
    const found = await this.read(context);
    checkCaller(rule, context, runningKv(this.#dependencies.access).machine);
    return found;
  }

  async change(change: AuthChange, context: RpcContext): Promise<{ readonly header: Header }> {
    const unchanged = await this.#checkChange(change, context);
    if (unchanged !== null) {
      return { header: unchanged };
    }
    const { node, machine } = runningKv(this.#dependencies.access);
    // A tenant may have been created while the call waited, for example for its password's hash.
    checkTenantShield(() => ({ type: "auth", change }), context, machine);
    const { header } = await proposeCommand({ type: "auth", change }, context, {
      node,
      headers: this.#headers,
    });
    return { header };
  }

  /**
   * Checks a change to users or roles before it is proposed. Throws if the change would be refused,
   * returns a response header if it would have no effect, and returns null if it must be proposed.
   * Useless changes are kept out of the log because each entry costs a write on every member.
   */
  async #checkChange(change: AuthChange, context: RpcContext): Promise<Header | null> {
    const { machine } = runningKv(this.#dependencies.access);
    const local = machine.auth.state.after(change);
    if (local instanceof AuthState && local !== machine.auth.state) {
      return null;
    }
    const { header, auth } = await this.read(context);
    const after = auth.after(change);
    if (!(after instanceof AuthState)) {
      throw refusal(after);
    }
    return after === auth ? header : null;
  }
}

function isUser(name: string, { caller }: Pick<RpcContext, "caller">): boolean {
  return caller?.kind === "user" && caller.name === name;
}

/** @throws RpcError */
function toGrant({ name, perm }: etcdserverpb.AuthRoleGrantPermissionRequest): AuthChange {
  if (perm === null || perm === undefined) {
    throw refusal(PERMISSION_NOT_GIVEN);
  }
  const { permType, key, rangeEnd } = new authpb.Permission(perm);
  const type = PERMISSION_TYPES[permType];
  if (type === undefined) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `permType must be READ, WRITE or READWRITE, found ${String(permType)}`,
    );
  }
  const permission = { type, key: toByteString(key), rangeEnd: toByteString(rangeEnd) };
  return { type: "roleGrantPermission", name, permission };
}

function refusal({ code, message }: ProposalRefusal): RpcError {
  return rejectionError(code, message);
}
