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
import {
  COPIED_REVISION_MAX,
  type Gate,
  NEVER_CLOSED,
  WHOLE_KEYSPACE,
} from "../../../model/keyspaces.ts";
import { type Rewind, rewoundGate } from "../../../model/restore-gate.ts";
import { StateMachineError } from "../../errors.ts";
import type { ProposalRefusal } from "../../types.ts";
import { decodeGate, encodeGate } from "../rows/keyspace-rows.ts";

/**
 * The kinds of database rows that store users, roles and auth settings. The kind is the second byte
 * of a row's key, and the name follows it.
 */
const KIND_SETTINGS = 0;
const KIND_USER = 1;
const KIND_ROLE = 2;
const KIND_TENANT = 3;
const KIND_DEFAULT_LIMITS = 4;
const KIND_GATE = 5;
const PREFIX_BYTES = 2;
/**
 * The format byte of the stored row of a managed user (one that is declared outside the cluster,
 * not created through etcd's API). Such a row ends with the user's declared settings.
 */
const MANAGED_USER = 2;

const UNKNOWN_ROW: ProposalRefusal = {
  code: "INVALID_ARGUMENT",
  message: "a copied row is not a user, role or tenant that this cluster understands",
};

/**
 * Reads all users, roles, tenants and auth settings from the store.
 *
 * @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW.
 */
export function storedAuth(view: KeyValueView): AuthState {
  const bounds = { start: Uint8Array.of(TABLE_AUTH), end: Uint8Array.of(TABLE_AUTH + 1) };
  const rows = [...scanPages(view, bounds, 1)].flat();
  return rows.length === 0 ? AuthState.EMPTY : new AuthState(withRows(AuthState.EMPTY, rows));
}

/** Returns all rows of an auth state as a text. Equal states have the same text. */
export function authToText(state: AuthState): string {
  const rows = [...authWrites(AuthState.EMPTY, state)].flatMap((write) =>
    write.op === "put"
      ? [[write.key, write.value].map((bytes) => Buffer.from(bytes).toString("base64")).join(" ")]
      : [],
  );
  return rows.sort().join("\n");
}

/** Reads a result of `authToText`. @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
export function authFromText(text: string): AuthState {
  const rows = (text === "" ? [] : text.split("\n")).map((line) => {
    const [key = "", value = ""] = line.split(" ");
    return { key: Buffer.from(key, "base64"), value: Buffer.from(value, "base64") };
  });
  return new AuthState(withRows(AuthState.EMPTY, rows));
}

export function storedGate(view: KeyValueView, keyspace: string): Gate {
  const row = view.get(gateKey(keyspace));
  return row === null ? NEVER_CLOSED : decodeGate(row);
}

/** Returns the gates among stored rows of any table, by the names of their keyspaces. */
export function gatesIn(rows: readonly KeyValue[]): ReadonlyMap<string, Gate> {
  const gateRows = rows.filter(({ key }) => key[0] === TABLE_AUTH && key[1] === KIND_GATE);
  return new AuthState(withRows(AuthState.EMPTY, gateRows)).gates;
}

export function gateKey(keyspace: string): Uint8Array {
  return rowKey(KIND_GATE, keyspace);
}

/**
 * Returns true for the rows that a mirror of a whole cluster copies. The mode, the default limits
 * and the gate of the whole cluster belong to each cluster itself.
 */
export function isCopiedRow(key: Uint8Array): boolean {
  const kinds = [KIND_USER, KIND_ROLE, KIND_TENANT, KIND_GATE];
  return key.length > PREFIX_BYTES && key[0] === TABLE_AUTH && kinds.includes(key[1] ?? -1);
}

export function isTenantRow({ key }: KeyValue): boolean {
  return key[1] === KIND_TENANT;
}

/** Returns the secret in a tenant's row. A tenant that is created again gets a new one. */
export function secretOfTenantRow({ value }: KeyValue): number {
  return decodeTenant("", value).secret;
}

export function sinceOfTenantRow({ value }: KeyValue): number {
  return decodeTenant("", value).since;
}

/** Applies rows that were copied from another cluster. An empty value deletes its row. */
export function withCopiedRows(
  before: AuthState,
  rows: readonly KeyValue[],
): AuthState | ProposalRefusal {
  if (rows.length === 0) {
    return before;
  }
  if (!rows.every(({ key }) => isCopiedRow(key))) {
    return UNKNOWN_ROW;
  }
  try {
    const parts = withRows(before, rows);
    // A login is valid only if the auth revision has reached that of its user's last change.
    const revision = [...parts.users.values()].reduce(
      (highest, { since }) => Math.max(highest, since),
      before.settings.revision + 1,
    );
    return revision > COPIED_REVISION_MAX
      ? UNKNOWN_ROW
      : new AuthState({ ...parts, settings: { ...before.settings, revision } });
  } catch (error) {
    if (error instanceof StateMachineError) {
      return UNKNOWN_ROW;
    }
    throw error;
  }
}

function withRows(
  before: AuthState,
  rows: readonly KeyValue[],
): ConstructorParameters<typeof AuthState>[0] {
  let { settings, defaultLimits } = before;
  const users = new Map(before.users);
  const roles = new Map(before.roles);
  const tenants = new Map(before.tenants);
  const gates = new Map(before.gates);
  for (const { key, value } of rows) {
    const name = Buffer.from(key.subarray(PREFIX_BYTES)).toString();
    const update = <Item>(items: Map<string, Item>, decode: (row: Uint8Array) => Item): unknown =>
      value.length === 0 ? items.delete(name) : items.set(name, decode(value));
    switch (key[1]) {
      case KIND_SETTINGS:
        settings = decodeSettings(value);
        break;
      case KIND_USER:
        update(users, decodeUser);
        break;
      case KIND_ROLE:
        update(roles, decodeRole);
        break;
      case KIND_TENANT:
        update(tenants, (row) => decodeTenant(name, row));
        break;
      case KIND_DEFAULT_LIMITS:
        defaultLimits = readLimits(rowReader(value, "the default limits"));
        break;
      case KIND_GATE:
        update(gates, decodeGate);
        break;
      default:
        throw corruptRow("a row of the users and roles has a key of the wrong form");
    }
  }
  return { settings, users, roles, tenants, defaultLimits, gates };
}

/**
 * Adjusts a stored row of the users, roles and tenants for a store that is rewound to a revision. A
 * tenant's history begins no later than that revision, and a half-restored tenant is closed. Other
 * rows are unchanged.
 */
export function authValueAt({ key, value }: KeyValue, rewind: Rewind): Uint8Array {
  const { revision } = rewind;
  if (key[1] === KIND_GATE) {
    const [keyspace, gate] = [
      Buffer.from(key.subarray(PREFIX_BYTES)).toString(),
      decodeGate(value),
    ];
    return encodeGate(
      keyspace === WHOLE_KEYSPACE
        ? { ...gate, historyFrom: Math.min(gate.historyFrom, revision) }
        : rewoundGate(keyspace, gate, rewind),
    );
  }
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
  yield* changedRows(KIND_GATE, before.gates, after.gates, encodeGate);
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
