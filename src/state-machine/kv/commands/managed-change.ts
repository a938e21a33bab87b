import { assertNever } from "../../../utils/assert.ts";
import type { ByteReader, ByteWriter } from "../../../utils/bytes.ts";
import {
  oneOf,
  type Permission,
  readName,
  readOptional,
  readPermission,
  writeName,
  writeOptional,
  writePermission,
} from "./auth-change.ts";

/**
 * The limits of a user. A limit of 0 means that the default applies, or no limit if there is none.
 */
export interface UserLimits {
  /** The maximum size of a tenant's keys and values, including their history. */
  readonly storageBytes: number;
  /** The maximum number of watches. Like `callsPerSecond`, it applies to each member separately. */
  readonly watches: number;
  readonly callsPerSecond: number;
}

export const NO_LIMITS: UserLimits = { storageBytes: 0, watches: 0, callsPerSecond: 0 };

export type Access =
  | { readonly kind: "tenant"; readonly prefix: string }
  | { readonly kind: "root" }
  | { readonly kind: "ranges"; readonly permissions: readonly Permission[] };

/**
 * The settings of a managed user, which is declared outside the cluster instead of being created
 * through etcd's API. Times are in seconds since 1970.
 */
export interface Declaration {
  readonly access: Access;
  readonly limits: UserLimits;
  readonly acceptsCertificates: boolean;
  /**
   * The user's client certificates count as revoked if their validity (`notBefore`) begins before
   * this time, in seconds since 1970.
   */
  readonly notBeforeSeconds: number;
  /**
   * An opaque string that serves to revoke credentials. Changing it invalidates the user's earlier
   * passwords and all of its tokens.
   */
  readonly revocation: string;
  /** The shell command that changes this user. Clients that try etcd's API are told to use it. */
  readonly command: string;
}

export interface Management extends Declaration {
  /**
   * The hash of the previous password, which stays valid until `untilSeconds`; null if there is
   * none.
   */
  readonly previous: { readonly hash: string; readonly untilSeconds: number } | null;
}

/**
 * A log entry that changes managed users (those declared outside the cluster, not through etcd's
 * API) or their settings. Only the cluster's owner may make such a change.
 */
export type ManagedChange =
  | {
      readonly type: "putUser";
      readonly name: string;
      readonly declaration: Declaration;
      /** The hash of the password; null if the user has no password. */
      readonly hash: string | null;
      /**
       * The time until which the replaced password stays valid. With 0, it becomes invalid at once.
       */
      readonly overlapUntilSeconds: number;
      /**
       * A secret number that is XORed with the lease ids that a tenant sees, to give the stored
       * ids. It is used only if this change creates a tenant.
       */
      readonly secret: number;
    }
  | { readonly type: "deleteUser"; readonly name: string }
  | { readonly type: "setDefaultLimits"; readonly limits: UserLimits }
  /**
   * Requires every caller to authenticate, like `setMode` with "Require". It works even if there is
   * no user root, because whoever configures the mode can authenticate with the cluster's own
   * token.
   */
  | { readonly type: "requireUsers"; readonly command: string };

/** Change types and access kinds are encoded as indexes into these lists, so never reorder them. */
const TYPES: readonly ManagedChange["type"][] = [
  "putUser",
  "deleteUser",
  "setDefaultLimits",
  "requireUsers",
];
const ACCESS_KINDS: readonly Access["kind"][] = ["tenant", "root", "ranges"];

export function isManagedChange(change: { readonly type: string }): change is ManagedChange {
  return TYPES.some((type) => type === change.type);
}

export function writeManagedChange(writer: ByteWriter, change: ManagedChange): ByteWriter {
  writer.byte(TYPES.indexOf(change.type));
  switch (change.type) {
    case "putUser":
      writeDeclaration(writeName(writer, change.name), change.declaration);
      return writeOptional(writer, change.hash)
        .varint(change.overlapUntilSeconds)
        .varint(change.secret);
    case "deleteUser":
      return writeName(writer, change.name);
    case "setDefaultLimits":
      return writeLimits(writer, change.limits);
    case "requireUsers":
      return writeName(writer, change.command);
    default:
      return assertNever(change);
  }
}

/** @throws StateMachineError UNDECODABLE. */
export function readManagedChange(reader: ByteReader): ManagedChange {
  const type = oneOf(TYPES, reader, "the type of a change of managed users");
  switch (type) {
    case "putUser":
      return {
        type,
        name: readName(reader),
        declaration: readDeclaration(reader),
        hash: readOptional(reader, "the hash"),
        overlapUntilSeconds: reader.varint("the end of the overlap"),
        secret: reader.varint("the secret"),
      };
    case "deleteUser":
      return { type, name: readName(reader) };
    case "setDefaultLimits":
      return { type, limits: readLimits(reader) };
    case "requireUsers":
      return { type, command: readName(reader) };
    default:
      return assertNever(type);
  }
}

export function writeManagement(writer: ByteWriter, management: Management): ByteWriter {
  const { previous } = management;
  writeOptional(writeDeclaration(writer, management), previous?.hash ?? null);
  return previous === null ? writer : writer.varint(previous.untilSeconds);
}

export function readManagement(reader: ByteReader): Management {
  const declaration = readDeclaration(reader);
  const hash = readOptional(reader, "the previous hash");
  const previous =
    hash === null ? null : { hash, untilSeconds: reader.varint("the end of the overlap") };
  return { ...declaration, previous };
}

export function writeLimits(writer: ByteWriter, limits: UserLimits): ByteWriter {
  return writer.varint(limits.storageBytes).varint(limits.watches).varint(limits.callsPerSecond);
}

export function readLimits(reader: ByteReader): UserLimits {
  return {
    storageBytes: reader.varint("the limit of bytes"),
    watches: reader.varint("the limit of watches"),
    callsPerSecond: reader.varint("the limit of calls"),
  };
}

function writeDeclaration(writer: ByteWriter, declaration: Declaration): ByteWriter {
  writeLimits(writeAccess(writer, declaration.access), declaration.limits)
    .byte(Number(declaration.acceptsCertificates))
    .varint(declaration.notBeforeSeconds);
  return writeName(writeName(writer, declaration.revocation), declaration.command);
}

function readDeclaration(reader: ByteReader): Declaration {
  return {
    access: readAccess(reader),
    limits: readLimits(reader),
    acceptsCertificates: reader.boolean("the mark of a user with certificates"),
    notBeforeSeconds: reader.varint("the time of the first valid certificate"),
    revocation: readName(reader),
    command: readName(reader),
  };
}

function writeAccess(writer: ByteWriter, access: Access): ByteWriter {
  writer.byte(ACCESS_KINDS.indexOf(access.kind));
  switch (access.kind) {
    case "tenant":
      return writeName(writer, access.prefix);
    case "root":
      return writer;
    case "ranges":
      return writer.list(access.permissions, (permission) => writePermission(writer, permission));
    default:
      return assertNever(access);
  }
}

function readAccess(reader: ByteReader): Access {
  const kind = oneOf(ACCESS_KINDS, reader, "the kind of access");
  switch (kind) {
    case "tenant":
      return { kind, prefix: readName(reader) };
    case "root":
      return { kind };
    case "ranges":
      return { kind, permissions: reader.list("permissions", () => readPermission(reader)) };
    default:
      return assertNever(kind);
  }
}
