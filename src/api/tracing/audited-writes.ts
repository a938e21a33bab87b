import { Buffer } from "node:buffer";
import type { AuditedWrite, TracedKeys } from "../../model/call-trace.ts";
import type { CopyToKeyspace } from "../../model/keyspaces.ts";
import { fromByteString } from "../../state-machine/bytes.ts";
import { decodeKvCommand, decodeKvResult } from "../../state-machine/kv/commands/command.ts";
import type {
  KvCommand,
  KvResult,
  KvTxnOperation,
  KvTxnOperationResult,
  LeaseId,
} from "../../state-machine/kv/commands/operations.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { isEmpty, keyBounds } from "../../state-machine/kv/rows/key-bounds.ts";
import { storedProgress } from "../../state-machine/kv/rows/keyspace-rows.ts";
import type { KeyTranslation } from "../tenants/key-translation.ts";
import type { AuditLog } from "./audit-log.ts";
import { keyFields, type LogFields, loggedText } from "./log-fields.ts";

/** A transaction with more changes is written as several lines, which log collectors can handle. */
const CHANGES_A_LINE = 10;
const NO_END = new Uint8Array(0);

export interface WriteAudit {
  readonly prefixes: readonly Uint8Array[];
  readonly machine: Pick<KvStateMachine, "hasLeaseKeyWith" | "readRows">;
  readonly audit: Pick<AuditLog, "record">;
  readonly translation: KeyTranslation;
  /** Says who proposed the command, and by which method. */
  readonly origin: () => LogFields;
}

/** Prepares to record what an encoded command changes below the audited prefixes. */
export function auditWrite(
  data: Uint8Array,
  { prefixes, machine, audit, translation, origin }: WriteAudit,
): AuditedWrite | null {
  const command = decodeKvCommand(data);
  const known = changesKnownBefore(command, { prefixes, machine, translation });
  const possible = known ?? changesOf(command, null, { prefixes, translation });
  if (possible.length === 0) {
    return null;
  }
  return (encoded) => {
    const result = encoded === null ? null : decodeKvResult(encoded);
    const changes = known ?? changesOf(command, result, { prefixes, translation });
    const outcome =
      result === null ? { outcome: "UNKNOWN" } : { outcome: "OK", revision: result.revision };
    for (let at = 0; at < changes.length; at += CHANGES_A_LINE) {
      audit.record("write", {
        ...origin(),
        ...outcome,
        changes: changes.slice(at, at + CHANGES_A_LINE),
      });
    }
  };
}

/**
 * Returns the changes that must be looked up before the command is applied, such as the keys of a
 * lease, which are gone after its revocation. Returns null for all other commands.
 */
function changesKnownBefore(
  command: KvCommand,
  { prefixes, machine, translation }: Pick<WriteAudit, "prefixes" | "machine" | "translation">,
): readonly LogFields[] | null {
  if (command.type === "leaseRevoke") {
    const lease = leaseText(translation.lease(command.id));
    return prefixes
      .filter((prefix) => machine.hasLeaseKeyWith(command.id, prefix))
      .map((prefix) => ({ op: "revoke", lease, prefix: loggedText(prefix) }));
  }
  return command.type === "copyToSpace" ? copiedChanges(command, { prefixes, machine }) : null;
}

/** Returns what a mirror or the restore of a tenant writes below the prefixes with one entry. */
function copiedChanges(
  { space, step, part, changes }: CopyToKeyspace,
  { prefixes, machine }: Pick<WriteAudit, "prefixes" | "machine">,
): readonly LogFields[] {
  // The first half of a divided change writes no key. It is stored until the second half arrives.
  const stored =
    part === "tail" ? machine.readRows(({ past }) => storedProgress(past().view, space)) : null;
  const head = stored?.step === step ? stored.head : null;
  const start = Buffer.concat([fromByteString(space), head?.key ?? NO_END]);
  return (part === "head" ? [] : changes).flatMap(({ key: end, record }): readonly LogFields[] => {
    const op = record === null ? "delete" : "put";
    const lease = record === null || record.lease === 0 ? {} : { lease: leaseText(record.lease) };
    if (part === "tail" && head === null) {
      // This member has not applied the first half yet, so the key may have any of the prefixes.
      return [{ op, keyEnd: loggedText(end), ...lease }];
    }
    const key = Buffer.concat([start, end]);
    const isAudited = prefixes.some((prefix) => overlaps({ key }, prefix));
    return isAudited ? [{ op, ...keyFields({ key }), ...lease }] : [];
  });
}

function leaseText(id: LeaseId): string {
  return id.toString(16).padStart(16, "0");
}

/** Returns what a command has changed, or all that it may change if `result` is null. */
function changesOf(
  command: KvCommand | KvTxnOperation,
  result: KvResult | KvTxnOperationResult | null,
  { prefixes, translation }: Pick<WriteAudit, "prefixes" | "translation">,
): readonly LogFields[] {
  if (command.type === "txn") {
    return result?.type === "txn"
      ? (result.succeeded ? command.success : command.failure).flatMap((operation, at) =>
          changesOf(operation, result.results[at] ?? null, { prefixes, translation }),
        )
      : [...command.success, ...command.failure].flatMap((one) =>
          changesOf(one, null, { prefixes, translation }),
        );
  }
  const isWrite =
    command.type === "put" || command.type === "deleteRange" || command.type === "deleteLargeRange";
  if (!isWrite || !prefixes.some((prefix) => overlaps(command, prefix))) {
    return [];
  }
  if (command.type === "put") {
    const lease = command.lease === 0 ? {} : { lease: leaseText(translation.lease(command.lease)) };
    return [{ op: "put", ...keyFields(command), ...lease }];
  }
  const deleted = result?.type === "deleteRange" ? result.deleted : undefined;
  return deleted === 0 ? [] : [{ op: "delete", ...keyFields(command), deleted }];
}

function overlaps({ key, rangeEnd = NO_END }: TracedKeys, prefix: Uint8Array): boolean {
  const order = Buffer.compare(key.subarray(0, prefix.length), prefix);
  return (
    order === 0 ||
    (order < 0 &&
      rangeEnd.length > 0 &&
      !isEmpty({ ...keyBounds({ key, rangeEnd }), start: prefix }))
  );
}
