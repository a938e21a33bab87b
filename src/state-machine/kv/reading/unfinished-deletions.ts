import type { KeyValueView } from "../../../model/key-value.ts";
import { firstIndex } from "../../../utils/first-index.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import { prefixBounds, type StringBounds, toStringBounds } from "../rows/key-bounds.ts";
import type { EndedLease, LargeDeletion } from "../rows/large-deletion-rows.ts";
import { leaseKeyBounds, leaseKeyKey } from "../rows/lease-rows.ts";
import type { KeyChange } from "./changes.ts";

/** A large deletion whose changes are not all written yet. Its bounds contain all of its keys. */
export interface UnfinishedDeletion extends StringBounds {
  readonly revision: number;
}

/** Describes a deletion whose beginning was not seen, so that it may have deleted any key. */
export function withUnknownKeys({ revision }: LargeDeletion): UnfinishedDeletion {
  return { revision, start: "", end: null };
}

/** Describes a deletion that began in the batch of log entries that made `changes`. */
export function withKnownKeys(
  deletion: LargeDeletion,
  { changes, view }: { readonly changes: readonly KeyChange[]; readonly view: KeyValueView },
): UnfinishedDeletion {
  const { revision } = deletion;
  let { start, end } =
    deletion.kind === "range" ? toStringBounds(deletion) : boundsOfLease(deletion, view);
  // Those bounds cover only the keys that remain, and the batch may have written some already.
  for (const { key } of changes.filter((change) => change.revision === revision)) {
    start = key < start ? key : start;
    end = end !== null && key >= end ? `${key}\0` : end;
  }
  return { revision, start, end };
}

/** Bounds the remaining keys of a lease by their common prefix, which takes only a few lookups. */
function boundsOfLease({ number, next }: EndedLease, view: KeyValueView): StringBounds {
  const start = toByteString(next);
  const ends = [...next].flatMap((byte, at) => (byte === 0xff ? [] : [at + 1])).toReversed();
  const endOf = (length: number): string => prefixBounds(start.slice(0, length)).end;
  const isAboveAll = (length: number): boolean => {
    const above = leaseKeyKey(number, fromByteString(endOf(length)));
    return view.scan({ ...leaseKeyBounds(number), start: above, limit: 1 }).length === 0;
  };
  const length = ends[firstIndex(ends, isAboveAll)];
  return { start, end: length === undefined ? null : endOf(length) };
}
