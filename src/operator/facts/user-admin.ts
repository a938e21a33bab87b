import { raft } from "../../gen/proto.js";
import { type ClientMethod, clientMethod } from "../../grpc/unary-client.ts";
import type { UserLimits } from "../crd/user-limits.ts";
import { type AdminCallOptions, type AdminTarget, call } from "./admin-client.ts";

const v1 = raft.v1;

/** A user that the operator manages, and that clients cannot change. */
export interface ManagedUser {
  readonly name: string;
  readonly access: "Tenant" | "Root" | "Ranges";
  /** Empty unless it is a tenant. */
  readonly keyPrefix: string;
  readonly ranges: readonly {
    readonly key: Uint8Array;
    readonly rangeEnd: Uint8Array;
    readonly read: boolean;
    readonly write: boolean;
  }[];
  readonly limits: UserLimits;
  /** Null: it logs in with a certificate. */
  readonly password: string | null;
  /** Earlier certificates are revoked. When it changes, so are earlier passwords and tokens. */
  readonly validFromMs: number;
  /** The command that the error for a client's change names. */
  readonly command: string;
}

/** What a cluster knows of a managed user. */
export interface StoredUser {
  readonly exists: boolean;
  /** Earlier certificates are revoked. It never falls while the user exists. */
  readonly validFromMs: number;
  /** Null unless it is a tenant whose bytes are counted. */
  readonly storedBytes: number | null;
}

/** Any member accepts these calls, and each may be repeated. All throw AdminError. */
export interface UserAdmin {
  readUser(target: AdminTarget, name: string, options: AdminCallOptions): Promise<StoredUser>;
  /** A password that this replaces stays valid until `previousUntilMs`. */
  putUser(
    target: AdminTarget,
    put: { readonly user: ManagedUser; readonly previousUntilMs: number },
    options: AdminCallOptions,
  ): Promise<void>;
  /** Leaves a user of that name alone if clients have created it. */
  deleteUser(target: AdminTarget, name: string, options: AdminCallOptions): Promise<void>;
  /** Of a tenant whose user is deleted. */
  deleteKeys(target: AdminTarget, keyPrefix: string, options: AdminCallOptions): Promise<void>;
}

function usersMethod<Request, Response>(
  name: string,
  codecs: Parameters<typeof clientMethod<Request, Response>>[2],
): ClientMethod<Request, Response> {
  return clientMethod("raft.v1.ManagedUsers", name, codecs);
}

const LIST_USERS = usersMethod("ListUsers", {
  request: v1.ListUsersRequest,
  response: v1.ListUsersResponse,
});
const PUT_USER = usersMethod("PutUser", {
  request: v1.PutUserRequest,
  response: v1.PutUserResponse,
});
const DELETE_USER = usersMethod("DeleteUser", {
  request: v1.DeleteUserRequest,
  response: v1.DeleteUserResponse,
});
const DELETE_TENANT_DATA = usersMethod("DeleteTenantData", {
  request: v1.DeleteTenantDataRequest,
  response: v1.DeleteTenantDataResponse,
});

const ACCESS = {
  Tenant: v1.UserAccess.USER_ACCESS_TENANT,
  Root: v1.UserAccess.USER_ACCESS_ROOT,
  Ranges: v1.UserAccess.USER_ACCESS_RANGES,
} as const;

/** `raft.v1.ManagedUsers` over gRPC. */
export class UserAdminClient implements UserAdmin {
  /** Returns each managed user with the command that changes it. @throws AdminError */
  async listUsers(
    target: AdminTarget,
    options: AdminCallOptions,
  ): Promise<readonly Pick<ManagedUser, "name" | "keyPrefix" | "command">[]> {
    const { users } = await call(target, LIST_USERS, {}, options);
    return users.map(({ name, keyPrefix, command }) => ({
      name: name ?? "",
      keyPrefix: keyPrefix ?? "",
      command: command ?? "",
    }));
  }

  async readUser(
    target: AdminTarget,
    name: string,
    options: AdminCallOptions,
  ): Promise<StoredUser> {
    const { users, tenants } = await call(target, LIST_USERS, { name }, options);
    const user = users.find((one) => one.name === name);
    const tenant = tenants.find((one) => one.userName === name);
    return {
      exists: user !== undefined,
      validFromMs: (user?.certificatesNotBeforeSeconds ?? 0) * 1000,
      storedBytes: tenant?.isCounted === true ? (tenant.storedBytes ?? 0) : null,
    };
  }

  async putUser(
    target: AdminTarget,
    { user, previousUntilMs }: Parameters<UserAdmin["putUser"]>[1],
    options: AdminCallOptions,
  ): Promise<void> {
    const { access, ranges, password, validFromMs, ...same } = user;
    const validFromSeconds = Math.floor(validFromMs / 1000);
    const request = {
      user: {
        ...same,
        access: ACCESS[access],
        ranges: [...ranges],
        acceptsCertificates: password === null,
        certificatesNotBeforeSeconds: validFromSeconds,
        revocation: String(validFromSeconds),
      },
      password: password ?? "",
      previousPasswordUntilSeconds: Math.floor(previousUntilMs / 1000),
    };
    await call(target, PUT_USER, request, options);
  }

  async deleteUser(target: AdminTarget, name: string, options: AdminCallOptions): Promise<void> {
    await call(target, DELETE_USER, { name }, options);
  }

  async deleteKeys(
    target: AdminTarget,
    keyPrefix: string,
    options: AdminCallOptions,
  ): Promise<void> {
    await call(target, DELETE_TENANT_DATA, { keyPrefix }, options);
  }
}
