import { fit } from "../status/member-table.ts";
import type { UsageTable } from "./usage-tables.ts";

const GUTTER = "  ";
/** Names are shortened to make room for the numbers, but not below this width. */
const NAME_WIDTH_MIN = 24;
/** The columns that a narrow terminal loses, in this order. */
const DISPENSABLE = ["Limit", "Keys", "Calls/s", "Watches", "Connections", "Delayed/s"];

/** Lays out a table in lines of at most `width` characters, as far as that is possible. */
export function drawTable(
  { headings, nameColumns, rows, omitted, note }: UsageTable,
  width: number,
): readonly string[] {
  const all = [headings.map((heading) => heading.toUpperCase()), ...rows];
  let columns = headings.map((_, at) => ({
    at,
    size: Math.max(...all.map((row) => row[at]?.length ?? 0)),
  }));
  const excess = (): number =>
    columns.reduce((sum, { size }) => sum + size + GUTTER.length, -GUTTER.length) - width;
  for (const column of columns.slice(0, nameColumns)) {
    column.size -= Math.max(0, Math.min(excess(), column.size - NAME_WIDTH_MIN));
  }
  for (const heading of DISPENSABLE) {
    if (excess() > 0) {
      columns = columns.filter(({ at }) => headings[at] !== heading);
    }
  }
  const lines = all.map((row) =>
    columns
      .map(({ at, size }) => {
        const text = row[at] ?? "";
        return at < nameColumns ? fit(text, size).padEnd(size) : text.padStart(size);
      })
      .join(GUTTER),
  );
  const more = omitted === 0 ? null : `and ${omitted} more (see --limit, --sort and --tenant)`;
  return [...lines, more, note].filter((line) => line !== null);
}
