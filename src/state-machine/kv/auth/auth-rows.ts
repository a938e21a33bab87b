import { Buffer } from "node:buffer";
import { ByteWriter } from "../../../utils/bytes.ts";
import type { Tenant } from "../../../model/caller.ts";
import type { KeyValue, KeyValueView, KeyValueWrite } from "../../../model/key-value.ts";
import { corruptRow, KV_ROW_FORMAT_FIRST, rowReader, TABLE_AUTH } from "../rows/layout.ts";
import { scanPages } from "../rows/pages.ts";
import {
  AUTH_MODES,
  oneOf,
  readName,
  readOptional,
  readPermission,
  writeName,
  writeOptional,
  writePermission,
} from "../commands/auth-change.ts";
import {
  readLimits,
  readManagement,
  writeLimits,
  writeManagement,
} from "../commands/managed-change.ts";
import { type AuthSettings, AuthState, type Role, type User } from "./auth-state.ts";

/**
 * The kinds of database rows that store users, roles and auth settings. The kind is the second byte
 * of a row's key, and the name follows it.
 */
const KIND_SETTINGS = 0;
const KIND_USER = 1;
const KIND_ROLE = 2;
const KIND_TENANT = 3;
const KIND_DEFAULT_LIMITS = 4;
const PREFIX_BYTES = 2;
/**
 * The format byte of the stored row of a managed user (one that is declared outside the cluster,
 * not created through etcd's API). Such a row ends with the user's declared settings.
 */
const MANAGED_USER = 2;

/**
 * Reads all users, roles, tenants and auth settings from the store.
 *
 * @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW.
 */
export function storedAuth(view: KeyValueView): AuthState {
  let { settings, defaultLimits } = AuthState.EMPTY;
  const users = new Map<string, User>();
  const roles = new Map<string, Role>();
  const tenants = new Map<string, Tenant>();
  const bounds = { start: Uint8Array.of(TABLE_AUTH), end: Uint8Array.of(TABLE_AUTH + 1) };
  for (const page of scanPages(view, bounds, 1)) {
    for (const { key, value } of page) {
      const name = Buffer.from(key.subarray(PREFIX_BYTES)).toString();
      switch (key[1]) {
        case KIND_SETTINGS:
          settings = decodeSettings(value);
          break;
        case KIND_USER:
          users.set(name, decodeUser(value));
          break;
        case KIND_ROLE:
          roles.set(name, decodeRole(value));
          break;
        case KIND_TENANT:
          tenants.set(name, decodeTenant(name, value));
          break;
        case KIND_DEFAULT_LIMITS:
          defaultLimits = readLimits(rowReader(value, "the default limits"));
          break;
        default:
          throw corruptRow("a row of the users and roles has a key of the wrong form");
      }
    }
  }
  return settings === AuthState.EMPTY.settings
    ? AuthState.EMPTY
    : new AuthState({ settings, users, roles, tenants, defaultLimits });
}

/**
 * Adjusts a stored row of the users, roles and tenants for a store that is rewound to `revision`:
 * the revision at which a tenant's history begins is lowered to `revision` if it is later. Other
 * rows are unchanged.
 */
export function authValueAt({ key, value }: KeyValue, revision: number): Uint8Array {
  if (key[1] !== KIND_TENANT) {
    return value;
  }
  const { secret, since } = decodeTenant("", value);
  return encodeTenant({ secret, since: Math.min(since, revision) });
}

/** Yields the row writes that turn the stored auth state `before` into `after`. */
export function* authWrites(before: AuthState, after: AuthState): Generator<KeyValueWrite> {
  if (after.settings !== before.settings) {
    yield { op: "put", key: rowKey(KIND_SETTINGS, ""), value: encodeSettings(after.settings) };
  }
  yield* changedRows(KIND_USER, before.users, after.users, encodeUser);
  yield* changedRows(KIND_ROLE, before.roles, after.roles, encodeRole);
  yield* changedRows<Tenant>(KIND_TENANT, before.tenants, after.tenants, encodeTenant);
  if (after.defaultLimits !== before.defaultLimits) {
    const value = writeLimits(rowWriter(), after.defaultLimits).finish();
    yield { op: "put", key: rowKey(KIND_DEFAULT_LIMITS, ""), value };
  }
}

function* changedRows<Item>(
  kind: number,
  before: ReadonlyMap<string, Item>,
  after: ReadonlyMap<string, Item>,
  encode: (item: Item) => Uint8Array,
): Generator<KeyValueWrite> {
  if (before === after) {
    return;
  }
  for (const [name, item] of after) {
    if (before.get(name) !== item) {
      yield { op: "put", key: rowKey(kind, name), value: encode(item) };
    }
  }
  for (const name of before.keys()) {
    if (!after.has(name)) {
      yield { op: "delete", key: rowKey(kind, name) };
    }
  }
}

function rowKey(kind: number, name: string): Uint8Array {
  return Buffer.concat([Buffer.of(TABLE_AUTH, kind), Buffer.from(name)]);
}

function rowWriter(): ByteWriter {
  return new ByteWriter().byte(KV_ROW_FORMAT_FIRST);
}

function encodeSettings({ mode, revision, since, command }: AuthSettings): Uint8Array {
  const writer = rowWriter().byte(AUTH_MODES.indexOf(mode)).varint(revision).varint(since);
  return writeOptional(writer, command).finish();
}

function decodeSettings(value: Uint8Array): AuthSettings {
  const reader = rowReader(value, "the settings of users");
  return {
    mode: oneOf(AUTH_MODES, reader, "the mode"),
    revision: reader.varint("the revision of the users"),
    since: reader.varint("the revision at which users were disabled"),
    command: readOptional(reader, "the command"),
  };
}

function encodeUser({ hash, roles, since, managed }: User): Uint8Array {
  const writer = managed === undefined ? rowWriter() : new ByteWriter().byte(MANAGED_USER);
  writeOptional(writer.varint(since), hash).list(roles, (role) => writeName(writer, role));
  return (managed === undefined ? writer : writeManagement(writer, managed)).finish();
}

function decodeUser(value: Uint8Array): User {
  const reader = rowReader(value, "a user", MANAGED_USER);
  return {
    since: reader.varint("the revision of a user"),
    hash: readOptional(reader, "the hash"),
    roles: reader.list("roles", () => readName(reader)),
    ...(value[0] === MANAGED_USER ? { managed: readManagement(reader) } : {}),
  };
}

function encodeTenant({ secret, since }: Omit<Tenant, "prefix">): Uint8Array {
  return rowWriter().varint(secret).varint(since).finish();
}

function decodeTenant(prefix: string, value: Uint8Array): Tenant {
  const reader = rowReader(value, "a tenant");
  const secret = reader.varint("the secret of a tenant");
  return { prefix, secret, since: reader.varint("the first revision of a tenant") };
}

function encodeRole({ permissions }: Role): Uint8Array {
  const writer = rowWriter();
  return writer.list(permissions, (permission) => writePermission(writer, permission)).finish();
}

function decodeRole(value: Uint8Array): Role {
  const reader = rowReader(value, "a role");
  return { permissions: reader.list("permissions", () => readPermission(reader)) };
}
