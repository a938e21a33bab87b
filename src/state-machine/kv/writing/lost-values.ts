/**
 * A command that needs a lost value can be neither applied nor skipped, so all writes after it
 * would wait. The proposing member therefore refuses it. Other commands may be applied in between,
 * so the verdict must hold for every later state. It relies on the lost record, which never
 * changes, but not on the other keys, which decide where a limit ends and which branch is taken.
 */
import { assertNever } from "../../../utils/assert.ts";
import { compareBytes } from "../../bytes.ts";
import type { ProposalRefusal } from "../../types.ts";
import type { KvCommand, KvCompare, KvTxnCommand, KvTxnOperation } from "../commands/operations.ts";
import type { KvRangeRequest } from "../commands/query.ts";
import { isWithinBounds, type RangeSource } from "../reading/range.ts";
import { type KeyBounds, keyBounds } from "../rows/key-bounds.ts";
import { isWithin } from "../rows/large-deletions.ts";
import { headAt } from "../rows/records-at.ts";
import { decodeHead } from "../rows/stored-record.ts";
import type { ValueVersion } from "../rows/value-copies.ts";
import { holdsFor } from "./compares.ts";

const NEEDS_LOST_VALUE: ProposalRefusal = {
  code: "FAILED_PRECONDITION",
  message:
    "etcdserver: this request would read a damaged value for which no good copy was found: raftctl status lists the damaged keys and says what to do",
};

const EMPTY = new Uint8Array(0);

/** A range of keys that an operation or compare reads. */
interface KeyRead {
  readonly bounds: KeyBounds;
  /** The request, if the read is a range operation. */
  readonly request?: KvRangeRequest;
}

/** What some operations do to the latest value of a key. */
type Use = "loads" | "replaces" | "none";

/** Refuses a command that may need a damaged value which could not be repaired. */
export function whyNotWithLostValues(
  command: KvCommand,
  state: {
    readonly lost: readonly ValueVersion[];
    readonly source: RangeSource;
  },
): ProposalRefusal | null {
  if (command.type !== "put" && command.type !== "deleteRange" && command.type !== "txn") {
    return null;
  }
  const { lost, source } = state;
  const reads = readsOf(command);
  const isNeeded = (version: ValueVersion): boolean => {
    const own = reads.filter(({ bounds }) => isWithin(version.key, bounds));
    return (
      own.length > 0 &&
      (loadsAsLatest(command, version, source) ||
        own.some((read) => loadsFromPast(read, version, source)))
    );
  };
  return reads.length > 0 && lost.some(isNeeded) ? NEEDS_LOST_VALUE : null;
}

/** Returns the reads of all branches that could load a value. */
function readsOf(operation: KvTxnOperation): readonly KeyRead[] {
  switch (operation.type) {
    case "put":
      return operation.prevKv || operation.ignoreValue
        ? [{ bounds: keyBounds({ key: operation.key, rangeEnd: EMPTY }) }]
        : [];
    case "deleteRange":
      return operation.prevKv ? [{ bounds: keyBounds(operation) }] : [];
    case "range":
      return [{ bounds: keyBounds(operation.request), request: operation.request }];
    case "txn":
      return [
        ...operation.compares.flatMap((compare) =>
          compare.operand.target === "value" ? [{ bounds: keyBounds(compare) }] : [],
        ),
        ...[...operation.success, ...operation.failure].flatMap(readsOf),
      ];
    default:
      return assertNever(operation);
  }
}

/** True if the operation may load the value because it is still the latest one of its key. */
function loadsAsLatest(
  operation: KvTxnOperation,
  { key, modRevision }: ValueVersion,
  { latest }: RangeSource,
): boolean {
  const record = latest.head(key);
  if (record === null || decodeHead(record).modRevision !== modRevision) {
    return false;
  }
  const lost = new LatestValue(key, record);
  return lost.isComparedBy(operation) || lost.useBy([operation]) === "loads";
}

/** True if the read names a revision at which the value was valid, or may still be valid. */
function loadsFromPast({ request }: KeyRead, version: ValueVersion, source: RangeSource): boolean {
  if (request === undefined || request.revision < Math.max(1, source.compactedRevision)) {
    return false;
  }
  const record = headAt(source.past(), { key: version.key, revision: request.revision });
  return (
    record !== null &&
    decodeHead(record).modRevision === version.modRevision &&
    mayLoad(request, record)
  );
}

/** True if a range that reaches this record may return its value or sort by it. */
function mayLoad(request: KvRangeRequest, record: Uint8Array): boolean {
  return (
    !request.countOnly &&
    (!request.keysOnly || request.sortTarget === "value") &&
    isWithinBounds(decodeHead(record), request)
  );
}

/** Follows a command as it would be applied while `record` is the latest record of `key`. */
class LatestValue {
  readonly #key: Uint8Array;
  readonly #record: Uint8Array;

  constructor(key: Uint8Array, record: Uint8Array) {
    this.#key = key;
    this.#record = record;
  }

  /** All compares, including nested ones, are evaluated before the transaction writes anything. */
  isComparedBy(operation: KvTxnOperation): boolean {
    if (operation.type !== "txn") {
      return false;
    }
    for (const compare of operation.compares) {
      if (compare.operand.target === "value" && this.#isIn(compare)) {
        return true;
      }
      if (this.#verdictOf(compare) === false) {
        break;
      }
    }
    return this.#branchesOf(operation).some((branch) =>
      branch.some((inner) => this.isComparedBy(inner)),
    );
  }

  /** Returns the first thing that the operations do to the value. */
  useBy(operations: readonly KvTxnOperation[]): Use {
    for (const operation of operations) {
      const use = this.#useBy(operation);
      if (use !== "none") {
        return use;
      }
    }
    return "none";
  }

  #useBy(operation: KvTxnOperation): Use {
    switch (operation.type) {
      case "put": {
        const use = operation.prevKv || operation.ignoreValue ? "loads" : "replaces";
        return compareBytes(operation.key, this.#key) === 0 ? use : "none";
      }
      case "deleteRange": {
        const use = operation.prevKv ? "loads" : "replaces";
        return this.#isIn(operation) ? use : "none";
      }
      case "range": {
        const { request } = operation;
        const loads =
          request.revision <= 0 && this.#isIn(request) && mayLoad(request, this.#record);
        return loads ? "loads" : "none";
      }
      case "txn": {
        const uses = this.#branchesOf(operation).map((branch) => this.useBy(branch));
        const otherwise = uses.includes("none") ? "none" : "replaces";
        return uses.includes("loads") ? "loads" : otherwise;
      }
      default:
        return assertNever(operation);
    }
  }

  /** Returns the branches that the transaction may take. */
  #branchesOf({ compares, success, failure }: KvTxnCommand): readonly KvTxnCommand["success"][] {
    const verdicts = compares.map((compare) => this.#verdictOf(compare));
    if (verdicts.includes(false)) {
      return [failure];
    }
    return verdicts.includes(null) ? [success, failure] : [success];
  }

  /** Returns the result of a compare, or null if the head of the record does not decide it. */
  #verdictOf(compare: KvCompare): boolean | null {
    return compare.rangeEnd.length === 0 &&
      compare.operand.target !== "value" &&
      this.#isIn(compare)
      ? holdsFor(compare, this.#record)
      : null;
  }

  #isIn(range: Pick<KvRangeRequest, "key" | "rangeEnd">): boolean {
    return isWithin(this.#key, keyBounds(range));
  }
}
