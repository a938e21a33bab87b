import { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { checkInteger } from "../../grpc/rpc.ts";
import type { TenantOwner } from "../../model/tenant-owner.ts";
import type { UserRange as Range } from "../../model/user-ranges.ts";
import { fromByteString, toByteString } from "../../state-machine/bytes.ts";
import { ITEM_PARTS_MAX, ROOT } from "../../state-machine/kv/auth/auth-state.ts";
import type { Permission } from "../../state-machine/kv/commands/auth-change.ts";
import type {
  Access,
  Declaration,
  UserLimits,
} from "../../state-machine/kv/commands/managed-change.ts";
import { assertNever } from "../../utils/assert.ts";
import { checkAdvisedCommand } from "../limits/advised-command.ts";

const { ManagedUser, UserAccess, UserRange } = raft.v1;

/** The longest allowed user name, which must fit the common name of a certificate. */
const NAME_LENGTH_MAX = 64;
const PREFIX_LENGTH_MAX = 512;

/** @throws RpcError INVALID_ARGUMENT that names the field. */
export function checkManagedUser(message: raft.v1.ManagedUser.$Properties | null | undefined): {
  readonly name: string;
  readonly declaration: Declaration;
} {
  const user = new ManagedUser(message ?? {});
  const { name } = user;
  if (name === "" || name === ROOT || name.length > NAME_LENGTH_MAX || /\p{Cc}/u.test(name)) {
    throw invalid(
      `user.name must be one line of 1 to ${NAME_LENGTH_MAX} characters, and not ${ROOT}, found ${quoted(name)}`,
    );
  }
  if (user.command === "") {
    throw invalid(
      "user.command is missing: set it to the command line that changes this user, which is shown to clients that may not change the user themselves",
    );
  }
  const access = checkAccess(user);
  const limits = checkLimits(user.limits, "user.limits");
  if (limits.storageBytes > 0 && access.kind !== "tenant") {
    throw invalid(`user.limits.storage_bytes is for tenants only, found ${limits.storageBytes}`);
  }
  const notBefore = user.certificatesNotBeforeSeconds;
  return {
    name,
    declaration: {
      access,
      limits,
      acceptsCertificates: user.acceptsCertificates,
      notBeforeSeconds: checkInteger(notBefore, "user.certificates_not_before_seconds"),
      revocation: checkAdvisedCommand("user.revocation", user.revocation),
      command: checkAdvisedCommand("user.command", user.command),
    },
  };
}

/** @throws RpcError INVALID_ARGUMENT that names the field. */
export function checkLimits(
  limits: raft.v1.UserLimits.$Properties | null | undefined,
  field: string,
): UserLimits {
  return {
    storageBytes: checkInteger(limits?.storageBytes ?? 0, `${field}.storage_bytes`),
    watches: limits?.watches ?? 0,
    callsPerSecond: limits?.callsPerSecond ?? 0,
  };
}

/** @throws RpcError INVALID_ARGUMENT that names the field. */
export function checkPrefix(prefix: string, field: string): string {
  if (prefix.length > PREFIX_LENGTH_MAX || !/^[ -~]+\/$/.test(prefix)) {
    throw invalid(
      `${field} must be at most ${PREFIX_LENGTH_MAX} printable ASCII characters that end with a slash, such as tenants/team-a/app/, found ${quoted(prefix)}`,
    );
  }
  return prefix;
}

/** @throws RpcError INVALID_ARGUMENT that names the field. */
export function checkOwner(owner: raft.v1.TenantOwner.$Properties): TenantOwner {
  const checkUid = (uid: string, field: string): string => {
    if (!/^[\da-z-]{1,64}$/i.test(uid)) {
      throw invalid(
        `owner.${field} must be 1 to 64 letters, digits and hyphens, found ${quoted(uid)}`,
      );
    }
    return uid;
  };
  return {
    namespaceUid: checkUid(owner.namespaceUid ?? "", "namespace_uid"),
    clusterNamespaceUid: checkUid(owner.clusterNamespaceUid ?? "", "cluster_namespace_uid"),
  };
}

export function toManagedUser(name: string, declaration: Declaration): raft.v1.ManagedUser.$Shape {
  const { access, limits, acceptsCertificates, revocation, command } = declaration;
  return {
    name,
    ...toAccessFields(access),
    limits,
    acceptsCertificates,
    certificatesNotBeforeSeconds: declaration.notBeforeSeconds,
    revocation,
    command,
  };
}

function checkAccess({ access, keyPrefix, ranges }: raft.v1.ManagedUser): Access {
  if (keyPrefix !== "" && access !== UserAccess.USER_ACCESS_TENANT) {
    throw invalid(`user.key_prefix is for USER_ACCESS_TENANT only, found ${quoted(keyPrefix)}`);
  }
  if (ranges.length > (access === UserAccess.USER_ACCESS_RANGES ? ITEM_PARTS_MAX : 0)) {
    throw invalid(
      `user.ranges is for USER_ACCESS_RANGES only, with at most ${ITEM_PARTS_MAX}, found ${ranges.length}`,
    );
  }
  switch (access) {
    case UserAccess.USER_ACCESS_TENANT:
      return { kind: "tenant", prefix: checkPrefix(keyPrefix, "user.key_prefix") };
    case UserAccess.USER_ACCESS_ROOT:
      return { kind: "root" };
    case UserAccess.USER_ACCESS_RANGES:
      return {
        kind: "ranges",
        permissions: ranges.map((range, at) => checkRange(range, `user.ranges[${at}]`)),
      };
    default:
      throw invalid(
        `user.access must be USER_ACCESS_TENANT, USER_ACCESS_ROOT or USER_ACCESS_RANGES, found ${String(access)}`,
      );
  }
}

/** @throws RpcError INVALID_ARGUMENT that names the field. */
export function checkRange(message: raft.v1.UserRange.$Properties, field: string): Permission {
  const range = new UserRange(message);
  const key = toByteString(range.key);
  const rangeEnd = toByteString(range.rangeEnd);
  if (key === "" || (rangeEnd !== "" && rangeEnd !== "\0" && key >= rangeEnd)) {
    throw invalid(
      `${field} must have a key that is below its range_end, found ${quoted(key)} and ${quoted(rangeEnd)}`,
    );
  }
  if (!range.read && !range.write) {
    throw invalid(`${field} must have read, write or both`);
  }
  const single = range.read ? "read" : "write";
  return { type: range.read && range.write ? "readwrite" : single, key, rangeEnd };
}

function toAccessFields(access: Access): raft.v1.ManagedUser.$Shape {
  switch (access.kind) {
    case "tenant":
      return { access: UserAccess.USER_ACCESS_TENANT, keyPrefix: access.prefix };
    case "root":
      return { access: UserAccess.USER_ACCESS_ROOT };
    case "ranges":
      return {
        access: UserAccess.USER_ACCESS_RANGES,
        ranges: access.permissions.map(toUserRange),
      };
    default:
      return assertNever(access);
  }
}

export function toUserRange({ type, key, rangeEnd }: Permission): Range {
  return {
    key: fromByteString(key),
    rangeEnd: fromByteString(rangeEnd),
    read: type !== "write",
    write: type !== "read",
  };
}

function quoted(text: string): string {
  return JSON.stringify(text.slice(0, 100));
}

function invalid(message: string): RpcError {
  return new RpcError(RPC_CODE.INVALID_ARGUMENT, message);
}
