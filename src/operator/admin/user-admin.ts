import type { ClosedReason } from "../../model/closure.ts";
import { reportedReasons } from "../../model/closure-texts.ts";
import type { TenantOwner } from "../../model/tenant-owner.ts";
import type { UserRange } from "../../model/user-ranges.ts";
import { MANAGED_USERS } from "../../gen/methods.ts";
import { raft } from "../../gen/proto.js";
import type { UserLimits } from "../crd/user-limits.ts";
import { type AdminCallOptions, type AdminTarget, call } from "./admin-client.ts";

const v1 = raft.v1;

/** A user that the operator manages, and that clients cannot change. */
export interface ManagedUser {
  readonly name: string;
  readonly access: "Tenant" | "Root" | "Ranges";
  /**
   * The prefix under which the keys of a tenant (a user with its own keyspace) are stored. It is
   * empty for other users.
   */
  readonly keyPrefix: string;
  readonly ranges: readonly UserRange[];
  readonly limits: UserLimits;
  /** The user's password, or null if the user logs in with a certificate. */
  readonly password: string | null;
  /** If true, a user without a password accepts no certificates either. */
  readonly isLocked?: boolean;
  /**
   * The user's certificates from before this time are revoked. Changing the time also revokes
   * earlier passwords and tokens.
   */
  readonly validFromMs: number;
  /**
   * The shell command with which an administrator changes this operator-managed user. If a client
   * tries to change the user directly, the node refuses and suggests this command in the error.
   */
  readonly command: string;
  /** The namespace to which a tenant belongs. Local clusters have no such owners. */
  readonly owner?: TenantOwner;
}

/** A tenant whose data a cluster holds. */
export interface ListedTenant {
  /** Is "target", "fenced" or "suspended" while the tenant is closed to its clients. */
  readonly closedAs?: string;
  /** Every reason for which the tenant is closed. It is absent while the tenant is open. */
  readonly closedReasons?: readonly ClosedReason[];
  readonly keyPrefix: string;
  /** The tenant's user, or null if the user was deleted and the data was retained. */
  readonly user: string | null;
  /** The size of the tenant's data, or null while the member is still counting it. */
  readonly storedBytes: number | null;
  /** The limits in force, where 0 means no limit. Retained data has none. */
  readonly limits: UserLimits | null;
  /** The tenant's id in the metrics. It is absent if they show the names. */
  readonly metricsId?: string;
}

/** Says which mirror has fenced a tenant. users.proto explains the fields. */
export interface TenantFence {
  readonly name: string;
  readonly mark: number;
  readonly number: number;
  readonly targetClusterID: number;
  readonly targetKeyPrefix: string;
}

/** Identifies the last mirror that has replaced the users. users.proto explains the fields. */
export interface UsersCopy {
  readonly id: string;
  readonly isInherited: boolean;
}

type ClosedFields = Pick<ListedTenant, "closedAs" | "closedReasons">;

/** What a cluster knows of a user that the operator manages. */
export interface StoredUser extends ClosedFields {
  readonly exists: boolean;
  /**
   * The user's certificates from before this time are revoked. The time never decreases while the
   * user exists.
   */
  readonly validFromMs: number;
  /**
   * How many bytes the user stores, or null unless the user is a tenant (has its own keyspace)
   * whose bytes have been counted.
   */
  readonly storedBytes: number | null;
  /** The user's key prefix. It is absent unless the user is a tenant. */
  readonly keyPrefix?: string;
  /** How often the user's tenant was closed or opened. Members of 0.7.0 do not report it. */
  readonly gateAttempt?: number;
  readonly fence?: TenantFence;
  /** True if the user exists, but has neither a password nor certificates to log in with. */
  readonly isLocked?: boolean;
  /** Members of 0.7.0 do not report it. */
  readonly usersCopy?: UsersCopy;
  /** The user's id in the metrics. It is absent if they show the names. */
  readonly metricsId?: string;
  /** What the user may do. It is absent unless the user exists. */
  readonly declared?: Pick<ManagedUser, "access" | "keyPrefix" | "ranges" | "limits" | "command">;
  /**
   * users.proto explains the fields. Members that are too old do not report them, but the
   * certificates of their users are still renewed, also at a standby.
   */
  readonly login?: {
    readonly isMirrored: boolean;
    readonly isUnmanaged: boolean;
    readonly passwordId: string;
    readonly hasPassword: boolean;
  };
}

/** The most that a user keeps. A limit of 0, or absent ranges, take nothing away. */
export interface UserRestriction {
  readonly name: string;
  readonly maxLimits: UserLimits;
  readonly ranges?: readonly UserRange[];
}

export interface DeleteUserOptions extends AdminCallOptions {
  /** The prefix of the user's tenant. */
  readonly keyPrefix?: string | null;
  /** The namespace on whose behalf a tenant's user is deleted. */
  readonly owner?: TenantOwner | undefined;
}

export interface ReadUserOptions extends AdminCallOptions {
  /** The password to compare for `login.hasPassword`. */
  readonly password?: string;
}

/**
 * The admin calls with which the operator manages users. They are sent to the leader, and each may
 * be repeated. All of them throw AdminError.
 */
export interface UserAdmin {
  readUser(target: AdminTarget, name: string, options: ReadUserOptions): Promise<StoredUser>;
  listTenants(target: AdminTarget, options: AdminCallOptions): Promise<readonly ListedTenant[]>;
  /** Takes rights away from a user if it exists, and never changes its credentials. */
  restrictUser(
    target: AdminTarget,
    restriction: UserRestriction,
    options: AdminCallOptions,
  ): Promise<void>;
  /** Returns the key prefixes of all tenants whose user was deleted and whose data was kept. */
  listRetained(target: AdminTarget, options: AdminCallOptions): Promise<readonly string[]>;
  /**
   * Creates or updates a managed user. If this changes the password, the previous one stays valid
   * until `previousUntilMs`. The call fails if `usersCopy` is no longer the cluster's.
   */
  putUser(
    target: AdminTarget,
    put: {
      readonly user: ManagedUser;
      readonly previousUntilMs: number;
      readonly usersCopy?: UsersCopy | undefined;
    },
    options: AdminCallOptions,
  ): Promise<void>;
  suspendTenant(
    target: AdminTarget,
    wish: { readonly keyPrefix: string; readonly isSuspended: boolean },
    options: AdminCallOptions,
  ): Promise<void>;
  fenceTenant(
    target: AdminTarget,
    wish: { readonly keyPrefix: string; readonly mirror: TenantFence | null },
    options: AdminCallOptions,
  ): Promise<void>;
  /**
   * Deletes a managed user. A user of the same name that clients have created is left alone.
   * `isForeign` is true if the keys at `keyPrefix` may be those of another namespace.
   */
  deleteUser(
    target: AdminTarget,
    name: string,
    options: DeleteUserOptions,
  ): Promise<{ readonly isForeign: boolean }>;
  /**
   * Deletes all keys of a tenant (a user with its own keyspace) after the user has been deleted.
   */
  deleteKeys(target: AdminTarget, keyPrefix: string, options: AdminCallOptions): Promise<void>;
}

const ACCESS = {
  Tenant: v1.UserAccess.USER_ACCESS_TENANT,
  Root: v1.UserAccess.USER_ACCESS_ROOT,
  Ranges: v1.UserAccess.USER_ACCESS_RANGES,
} as const;

/** `raft.v1.ManagedUsers` over gRPC. */
export class UserAdminClient implements UserAdmin {
  readonly #call: typeof call;

  /** A simulation passes its own way to reach a member. */
  constructor(send: typeof call = call) {
    this.#call = send;
  }

  /**
   * Returns each operator-managed user, with the shell command that changes that user.
   *
   * @throws AdminError
   */
  async listUsers(
    target: AdminTarget,
    options: AdminCallOptions,
  ): Promise<readonly Pick<ManagedUser, "name" | "keyPrefix" | "command">[]> {
    const { users } = await this.#call(target, MANAGED_USERS.ListUsers, {}, options);
    return users.map(({ name, keyPrefix, command }) => ({
      name: name ?? "",
      keyPrefix: keyPrefix ?? "",
      command: command ?? "",
    }));
  }

  /** @throws AdminError */
  async listTenants(
    target: AdminTarget,
    options: AdminCallOptions,
  ): Promise<readonly ListedTenant[]> {
    const { users, tenants, defaultLimits } = await this.#call(
      target,
      MANAGED_USERS.ListUsers,
      {},
      options,
    );
    const ownLimits = new Map(users.map(({ name, limits }) => [name, limits]));
    return tenants.map(({ keyPrefix, userName, storedBytes, isCounted, metricsId, ...closure }) => {
      const user = userName || null;
      const limit = (name: keyof UserLimits): number =>
        ownLimits.get(user)?.[name] || defaultLimits?.[name] || 0;
      return {
        keyPrefix: keyPrefix ?? "",
        user,
        ...closedFieldsOf(closure),
        ...(metricsId ? { metricsId } : {}),
        storedBytes: isCounted === true ? (storedBytes ?? 0) : null,
        limits:
          user === null
            ? null
            : {
                storageBytes: limit("storageBytes"),
                watches: limit("watches"),
                callsPerSecond: limit("callsPerSecond"),
              },
      };
    });
  }

  /**
   * Returns each user's id in the metrics, or an empty list if the metrics show the names.
   *
   * @throws AdminError
   */
  async listMetricsIds(
    target: AdminTarget,
    options: AdminCallOptions,
  ): Promise<readonly { readonly user: string; readonly metricsId: string }[]> {
    const { metricsIds } = await this.#call(target, MANAGED_USERS.ListUsers, {}, options);
    return metricsIds.map(({ userName, id }) => ({ user: userName ?? "", metricsId: id ?? "" }));
  }

  async readUser(
    target: AdminTarget,
    name: string,
    { password = "", ...options }: ReadUserOptions,
  ): Promise<StoredUser> {
    const request = { name, password };
    const { users, tenants, login, metricsIds, usersCopy } = await this.#call(
      target,
      MANAGED_USERS.ListUsers,
      request,
      options,
    );
    const user = users.find((one) => one.name === name);
    const tenant = tenants.find((one) => one.userName === name);
    const metricsId = metricsIds.find((one) => one.userName === name)?.id;
    return {
      ...(metricsId ? { metricsId } : {}),
      exists: user !== undefined,
      validFromMs: (user?.certificatesNotBeforeSeconds ?? 0) * 1000,
      storedBytes: tenant?.isCounted === true ? (tenant.storedBytes ?? 0) : null,
      ...(tenant === undefined ? {} : { keyPrefix: tenant.keyPrefix ?? "" }),
      ...(tenant && usersCopy && gateFieldsOf(new v1.TenantStatus(tenant))),
      ...closedFieldsOf(tenant ?? {}),
      ...(user && { declared: declarationOf(new v1.ManagedUser(user)) }),
      ...(login && { login: new v1.LoginStatus(login) }),
      ...(user && login && !user.acceptsCertificates && !login.passwordId && { isLocked: true }),
      ...(usersCopy && { usersCopy: new v1.UsersCopy(usersCopy) }),
    };
  }

  async listRetained(target: AdminTarget, options: AdminCallOptions): Promise<readonly string[]> {
    const { tenants } = await this.#call(target, MANAGED_USERS.ListUsers, {}, options);
    return tenants.flatMap(({ userName, keyPrefix }) =>
      (userName ?? "") === "" ? [keyPrefix ?? ""] : [],
    );
  }

  async putUser(
    target: AdminTarget,
    { user, previousUntilMs, usersCopy }: Parameters<UserAdmin["putUser"]>[1],
    options: AdminCallOptions,
  ): Promise<void> {
    const { access, ranges, password, validFromMs, isLocked = false, owner = null, ...same } = user;
    const validFromSeconds = Math.floor(validFromMs / 1000);
    const request = {
      user: {
        ...same,
        access: ACCESS[access],
        ranges: [...ranges],
        acceptsCertificates: password === null && !isLocked,
        certificatesNotBeforeSeconds: validFromSeconds,
        revocation: String(validFromSeconds),
      },
      owner,
      usersCopy: usersCopy ? { id: usersCopy.id } : null,
      password: password ?? "",
      previousPasswordUntilSeconds: Math.floor(previousUntilMs / 1000),
    };
    await this.#call(target, MANAGED_USERS.PutUser, request, options);
  }

  async restrictUser(
    target: AdminTarget,
    { ranges, ...same }: UserRestriction,
    options: AdminCallOptions,
  ): Promise<void> {
    const request = { ...same, narrowsRanges: ranges !== undefined, ranges: [...(ranges ?? [])] };
    await this.#call(target, MANAGED_USERS.RestrictUser, request, options);
  }

  async suspendTenant(
    target: AdminTarget,
    wish: Parameters<UserAdmin["suspendTenant"]>[1],
    options: AdminCallOptions,
  ): Promise<void> {
    await this.#call(target, MANAGED_USERS.SuspendTenant, wish, options);
  }

  async fenceTenant(
    target: AdminTarget,
    { keyPrefix, mirror }: Parameters<UserAdmin["fenceTenant"]>[1],
    options: AdminCallOptions,
  ): Promise<void> {
    const fence = mirror && { ...mirror, targetClusterId: mirror.targetClusterID };
    await this.#call(target, MANAGED_USERS.FenceTenant, { keyPrefix, fence }, options);
  }

  async deleteUser(
    target: AdminTarget,
    name: string,
    { keyPrefix = null, owner, ...options }: DeleteUserOptions,
  ): Promise<{ readonly isForeign: boolean }> {
    const request = { name, keyPrefix, owner: owner ?? null };
    const { isForeign } = await this.#call(target, MANAGED_USERS.DeleteUser, request, options);
    return { isForeign };
  }

  async deleteKeys(
    target: AdminTarget,
    keyPrefix: string,
    options: AdminCallOptions,
  ): Promise<void> {
    await this.#call(target, MANAGED_USERS.DeleteTenantData, { keyPrefix }, options);
  }
}

function gateFieldsOf({
  gateAttempt,
  fence,
}: raft.v1.TenantStatus): Pick<StoredUser, "gateAttempt" | "fence"> {
  if (!fence) {
    return { gateAttempt };
  }
  const { name, mark, number, targetClusterId, targetKeyPrefix } = new v1.TenantFence(fence);
  const mirror = { name, mark, number, targetClusterID: targetClusterId, targetKeyPrefix };
  return { gateAttempt, fence: mirror };
}

function declarationOf(user: raft.v1.ManagedUser): NonNullable<StoredUser["declared"]> {
  const { storageBytes, watches, callsPerSecond } = new v1.UserLimits(user.limits ?? {});
  return {
    // An unknown kind of access counts as the widest.
    access: (["Tenant", "Ranges"] as const).find((one) => ACCESS[one] === user.access) ?? "Root",
    keyPrefix: user.keyPrefix,
    ranges: user.ranges.map((range) => new v1.UserRange(range)),
    limits: { storageBytes, watches, callsPerSecond },
    command: user.command,
  };
}

function closedFieldsOf(status: Parameters<typeof reportedReasons>[0]): ClosedFields {
  const closedReasons = reportedReasons(status);
  return {
    ...(status.closedAs ? { closedAs: status.closedAs } : {}),
    ...(closedReasons.length > 0 ? { closedReasons } : {}),
  };
}
