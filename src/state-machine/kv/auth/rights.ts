import { assertNever } from "../../../utils/assert.ts";
import { fromByteString } from "../../bytes.ts";
import { keyBounds, prefixBounds, toStringBounds } from "../rows/key-bounds.ts";
import type { Permission, PermissionType } from "../commands/auth-change.ts";
import type { Access } from "../commands/managed-change.ts";
import { KeyRanges } from "./key-ranges.ts";

/** The rights of one caller: which keys it may read and write, and whether it is root. */
export interface Rights {
  readonly kind: "rights";
  /**
   * True if the caller may also run administrative operations, which affect no keys or all keys.
   */
  readonly isRoot: boolean;
  readonly read: KeyRanges;
  readonly write: KeyRanges;
}

export const ALL_RIGHTS: Rights = {
  kind: "rights",
  isRoot: true,
  read: KeyRanges.ALL,
  write: KeyRanges.ALL,
};

/** Returns the union of the permissions of the roles. A role that does not exist grants nothing. */
export function rightsOfRoles(
  roles: readonly ({ readonly permissions: readonly Permission[] } | undefined)[],
): Rights {
  const permissions = roles.flatMap((role) => role?.permissions ?? []);
  return {
    kind: "rights",
    isRoot: false,
    read: rangesOf(permissions, "write"),
    write: rangesOf(permissions, "read"),
  };
}

/**
 * Converts the `access` setting of a user (root, key ranges, or a tenant's prefix) to the keys that
 * the user may read and write.
 */
export function rightsOfAccess(access: Access): Rights {
  switch (access.kind) {
    case "root":
      return ALL_RIGHTS;
    case "ranges":
      return rightsOfRoles([access]);
    case "tenant": {
      const keys = KeyRanges.of([prefixBounds(access.prefix)]);
      return { kind: "rights", isRoot: false, read: keys, write: keys };
    }
    default:
      return assertNever(access);
  }
}

/**
 * Returns the keys that the permissions cover, ignoring the permissions of the type `other`. For
 * example, ignoring "write" gives the readable keys, from the "read" and "readwrite" permissions.
 */
function rangesOf(permissions: readonly Permission[], other: PermissionType): KeyRanges {
  return KeyRanges.of(
    permissions
      .filter(({ type }) => type !== other)
      .map(({ key, rangeEnd }) =>
        toStringBounds(keyBounds({ key: fromByteString(key), rangeEnd: fromByteString(rangeEnd) })),
      ),
  );
}
