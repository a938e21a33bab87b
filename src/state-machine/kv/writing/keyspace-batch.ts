import { Buffer } from "node:buffer";
import {
  type CloseKeyspace,
  type CopiedChange,
  type CopiedLease,
  type CopyToKeyspace,
  type OpenKeyspace,
  type KeyspaceCommand,
  WHOLE_KEYSPACE,
} from "../../../model/keyspaces.ts";
import { assertNever } from "../../../utils/assert.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import { withCopiedRows } from "../auth/auth-rows.ts";
import { AuthState } from "../auth/auth-state.ts";
import { tenantLeaseId } from "../auth/tenants.ts";
import { LEASE_NOT_FOUND } from "../commands/etcd-errors.ts";
import type { LeaseId } from "../commands/operations.ts";
import { OUTDATED_ENTRY } from "../commands/keyspace-commands.ts";
import {
  encodeProgress,
  progressKey,
  type StoredProgress,
  storedProgress,
} from "../rows/keyspace-rows.ts";
import { decodeHead } from "../rows/stored-record.ts";
import type { BatchRecords } from "./batch-records.ts";
import type { ChangeWriter } from "./change-writer.ts";
import type { LeaseBatch } from "./lease-batch.ts";

/**
 * How far the revision rises when the history is hidden. A client that saw revision R resumes its
 * watch at R + 1, and that must count as compacted too.
 */
const HIDING_REVISIONS = 2;

interface BatchParts {
  readonly auth: AuthState;
  readonly records: BatchRecords;
  readonly writer: ChangeWriter;
  readonly leases: LeaseBatch;
}

interface KeyspaceOutcome {
  readonly auth: AuthState;
  /** True if the history of the whole cluster is to be compacted up to the new revision. */
  readonly compacts: boolean;
}

/**
 * Applies a command that closes, fills or opens a keyspace. It reads stored rows, so no other
 * command of the same batch may have changed keys or keyspaces. A refused command changes nothing.
 */
export function applyToKeyspace(
  command: KeyspaceCommand,
  parts: BatchParts,
): KeyspaceOutcome | ProposalRefusal {
  const { space: keyspace } = command;
  const { auth, records } = parts;
  if (keyspace !== WHOLE_KEYSPACE && !auth.tenants.has(keyspace)) {
    return { code: "NOT_FOUND", message: `there is no tenant with the prefix ${keyspace}` };
  }
  if (keyspace !== WHOLE_KEYSPACE && auth.gateOf(WHOLE_KEYSPACE).state !== "open") {
    return { code: "FAILED_PRECONDITION", message: "a mirror has closed the whole cluster" };
  }
  const gate = auth.gateOf(keyspace);
  const progress = storedProgress(records.view(), keyspace);
  const isCurrent =
    command.attempt === gate.attempt &&
    (command.type === "closeSpace" || command.step === progress.step);
  if (!isCurrent) {
    return OUTDATED_ENTRY;
  }
  switch (command.type) {
    case "closeSpace":
      return gate.state === "target" && command.state === "fenced"
        ? OUTDATED_ENTRY
        : close(command, parts);
    case "copyToSpace":
      return gate.state === "target" ? copy(command, progress, parts) : OUTDATED_ENTRY;
    case "openSpace":
      return progress.unfinishedChanges > 0 && !command.hidesHistory
        ? { code: "FAILED_PRECONDITION", message: "the last copied revision is incomplete" }
        : open(command, parts);
    default:
      return assertNever(command);
  }
}

function close(command: CloseKeyspace, { auth, writer }: BatchParts): KeyspaceOutcome {
  const { space: keyspace, state, copiesUsers, plan } = command;
  const before = auth.gateOf(keyspace);
  const closedAt = before.state === "open" ? writer.revision : before.closedAt;
  const gate = { ...before, attempt: before.attempt + 1, state, copiesUsers, plan, closedAt };
  return { auth: auth.withGate(keyspace, gate), compacts: false };
}

function open(command: OpenKeyspace, { auth, writer }: BatchParts): KeyspaceOutcome {
  const { space: keyspace, hidesHistory, plan } = command;
  const before = auth.gateOf(keyspace);
  writer.raiseTo(
    Math.max(writer.revision, command.revision) + (hidesHistory ? HIDING_REVISIONS : 0),
  );
  writer.remove(progressKey(keyspace));
  const gate = {
    ...before,
    state: "open",
    attempt: before.attempt + 1,
    copiesUsers: false,
    historyFrom: hidesHistory ? writer.revision : before.historyFrom,
    plan,
  } as const;
  return {
    auth: auth.withGate(keyspace, gate),
    compacts: hidesHistory && keyspace === WHOLE_KEYSPACE,
  };
}

function copy(
  command: CopyToKeyspace,
  before: StoredProgress,
  parts: BatchParts,
): KeyspaceOutcome | ProposalRefusal {
  const { space: keyspace, through, compacts, note } = command;
  const { writer } = parts;
  const gate = parts.auth.gateOf(keyspace);
  if (command.users.length > 0 && !gate.copiesUsers) {
    return { code: "FAILED_PRECONDITION", message: "this copy does not include the users" };
  }
  if (command.part === "tail" && before.head === null) {
    return { code: "FAILED_PRECONDITION", message: "the head of this change is missing" };
  }
  const auth = withCopiedRows(parts.auth, command.users);
  if (!(auth instanceof AuthState)) {
    return auth;
  }
  const { leases, changes } = asStored(command, before, auth);
  if (lacksLease(changes, leases, parts.leases)) {
    return { code: "NOT_FOUND", message: LEASE_NOT_FOUND };
  }
  forgetReplacedCopies(parts.auth, auth, writer);
  for (const lease of leases) {
    parts.leases.copy(lease);
  }
  const written = writeChanges(changes, before, parts);
  const isShifted = written.isShifted || (through > 0 && writer.revision > through);
  writer.raiseTo(through);
  // A tenant's neighbours may write at any time, so its revisions never span entries.
  const unfinishedChanges =
    through === 0 && keyspace === WHOLE_KEYSPACE ? written.unfinishedChanges : 0;
  const head = headAfter(command, before);
  const value = encodeProgress({ step: before.step + 1, note, isShifted, unfinishedChanges, head });
  writer.write({ key: progressKey(keyspace), value });
  return {
    auth: compacts ? auth.withGate(keyspace, { ...gate, historyFrom: writer.revision + 1 }) : auth,
    compacts,
  };
}

/** Removes the progress of copies into tenants whose gates have been replaced or deleted. */
export function forgetReplacedCopies(
  before: AuthState,
  after: AuthState,
  writer: ChangeWriter,
): void {
  for (const [keyspace, gate] of before.gates === after.gates ? [] : before.gates) {
    if (after.gates.get(keyspace) !== gate) {
      writer.remove(progressKey(keyspace));
    }
  }
}

function headAfter(
  { part, changes }: CopyToKeyspace,
  before: StoredProgress,
): StoredProgress["head"] {
  const [change] = changes;
  if (change === undefined) {
    return before.head;
  }
  return part === "head"
    ? { key: change.key, value: change.record?.value ?? new Uint8Array(0) }
    : null;
}

/** Joins a divided change, and translates a tenant's keys and lease ids to the stored ones. */
function asStored(
  { space: keyspace, part, leases, changes }: CopyToKeyspace,
  progress: StoredProgress,
  auth: AuthState,
): Pick<CopyToKeyspace, "leases" | "changes"> {
  const tenant = auth.tenants.get(keyspace);
  const head = part === "tail" ? progress.head : null;
  const start = Buffer.concat([fromByteString(keyspace), ...(head === null ? [] : [head.key])]);
  const storedId = (id: LeaseId): LeaseId => (tenant ? tenantLeaseId(tenant, id) : id);
  return {
    leases: leases.map(({ id, ttl, owner }) => ({
      id: storedId(id),
      ttl,
      owner: tenant?.secret ?? owner,
    })),
    changes: (part === "head" ? [] : changes).map(({ revision, key, record }) => ({
      revision,
      key: start.length === 0 ? key : Buffer.concat([start, key]),
      record: record && {
        ...record,
        lease: storedId(record.lease),
        value: head === null ? record.value : Buffer.concat([head.value, record.value]),
      },
    })),
  };
}

function lacksLease(
  changes: readonly CopiedChange[],
  copied: readonly CopiedLease[],
  leases: LeaseBatch,
): boolean {
  const ttls = new Map(copied.map(({ id, ttl }) => [id, ttl]));
  const exists = (id: LeaseId): boolean =>
    id === 0 || (ttls.has(id) ? ttls.get(id) !== 0 : leases.get(id) !== null);
  return changes.some(({ record }) => record !== null && !exists(record.lease));
}

function writeChanges(
  changes: readonly CopiedChange[],
  before: StoredProgress,
  parts: BatchParts,
): Pick<StoredProgress, "isShifted" | "unfinishedChanges"> {
  const { records, writer } = parts;
  let { isShifted, unfinishedChanges } = before;
  // This is the source's revision whose changes go into the cluster's current revision. After a
  // shift, equal numbers no longer mean the same revision, so the last one is not continued.
  let current = unfinishedChanges > 0 && !isShifted ? writer.revision : null;
  records.prefetch(changes.map(({ key }) => key));
  for (const change of changes) {
    const previous = records.latest(toByteString(change.key), change.key);
    // After an interruption, an unfinished revision is sent again from its beginning.
    const isDone =
      previous === null
        ? change.record === null
        : change.revision === current && decodeHead(previous).modRevision === writer.revision;
    if (isDone) {
      continue;
    }
    if (change.revision !== current) {
      current = change.revision;
      unfinishedChanges = 0;
      writer.raiseTo(Math.max(writer.revision + 1, current));
      isShifted ||= writer.revision !== current;
    }
    writer.continueRevision(unfinishedChanges);
    writeChange(change, previous, parts);
    unfinishedChanges += 1;
  }
  return { isShifted, unfinishedChanges };
}

function writeChange(
  { key, record: copied }: CopiedChange,
  previous: Uint8Array | null,
  { writer, leases }: BatchParts,
): void {
  const keyString = toByteString(key);
  const head = previous === null ? null : decodeHead(previous);
  const write = { keyString, key, previous, previousRevision: head?.modRevision ?? 0 };
  if (copied === null) {
    writer.writeKey({ ...write, record: null, value: null, version: 0 });
  } else {
    if (previous === null) {
      leases.settle(keyString, key);
    }
    const modRevision = writer.revision;
    const next = {
      createRevision: head?.createRevision ?? modRevision,
      version: (head?.version ?? 0) + 1,
    };
    const { createRevision, version } = copied.createRevision === 0 ? next : copied;
    const record = writer.encode({ ...copied, modRevision, createRevision, version });
    const breaksChain = createRevision !== next.createRevision || version !== next.version;
    writer.writeKey({ ...write, record, value: copied.value, version, breaksChain });
  }
  leases.moveKey(key, { from: head?.lease ?? 0, to: copied?.lease ?? 0 });
}
