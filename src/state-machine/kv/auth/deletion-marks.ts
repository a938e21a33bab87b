import { Buffer } from "node:buffer";
import type { Tenant } from "../../../model/caller.ts";
import type { KeyValueView } from "../../../model/key-value.ts";
import { prefixBounds } from "../rows/key-bounds.ts";
import { historyBounds, latestKey } from "../rows/layout.ts";
import { scanPages } from "../rows/pages.ts";
import type { AuthState } from "./auth-state.ts";

/**
 * A deletion mark records that a prefix has belonged to a tenant, whose own row is removed together
 * with its keys. The mark is a role without permissions, because every release that knows tenants
 * stores roles alike, and carries them along in snapshots, backups and mirrors.
 */
export interface DeletionMark {
  readonly role: string;
  readonly prefix: string;
  /** The revision at which the tenant began. It tells the successive tenants of a prefix apart. */
  readonly since: number;
}

const MARK = /^raft:deleted-tenant:(\d+):([ -~]+\/)$/;

/** Returns the name of the role that must exist before the data of this tenant is deleted. */
export function deletionMarkOf({ since, prefix }: Pick<Tenant, "since" | "prefix">): string {
  return `raft:deleted-tenant:${since}:${prefix}`;
}

export function isDeletionMark(role: string): boolean {
  return MARK.test(role);
}

/**
 * Returns at most `countMax` roles that are deletion marks and are no longer needed, because their
 * prefix has no values left or has a later mark.
 */
export function obsoleteMarksIn(
  view: KeyValueView,
  { state, countMax }: { readonly state: AuthState; readonly countMax: number },
): readonly string[] {
  const marks = marksOfDeleted(state).toSorted((left, right) => left.since - right.since);
  const latest = new Map(marks.map((mark) => [mark.prefix, mark]));
  return marks
    .filter((mark) => latest.get(mark.prefix) !== mark || !hasRecords(view, mark.prefix))
    .slice(0, countMax)
    .map(({ role }) => role);
}

/** Returns the marks of the prefixes that have no tenant now. */
export function marksOfDeleted({ roles, tenants }: AuthState): readonly DeletionMark[] {
  return [...roles.keys()].flatMap((role) => {
    const [, since, prefix] = MARK.exec(role) ?? [];
    return prefix === undefined || tenants.has(prefix)
      ? []
      : [{ role, prefix, since: Number(since) }];
  });
}

/**
 * Returns true if a key under the prefix has a current or an overwritten record. A deleted key
 * keeps its LATEST row until a sweep writes its HISTORY row, which stays until compaction.
 */
export function hasRecords(view: KeyValueView, prefix: string): boolean {
  const bounds = prefixBounds(prefix);
  const [start, end] = [Buffer.from(bounds.start), Buffer.from(bounds.end)];
  const latest = { start: latestKey(start), end: latestKey(end) };
  return [latest, historyBounds({ start, end })].some((rows) => {
    const [page = []] = scanPages(view, { ...rows, areHeadsEnough: true }, 1);
    return page.length > 0;
  });
}
