import { isDeepStrictEqual } from "node:util";
import { assertNever } from "../../../utils/assert.ts";
import type { Caller, Tenant } from "../../../model/caller.ts";
import { firstIndex } from "../../../utils/first-index.ts";
import type { ProposalRefusal } from "../../types.ts";
import {
  type AuthChange,
  type AuthMode,
  isStricter,
  type Permission,
} from "../commands/auth-change.ts";
import {
  isManagedChange,
  type ManagedChange,
  type Management,
  NO_LIMITS,
  type UserLimits,
} from "../commands/managed-change.ts";
import {
  CERTIFICATE_REVOKED,
  INVALID_MANAGEMENT,
  INVALID_TOKEN,
  OLD_REVISION,
  PASSWORD_NEEDED,
  PERMISSION_DENIED,
  PERMISSION_NOT_GRANTED,
  ROLE_EMPTY,
  ROLE_EXISTS,
  ROLE_NOT_FOUND,
  ROLE_NOT_GRANTED,
  ROOT_ROLE_MISSING,
  ROOT_USER_MISSING,
  USER_EMPTY,
  USER_EXISTS,
  USER_NOT_FOUND,
} from "./auth-texts.ts";
import { managedUserAfter, prefixOf, whyNotUsePrefix, userOfTenant } from "./managed-users.ts";
import { ALL_RIGHTS, type Rights, rightsOfAccess, rightsOfRoles } from "./rights.ts";
import { type Gate, NEVER_CLOSED, WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { ClosedKeyspaces } from "./closed-keyspaces.ts";

/** The user and the role that may do everything, as in etcd. */
export const ROOT = "root";

const USERS_ARE_MIRRORED: ProposalRefusal = {
  code: "FAILED_PRECONDITION",
  message:
    "a mirror has closed this cluster and copies its users, so change them in the cluster that serves the clients",
};

const ROOT_NEEDED: ProposalRefusal = {
  code: "FAILED_PRECONDITION",
  message:
    "clients can be required to be users only once there is a user root with the role root: add it with etcdctl user add root and etcdctl user grant-role root root",
};

const USER_CHANGES: ReadonlySet<AuthChange["type"]> = new Set([
  "userDelete",
  "userChangePassword",
  "userGrantRole",
  "userRevokeRole",
]);

/**
 * The maximum total number of users, roles and tenants. Every member keeps all of them in memory.
 */
export const AUTH_ITEMS_MAX = 20_000;
/** The maximum number of permissions of one role, and of roles of one user. */
export const ITEM_PARTS_MAX = 1000;
export const NAME_LENGTH_MAX = 1024;

export interface User {
  /** The bcrypt hash of the password; null if the user logs in by certificate only. */
  readonly hash: string | null;
  /** The names of the user's roles, sorted. */
  readonly roles: readonly string[];
  /**
   * The value of the auth revision (a counter of changes to users and roles) when the user was
   * created or last changed its password. A login is invalid if it happened while the counter was
   * lower.
   */
  readonly since: number;
  /**
   * The settings of a managed user, which is declared outside the cluster. They are absent if the
   * user was created through etcd's API.
   */
  readonly managed?: Management;
}

/** Returns a managed user that cannot log in until it is declared again. Other users stay. */
export function withoutCredentials(user: User): User {
  const { managed } = user;
  return managed === undefined
    ? user
    : { ...user, hash: null, managed: { ...managed, acceptsCertificates: false, previous: null } };
}

/** Returns true for a root user of etcd's API that a client certificate alone cannot log in. */
export function needsPassword({ hash, roles, managed }: User): boolean {
  return managed === undefined && hash !== null && roles.includes(ROOT);
}

export interface Role {
  /** The role's permissions, sorted by key and then by range end. */
  readonly permissions: readonly Permission[];
}

export interface AuthSettings {
  readonly mode: AuthMode;
  /**
   * The auth revision. As in etcd, it starts at 1 and increases with every change of users, roles
   * or mode, except for turning authentication on.
   */
  readonly revision: number;
  /**
   * The auth revision (a counter of changes to users and roles) at which authentication was last
   * turned off. Logins that happened at a lower auth revision are invalid.
   */
  readonly since: number;
  /**
   * If the cluster's owner has set the authentication mode in its configuration, clients cannot
   * change the mode, and this is the shell command that does. Otherwise it is null.
   */
  readonly command: string | null;
}

interface Parts {
  readonly settings: AuthSettings;
  readonly users: ReadonlyMap<string, User>;
  readonly roles: ReadonlyMap<string, Role>;
  readonly tenants?: ReadonlyMap<string, Tenant>;
  readonly defaultLimits?: UserLimits;
  readonly gates?: ReadonlyMap<string, Gate>;
}

const NO_TENANTS: ReadonlyMap<string, Tenant> = new Map();
const NO_GATES: ReadonlyMap<string, Gate> = new Map();

interface KnownRights {
  readonly user: User;
  readonly roles: readonly (Role | undefined)[];
  readonly rights: Rights;
}

/** An immutable state of the users, roles and tenants. A change returns a new object. */
export class AuthState {
  static readonly EMPTY: AuthState = new AuthState({
    settings: { mode: "Off", revision: 1, since: 0, command: null },
    users: new Map(),
    roles: new Map(),
  });

  readonly settings: AuthSettings;
  readonly users: ReadonlyMap<string, User>;
  readonly roles: ReadonlyMap<string, Role>;
  /** The tenants by key prefix, including those whose user was deleted. */
  readonly tenants: ReadonlyMap<string, Tenant>;
  readonly defaultLimits: UserLimits;
  /** The gates of all keyspaces that have ever been closed. */
  readonly gates: ReadonlyMap<string, Gate>;
  /** The keyspaces that are closed to their clients, or null if all are open. */
  readonly closed: ClosedKeyspaces | null;
  /**
   * Caches which keys each user may read and write. Successive `AuthState` objects share the cache,
   * since a change affects few users.
   */
  readonly #known: Map<string, KnownRights>;

  constructor(parts: Parts, known: Map<string, KnownRights> = new Map()) {
    this.settings = parts.settings;
    this.users = parts.users;
    this.roles = parts.roles;
    this.tenants = parts.tenants ?? NO_TENANTS;
    this.defaultLimits = parts.defaultLimits ?? NO_LIMITS;
    this.gates = parts.gates ?? NO_GATES;
    this.closed = ClosedKeyspaces.of(this.gates, this.tenants);
    this.#known = known;
  }

  get mode(): AuthMode {
    return this.settings.mode;
  }

  /** Raises the mode to `floor` unless it is that strict already. It needs no user root. */
  atLeast(floor: AuthMode): AuthState {
    return isStricter(floor, this.mode) ? this.#withMode(floor, this.settings.command) : this;
  }

  gateOf(keyspace: string): Gate {
    return this.gates.get(keyspace) ?? NEVER_CLOSED;
  }

  /** Replaces a gate. If it hides a tenant's earlier history, the tenant begins anew there. */
  withGate(keyspace: string, gate: Gate): AuthState {
    const tenant = this.tenants.get(keyspace);
    const tenants =
      tenant === undefined || gate.historyFrom <= tenant.since
        ? this.tenants
        : withItem(this.tenants, keyspace, { ...tenant, since: gate.historyFrom });
    return this.#with({ gates: withItem(this.gates, keyspace, gate), tenants });
  }

  /**
   * Applies a change and returns the new state, or the reason why the change is refused. Returns
   * `this` if nothing changes.
   *
   * @param revision is the current revision of the keys, at which a new tenant's history begins.
   */
  after(change: AuthChange | ManagedChange, revision = 0): AuthState | ProposalRefusal {
    const after = isManagedChange(change)
      ? this.#afterManaged(change, revision)
      : (this.#whyNotChangeManaged(change) ?? this.#afterChange(change));
    const changesUsers =
      after instanceof AuthState && (after.users !== this.users || after.roles !== this.roles);
    return changesUsers && this.gateOf(WHOLE_KEYSPACE).copiesUsers ? USERS_ARE_MIRRORED : after;
  }

  /**
   * Returns the auth state without the tenant that has the key prefix `prefix`, for when that
   * tenant's keys are being deleted. Returns a refusal if there is no such tenant, or if its user
   * still exists.
   */
  withoutTenant(prefix: string): AuthState | ProposalRefusal {
    const name = userOfTenant(this.users, prefix);
    if (name !== null) {
      const message = `the keys below ${prefix} belong to the user ${name}: delete that first`;
      return { code: "FAILED_PRECONDITION", message };
    }
    return this.tenants.has(prefix)
      ? this.#changed({
          tenants: withoutItem(this.tenants, prefix),
          gates: withoutItem(this.gates, prefix),
        })
      : { code: "NOT_FOUND", message: `there is no tenant with the prefix ${prefix}` };
  }

  /**
   * Returns the tenant (a private key prefix) of the user `name`; null if the user does not exist
   * or is not a tenant.
   */
  tenantOf(name: string): Tenant | null {
    const prefix = prefixOf(this.users.get(name));
    return prefix === null ? null : (this.tenants.get(prefix) ?? null);
  }

  /**
   * Returns the limits of a user: its own where set, and otherwise the defaults. The defaults do
   * not apply to root, and the storage limit applies only to tenants.
   */
  limitsOf(name: string): UserLimits {
    const user = this.users.get(name);
    const own = user?.managed?.limits ?? NO_LIMITS;
    if (user === undefined || this.defaultLimits === NO_LIMITS || user.roles.includes(ROOT)) {
      return own;
    }
    const { storageBytes, watches, callsPerSecond } = this.defaultLimits;
    return {
      storageBytes: prefixOf(user) === null ? 0 : own.storageBytes || storageBytes,
      watches: own.watches || watches,
      callsPerSecond: own.callsPerSecond || callsPerSecond,
    };
  }

  #afterManaged(change: ManagedChange, revision: number): AuthState | ProposalRefusal {
    switch (change.type) {
      case "putUser":
        return this.#putUser(change, revision);
      case "deleteUser":
        return this.users.get(change.name)?.managed === undefined
          ? this
          : this.#deleteUser(change.name);
      case "setDefaultLimits":
        return isDeepStrictEqual(change.limits, this.defaultLimits)
          ? this
          : this.#changed({ defaultLimits: change.limits });
      case "requireUsers":
        return this.#withMode("Require", change.command);
      default:
        return assertNever(change);
    }
  }

  #putUser(
    change: Extract<ManagedChange, { type: "putUser" }>,
    revision: number,
  ): AuthState | ProposalRefusal {
    const { name, secret } = change;
    const before = this.users.get(name);
    const facts = managedUserAfter(change, { before, revision: this.settings.revision + 1 });
    if ("message" in facts) {
      return facts;
    }
    const user = { ...facts, roles: facts.managed.access.kind === "root" ? [ROOT] : [] };
    if (isDeepStrictEqual(user, before)) {
      return this;
    }
    const prefix = before === undefined ? prefixOf(user) : null;
    const refusal =
      (before === undefined ? this.#whyNotGrow(name) : null) ??
      (prefix === null ? null : whyNotUsePrefix(prefix, this));
    const tenants =
      prefix === null || this.tenants.has(prefix)
        ? this.tenants
        : withItem(this.tenants, prefix, { prefix, secret, since: revision });
    return refusal ?? this.#changed({ users: withItem(this.users, name, user), tenants });
  }

  /**
   * Returns a refusal if a change through etcd's API would alter a managed user (one that is
   * declared outside the cluster), or would turn authentication off while tenants exist. Otherwise
   * returns null.
   */
  #whyNotChangeManaged(change: AuthChange): ProposalRefusal | null {
    if (change.type === "disable" || (change.type === "setMode" && change.mode === "Off")) {
      const [name] = [...this.users].find(([, user]) => prefixOf(user) !== null) ?? [];
      const message = `users cannot be switched off while there are tenants, such as ${name}: each would get the keys of all`;
      return name === undefined || this.mode === "Off"
        ? null
        : { code: "FAILED_PRECONDITION", message };
    }
    if (!USER_CHANGES.has(change.type) || !("name" in change)) {
      return null;
    }
    const command = this.users.get(change.name)?.managed?.command;
    const message = `the user ${change.name} is declared for this cluster: change it with ${command}`;
    return command === undefined ? null : { code: "FAILED_PRECONDITION", message };
  }

  #afterChange(change: AuthChange): AuthState | ProposalRefusal {
    switch (change.type) {
      case "enable":
        return this.#enable();
      case "disable":
        return this.settings.command === null
          ? this.#withMode("Off", null)
          : managedBy(this.settings.command);
      case "setMode":
        return change.mode === "Require" && this.#whyNotEnable() !== null
          ? ROOT_NEEDED
          : this.#withMode(change.mode, change.command);
      case "releaseMode":
        return this.#withMode(this.mode, null);
      case "userAdd":
        return this.#addUser(change);
      case "userDelete":
        return this.#deleteUser(change.name);
      case "userChangePassword":
        return this.#changeUser(change.name, (user) => ({
          ...user,
          hash: user.hash === null ? null : change.hash,
          since: this.settings.revision + 1,
        }));
      case "userGrantRole":
        return this.#grantRole(change);
      case "userRevokeRole":
        return this.#revokeRole(change);
      case "roleAdd":
        return this.#addRole(change.name);
      case "roleDelete":
        return this.#deleteRole(change.name);
      case "roleGrantPermission":
        return this.#grantPermission(change.name, change.permission);
      case "roleRevokePermission":
        return this.#revokePermission(change);
      default:
        return assertNever(change);
    }
  }

  /** Returns the caller's rights, or a refusal if the caller is not properly authenticated. */
  rightsOf(caller: Caller): Rights | ProposalRefusal {
    const { mode, since } = this.settings;
    if (mode === "Off" || caller.kind === "cluster") {
      return ALL_RIGHTS;
    }
    if (caller.kind === "anonymous") {
      return mode === "Allow" ? ALL_RIGHTS : USER_EMPTY;
    }
    if (caller.kind === "unproven") {
      if (caller.needsPassword === true) {
        return PASSWORD_NEEDED;
      }
      return caller.isRevoked === true ? CERTIFICATE_REVOKED : INVALID_TOKEN;
    }
    const user = this.users.get(caller.name);
    if (user === undefined) {
      return PERMISSION_DENIED;
    }
    return caller.revision < Math.max(since, user.since)
      ? OLD_REVISION
      : this.#rightsOfUser(caller.name, user);
  }

  /**
   * Returns a user's rights. The cached object is reused unless the user or its roles have changed.
   */
  #rightsOfUser(name: string, user: User): Rights {
    const known = this.#known.get(name);
    if (
      known?.user === user &&
      known.roles.every((role, at) => role === this.roles.get(user.roles[at] ?? ""))
    ) {
      return known.rights;
    }
    const roles = user.roles.map((role) => this.roles.get(role));
    const ofRoles = user.roles.includes(ROOT) ? ALL_RIGHTS : rightsOfRoles(roles);
    const rights = user.managed === undefined ? ofRoles : rightsOfAccess(user.managed.access);
    this.#known.set(name, { user, roles, rights });
    return rights;
  }

  #enable(): AuthState | ProposalRefusal {
    const { mode, command } = this.settings;
    if (command !== null) {
      return managedBy(command);
    }
    return mode === "Require" ? this : (this.#whyNotEnable() ?? this.#withMode("Require", null));
  }

  /**
   * Authentication can be turned on only if a user root with the role root exists, because
   * otherwise nobody could manage the users.
   */
  #whyNotEnable(): ProposalRefusal | null {
    const root = this.users.get(ROOT);
    if (root === undefined) {
      return ROOT_USER_MISSING;
    }
    return root.roles.includes(ROOT) ? null : ROOT_ROLE_MISSING;
  }

  #withMode(mode: AuthMode, command: string | null): AuthState {
    const { settings } = this;
    if (mode === settings.mode && command === settings.command) {
      return this;
    }
    if (mode !== "Off" || settings.mode === "Off") {
      return this.#with({ settings: { ...settings, mode, command } });
    }
    const revision = settings.revision + 1;
    return this.#with({ settings: { mode, command, revision, since: revision } });
  }

  #addUser({ name, hash }: Extract<AuthChange, { type: "userAdd" }>): AuthState | ProposalRefusal {
    if (name === "") {
      return USER_EMPTY;
    }
    if (this.users.has(name)) {
      return USER_EXISTS;
    }
    const user = { hash, roles: [], since: this.settings.revision + 1 };
    return this.#whyNotGrow(name) ?? this.#changed({ users: withItem(this.users, name, user) });
  }

  #deleteUser(name: string): AuthState | ProposalRefusal {
    if (name === ROOT && this.mode !== "Off") {
      return INVALID_MANAGEMENT;
    }
    if (!this.users.has(name)) {
      return USER_NOT_FOUND;
    }
    this.#known.delete(name);
    return this.#changed({ users: withoutItem(this.users, name) });
  }

  #changeUser(name: string, change: (user: User) => User): AuthState | ProposalRefusal {
    const user = this.users.get(name);
    return user === undefined
      ? USER_NOT_FOUND
      : this.#changed({ users: withItem(this.users, name, change(user)) });
  }

  #grantRole({ name, role }: { name: string; role: string }): AuthState | ProposalRefusal {
    const roles = this.users.get(name)?.roles ?? [];
    if (this.users.has(name) && role !== ROOT && !this.roles.has(role)) {
      return ROLE_NOT_FOUND;
    }
    if (roles.includes(role)) {
      return this;
    }
    if (roles.length >= ITEM_PARTS_MAX) {
      return tooMany(`user ${name} has ${roles.length} roles`);
    }
    return this.#changeUser(name, (user) => ({ ...user, roles: [...roles, role].toSorted() }));
  }

  #revokeRole({ name, role }: { name: string; role: string }): AuthState | ProposalRefusal {
    if (name === ROOT && role === ROOT && this.mode !== "Off") {
      return INVALID_MANAGEMENT;
    }
    const user = this.users.get(name);
    return user?.roles.includes(role) === false
      ? ROLE_NOT_GRANTED
      : this.#changeUser(name, (before) => withoutRole(before, role));
  }

  #addRole(name: string): AuthState | ProposalRefusal {
    if (name === "") {
      return ROLE_EMPTY;
    }
    if (this.roles.has(name)) {
      return ROLE_EXISTS;
    }
    const role = { permissions: [] };
    return this.#whyNotGrow(name) ?? this.#changed({ roles: withItem(this.roles, name, role) });
  }

  #deleteRole(name: string): AuthState | ProposalRefusal {
    if (name === ROOT && this.mode !== "Off") {
      return INVALID_MANAGEMENT;
    }
    if (!this.roles.has(name)) {
      return ROLE_NOT_FOUND;
    }
    const users = new Map(this.users);
    for (const [user, facts] of this.users) {
      if (facts.roles.includes(name)) {
        users.set(user, withoutRole(facts, name));
      }
    }
    return this.#changed({ users, roles: withoutItem(this.roles, name) });
  }

  #grantPermission(name: string, permission: Permission): AuthState | ProposalRefusal {
    const { key, rangeEnd } = permission;
    if (key === "" || (rangeEnd !== "" && rangeEnd !== "\0" && key >= rangeEnd)) {
      return INVALID_MANAGEMENT;
    }
    const role = this.roles.get(name);
    if (role === undefined) {
      return ROLE_NOT_FOUND;
    }
    const others = role.permissions.filter((other) => !isFor(other, permission));
    if (others.length >= ITEM_PARTS_MAX) {
      return tooMany(`role ${name} has ${others.length} permissions`);
    }
    const at = firstIndex(
      others,
      (other) => other.key > key || (other.key === key && other.rangeEnd > rangeEnd),
    );
    return this.#withPermissions(name, others.toSpliced(at, 0, permission));
  }

  #revokePermission(
    change: Extract<AuthChange, { type: "roleRevokePermission" }>,
  ): AuthState | ProposalRefusal {
    const role = this.roles.get(change.name);
    if (role === undefined) {
      return ROLE_NOT_FOUND;
    }
    const left = role.permissions.filter((permission) => !isFor(permission, change));
    return left.length === role.permissions.length
      ? PERMISSION_NOT_GRANTED
      : this.#withPermissions(change.name, left);
  }

  #withPermissions(name: string, permissions: readonly Permission[]): AuthState {
    return this.#changed({ roles: withItem(this.roles, name, { permissions }) });
  }

  #whyNotGrow(name: string): ProposalRefusal | null {
    if (name.length > NAME_LENGTH_MAX) {
      return tooMany(`a name has ${name.length} characters`, NAME_LENGTH_MAX);
    }
    const count = this.users.size + this.roles.size + this.tenants.size;
    return count < AUTH_ITEMS_MAX
      ? null
      : tooMany(`there are ${count} users and roles`, AUTH_ITEMS_MAX);
  }

  #changed(parts: Partial<Omit<Parts, "settings">>): AuthState {
    const { settings } = this;
    return this.#with({
      ...parts,
      settings: { ...settings, revision: settings.revision + 1 },
    });
  }

  #with(parts: Partial<Parts>): AuthState {
    const { settings, users, roles, tenants, defaultLimits, gates } = this;
    return new AuthState(
      { settings, users, roles, tenants, defaultLimits, gates, ...parts },
      this.#known,
    );
  }
}

function isFor(permission: Permission, { key, rangeEnd }: Omit<Permission, "type">): boolean {
  return permission.key === key && permission.rangeEnd === rangeEnd;
}

function withoutRole(user: User, role: string): User {
  return { ...user, roles: user.roles.filter((other) => other !== role) };
}

function withItem<T>(items: ReadonlyMap<string, T>, name: string, item: T): Map<string, T> {
  return new Map(items).set(name, item);
}

function withoutItem<T>(items: ReadonlyMap<string, T>, name: string): Map<string, T> {
  const left = new Map(items);
  left.delete(name);
  return left;
}

function managedBy(command: string): ProposalRefusal {
  const message = `whether users are required is declared for this cluster: change it with ${command}`;
  return { code: "FAILED_PRECONDITION", message };
}

function tooMany(found: string, max: number = ITEM_PARTS_MAX): ProposalRefusal {
  return { code: "RESOURCE_EXHAUSTED", message: `${found}, at most ${max} are allowed` };
}
