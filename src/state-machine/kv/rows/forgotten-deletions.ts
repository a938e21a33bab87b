import { ByteReader, ByteWriter } from "../../../utils/bytes.ts";
import type { KeyValue, KeyValueView } from "../../../model/key-value.ts";
import { fromByteString, toByteString } from "../../bytes.ts";
import { changeKey, changeRowValue, decodeChange } from "./change-rows.ts";
import type { Compaction } from "./compaction.ts";
import type { StringBounds } from "./key-bounds.ts";
import { corruptRow } from "./layout.ts";

/** As many as a byte has values. So there is always a group to shorten that keeps a byte. */
export const GROUPS_MAX = 256;
/** The rest of a longer key is not remembered. */
const PREFIX_BYTES_MAX = 128;

/** A later release may write more. Then this one knows nothing. */
const FORMAT = 1;

/**
 * No change has revision 0. Rows of changes before the next one to sweep are in no snapshot or
 * hash, also in the releases that know only this layout of changes. So each member can have a row
 * of its own here.
 */
const ROW_KEY: Uint8Array = changeKey({ revision: 0, sub: 0 });
const NO_BYTES = new Uint8Array(0);

/** Prefixes of deleted keys as byte strings, each with the last revision of a deletion. */
export type DeletedPrefixes = ReadonlyMap<string, number>;

export function deletedPrefix(key: Uint8Array): string {
  return toByteString(key.subarray(0, PREFIX_BYTES_MAX));
}

/**
 * The deletions whose rows sweeps have removed, in limited space: only common prefixes of the keys
 * are known, each with its last deletion. It may report a deletion that never was, but misses none.
 *
 * Each member has its own, which is not part of the compared state. It knows nothing of what was
 * swept before it began, as after a snapshot, or while an older release swept.
 */
export class ForgottenDeletions {
  /** No deletion up to this revision is known. */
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

  /** True if all deletions from `revision` on are known. */
  knowsSince(revision: number): boolean {
    return revision > this.#unknownThrough;
  }

  /** False if certainly no key within `bounds` was deleted at `revision` or later. */
  mayHave({ start, end }: StringBounds, revision: number): boolean {
    for (const [prefix, last] of this.#prefixes) {
      const isBelowEnd = end === null || prefix < end;
      if (last >= revision && isBelowEnd && (prefix >= start || start.startsWith(prefix))) {
        return true;
      }
    }
    return false;
  }

  /** `deleted` are those of the next sweep, which are later. */
  with(deleted: DeletedPrefixes): ForgottenDeletions {
    return deleted.size === 0
      ? this
      : new ForgottenDeletions(
          this.#unknownThrough,
          shortened(new Map([...this.#prefixes, ...deleted])),
        );
  }

  /** Only for a state that has swept a change, and has a row of the layout `RECORD_IN_CHANGE`. */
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

/** Null if the row does not have the deletions of all sweeps so far. */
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
    // An older release has swept since.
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

/** At most `GROUPS_MAX` prefixes: those with most in common are replaced by what they share. */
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
