import { bytesText } from "../../../utils/bytes-text.ts";
import type { PrefixRow, UsageRow, UsageView, UserRow } from "./usage-view.ts";

/** A table of text, which the terminal and the live page lay out in their own ways. */
export interface UsageTable {
  readonly title: string;
  readonly headings: readonly string[];
  /** The number of columns at the left that hold names. The others hold numbers. */
  readonly nameColumns: number;
  readonly rows: readonly (readonly string[])[];
  /** The number of rows that were left out. */
  readonly omitted: number;
  /** A remark to show below the table, or null. */
  readonly note: string | null;
}

/** The response to the live page's request for the usage. */
export interface UsagePage {
  readonly tables: readonly UsageTable[];
  readonly problems: readonly string[];
}

const FRESH_SECONDS = 5;
const SHARED_HEADINGS = ["Keys", "Calls/s", "Work/s", "Delayed/s", "Refused/s", "Watches"];

export function usageTables(
  { users, prefixes, countedSecondsAgo }: UsageView,
  rowsMax: number,
): readonly UsageTable[] {
  return [
    {
      title: "By user",
      headings: ["User", "Stored", "Limit", "Used", ...SHARED_HEADINGS, "Connections"],
      nameColumns: 1,
      note: null,
      rows: users.slice(0, rowsMax).map(userCells),
      omitted: Math.max(0, users.length - rowsMax),
    },
    {
      title: "By key prefix",
      headings: ["Tenant", "Prefix", "Stored", "Share", ...SHARED_HEADINGS],
      nameColumns: 2,
      note: ageNote(countedSecondsAgo),
      rows: prefixes.slice(0, rowsMax).map(prefixCells),
      omitted: Math.max(0, prefixes.length - rowsMax),
    },
  ];
}

function ageNote(seconds: number | null): string | null {
  if (seconds === null) {
    return "The stored data is not counted yet.";
  }
  return seconds > FRESH_SECONDS ? `The stored data was counted ${seconds} s ago.` : null;
}

function userCells(user: UserRow): readonly string[] {
  const { kind, name, storedBytes, storageLimitBytes: limit } = user;
  return [
    kind === "others" ? "(no user)" : kind === "retained" ? `${name} (retained)` : name,
    size(storedBytes),
    size(limit),
    percent(storedBytes === null || limit === null ? null : storedBytes / limit),
    ...sharedCells(user),
    count(user.connections),
  ];
}

function prefixCells(row: PrefixRow): readonly string[] {
  const prefix = row.isRest ? `${row.prefix}* (others)` : row.prefix || "(no prefix)";
  return [
    row.tenant ?? "-",
    prefix,
    size(row.storedBytes),
    percent(row.storedShare),
    ...sharedCells(row),
  ];
}

function sharedCells(row: UsageRow): readonly string[] {
  const { keys, callsPerSecond, workPerSecond, delayedPerSecond, refusedPerSecond, watches } = row;
  return [keys, callsPerSecond, workPerSecond, delayedPerSecond, refusedPerSecond, watches].map(
    count,
  );
}

function count(value: number | null): string {
  return value?.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 }) ?? "-";
}

function size(bytes: number | null): string {
  return bytes === null ? "-" : bytesText(bytes);
}

function percent(share: number | null): string {
  return share === null ? "-" : `${Math.round(100 * share)}%`;
}
