import {
  addFigures,
  type Figures,
  noFigures,
  type SomeFigures,
} from "../../../api/usage/figures.ts";
import { raft } from "../../../gen/proto.js";
import { bytesOnOneLine } from "../../../utils/printable-bytes.ts";
import type { PrefixRow, UsageRow, UserRow } from "./usage-view.ts";

/** Less work a second than this is no load, and does not put a row before one that stores much. */
const IDLE_WORK = 100;

export const SORT_FIELDS = {
  stored: "storedBytes",
  keys: "keys",
  calls: "callsPerSecond",
  work: "workPerSecond",
  delayed: "delayedPerSecond",
  refused: "refusedPerSecond",
  watches: "watches",
  connections: "connections",
} as const;
export type SortField = (typeof SORT_FIELDS)[keyof typeof SORT_FIELDS];

type Activities = readonly raft.v1.MeasureActivityResponse[];

/** Adds up the members' rates. Every member stores the same data, so the first count is taken. */
export function mergeUsers(activities: Activities): readonly UserRow[] {
  const merged = new Map<string, { user: raft.v1.UserUsage; readonly sum: Figures }>();
  for (const { users, seconds } of activities) {
    for (const user of users.map((one) => new raft.v1.UserUsage(one))) {
      const id = JSON.stringify([user.name, user.tenantPrefix]);
      const row = merged.get(id) ?? { user, sum: noFigures() };
      row.user = row.user.isCounted ? row.user : user;
      addFigures(row.sum, perSecond(user.figures, seconds));
      merged.set(id, row);
    }
  }
  return [...merged.values()].map(({ user, sum }) => ({
    kind: kindOf(user),
    name: escaped(user.name || user.tenantPrefix),
    ...usageRow(sum, user.isCounted ? (user.figures ?? {}) : null),
    storageLimitBytes: user.storageLimitBytes || null,
    connections: sum.connections,
  }));
}

/** Joins the members' rates with one member's count of the stored data, if there is one. */
export function mergePrefixes(
  activities: Activities,
  census: raft.v1.CountPrefixesResponse | null,
): readonly PrefixRow[] {
  const merged = new Map<
    string,
    Pick<PrefixRow, "tenant" | "prefix" | "isRest"> & { readonly sum: Figures }
  >();
  for (const { prefixes, seconds } of [
    ...activities,
    { prefixes: census?.prefixes ?? [], seconds: 1 },
  ]) {
    for (const usage of prefixes.map((one) => new raft.v1.PrefixUsage(one))) {
      const names = {
        tenant: escaped(usage.tenant) || null,
        prefix: bytesOnOneLine(usage.prefix),
        isRest: usage.isRest,
      };
      const row = merged.get(JSON.stringify(names)) ?? { ...names, sum: noFigures() };
      addFigures(row.sum, perSecond(usage.figures, seconds));
      merged.set(JSON.stringify(names), row);
    }
  }
  const rows = [...merged.values()];
  const allBytes = rows.reduce((bytes, { sum }) => bytes + sum.storedBytes, 0);
  // A prefix that the count does not list is known to be empty only if the count lists them all.
  const isComplete = census?.isCounted === true && !census.prefixes.some(({ isRest }) => isRest);
  return rows.map(({ sum, ...names }) => {
    const isKnown = isComplete || sum.storedBytes > 0;
    const storedShare = isKnown ? sum.storedBytes / Math.max(1, allBytes) : null;
    return { ...names, ...usageRow(sum, isKnown ? sum : null), storedShare };
  });
}

/**
 * Sorts rows by a field, largest first. Without one, a row's place follows from its part of all
 * work or of all stored bytes, whichever is larger. So the cause of a slow cluster comes first, and
 * so does that of a full one.
 */
export function sortUsage<Row extends UsageRow & { readonly connections?: number }>(
  rows: readonly Row[],
  field: SortField | null,
): readonly Row[] {
  const total = (name: SortField): number => rows.reduce((sum, row) => sum + (row[name] ?? 0), 0);
  const [work, bytes] = [
    Math.max(IDLE_WORK, total("workPerSecond")),
    Math.max(1, total("storedBytes")),
  ];
  const share = (row: Row): number =>
    Math.max(row.workPerSecond / work, (row.storedBytes ?? 0) / bytes);
  const chosen = (row: Row): number => (field === null ? 0 : (row[field] ?? 0));
  return rows.toSorted((one, other) => chosen(other) - chosen(one) || share(other) - share(one));
}

function kindOf({ name, tenantPrefix }: raft.v1.UserUsage): UserRow["kind"] {
  if (tenantPrefix === "") {
    return name === "" ? "others" : "user";
  }
  return name === "" ? "retained" : "tenant";
}

function escaped(name: string): string {
  return bytesOnOneLine(Buffer.from(name));
}

function perSecond(totals: SomeFigures | null | undefined, seconds: number): Figures {
  const figures = noFigures();
  addFigures(figures, totals ?? {});
  for (const name of ["calls", "work", "delayed", "refused"] as const) {
    figures[name] /= seconds;
  }
  return figures;
}

function usageRow(rates: Figures, stored: SomeFigures | null): UsageRow {
  return {
    storedBytes: stored && (stored.storedBytes ?? 0),
    keys: stored && (stored.keys ?? 0),
    callsPerSecond: rounded(rates.calls),
    workPerSecond: rounded(rates.work),
    delayedPerSecond: rounded(rates.delayed),
    refusedPerSecond: rounded(rates.refused),
    watches: rates.watches,
  };
}

function rounded(rate: number): number {
  return Math.round(100 * rate) / 100;
}
