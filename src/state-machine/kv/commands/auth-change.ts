import { Buffer } from "node:buffer";
import { assertNever } from "../../../utils/assert.ts";
import type { ByteReader, ByteWriter } from "../../../utils/bytes.ts";
import { fromByteString, toByteString, undecodable } from "../../bytes.ts";

/**
 * The authentication mode:
 * - "Off": no permissions are checked.
 * - "Allow": requests of known users are checked, and anonymous callers may do everything
 *   that does not reach the data of a tenant.
 * - "Require": every caller must be a user.
 */
export type AuthMode = "Off" | "Allow" | "Require";
export const AUTH_MODES: readonly AuthMode[] = ["Off", "Allow", "Require"];

export function isStricter(mode: AuthMode, other: AuthMode): boolean {
  return AUTH_MODES.indexOf(mode) > AUTH_MODES.indexOf(other);
}

export type PermissionType = "read" | "write" | "readwrite";
/** The permission types, indexed by their numbers in etcd's API. */
export const PERMISSION_TYPES: readonly PermissionType[] = ["read", "write", "readwrite"];

/**
 * A permission for a range of keys. `key` and `rangeEnd` are byte strings that mean the same as in
 * etcd's range request.
 */
export interface Permission {
  readonly type: PermissionType;
  readonly key: string;
  readonly rangeEnd: string;
}

/**
 * A change of the users and roles, as a log entry. It contains password hashes, never passwords.
 */
export type AuthChange =
  /** `enable` and `disable` are etcd's AuthEnable and AuthDisable. */
  | { readonly type: "enable" }
  | { readonly type: "disable" }
  /**
   * Sets the authentication mode that the cluster's owner has configured. Clients can then no
   * longer change the mode, and are told to use the shell command `command`.
   */
  | { readonly type: "setMode"; readonly mode: AuthMode; readonly command: string }
  /** Keeps the current authentication mode, but allows clients to change it again. */
  | { readonly type: "releaseMode" }
  /** If `hash` is null, the user logs in by certificate only. */
  | { readonly type: "userAdd"; readonly name: string; readonly hash: string | null }
  | { readonly type: "userDelete"; readonly name: string }
  | { readonly type: "userChangePassword"; readonly name: string; readonly hash: string }
  | { readonly type: "userGrantRole"; readonly name: string; readonly role: string }
  | { readonly type: "userRevokeRole"; readonly name: string; readonly role: string }
  | { readonly type: "roleAdd"; readonly name: string }
  | { readonly type: "roleDelete"; readonly name: string }
  | {
      readonly type: "roleGrantPermission";
      readonly name: string;
      readonly permission: Permission;
    }
  | ({ readonly type: "roleRevokePermission"; readonly name: string } & Omit<Permission, "type">);

/**
 * The type of an auth change is encoded as its index in this list, so the order must never change.
 */
const TYPES: readonly AuthChange["type"][] = [
  "enable",
  "disable",
  "setMode",
  "releaseMode",
  "userAdd",
  "userDelete",
  "userChangePassword",
  "userGrantRole",
  "userRevokeRole",
  "roleAdd",
  "roleDelete",
  "roleGrantPermission",
  "roleRevokePermission",
];

export function writeAuthChange(writer: ByteWriter, change: AuthChange): ByteWriter {
  writer.byte(TYPES.indexOf(change.type));
  switch (change.type) {
    case "enable":
    case "disable":
    case "releaseMode":
      return writer;
    case "setMode":
      return writeName(writer.byte(AUTH_MODES.indexOf(change.mode)), change.command);
    case "userAdd":
      return writeOptional(writeName(writer, change.name), change.hash);
    case "userChangePassword":
      return writeName(writeName(writer, change.name), change.hash);
    case "userGrantRole":
    case "userRevokeRole":
      return writeName(writeName(writer, change.name), change.role);
    case "userDelete":
    case "roleAdd":
    case "roleDelete":
      return writeName(writer, change.name);
    case "roleGrantPermission":
      return writePermission(writeName(writer, change.name), change.permission);
    case "roleRevokePermission":
      return writeName(writer, change.name)
        .bytes(fromByteString(change.key))
        .bytes(fromByteString(change.rangeEnd));
    default:
      return assertNever(change);
  }
}

/** @throws StateMachineError UNDECODABLE. */
export function readAuthChange(reader: ByteReader): AuthChange {
  const type = TYPES[reader.byte("the type of a change")];
  switch (type) {
    case undefined:
      throw undecodable("a change of users and roles has an unknown type");
    case "enable":
    case "disable":
    case "releaseMode":
      return { type };
    case "setMode":
      return { type, mode: oneOf(AUTH_MODES, reader, "the mode"), command: readName(reader) };
    case "userAdd":
      return { type, name: readName(reader), hash: readOptional(reader, "the hash") };
    case "userChangePassword":
      return { type, name: readName(reader), hash: readName(reader) };
    case "userGrantRole":
    case "userRevokeRole":
      return { type, name: readName(reader), role: readName(reader) };
    case "userDelete":
    case "roleAdd":
    case "roleDelete":
      return { type, name: readName(reader) };
    case "roleGrantPermission":
      return { type, name: readName(reader), permission: readPermission(reader) };
    case "roleRevokePermission":
      return { type, name: readName(reader), ...readKeys(reader) };
    default:
      return assertNever(type);
  }
}

export function writePermission(writer: ByteWriter, permission: Permission): ByteWriter {
  return writer
    .byte(PERMISSION_TYPES.indexOf(permission.type))
    .bytes(fromByteString(permission.key))
    .bytes(fromByteString(permission.rangeEnd));
}

export function readPermission(reader: ByteReader): Permission {
  return { type: oneOf(PERMISSION_TYPES, reader, "the permission"), ...readKeys(reader) };
}

function readKeys(reader: ByteReader): Omit<Permission, "type"> {
  const key = toByteString(reader.bytes("the key"));
  return { key, rangeEnd: toByteString(reader.bytes("the range's end")) };
}

export function writeName(writer: ByteWriter, name: string): ByteWriter {
  return writer.bytes(Buffer.from(name));
}

export function readName(reader: ByteReader): string {
  return Buffer.from(reader.bytes("a name")).toString();
}

export function writeOptional(writer: ByteWriter, text: string | null): ByteWriter {
  return text === null ? writer.byte(0) : writeName(writer.byte(1), text);
}

export function readOptional(reader: ByteReader, what: string): string | null {
  return reader.byte(what) === 0 ? null : readName(reader);
}

export function oneOf<T>(all: readonly T[], reader: ByteReader, what: string): T {
  const found = all[reader.byte(what)];
  if (found === undefined) {
    throw undecodable(`${what} is unknown`);
  }
  return found;
}
