import { ByteReader, ByteWriter } from "../../../utils/bytes.ts";
import type { KeyValue, KeyValueView } from "../../../model/key-value.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import { changeKey, changeRowValue, decodeChange } from "./change-rows.ts";
import type { Compaction } from "./compaction.ts";
import type { StringBounds } from "./key-bounds.ts";
import { corruptRow } from "./layout.ts";

/**
 * The most prefixes of deleted keys that are remembered. It equals the number of byte values, so
 * merging prefixes never has to shorten one to nothing.
 */
export const GROUPS_MAX = 256;
/** Only this many bytes of a deleted key are remembered. */
const PREFIX_BYTES_MAX = 128;

/**
 * The format version of the row that stores the summary of compacted deletions. If a later release
 * wrote another format, the row is ignored.
 */
const FORMAT = 1;

/**
 * The key of the row that stores the summary of compacted deletions. It is the key of a change at
 * revision 0, which no real change has. Change rows that the cleanup after compaction has already
 * passed are left out of snapshots and hashes, even by releases that do not know this row, so its
 * content may differ between members.
 */
const ROW_KEY: Uint8Array = changeKey({ revision: 0, sub: 0 });
const NO_BYTES = new Uint8Array(0);

/** Prefixes of deleted keys as byte strings, each with the last revision of a deletion. */
export type DeletedPrefixes = ReadonlyMap<string, number>;

export function deletedPrefix(key: Uint8Array): string {
  return toByteString(key.subarray(0, PREFIX_BYTES_MAX));
}

/**
 * A summary, in bounded memory, of the deletions whose rows were removed by sweeps (the cleanup
 * commands after a compaction). It keeps only common prefixes of the deleted keys, each with the
 * revision of its last deletion. It may report a deletion that never happened, but it misses none.
 *
 * Each member has its own summary, which is not part of the state that members compare. The summary
 * does not cover sweeps from before it was started, such as before a snapshot was installed or
 * while an older release ran.
 */
export class ForgottenDeletions {
  /**
   * This summary of compacted deletions does not cover deletions up to and including this revision.
   */
  readonly #unknownThrough: number;
  readonly #prefixes: DeletedPrefixes;

  private constructor(unknownThrough: number, prefixes: DeletedPrefixes) {
    this.#unknownThrough = unknownThrough;
    this.#prefixes = prefixes;
  }

  /** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
  static load(view: KeyValueView, compaction: Compaction): ForgottenDeletions {
    const value = view.get(ROW_KEY);
    const known = value === null ? null : decode({ key: ROW_KEY, value }, compaction);
    return known === null
      ? new ForgottenDeletions(compaction.revision, new Map())
      : new ForgottenDeletions(known.unknownThrough, known.prefixes);
  }

  /**
   * True if this summary of the deletions that compaction has erased from the history covers all of
   * them from `revision` on.
   */
  knowsSince(revision: number): boolean {
    return revision > this.#unknownThrough;
  }

  /**
   * Returns false only if it is certain that no key within `bounds` was deleted at `revision` or
   * later.
   */
  mayHave({ start, end }: StringBounds, revision: number): boolean {
    for (const [prefix, last] of this.#prefixes) {
      const isBelowEnd = end === null || prefix < end;
      if (last >= revision && isBelowEnd && (prefix >= start || start.startsWith(prefix))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns this summary of compacted deletions, extended by those that one more cleanup step
   * (sweep) has removed. They are later than all known ones.
   */
  with(deleted: DeletedPrefixes): ForgottenDeletions {
    return deleted.size === 0
      ? this
      : new ForgottenDeletions(
          this.#unknownThrough,
          shortened(new Map([...this.#prefixes, ...deleted])),
        );
  }

  /**
   * Encodes this summary of the deletions that compaction has erased from the history as a row.
   * Store it only after the cleanup of a compaction has removed a change, and only if the store
   * already uses the row layout that stores each value once (`RECORD_IN_CHANGE`).
   */
  toRow({ next }: Compaction): KeyValue {
    const writer = new ByteWriter()
      .byte(FORMAT)
      .varint(next.revision)
      .varint(next.sub)
      .signedVarint(this.#unknownThrough);
    for (const [prefix, last] of this.#prefixes) {
      writer.varint(last).bytes(fromByteString(prefix));
    }
    const record = writer.finish();
    const value = changeRowValue({ key: NO_BYTES, record, replaced: null, hasHistory: false });
    return { key: ROW_KEY, value };
  }
}

/**
 * Decodes the stored summary of compacted deletions. Returns null if rows have been cleaned up
 * after a compaction without the summary being updated.
 */
function decode(
  row: KeyValue,
  { next }: Compaction,
): { readonly unknownThrough: number; readonly prefixes: DeletedPrefixes } | null {
  const reader = new ByteReader(decodeChange(row).record ?? NO_BYTES, { fail: corruptRow });
  if (reader.byte("the format of the forgotten deletions") !== FORMAT) {
    return null;
  }
  const revision = reader.varint("the revision of the next change");
  const sub = reader.varint("the number of the next change");
  if (revision !== next.revision || sub !== next.sub) {
    // The summary of compacted deletions records how far the cleanup had got when it was stored,
    // and the cleanup is elsewhere now. So an older release, which does not update the summary, has
    // removed rows since, and the summary may miss deletions.
    return null;
  }
  const unknownThrough = reader.signedVarint("the last unknown revision");
  const prefixes = new Map<string, number>();
  while (reader.left() > 0) {
    const last = reader.varint("the revision of a forgotten deletion");
    prefixes.set(toByteString(reader.bytes("the prefix of a deleted key")), last);
  }
  return { unknownThrough, prefixes };
}

/**
 * Reduces the prefixes to at most `GROUPS_MAX`, by replacing the most similar ones with their
 * common prefix.
 */
function shortened(prefixes: DeletedPrefixes): DeletedPrefixes {
  if (prefixes.size <= GROUPS_MAX) {
    return prefixes;
  }
  const sorted = [...prefixes].toSorted(([left], [right]) => (left < right ? -1 : 1));
  const shared = sorted.map(([prefix], at) => sharedLength(sorted[at - 1]?.[0] ?? "", prefix));
  const longestFirst = shared.toSorted((left, right) => right - left);
  const lengthMin = longestFirst[sorted.length - GROUPS_MAX - 1] ?? 0;
  const groups: { prefix: string; last: number }[] = [];
  for (const [at, [prefix, last]] of sorted.entries()) {
    const group = groups.at(-1);
    const length = shared[at] ?? 0;
    if (group === undefined || length < lengthMin) {
      groups.push({ prefix, last });
    } else {
      group.prefix = group.prefix.slice(0, length);
      group.last = Math.max(group.last, last);
    }
  }
  return new Map(groups.map(({ prefix, last }) => [prefix, last]));
}

function sharedLength(left: string, right: string): number {
  const length = Math.min(left.length, right.length);
  let at = 0;
  while (at < length && left[at] === right[at]) {
    at += 1;
  }
  return at;
}
