/**
 * A restore in place brings back data, and keeps the present access: users, roles and fences
 * describe who may use the cluster now, and where a tenant is served now.
 */
import type { Tenant } from "../../../model/caller.ts";
import {
  FORMAT_VERSION_FIRST,
  FORMAT_VERSION_KEYSPACES,
  FORMAT_VERSION_TENANTS,
  FORMAT_VERSION_USERS,
} from "../../../model/format-versions.ts";
import { type Gate, WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { closureOf, isClosedFor, storedClosure, withReason } from "../../../model/closure.ts";
import { NO_LIMITS } from "../commands/managed-change.ts";
import { AuthState, ROOT, withoutCredentials } from "./auth-state.ts";
import { isDeletionMark } from "./deletion-marks.ts";
import { prefixOf } from "./managed-users.ts";
import { isForeignTo, ownerMarkIn, ownerMarks, ownersOf } from "./owner-marks.ts";
import { identityOf } from "./tenants.ts";

export interface AccessChoices {
  /** False if the member that supplied the present access may have missed changes. */
  readonly isCurrent: boolean;
  /** True if the backup is of the cluster that is replaced, so that their counters compare. */
  readonly isOwnBackup: boolean;
  /** The owner wants the roles and the unmanaged users of the backup. */
  readonly usersFromBackup: boolean;
}

export interface AccessSources extends AccessChoices {
  readonly saved: AuthState;
  readonly present: AuthState;
  /** The revision at which the restored cluster begins. */
  readonly revision: number;
}

/** Returns a text that differs between any two states that one cluster has had. */
export function accessVersionOf({ settings, gates }: AuthState): string {
  let attempts = 0;
  for (const { attempt } of gates.values()) {
    attempts += attempt;
  }
  return `${settings.revision} ${settings.mode} ${settings.command !== null} ${attempts}`;
}

/** Returns true if the backup has changes of users that the member has not received. */
export function isBackupNewer({ saved, present, isCurrent, isOwnBackup }: AccessSources): boolean {
  return !isCurrent && isOwnBackup && saved.settings.revision > present.settings.revision;
}

/** Returns the users, roles, tenants and gates with which the restored cluster begins. */
export function restoredAccess(sources: AccessSources): AuthState {
  const { saved, present, isCurrent, usersFromBackup } = sources;
  const newest = isBackupNewer(sources) ? saved : present;
  const unmanaged = usersFromBackup ? saved : newest;
  const tenants = restoredTenants(sources);
  const managed = [...newest.users].filter(([, user]) => {
    const prefix = prefixOf(user);
    return user.managed !== undefined && (prefix === null || tenants.has(prefix));
  });
  const users = new Map([
    ...[...unmanaged.users].filter(([, user]) => user.managed === undefined),
    // The operator sends the credentials of the managed users again, so a doubt locks them.
    ...managed.map(([name, user]) => [name, isCurrent ? user : withoutCredentials(user)] as const),
  ]);
  const roles = new Map([
    ...[...unmanaged.roles].filter(([name]) => !isMark(name)),
    // These roles protect the history of deleted tenants, so they belong to the data.
    ...[...saved.roles].filter(([name]) => isDeletionMark(name)),
    // A tenant keeps its present owner, and is closed if the backup has the keys of another one.
    ...[...tenants.keys()].flatMap((prefix) => {
      const source = [newest, saved].find((one) => one.tenants.has(prefix)) ?? present;
      const marks = ownerMarks(source).get(prefix) ?? [];
      return marks.map(({ role }) => [role, { permissions: [] }] as const);
    }),
  ]);
  // Without root, nobody could administer the users of a cluster that requires a login.
  const root = newest.users.get(ROOT);
  if (newest.mode === "Require" && root && users.get(ROOT)?.roles.includes(ROOT) !== true) {
    users.set(ROOT, root);
    for (const [name, role] of newest.roles) {
      if (root.roles.includes(name) && !roles.has(name)) {
        roles.set(name, role);
      }
    }
  }
  const keyspaces = [WHOLE_KEYSPACE, ...tenants.keys()].filter(
    (keyspace) =>
      saved.gates.has(keyspace) || present.gates.has(keyspace) || hasOtherKeys(keyspace, sources),
  );
  // A login is valid only if the auth revision has reached that of its user's last change.
  const revision = Math.max(saved.settings.revision, present.settings.revision);
  return new AuthState({
    settings: { ...newest.settings, revision },
    users,
    roles,
    tenants,
    defaultLimits: newest.defaultLimits,
    gates: new Map(keyspaces.map((keyspace) => [keyspace, restoredGate(keyspace, sources)])),
  });
}

/**
 * A tenant of the backup keeps its row, because its leases are stored with its secret. Any other
 * tenant begins empty, unless it would share keys with one of the backup.
 */
function restoredTenants({ saved, present, revision }: AccessSources): Map<string, Tenant> {
  const foldersOf = (prefix: string): readonly string[] =>
    [...prefix.matchAll(/\//g)].map(({ index }) => prefix.slice(0, index + 1));
  const occupied = new Set([...saved.tenants.keys()].flatMap(foldersOf));
  const tenants = new Map(saved.tenants);
  for (const [prefix, tenant] of present.tenants) {
    if (!occupied.has(prefix) && !foldersOf(prefix).some((folder) => saved.tenants.has(folder))) {
      tenants.set(prefix, { ...tenant, since: revision });
    }
  }
  return tenants;
}

/** Returns true if the backup and the cluster are known to have different tenants of this name. */
function hasOtherIdentity(prefix: string, { saved, present }: AccessSources): boolean {
  const [then, now] = [identityOf(saved, prefix), identityOf(present, prefix)];
  return then !== undefined && now !== undefined && then !== now;
}

/** Returns true if a tenant's keys in the backup may be another team's. */
function hasOtherKeys(prefix: string, sources: AccessSources): boolean {
  const { saved, present } = sources;
  return (
    hasOtherIdentity(prefix, sources) ||
    (!isBackupNewer(sources) &&
      ownersOf(present, prefix).some((owner) => isForeignTo(owner, saved, prefix)))
  );
}

/** Returns true for the roles in which the members keep their own records about tenants. */
export function isMark(role: string): boolean {
  return isDeletionMark(role) || ownerMarkIn(role) !== null;
}

/** Returns true if the member knows nothing newer about a keyspace than the backup does. */
function isGateFromBackup(keyspace: string, sources: AccessSources): boolean {
  const { saved, present, isCurrent, isOwnBackup } = sources;
  if (keyspace !== WHOLE_KEYSPACE && !present.tenants.has(keyspace)) {
    return true;
  }
  // Each tenant counts its own attempts, so those of two tenants cannot be compared.
  return hasOtherIdentity(keyspace, sources)
    ? isBackupNewer(sources)
    : !isCurrent &&
        isOwnBackup &&
        saved.gateOf(keyspace).attempt > present.gateOf(keyspace).attempt;
}

/**
 * The reasons `incomplete` and `foreign` describe the keys, so they come from the backup. All other
 * reasons, and the tenant's identity, stay as they are now.
 */
function restoredGate(keyspace: string, sources: AccessSources): Gate {
  const { revision } = sources;
  const [saved, present] = [sources.saved.gateOf(keyspace), sources.present.gateOf(keyspace)];
  if (isGateFromBackup(keyspace, sources)) {
    return saved;
  }
  const now = closureOf(present);
  // A mirror that is still copying compares the keys again, and so completes them.
  const isIncomplete = saved.state === "target" && !now.reasons.includes("copying");
  const isForeign = hasOtherKeys(keyspace, sources) || isClosedFor(saved, "foreign");
  const secret = sources.saved.tenants.get(keyspace)?.secret;
  const keepsSecret =
    secret === undefined || secret === sources.present.tenants.get(keyspace)?.secret;
  const stored = storedClosure({
    ...withReason(withReason(now, "incomplete", isIncomplete), "foreign", isForeign),
    identity: keepsSecret ? now.identity : (identityOf(sources.present, keyspace) ?? null),
  });
  // The next attempt number makes the members refuse the rest of an unfinished tenant restore.
  const attempt = present.attempt + 1;
  if (isIncomplete) {
    return { ...saved, ...stored, attempt };
  }
  const isUnchanged = stored.state === present.state && stored.plan === present.plan;
  const closedAt = isForeign ? revision : Math.min(present.closedAt, revision);
  return {
    ...present,
    ...stored,
    attempt: isUnchanged ? present.attempt : attempt,
    // A mirror gives its target back to the clients if it finds keys from before the closing. It
    // must not take the keys of an unfinished copy for theirs.
    closedAt: saved.state === "target" ? 0 : closedAt,
    historyFrom: saved.historyFrom,
  };
}

/** Returns the format version that a member needs to read the rows of this state. */
export function formatVersionOfAccess(state: AuthState): number {
  const { gates, tenants, users, roles, defaultLimits, settings } = state;
  if (gates.size > 0) {
    return FORMAT_VERSION_KEYSPACES;
  }
  const hasManaged = [...users.values()].some(({ managed }) => managed !== undefined);
  if (hasManaged || tenants.size > 0 || defaultLimits !== NO_LIMITS) {
    return FORMAT_VERSION_TENANTS;
  }
  const isUnused = settings.revision === 1 && settings.mode === "Off" && settings.command === null;
  return isUnused && users.size + roles.size === 0 ? FORMAT_VERSION_FIRST : FORMAT_VERSION_USERS;
}
