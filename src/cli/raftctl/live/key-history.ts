import type { Deletions, KeyReader } from "./key-reader.ts";
import type { HistoryEntry, KeyHistory } from "./key-views.ts";
import type { Reply } from "./live-state.ts";

const ENTRIES_MAX = 20;

export interface HistoryRequest {
  readonly key: Uint8Array;
  /** The revision of the newest entry, or 0 for the latest. */
  readonly revision: number;
  /** The result of the same request a moment ago, which saves reads if nothing has changed. */
  readonly previous: KeyHistory | null;
  /** Returns the key's deletions, unless the search for them takes a while. */
  readonly deletions: () => Promise<Reply<Deletions>>;
}

/**
 * Lists the versions and deletions of a key, newest first. Each older entry is found by reading the
 * key at the revision just before the newer one.
 */
export async function readHistory(reader: KeyReader, request: HistoryRequest): Promise<KeyHistory> {
  const { key, previous } = request;
  const entries: HistoryEntry[] = [];
  for (let next = request.revision; ;) {
    const found = await reader.tryRange({ key, revision: next, limit: 1, keysOnly: true });
    const newer = entries.at(-1);
    if (found.kind === "compacted") {
      const isFirst = newer?.kind === "version" && newer.version <= 1;
      return { entries, before: { kind: isFirst ? "nothing" : "compacted" } };
    }
    if (newer?.kind === "version") {
      entries.splice(-1, 1, { ...newer, readAt: newer.revision });
    }
    const readAt = next || found.revision;
    const [row] = found.rows;
    const entry = row
      ? ({ kind: "version", revision: row.modRevision, version: row.version, readAt } as const)
      : deletionAt(readAt, await request.deletions(), newer ? readAt : 0);
    if (!("revision" in entry)) {
      return { entries, before: entry };
    }
    if (entries.length === ENTRIES_MAX) {
      return { entries, before: { kind: "more", revision: readAt } };
    }
    if (newer === undefined && previous !== null && (await isSame(reader, entry, previous))) {
      return previous;
    }
    entries.push(entry);
    next = entry.revision - 1;
    if (next < 1) {
      return { entries, before: { kind: "nothing" } };
    }
  }
}

/**
 * Returns the deletion because of which a key is missing at a revision, or why there is none. A
 * search that has not reached the revision `needed` is too old to tell.
 */
function deletionAt(
  revision: number,
  reply: Reply<Deletions>,
  needed: number,
): HistoryEntry | Exclude<KeyHistory["before"], { kind: "more" }> {
  if (reply.kind === "problem") {
    return reply;
  }
  if (reply.kind === "waiting" || reply.value.through < needed) {
    return { kind: "searching" };
  }
  const deletion = reply.value.found.findLast((one) => one.revision <= revision);
  return deletion ? { kind: "deletion", revision: deletion.revision } : { kind: "nothing" };
}

async function isSame(
  reader: KeyReader,
  newest: HistoryEntry,
  { entries, before }: KeyHistory,
): Promise<boolean> {
  const oldest = entries.at(-1);
  return (
    (before.kind === "more" || before.kind === "compacted" || before.kind === "nothing") &&
    entries[0]?.revision === newest.revision &&
    oldest?.kind === "version" &&
    !(await reader.isCompacted(oldest.readAt))
  );
}
