import type { TenantOwner } from "../../../model/tenant-owner.ts";
import type { AuthState } from "./auth-state.ts";
import { userOfTenant } from "./managed-users.ts";
import { identityOf } from "./tenants.ts";

/**
 * An owner mark records to which namespace a tenant belongs. Like a deletion mark, it is a role
 * without permissions, so it needs no format version, and backups and mirrors carry it along.
 */
export interface OwnerMark extends TenantOwner {
  readonly role: string;
  /** It keeps a mark that was left behind from applying to a later tenant with the same prefix. */
  readonly identity: string;
  readonly prefix: string;
}

const MARK = /^raft:tenant-owner:([\w-]+):([\w-]+):([\da-f]+):([ -~]+\/)$/;

/** Returns the name of the role that binds an existing tenant to this owner. */
export function ownerMarkOf(state: AuthState, prefix: string, owner: TenantOwner): string {
  const { clusterNamespaceUid, namespaceUid } = owner;
  return `raft:tenant-owner:${clusterNamespaceUid}:${namespaceUid}:${identityOf(state, prefix)}:${prefix}`;
}

/** Returns null for any other role. */
export function ownerMarkIn(role: string): OwnerMark | null {
  const [, clusterNamespaceUid = "", namespaceUid = "", identity = "", prefix] =
    MARK.exec(role) ?? [];
  return prefix === undefined
    ? null
    : { role, clusterNamespaceUid, namespaceUid, identity, prefix };
}

const MARKS_BY_ROLES = new WeakMap<AuthState["roles"], ReadonlyMap<string, readonly OwnerMark[]>>();

/** Returns all marks by prefix. A restore asks about each tenant, so the result is cached. */
export function ownerMarks({ roles }: AuthState): ReadonlyMap<string, readonly OwnerMark[]> {
  const known = MARKS_BY_ROLES.get(roles);
  if (known !== undefined) {
    return known;
  }
  const marks = new Map<string, readonly OwnerMark[]>();
  for (const mark of [...roles.keys()].flatMap((role) => ownerMarkIn(role) ?? [])) {
    marks.set(mark.prefix, [...(marks.get(mark.prefix) ?? []), mark]);
  }
  MARKS_BY_ROLES.set(roles, marks);
  return marks;
}

/** Returns a tenant's owner. It has two if a change of its owner was interrupted. */
export function ownersOf(state: AuthState, prefix: string): readonly OwnerMark[] {
  const marks = ownerMarks(state).get(prefix) ?? [];
  return marks.filter(({ identity }) => identity === identityOf(state, prefix));
}

/**
 * Returns true if a tenant's keys may be those of another namespace than the claimant's. A tenant
 * without a mark belongs to the claimant while it has a user, so that an upgrade locks no running
 * client out. So does a tenant from another place, so that a failover locks nobody out.
 */
export function isForeignTo(claimant: TenantOwner, state: AuthState, prefix: string): boolean {
  const owners = ownersOf(state, prefix);
  return owners.length === 0
    ? state.tenants.has(prefix) && userOfTenant(state.users, prefix) === null
    : owners.some(
        ({ clusterNamespaceUid, namespaceUid }) =>
          clusterNamespaceUid === claimant.clusterNamespaceUid &&
          namespaceUid !== claimant.namespaceUid,
      );
}
