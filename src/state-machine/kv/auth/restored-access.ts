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
import { isBeingRestored, RESTORE_PLAN } from "../../../model/restore-gate.ts";
import { NO_LIMITS } from "../commands/managed-change.ts";
import { AuthState, ROOT, withoutCredentials } from "./auth-state.ts";
import { isDeletionMark } from "./deletion-marks.ts";
import { prefixOf } from "./managed-users.ts";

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
    ...[...unmanaged.roles].filter(([name]) => !isDeletionMark(name)),
    // These roles protect the history of deleted tenants, so they belong to the data.
    ...[...saved.roles].filter(([name]) => isDeletionMark(name)),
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
    (keyspace) => saved.gates.has(keyspace) || present.gates.has(keyspace),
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

function restoredGate(keyspace: string, sources: AccessSources): Gate {
  const { isCurrent, isOwnBackup, revision } = sources;
  const [saved, present] = [sources.saved.gateOf(keyspace), sources.present.gateOf(keyspace)];
  const isDeleted = keyspace !== WHOLE_KEYSPACE && !sources.present.tenants.has(keyspace);
  if (isDeleted || (!isCurrent && isOwnBackup && saved.attempt > present.attempt)) {
    return saved;
  }
  const gate = {
    ...present,
    closedAt: Math.min(present.closedAt, revision),
    historyFrom: saved.historyFrom,
  };
  if (present.state !== "open" && !isBeingRestored(present)) {
    return gate;
  }
  // The backup replaces the keys that an unfinished restore of this tenant has written. Its next
  // attempt number makes the members refuse the rest of that restore.
  const plan = isBeingRestored(present) ? present.plan.slice(RESTORE_PLAN.length) : present.plan;
  const attempt = present.attempt + 1;
  if (saved.state === "target") {
    // The keys may be incomplete. With this plan, a tenant restore can finish and open the tenant.
    return { ...saved, attempt, plan: `${RESTORE_PLAN}${plan}` };
  }
  return present.state === "open" ? gate : { ...gate, state: "open", attempt, plan };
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
