/** The indexes that are in force. Each has one row, which says how far it has been built. */
import type { KeyValueView } from "../../model/key-value.ts";
import { ByteWriter } from "../../utils/bytes.ts";
import { StateMachineError } from "../errors.ts";
import type { IndexReport } from "../row-inspection.ts";
import { describeIndex, type IndexSpec, isSameIndex, nameOfIndex } from "./index-spec.ts";
import { ownRowReader } from "./ledger.ts";
import { ownKey, ownRange } from "./row-layout.ts";

/** Rows that keep an index from being built. */
export interface IndexFault {
  /** The beginnings of their keys, without the name of the table. */
  readonly keys: readonly string[];
  readonly reason: string;
}

export interface StoredIndex extends IndexSpec {
  readonly id: number;
  /** A dropped index is no longer in force, and only waits for its entries to be deleted. */
  readonly isDropped: boolean;
  /** The stored key at which the build or the deletion continues, or null if it has ended. */
  readonly next: Uint8Array | null;
  /** How many rows the build has read. */
  readonly rows: number;
  /** The first faults that the build has found, and the number of all. */
  readonly faults: readonly IndexFault[];
  readonly faultCount: number;
}

/** The indexes, in the order of their ids. */
export type Catalog = readonly StoredIndex[];

export function stateOf({ next, faultCount }: StoredIndex): IndexReport["state"] {
  return next !== null ? "building" : faultCount > 0 ? "failed" : "ready";
}

export function catalogKey(index: IndexSpec | StoredIndex): Uint8Array {
  const isDropped = "isDropped" in index && index.isDropped;
  return ownKey("indexes", null, isDropped ? `/${index.id}` : `${index.table}/${index.name}`);
}

export function encodeIndex({ next, ...facts }: StoredIndex): Uint8Array {
  const { table, name, on, unique, id, isDropped, rows, faults, faultCount } = facts;
  // The order of the properties must not depend on how the object was made.
  const json = JSON.stringify({ table, name, on, unique, id, isDropped, rows, faults, faultCount });
  return new ByteWriter()
    .text(json)
    .bytes(next ?? new Uint8Array(0))
    .finish();
}

export function decodeIndex(row: Uint8Array): StoredIndex {
  const reader = ownRowReader(row);
  const facts: Omit<StoredIndex, "next"> = JSON.parse(reader.text("an index"));
  const next = reader.bytes("the position of an index's build");
  return { ...facts, next: next.length === 0 ? null : Uint8Array.from(next) };
}

export function readCatalog(view: Pick<KeyValueView, "scan">): Catalog {
  const rows = view.scan({ ...ownRange("indexes"), limit: Infinity });
  return rows.map(({ value }) => decodeIndex(value)).toSorted((one, other) => one.id - other.id);
}

export function inForce(catalog: Catalog): Catalog {
  return catalog.filter(({ isDropped }) => !isDropped);
}

export function reportOf(index: StoredIndex): IndexReport {
  const { faults, faultCount, rows } = index;
  const state = stateOf(index);
  const named = faults.map(({ keys, reason }) => {
    const which = keys.map((key) => JSON.stringify(key)).join(" and ");
    return keys.length === 1 ? `the row ${which}: ${reason}` : `the rows ${which} ${reason}`;
  });
  const more = faultCount > faults.length ? [`and ${faultCount - faults.length} more`] : [];
  const problem = state === "failed" ? [...named, ...more].join("; ") : "";
  return { name: nameOfIndex(index), declaration: describeIndex(index), state, rows, problem };
}

/**
 * The code of a module relies on its indexes, so it must have those of its version.
 *
 * @throws StateMachineError NEWER_FORMAT, which stops the node.
 */
export function checkIndexes(
  catalog: Catalog,
  { declared, version }: { readonly declared: readonly IndexSpec[]; readonly version: number },
): void {
  const stored = inForce(catalog);
  const only = (some: readonly IndexSpec[], others: readonly IndexSpec[], who: string): string[] =>
    some
      .filter((one) => !others.some((other) => isSameIndex(one, other)))
      .map((one) => `only ${who} has ${describeIndex(one)}`);
  const differences = [
    ...only(declared, stored, "the module"),
    ...only(stored, declared, "the cluster"),
  ];
  if (differences.length > 0) {
    throw new StateMachineError(
      `the module has other indexes than the cluster has at version ${version} (${differences.join("; ")}): raise the module's version to ${version + 1}, or start this member with the earlier module`,
      { code: "NEWER_FORMAT", found: version, supported: version },
    );
  }
}
