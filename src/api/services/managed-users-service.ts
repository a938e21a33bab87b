import { randomBytes } from "node:crypto";
import type { Premise } from "../../core/requests/premise.ts";
import { MANAGED_USERS } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { isRefusal, RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { checkInteger, type RpcContext, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import {
  ROLE_EXISTS,
  ROLE_NOT_FOUND,
  USER_EXISTS,
} from "../../state-machine/kv/auth/auth-texts.ts";
import { deletionMarkOf } from "../../state-machine/kv/auth/deletion-marks.ts";
import { prefixOf } from "../../state-machine/kv/auth/managed-users.ts";
import { isForeignTo, ownerMarkOf, ownerMarks } from "../../state-machine/kv/auth/owner-marks.ts";
import { LEASE_NOT_FOUND } from "../../state-machine/kv/commands/etcd-errors.ts";
import type { ManagedChange } from "../../state-machine/kv/commands/managed-change.ts";
import type { KvCommand } from "../../state-machine/kv/commands/operations.ts";
import { prefixBounds, toKeyBounds } from "../../state-machine/kv/rows/key-bounds.ts";
import { assert } from "../../utils/assert.ts";
import { CLUSTER } from "../../model/caller.ts";
import {
  type Closure,
  closureOf,
  entriesFor,
  isClosedFor,
  storedClosure,
  withReason,
} from "../../model/closure.ts";
import { WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import type { TenantOwner } from "../../model/tenant-owner.ts";
import { usersCopyOf } from "../../model/users-copy.ts";
import { passwordIdOf } from "../auth/password-hashes.ts";
import { Passwords } from "../auth/passwords.ts";
import { proposeLargeDeletion } from "../kv/large-deletions.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { type ProposedCommand, proposeCommand } from "../propose-command.ts";
import { etcdClusterId, ResponseHeaders } from "../response-header.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { afterWrite, rejectionError, toRaftStatus } from "../status.ts";
import type { MetricsIds } from "../tenants/metrics-ids.ts";
import { checkFence, toFenceMessage } from "../tenants/fence-messages.ts";
import {
  checkLimits,
  checkManagedUser,
  checkOwner,
  checkPrefix,
  toManagedUser,
} from "../tenants/user-messages.ts";
import {
  checkRestriction,
  mayChangeUser,
  type Restriction,
  restrictingChange,
} from "../tenants/user-restriction.ts";

/** The most obsolete marks of each kind that one call removes. A call adds at most one mark. */
const REMOVED_MARKS_MAX = 8;
const REVOKED_AT_ONCE = 256;

export interface ManagedUsersDependencies {
  readonly access: Pick<NodeAccess, "running">;
  readonly passwords: Pick<Passwords, "hash" | "isRight">;
  readonly metricsIds: MetricsIds;
}

export const registration: ServiceRegistration = {
  port: "admin",
  create: ({ access, fairness, metricsIds }) =>
    createManagedUsersService({ access, metricsIds, passwords: new Passwords(fairness) }),
};

/**
 * Creates `raft.v1.ManagedUsers`, through which the Kubernetes operator maintains users, tenants
 * and their limits.
 */
export function createManagedUsersService(dependencies: ManagedUsersDependencies): RpcService {
  const service = new ManagedUsersService(dependencies);
  return {
    name: MANAGED_USERS.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(
        MANAGED_USERS.PutUser,
        async (request, context) => await service.put(request, context),
      ),
      unaryMethod(
        MANAGED_USERS.RestrictUser,
        async (request, context) => await service.restrict(checkRestriction(request), context),
      ),
      unaryMethod(
        MANAGED_USERS.DeleteUser,
        async (request, context) => await service.delete(request, context),
      ),
      unaryMethod(
        MANAGED_USERS.DeleteTenantData,
        async ({ keyPrefix }, context) =>
          await service
            .deleteData(checkPrefix(keyPrefix, "key_prefix"), context)
            .catch((error: unknown) => {
              // The deletion has several steps, and a repeated call completes it.
              throw afterWrite(error, "raft");
            }),
      ),
      unaryMethod(
        MANAGED_USERS.SuspendTenant,
        async (request, context) => await service.suspend(request, context),
      ),
      unaryMethod(
        MANAGED_USERS.FenceTenant,
        async (request, context) => await service.fence(request, context),
      ),
      unaryMethod(
        MANAGED_USERS.ListUsers,
        async (request, context) => await service.list(request, context),
      ),
      unaryMethod(MANAGED_USERS.SetDefaultLimits, async (request, context) => {
        const limits = checkLimits(request.limits, "limits");
        return await service.change({ type: "setDefaultLimits", limits }, context);
      }),
    ],
  };
}

class ManagedUsersService {
  readonly #dependencies: ManagedUsersDependencies;
  readonly #headers = new ResponseHeaders();

  constructor(dependencies: ManagedUsersDependencies) {
    this.#dependencies = dependencies;
  }

  async put(request: raft.v1.PutUserRequest, context: RpcContext): Promise<object> {
    const { name, declaration } = checkManagedUser(request.user);
    const overlapUntilSeconds = checkInteger(
      request.previousPasswordUntilSeconds,
      "previous_password_until_seconds",
    );
    const { access } = declaration;
    const claim = request.owner && {
      owner: checkOwner(request.owner),
      prefix: checkPrefix(access.kind === "tenant" ? access.prefix : "", "user.key_prefix"),
    };
    const hash = await this.#hashOf({ name, password: request.password }, context);
    const { usersCopy } = request;
    if (usersCopy && (usersCopy.id ?? "") !== this.#usersCopyIn(await this.#read(context)).id) {
      const message = "a mirror has replaced the users since they were listed: list them again";
      throw new RpcError(RPC_CODE.UNAVAILABLE, message);
    }
    // The tenant is closed before its owner or user changes, so an interrupted call leaks nothing.
    if (claim && isForeignTo(claim.owner, await this.#read(context), claim.prefix)) {
      await this.#setReason({ space: claim.prefix, reason: "foreign", holds: true }, context);
    }
    // Each tenant gets a random secret, which translates the lease ids that the tenant sees to
    // different ids in the store, and back. The secret is below 2^53, so that most stored lease ids
    // fit a JavaScript number and need no bigint.
    const secret = Number(randomBytes(8).readBigUInt64BE() >> 11n);
    const change = { name, declaration, hash, overlapUntilSeconds, secret };
    try {
      await this.change({ type: "putUser", ...change }, context);
    } catch (error) {
      throw isRefusal(error, USER_EXISTS.message)
        ? new RpcError(
            RPC_CODE.ALREADY_EXISTS,
            `a user ${name} was created with etcd's API: choose another name, or delete it with etcdctl user delete`,
          )
        : error;
    }
    if (claim) {
      await this.#bind(claim, context);
    }
    return {};
  }

  async delete(
    { name, owner, keyPrefix }: raft.v1.DeleteUserRequest,
    context: RpcContext,
  ): Promise<raft.v1.DeleteUserResponse.$Shape> {
    const claim = owner && {
      owner: checkOwner(owner),
      prefix: checkPrefix(keyPrefix, "key_prefix"),
    };
    const state = await this.#read(context);
    const isForeign =
      isClosedFor(state.gateOf(keyPrefix), "foreign") ||
      (claim ? isForeignTo(claim.owner, state, keyPrefix) : false);
    // Without its user, a tenant that has no owner yet would be foreign to its own namespace.
    if (claim && !isForeign) {
      await this.#bind(claim, context);
    }
    await this.change({ type: "deleteUser", name }, context);
    return { isForeign };
  }

  /**
   * Replaces a tenant's owner. A cluster that can take no further role, because it is full or a
   * standby, keeps working without the mark, and the operator's next call tries again.
   */
  async #bind(
    { prefix, owner }: { readonly prefix: string; readonly owner: TenantOwner },
    context: RpcContext,
  ): Promise<void> {
    const state = await this.#read(context);
    if (!state.tenants.has(prefix)) {
      return;
    }
    const name = ownerMarkOf(state, prefix, owner);
    const earlier = (ownerMarks(state).get(prefix) ?? []).filter(({ role }) => role !== name);
    for (const change of [
      { type: "roleAdd", name } as const,
      ...earlier.map(({ role }) => ({ type: "roleDelete", name: role }) as const),
    ]) {
      if (state.after(change) instanceof AuthState) {
        await this.#changeMark(change, context);
      }
    }
  }

  /**
   * Applies a change to the users that the Kubernetes operator manages. A change without effect is
   * not proposed, because the operator repeats its calls, and each entry costs a write on every
   * member.
   */
  async change(change: ManagedChange, context: RpcContext): Promise<object> {
    const state = await this.#read(context);
    if (accepted(state.after(change)) !== state) {
      await this.#propose({ type: "auth", change }, context);
    }
    return {};
  }

  async restrict(restriction: Restriction, context: RpcContext): Promise<object> {
    const { node, machine } = runningKv(this.#dependencies.access);
    const index = await node.read({ deadlineMs: context.deadlineMs });
    const { state } = machine.auth;
    const change = restrictingChange(state, restriction);
    if (change !== null && accepted(state.after(change)) !== state) {
      const isBrokenBy = (data: Uint8Array): boolean => mayChangeUser(data, restriction.name);
      await this.#propose({ type: "auth", change }, context, { index, isBrokenBy });
    }
    return {};
  }

  async suspend(request: raft.v1.SuspendTenantRequest, context: RpcContext): Promise<object> {
    const space = checkPrefix(request.keyPrefix, "key_prefix");
    await this.#setReason({ space, reason: "suspended", holds: request.isSuspended }, context);
    return {};
  }

  /** Adds or ends one of the reasons for which the cluster's owner keeps a tenant closed. */
  async #setReason(
    {
      space,
      reason,
      holds,
    }: {
      readonly space: string;
      readonly reason: "foreign" | "suspended";
      readonly holds: boolean;
    },
    context: RpcContext,
  ): Promise<void> {
    await this.#changeClosure(space, (present) => withReason(present, reason, holds), context);
  }

  async fence(request: raft.v1.FenceTenantRequest, context: RpcContext): Promise<object> {
    const space = checkPrefix(request.keyPrefix, "key_prefix");
    const fence = request.fence ? checkFence(request.fence) : null;
    const fenced = (present: Closure): Closure =>
      present.reasons.includes("fenced") || present.reasons.includes("copying")
        ? present
        : { ...withReason(present, "fenced", true), fence };
    await this.#changeClosure(space, fenced, context);
    return {};
  }

  async #changeClosure(
    space: string,
    change: (present: Closure) => Closure,
    context: RpcContext,
  ): Promise<void> {
    const gate = (await this.#read(context)).gateOf(space);
    const present = closureOf(gate);
    const wanted = change(present);
    const isStored = storedClosure(wanted).state === gate.state;
    if (present.reasons.join() === wanted.reasons.join() && isStored) {
      return;
    }
    // These reasons end no copy, so each takes one entry, and only a copy has steps.
    const [entry] = entriesFor({ ...gate, space, step: 0 }, wanted);
    await this.#propose(entry, context);
  }

  async deleteData(prefix: string, context: RpcContext): Promise<object> {
    const state = await this.#read(context);
    const tenant = state.tenants.get(prefix);
    if (tenant !== undefined) {
      accepted(state.withoutTenant(prefix));
      // The mark comes first, so that the history is protected even if this process dies. At the
      // limit of users, roles and tenants, however, only the deletion makes room for the mark.
      const marking = { type: "roleAdd", name: deletionMarkOf(tenant) } as const;
      const isMarkedFirst = state.after(marking) instanceof AuthState;
      if (isMarkedFirst) {
        await this.#changeMark(marking, context);
      }
      const { start: key, end: rangeEnd } = toKeyBounds(prefixBounds(prefix));
      assert(rangeEnd !== null, "the keys of a prefix have an end");
      await proposeLargeDeletion(
        { key, rangeEnd, endsTenant: true },
        {
          machine: runningKv(this.#dependencies.access).machine,
          propose: async (command) => await this.#propose(command, context),
          call: context,
        },
      );
      if (!isMarkedFirst) {
        await this.#changeMark(marking, context);
      }
    }
    await this.#revokeAbandonedLeases(context);
    const { auth } = runningKv(this.#dependencies.access).machine;
    const ownerless = [...ownerMarks(auth.state)]
      .flatMap(([one, marks]) => (auth.state.tenants.has(one) ? [] : marks))
      .slice(0, REMOVED_MARKS_MAX)
      .map(({ role }) => role);
    for (const name of [...ownerless, ...auth.obsoleteDeletionMarks(REMOVED_MARKS_MAX)]) {
      await this.#changeMark({ type: "roleDelete", name }, context);
    }
    return {};
  }

  /** Adds or removes a tenant's mark, unless another call has already done so. */
  async #changeMark(
    change: { readonly type: "roleAdd" | "roleDelete"; readonly name: string },
    context: RpcContext,
  ): Promise<void> {
    try {
      await this.#propose({ type: "auth", change }, context);
    } catch (error) {
      if (!isRefusal(error, ROLE_EXISTS.message) && !isRefusal(error, ROLE_NOT_FOUND.message)) {
        throw error;
      }
    }
  }

  async list(
    request: raft.v1.ListUsersRequest,
    context: RpcContext,
  ): Promise<raft.v1.ListUsersResponse.$Shape> {
    const wanted = request.name;
    const state = await this.#read(context);
    const { machine } = runningKv(this.#dependencies.access);
    const { metricsIds } = this.#dependencies;
    const names = wanted === "" ? [...state.users.keys()].toSorted() : [wanted];
    const userOf = new Map(names.map((name) => [prefixOf(state.users.get(name)), name]));
    const prefixes = [...state.tenants.keys()].filter((one) => wanted === "" || userOf.has(one));
    return {
      users: names.flatMap((name) => {
        const managed = state.users.get(name)?.managed;
        return managed === undefined ? [] : [toManagedUser(name, managed)];
      }),
      tenants: prefixes.toSorted().map((keyPrefix) => {
        const bytes = machine.storedBytes(keyPrefix);
        const userName = userOf.get(keyPrefix) ?? "";
        const gate = state.gateOf(keyPrefix);
        const { reasons, fence } = closureOf(gate);
        const closedReasons = [...reasons];
        const closedAs = closedReasons.join() === "suspended" ? "suspended" : gate.state;
        const closed = gate.state === "open" ? {} : { closedAs };
        return {
          keyPrefix,
          userName,
          storedBytes: bytes ?? 0,
          isCounted: bytes !== null,
          closedReasons,
          metricsId: metricsIds.ofTenant(keyPrefix) ?? "",
          fence: fence && toFenceMessage(fence),
          gateAttempt: gate.attempt,
          ...closed,
        };
      }),
      metricsIds: names.flatMap((userName) => {
        const id = metricsIds.ofUser(userName);
        return id === null ? [] : [{ userName, id }];
      }),
      defaultLimits: state.defaultLimits,
      login: wanted === "" ? null : await this.#loginOf(request, state, context),
      usersCopy: this.#usersCopyIn(state),
    };
  }

  #usersCopyIn(state: AuthState): { readonly id: string; readonly isInherited: boolean } {
    const copy = usersCopyOf(state.gateOf(WHOLE_KEYSPACE));
    if (copy === null) {
      return { id: "", isInherited: false };
    }
    const own = etcdClusterId(runningKv(this.#dependencies.access).node.status().clusterId);
    return { id: String(copy.mark), isInherited: copy.clusterId !== own };
  }

  async #loginOf(
    { name, password }: raft.v1.ListUsersRequest,
    state: AuthState,
    context: RpcContext,
  ): Promise<raft.v1.LoginStatus.$Shape> {
    const [user, gate] = [state.users.get(name), state.gateOf(WHOLE_KEYSPACE)];
    const hash = user?.managed === undefined ? null : user.hash;
    return {
      isMirrored: gate.state === "target" && gate.copiesUsers,
      isUnmanaged: user !== undefined && user.managed === undefined,
      passwordId: hash === null ? "" : passwordIdOf(hash),
      hasPassword:
        hash !== null &&
        password !== "" &&
        (await this.#dependencies.passwords.isRight({ name, password, hash }, context)),
    };
  }

  /**
   * Returns the hash to store for a password, or null for an empty password. An unchanged password
   * keeps its stored hash, because a new hash would have another salt and look like a change.
   */
  async #hashOf(
    { name, password }: { readonly name: string; readonly password: string },
    context: RpcContext,
  ): Promise<string | null> {
    if (password === "") {
      return null;
    }
    const { passwords } = this.#dependencies;
    const hash = (await this.#read(context)).users.get(name)?.hash ?? null;
    return hash !== null && (await passwords.isRight({ name, password, hash }, context))
      ? hash
      : await passwords.hash(password, context);
  }

  /**
   * Revokes the leases of all deleted tenants, not only the latest, so that a repeated call
   * completes an interrupted one.
   */
  async #revokeAbandonedLeases(context: RpcContext): Promise<void> {
    const { machine } = runningKv(this.#dependencies.access);
    const secrets = new Set([...machine.auth.state.tenants.values()].map(({ secret }) => secret));
    const ids = [...machine.leases().owned].flatMap(([owner, owned]) =>
      secrets.has(owner) ? [] : [...owned],
    );
    for (let at = 0; at < ids.length; at += REVOKED_AT_ONCE) {
      await Promise.all(
        ids.slice(at, at + REVOKED_AT_ONCE).map(async (id) => {
          try {
            await this.#propose({ type: "leaseRevoke", id }, context);
          } catch (error) {
            if (!isRefusal(error, LEASE_NOT_FOUND)) {
              throw error;
            }
          }
        }),
      );
    }
  }

  /** Returns the users and roles after a linearizable read. */
  async #read({ deadlineMs }: RpcContext): Promise<AuthState> {
    const { node, machine } = runningKv(this.#dependencies.access);
    await node.read({ deadlineMs });
    return machine.auth.state;
  }

  async #propose(
    command: KvCommand,
    { deadlineMs, peer }: RpcContext,
    premise?: Premise,
  ): Promise<ProposedCommand> {
    const { node } = runningKv(this.#dependencies.access);
    const call = { deadlineMs, caller: CLUSTER, peer, premise };
    return await proposeCommand(command, call, { node, headers: this.#headers });
  }
}

/**
 * Unwraps the result of trying out a change to users, roles or authentication settings, and returns
 * the state after the change.
 *
 * @throws RpcError if the result says that the change was refused.
 */
function accepted(after: ReturnType<AuthState["after"]>): AuthState {
  if (after instanceof AuthState) {
    return after;
  }
  throw rejectionError(after.code, after.message);
}
