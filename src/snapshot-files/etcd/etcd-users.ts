import { markedAuthRevision } from "../../model/export-mark.ts";
import { fromByteString, toByteString } from "../../state-machine/bytes.ts";
import { type Permission, PERMISSION_TYPES } from "../../state-machine/kv/commands/auth-change.ts";
import {
  AuthState,
  needsPassword,
  type Role,
  ROOT,
  type User,
} from "../../state-machine/kv/auth/auth-state.ts";
import { ROOT_PASSWORD_ADVICE } from "../../state-machine/kv/auth/auth-texts.ts";
import { ByteReader, ByteWriter } from "../../utils/bytes.ts";
import { someNames } from "../../utils/some-names.ts";
import type { BboltFile } from "./bbolt-file.ts";
import type { BboltEntry } from "./bbolt-format.ts";

const ENABLED = "authEnabled";
const REVISION = "authRevision";
/** An export raises the auth revision by this amount as its mark, which an import undoes. */
const RAISED_BY = "authRevisionRaisedByExport";

/**
 * Reads the users and roles from an etcd database, including the password hashes.
 *
 * @throws the error that `fail` creates, if an entry is malformed.
 */
export async function readEtcdUsers(
  file: Pick<BboltFile, "get" | "entriesReversed">,
  fail: (reason: string) => Error,
): Promise<AuthState> {
  const users = new Map<string, User>();
  const roles = new Map<string, Role>();
  const numberAt = async (key: string): Promise<number> => {
    const stored = await file.get("auth", key);
    return stored?.length === 8 ? Number(stored.readBigUInt64BE()) : 0;
  };
  const revision = Math.max(1, (await numberAt(REVISION)) - (await numberAt(RAISED_BY)));
  for await (const { key, value } of file.entriesReversed("authUsers")) {
    users.set(key.toString(), { ...readUser(new ByteReader(value, { fail })), since: revision });
  }
  for await (const { key, value } of file.entriesReversed("authRoles")) {
    roles.set(key.toString(), readRole(value, fail));
  }
  const isEnabled = (await file.get("auth", ENABLED))?.[0] === 1;
  if (!isEnabled && users.size + roles.size === 0) {
    return AuthState.EMPTY;
  }
  const mode = isEnabled ? "Require" : "Off";
  // A login token is valid only if it was issued at or after the auth revision in a `since` field.
  // When etcd's users are imported, all these fields can be the current auth revision, because
  // nobody has logged in to the restored cluster yet.
  return new AuthState({
    settings: { mode, revision, since: revision, command: null },
    users,
    roles,
  });
}

/** Returns warnings about the logins that work in etcd, but not after a restore of its users. */
export function lostFromEtcd({ users }: AuthState): readonly string[] {
  const names = [...users].flatMap(([name, user]) => (needsPassword(user) ? [name] : []));
  return names.length === 0
    ? []
    : [
        `these users need their password to log in: ${someNames(names)}. Unlike in etcd, ${ROOT_PASSWORD_ADVICE}`,
      ];
}

/** Encodes the users, roles and authentication settings as the entries of etcd's buckets. */
export function etcdUserBuckets(
  auth: AuthState,
  keysRevision: number,
): Readonly<Record<"auth" | "authUsers" | "authRoles", readonly BboltEntry[]>> {
  const { settings, users, roles } = auth;
  const marked = markedAuthRevision(keysRevision);
  return {
    auth: [
      { key: Buffer.from(ENABLED), value: Buffer.of(isEnabledInEtcd(auth) ? 1 : 0) },
      numberEntry(REVISION, marked),
      numberEntry(RAISED_BY, Math.max(0, marked - settings.revision)),
    ],
    authUsers: entriesOf(users, writeUser),
    authRoles: entriesOf(roles, writeRole),
  };
}

/**
 * Returns true if an exported etcd should have authentication enabled. The mode "Allow" admits
 * anonymous clients, which etcd can only do with authentication off. Without a root user, nobody
 * could manage the etcd.
 */
function isEnabledInEtcd({ mode, users }: AuthState): boolean {
  return mode === "Require" && users.get(ROOT)?.roles.includes(ROOT) === true;
}

/** Returns warnings about the authentication features that are lost in an export to etcd. */
export function lostInEtcd(auth: AuthState): readonly string[] {
  const lost: string[] = [];
  if (auth.mode === "Require" && !isEnabledInEtcd(auth)) {
    lost.push(
      "the etcd will accept clients without a login, because there is no user root: add one there, and run etcdctl auth enable",
    );
  }
  if ([...auth.users.values()].some(({ managed }) => managed !== undefined)) {
    lost.push(
      "RaftUsers have no rights in the etcd, and the keys of tenants show their prefixes: to move one tenant, use tenant export",
    );
  }
  return lost;
}

function numberEntry(key: string, number: number): BboltEntry {
  const value = Buffer.alloc(8);
  value.writeBigUInt64BE(BigInt(number));
  return { key: Buffer.from(key), value };
}

function entriesOf<Item>(
  items: ReadonlyMap<string, Item>,
  write: (name: string, item: Item) => ByteWriter,
): readonly BboltEntry[] {
  return Array.from(items, ([name, item]) => ({
    key: Buffer.from(name),
    value: Buffer.from(write(name, item).finish()),
  })).toSorted((left, right) => left.key.compare(right.key));
}

/** Decodes the protobuf message authpb.User. */
function readUser(reader: ByteReader): Pick<User, "hash" | "roles"> {
  let hash: string | null = "";
  const roles: string[] = [];
  while (reader.left() > 0) {
    const field = reader.byte("a field of a user");
    const value = Buffer.from(reader.bytes("a part of a user"));
    if (field === 0x12) {
      hash = value.toString();
    } else if (field === 0x1a) {
      roles.push(value.toString());
    } else if (field === 0x22 && value[1] === 1) {
      hash = null;
    }
  }
  return { hash, roles };
}

function writeUser(name: string, { hash, roles }: User): ByteWriter {
  const writer = new ByteWriter().byte(0x0a).bytes(Buffer.from(name));
  if (hash !== null) {
    writer.byte(0x12).bytes(Buffer.from(hash));
  }
  for (const role of roles) {
    writer.byte(0x1a).bytes(Buffer.from(role));
  }
  return writer.byte(0x22).bytes(hash === null ? Uint8Array.of(0x08, 1) : new Uint8Array(0));
}

/** Decodes the protobuf message authpb.Role. */
function readRole(value: Uint8Array, fail: (reason: string) => Error): Role {
  const reader = new ByteReader(value, { fail });
  const permissions: Permission[] = [];
  while (reader.left() > 0) {
    const field = reader.byte("a field of a role");
    const part = reader.bytes("a part of a role");
    if (field === 0x12) {
      permissions.push(readPermission(new ByteReader(part, { fail })));
    }
  }
  return { permissions };
}

function readPermission(reader: ByteReader): Permission {
  let type = 0;
  let key = "";
  let rangeEnd = "";
  while (reader.left() > 0) {
    const field = reader.byte("a field of a permission");
    if (field === 0x08) {
      type = reader.varint("the type of a permission");
    } else if (field === 0x12) {
      key = toByteString(reader.bytes("a key"));
    } else {
      rangeEnd = toByteString(reader.bytes("a range's end"));
    }
  }
  return { type: PERMISSION_TYPES[type] ?? "read", key, rangeEnd };
}

function writeRole(name: string, { permissions }: Role): ByteWriter {
  const writer = new ByteWriter().byte(0x0a).bytes(Buffer.from(name));
  for (const { type, key, rangeEnd } of permissions) {
    const permission = new ByteWriter().byte(0x08).varint(PERMISSION_TYPES.indexOf(type));
    permission.byte(0x12).bytes(fromByteString(key)).byte(0x1a).bytes(fromByteString(rangeEnd));
    writer.byte(0x12).bytes(permission.finish());
  }
  return writer;
}
