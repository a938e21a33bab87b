import { Buffer } from "node:buffer";
import type { AuditedWrite, TracedKeys } from "../../model/call-trace.ts";
import { decodeKvCommand, decodeKvResult } from "../../state-machine/kv/commands/command.ts";
import type {
  KvCommand,
  KvResult,
  KvTxnOperation,
  KvTxnOperationResult,
} from "../../state-machine/kv/commands/operations.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { isEmpty, keyBounds } from "../../state-machine/kv/rows/key-bounds.ts";
import type { KeyTranslation } from "../tenants/key-translation.ts";
import type { AuditLog } from "./audit-log.ts";
import { keyFields, type LogFields, loggedText } from "./log-fields.ts";

/** A transaction with more changes is written as several lines, which log collectors can handle. */
const CHANGES_A_LINE = 10;
const NO_END = new Uint8Array(0);

export interface WriteAudit {
  readonly prefixes: readonly Uint8Array[];
  readonly machine: Pick<KvStateMachine, "hasLeaseKeyWith">;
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
  // The keys of a lease must be looked up now, because they are gone after its revocation.
  const possible =
    command.type === "leaseRevoke"
      ? prefixes
          .filter((prefix) => machine.hasLeaseKeyWith(command.id, prefix))
          .map((prefix) => ({
            op: "revoke",
            lease: translation.lease(command.id).toString(16).padStart(16, "0"),
            prefix: loggedText(prefix),
          }))
      : changesOf(command, null, { prefixes, translation });
  if (possible.length === 0) {
    return null;
  }
  return (encoded) => {
    const result = encoded === null ? null : decodeKvResult(encoded);
    const changes =
      command.type === "leaseRevoke"
        ? possible
        : changesOf(command, result, { prefixes, translation });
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
    const lease =
      command.lease === 0
        ? {}
        : { lease: translation.lease(command.lease).toString(16).padStart(16, "0") };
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
