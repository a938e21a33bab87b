/** Reads keys and values, and formats them for the dashboard. Revision 0 means the latest. */
import { prefixRange } from "../../../etcd-client/kv-client.ts";
import { escapeUnprintable } from "../../../utils/printable-bytes.ts";
import { cutText, ID_BYTES_MAX, idOf, keyOf, nameOf } from "./key-names.ts";
import { type Deletions, DELETIONS_MAX, type KeyReader } from "./key-reader.ts";
import type { DeletedKeys, KeyList, KeyView } from "./key-views.ts";

const LIST_KEYS_MAX = 100;
/** A value is cut to this size for display, unless the browser asks for all of it. */
const VALUE_BYTES_MAX = 16 * 1024;

/** Lists one page of the keys with a prefix, beginning at `start` if that is given. */
export async function listKeys(
  reader: KeyReader,
  page: {
    readonly prefix: Uint8Array;
    readonly start: Uint8Array | null;
    readonly revision: number;
  },
  previous: KeyList | null,
): Promise<KeyList> {
  const { prefix, start, revision } = page;
  const range = prefixRange(prefix);
  const key = start !== null && Buffer.compare(start, range.key) > 0 ? start : range.key;
  const read = (rangeEnd: Uint8Array): ReturnType<KeyReader["range"]> =>
    reader.range({ key, rangeEnd, revision, limit: LIST_KEYS_MAX + 1, keysOnly: true });
  // A member counts all keys of a range, whatever the limit. So a page is refreshed only up to its
  // previous end, unless it then has too few keys.
  const end = previous?.next ?? null;
  const narrow = end === null ? null : await read(Buffer.concat([keyOf(end), Uint8Array.of(0)]));
  const found = narrow?.rows[LIST_KEYS_MAX] ? narrow : await read(range.rangeEnd);
  const next = found.rows[LIST_KEYS_MAX];
  return {
    revision: found.revision,
    isOutdated: found.isOutdated,
    keys: found.rows.slice(0, LIST_KEYS_MAX).map(({ key: listed, version, modRevision }) => ({
      id: idOf(listed),
      name: nameOf(listed),
      version,
      modRevision,
    })),
    next: next === undefined ? null : idOf(next.key.subarray(0, ID_BYTES_MAX)),
  };
}

export function listDeleted({ found }: Deletions): DeletedKeys {
  return {
    keys: found
      .toSorted((left, right) => right.revision - left.revision)
      .slice(0, DELETIONS_MAX - 1)
      .map(({ key, revision }) => ({ id: idOf(key), name: nameOf(key), revision })),
    hasMore: found.length === DELETIONS_MAX,
  };
}

export async function readValue(
  reader: KeyReader,
  wanted: { readonly key: Uint8Array; readonly revision: number; readonly isWhole: boolean },
  previous: KeyView | null,
): Promise<KeyView> {
  const { key, isWhole } = wanted;
  const request = { key, revision: wanted.revision, limit: 1 };
  if (previous?.kind === "found") {
    // A value may be large, so it is read again only if it has changed.
    const { rows, revision, isOutdated } = await reader.range({ ...request, keysOnly: true });
    if (rows[0]?.modRevision === previous.modRevision) {
      return { ...previous, revision, isOutdated };
    }
  }
  const { rows, revision, isOutdated } = await reader.range({ ...request, keysOnly: false });
  const [row] = rows;
  const common = { name: nameOf(key), revision, isOutdated };
  if (row === undefined) {
    return { kind: "missing", ...common };
  }
  const { value, createRevision, modRevision, version, lease } = row;
  const shown = isWhole ? value : cutText(value, VALUE_BYTES_MAX);
  const escaped = escapeUnprintable(shown);
  return {
    kind: "found",
    ...common,
    text: escaped ?? Buffer.from(shown).toString("utf8"),
    isEscaped: escaped !== null,
    bytes: value.length,
    shownBytes: shown.length,
    createRevision,
    modRevision,
    version,
    lease: lease === "0" ? null : lease,
  };
}
