import {
  COPIED_REVISION_MAX,
  COPY_ITEMS_MAX,
  type CopiedChange,
  type CopyToKeyspace,
  type KeyspaceCommand,
  WHOLE_KEYSPACE,
} from "../../../model/keyspaces.ts";
import { assertNever } from "../../../utils/assert.ts";
import type { ByteReader, ByteWriter } from "../../../utils/bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import { oneOf, readName, writeName } from "./auth-change.ts";

const TYPES = ["closeSpace", "copyToSpace", "openSpace"] as const;
const CLOSED_STATES = ["target", "fenced"] as const;
export const COPY_PARTS = ["whole", "head", "tail"] as const;
const NOTE_LENGTH_MAX = 16_384;

/** The refusal of an entry whose attempt or step is not the current one. */
export const OUTDATED_ENTRY: ProposalRefusal = {
  code: "FAILED_PRECONDITION",
  message: "the key space has changed since this entry was prepared",
};

export function writeKeyspaceCommand(writer: ByteWriter, command: KeyspaceCommand): ByteWriter {
  writeName(writer.byte(TYPES.indexOf(command.type)), command.space).varint(command.attempt);
  switch (command.type) {
    case "closeSpace":
      writer.byte(CLOSED_STATES.indexOf(command.state)).byte(Number(command.copiesUsers));
      return writeName(writer, command.plan);
    case "copyToSpace":
      return writeName(writer.varint(command.step), command.note)
        .list(command.users, ({ key, value }) => writer.bytes(key).bytes(value))
        .list(command.leases, ({ id, ttl, owner }) => writer.int64(id).varint(ttl).varint(owner))
        .list(command.changes, (change) => writeCopiedChange(writer, change))
        .byte(COPY_PARTS.indexOf(command.part))
        .varint(command.through)
        .byte(Number(command.compacts));
    case "openSpace":
      writer.varint(command.step).varint(command.revision).byte(Number(command.hidesHistory));
      return writeName(writer, command.plan);
    default:
      return assertNever(command);
  }
}

export function writeCopiedChange(writer: ByteWriter, change: CopiedChange): ByteWriter {
  const { revision, key, record } = change;
  writer
    .varint(revision)
    .bytes(key)
    .byte(Number(record !== null));
  return record === null
    ? writer
    : writer
        .varint(record.createRevision)
        .varint(record.version)
        .int64(record.lease)
        .bytes(record.value);
}

/** Decodes a command for a keyspace. Malformed bytes throw the StateMachineError UNDECODABLE. */
export function readKeyspaceCommand(reader: ByteReader): KeyspaceCommand {
  const type = oneOf(TYPES, reader, "the step of a key space");
  const entry = { space: readName(reader), attempt: reader.varint("the attempt") };
  switch (type) {
    case "closeSpace":
      return {
        type,
        ...entry,
        state: oneOf(CLOSED_STATES, reader, "the state"),
        copiesUsers: reader.boolean("whether users are copied"),
        plan: readName(reader),
      };
    case "copyToSpace":
      return { type, ...entry, ...readCopy(reader) };
    case "openSpace":
      return {
        type,
        ...entry,
        step: reader.varint("the step"),
        revision: reader.varint("the revision"),
        hidesHistory: reader.boolean("whether the history is hidden"),
        plan: readName(reader),
      };
    default:
      return assertNever(type);
  }
}

function readCopy(reader: ByteReader): Omit<CopyToKeyspace, "type" | "space" | "attempt"> {
  return {
    step: reader.varint("the step"),
    note: readName(reader),
    users: reader.list("users", () => ({
      key: reader.bytes("the key"),
      value: reader.bytes("the value"),
    })),
    leases: reader.list("leases", () => ({
      id: reader.int64("the lease"),
      ttl: reader.varint("the time to live"),
      owner: reader.varint("the owner"),
    })),
    changes: reader.list("changes", () => readCopiedChange(reader)),
    part: oneOf(COPY_PARTS, reader, "the part"),
    through: reader.varint("the last revision"),
    compacts: reader.boolean("whether the history is compacted"),
  };
}

export function readCopiedChange(reader: ByteReader): CopiedChange {
  return {
    revision: reader.varint("the revision"),
    key: reader.bytes("the key"),
    record: reader.boolean("whether the key is put")
      ? {
          createRevision: reader.varint("the create revision"),
          version: reader.varint("the version"),
          lease: reader.int64("the lease"),
          value: reader.bytes("the value"),
        }
      : null,
  };
}

/** Returns what is wrong with the command, whatever the store contains, or null if it is valid. */
export function whyNotValidKeyspaceCommand(command: KeyspaceCommand): string | null {
  const { length } = command.type === "copyToSpace" ? command.note : command.plan;
  if (length > NOTE_LENGTH_MAX) {
    return `a note has ${length} characters, but at most ${NOTE_LENGTH_MAX} are allowed`;
  }
  switch (command.type) {
    case "closeSpace":
      return command.copiesUsers && command.space !== WHOLE_KEYSPACE
        ? "users can only be copied to a whole cluster"
        : null;
    case "copyToSpace":
      return whyNotValidCopy(command);
    case "openSpace":
      return whyNotRevision(command.revision);
    default:
      return assertNever(command);
  }
}

function whyNotValidCopy(copy: CopyToKeyspace): string | null {
  const { users, leases, changes, part } = copy;
  const items = users.length + leases.length + changes.length;
  if (items > COPY_ITEMS_MAX) {
    return `a copy entry has ${items} items, but at most ${COPY_ITEMS_MAX} are allowed`;
  }
  if (part !== "whole" && changes.length !== 1) {
    return `the ${part} of a change must be the only change of its entry`;
  }
  if (copy.compacts && (copy.space !== WHOLE_KEYSPACE || copy.through === 0)) {
    return "a copy can only compact a whole cluster, and only at a complete revision";
  }
  if (leases.some(({ id }) => id === 0)) {
    return "a lease cannot have the id 0";
  }
  for (const change of changes) {
    const reason =
      change.key.length === 0 && part !== "tail" ? "a key is empty" : whyNotValidChange(change);
    if (reason !== null) {
      return reason;
    }
  }
  return whyNotRevision(copy.through);
}

function whyNotValidChange({ revision, record }: CopiedChange): string | null {
  const isImpossible =
    record !== null &&
    record.createRevision > 0 &&
    (record.createRevision > revision ||
      record.version < 1 ||
      record.version > COPIED_REVISION_MAX);
  return isImpossible
    ? `a record of revision ${revision} cannot have the create revision ${record.createRevision} and the version ${record.version}`
    : whyNotRevision(revision);
}

function whyNotRevision(revision: number): string | null {
  return revision > COPIED_REVISION_MAX
    ? `a revision must be at most ${COPIED_REVISION_MAX}, found ${revision}`
    : null;
}
