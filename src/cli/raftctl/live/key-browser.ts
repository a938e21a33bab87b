import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { prefixRange } from "../../../etcd-client/kv-client.ts";
import { escapeUnprintable } from "../../../utils/printable-bytes.ts";
import type { KeyRange, KeyRow, KeyRows, KeyStore } from "./key-store.ts";
import type { KeyHistory, KeyItem, KeyList, KeyView } from "./key-views.ts";

const LIST_KEYS_MAX = 100;
const HISTORY_VERSIONS_MAX = 20;
const NAME_BYTES_MAX = 512;
/**
 * The longest key that the web page of `raftctl ui` can open. Longer keys do not fit into the URL
 * of a request.
 */
const ID_BYTES_MAX = 16 * 1024;
/** A value is cut to this size for display, unless the browser asks for all of it. */
const VALUE_BYTES_MAX = 16 * 1024;

/**
 * The revision at which keys are read, where 0 means the latest, and the signal that cancels the
 * read.
 */
export interface At {
  readonly revision: number;
  readonly signal: AbortSignal;
}

/** Reads keys, values and their history, and formats them for the web page of `raftctl ui`. */
export class KeyBrowser {
  readonly #store: KeyStore;
  readonly #hasLeader: () => boolean;

  constructor(dependencies: {
    readonly store: KeyStore;
    /**
     * Says whether the cluster has a leader. Without one, reads are serializable: they return a
     * single member's state, which may be outdated.
     */
    readonly hasLeader: () => boolean;
  }) {
    this.#store = dependencies.store;
    this.#hasLeader = dependencies.hasLeader;
  }

  /** Lists one page of the keys with a prefix. `after` is the last key of the previous page. */
  async list(
    { prefix, after }: { readonly prefix: Uint8Array; readonly after: Uint8Array | null },
    at: At,
  ): Promise<KeyList> {
    const { key, rangeEnd } = prefixRange(prefix);
    const first = after === null ? key : Buffer.concat([after, Uint8Array.of(0)]);
    const request = { key: first, rangeEnd, limit: LIST_KEYS_MAX, keysOnly: true };
    const { found, isOutdated } = await this.#read(request, at);
    const last = found.rows.at(-1);
    return {
      revision: at.revision === 0 ? found.revision : at.revision,
      isOutdated,
      keys: found.rows.map(itemOf),
      next: found.more && last !== undefined ? idOf(last.key) : null,
    };
  }

  async value(key: Uint8Array, whole: boolean, at: At): Promise<KeyView> {
    const { found, isOutdated } = await this.#read({ key, limit: 1, keysOnly: false }, at);
    const [row] = found.rows;
    const revision = at.revision === 0 ? found.revision : at.revision;
    if (row === undefined) {
      return { kind: "missing", revision, isOutdated };
    }
    const { value, createRevision, modRevision, version, lease } = row;
    const shown = whole ? value : cutText(value, VALUE_BYTES_MAX);
    const escaped = escapeUnprintable(shown);
    return {
      kind: "found",
      revision,
      isOutdated,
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

  /**
   * Lists the versions of a key up to a revision, newest first. Each older version is found by
   * reading the key at the revision just before the newer one was written.
   */
  async history(key: Uint8Array, { revision, signal }: At): Promise<KeyHistory> {
    const versions: { revision: number; version: number }[] = [];
    let next = revision;
    while (versions.length < HISTORY_VERSIONS_MAX) {
      const serializable = !this.#hasLeader();
      const request = { key, revision: next, limit: 1, keysOnly: true, serializable };
      const found = await this.#store.range(request, signal);
      if (found.kind === "compacted") {
        return { versions, before: "compacted" };
      }
      const [row] = found.rows;
      if (row === undefined) {
        return { versions, before: "nothing" };
      }
      versions.push({ revision: row.modRevision, version: row.version });
      if (row.version <= 1) {
        return { versions, before: "nothing" };
      }
      next = row.modRevision - 1;
    }
    return { versions, before: "more" };
  }

  async #read(
    request: Omit<KeyRange, "revision" | "serializable">,
    { revision, signal }: At,
  ): Promise<{
    readonly found: Extract<KeyRows, { kind: "rows" }>;
    readonly isOutdated: boolean;
  }> {
    const serializable = !this.#hasLeader();
    const found = await this.#store.range({ ...request, revision, serializable }, signal);
    if (found.kind === "compacted") {
      throw new CliError(
        `revision ${revision} was removed by compaction: choose a later one`,
        EXIT_CODE.failure,
      );
    }
    return { found, isOutdated: serializable };
  }
}

function itemOf({ key, version, modRevision }: KeyRow): KeyItem {
  return { id: idOf(key), name: nameOf(key), version, modRevision };
}

function idOf(key: Uint8Array): string | null {
  return key.length > ID_BYTES_MAX ? null : Buffer.from(key).toString("base64url");
}

/**
 * Formats a key for display on one line. Line breaks and tabs are escaped so that they are visible.
 */
function nameOf(key: Uint8Array): string {
  const shown = cutText(key, NAME_BYTES_MAX);
  const text = escapeUnprintable(shown) ?? Buffer.from(shown).toString("utf8");
  const line = text.replaceAll("\n", "\\n").replaceAll("\t", "\\t");
  return shown.length < key.length ? `${line}… (${key.length} bytes)` : line;
}

/**
 * Cuts bytes to at most `bytesMax`, but never within a UTF-8 character, which would make the text
 * look like binary data.
 */
function cutText(bytes: Uint8Array, bytesMax: number): Uint8Array {
  let end = Math.min(bytes.length, bytesMax);
  while (end < bytes.length && end > bytesMax - 3 && ((bytes[end] ?? 0) & 0xc0) === 0x80) {
    end -= 1;
  }
  return bytes.subarray(0, end);
}
