import { Buffer } from "node:buffer";
import type { KeyValueView } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import type { KvCommand, KvTxnOperation } from "../commands/operations.ts";
import { type KeyBounds, keyBounds } from "../rows/key-bounds.ts";
import { latestKey } from "../rows/layout.ts";
import { decodeHead } from "../rows/stored-record.ts";
import type { ValueVersion } from "../rows/value-copies.ts";

/** A range of keys whose values a command may read. */
interface ValueRead extends KeyBounds {
  /**
   * True if the command reads this key range at an explicit revision instead of the latest one, so
   * that it may need any version of the keys.
   */
  readonly isOfPast: boolean;
}

/**
 * Refuses a command that may need a damaged value which could not be repaired. Once such a
 * command is in the log, it can be neither applied nor skipped, and all writes after it would wait.
 */
export function whyNotWithLostValues(
  command: KvCommand,
  { lost, view }: { readonly lost: readonly ValueVersion[]; readonly view: KeyValueView },
): ProposalRefusal | null {
  const reads = valueReads(command);
  const isLatest = ({ key, modRevision }: ValueVersion): boolean => {
    const row = view.get(latestKey(key));
    return row !== null && decodeHead(row).modRevision === modRevision;
  };
  const isNeeded = lost.some((version) =>
    reads.some((read) => contains(read, version.key) && (read.isOfPast || isLatest(version))),
  );
  return isNeeded
    ? {
        code: "FAILED_PRECONDITION",
        message:
          "etcdserver: this request would read a damaged value for which no good copy was found: raftctl status lists the damaged keys and says what to do",
      }
    : null;
}

function valueReads(command: KvCommand | KvTxnOperation): readonly ValueRead[] {
  const latest = (range: Parameters<typeof keyBounds>[0]): readonly ValueRead[] => [
    { ...keyBounds(range), isOfPast: false },
  ];
  switch (command.type) {
    case "put":
      return command.prevKv || command.ignoreValue
        ? latest({ key: command.key, rangeEnd: Buffer.alloc(0) })
        : [];
    case "deleteRange":
      return command.prevKv ? latest(command) : [];
    case "range":
      return command.request.countOnly
        ? []
        : [{ ...keyBounds(command.request), isOfPast: command.request.revision > 0 }];
    case "txn":
      return [
        ...command.compares.flatMap((compare) =>
          compare.operand.target === "value" || compare.rangeEnd.length > 0 ? latest(compare) : [],
        ),
        ...[...command.success, ...command.failure].flatMap(valueReads),
      ];
    default:
      return [];
  }
}

function contains({ start, end }: KeyBounds, key: Uint8Array): boolean {
  return compareBytes(key, start) >= 0 && (end === null || compareBytes(key, end) < 0);
}
