import type { ProposalRefusal } from "../../types.ts";
import type { Access, ManagedChange, Management } from "../commands/managed-change.ts";
import { USER_EXISTS } from "./auth-texts.ts";

/**
 * The fields of a user that decide whether a login is valid: the password hash, the auth revision
 * before which logins are invalid, and the settings of a user that is declared outside the cluster.
 */
interface Login {
  readonly hash: string | null;
  readonly since: number;
  readonly managed?: Management;
}

type Users = ReadonlyMap<string, Pick<Login, "managed">>;

/** Returns the key prefix of a user that is a tenant, and null for any other user. */
export function prefixOf(user: Pick<Login, "managed"> | undefined): string | null {
  const access = user?.managed?.access;
  return access?.kind === "tenant" ? access.prefix : null;
}

/** Returns the name of the tenant user that owns this key prefix; null if there is none. */
export function userOfTenant(users: Users, prefix: string): string | null {
  for (const [name, user] of users) {
    if (prefixOf(user) === prefix) {
      return name;
    }
  }
  return null;
}

/** Returns the reason why a new tenant user cannot have this key prefix; null if it can. */
export function whyNotUsePrefix(
  prefix: string,
  { users, tenants }: { readonly users: Users; readonly tenants: ReadonlyMap<string, unknown> },
): ProposalRefusal | null {
  if (!/^[ -~]*\/$/.test(prefix)) {
    const message = `a prefix must be printable ASCII that ends with a slash, found ${JSON.stringify(prefix)}`;
    return { code: "INVALID_ARGUMENT", message };
  }
  const name = userOfTenant(users, prefix);
  if (name !== null) {
    return failed(`the prefix ${prefix} belongs to the user ${name}`);
  }
  const other = [...tenants.keys()].find(
    (taken) => taken !== prefix && (taken.startsWith(prefix) || prefix.startsWith(taken)),
  );
  return other === undefined
    ? null
    : failed(`the prefix ${prefix} would share keys with the tenant ${other}`);
}

/**
 * Returns a managed user (one that is declared outside the cluster) as it is after a `putUser`
 * change, or the reason why the change is refused.
 *
 * @param state.revision is the auth revision after the change.
 */
export function managedUserAfter(
  change: Extract<ManagedChange, { type: "putUser" }>,
  { before, revision }: { readonly before: Login | undefined; readonly revision: number },
): Required<Login> | ProposalRefusal {
  const { name, declaration, hash, overlapUntilSeconds: untilSeconds } = change;
  if (before === undefined) {
    return { hash, since: revision, managed: { ...declaration, previous: null } };
  }
  const old = before.managed;
  if (old === undefined) {
    return USER_EXISTS;
  }
  const [from, to] = [describe(old.access), describe(declaration.access)];
  if (from !== to) {
    return failed(`the user ${name} is ${from}, and cannot become ${to}: delete it first`);
  }
  const notBeforeSeconds = Math.max(old.notBeforeSeconds, declaration.notBeforeSeconds);
  const replaced = before.hash === hash ? null : before.hash;
  const endsPasswords =
    declaration.revocation !== old.revocation || (replaced !== null && untilSeconds === 0);
  const endsCertificates =
    old.acceptsCertificates &&
    (!declaration.acceptsCertificates || notBeforeSeconds > old.notBeforeSeconds);
  const overlap = replaced === null ? old.previous : { hash: replaced, untilSeconds };
  return {
    hash,
    since: endsPasswords || endsCertificates ? revision : before.since,
    managed: { ...declaration, notBeforeSeconds, previous: endsPasswords ? null : overlap },
  };
}

/** Describes the part of a user's access that can never change: its kind and a tenant's prefix. */
function describe(access: Access): string {
  if (access.kind === "tenant") {
    return `the tenant ${access.prefix}`;
  }
  return access.kind === "root" ? "root" : "a user with ranges";
}

function failed(message: string): ProposalRefusal {
  return { code: "FAILED_PRECONDITION", message };
}
