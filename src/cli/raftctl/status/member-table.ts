import { isHealthy } from "./cluster-view.ts";
import type { MemberView } from "./member-view.ts";

export interface TableOptions {
  /** The terminal's width; null for unlimited lines. */
  readonly columns: number | null;
  readonly colour: boolean;
  /**
   * Texts about recent changes by pod name, such as "is back". They are shown in the table instead
   * of the pod's state.
   */
  readonly notes: ReadonlyMap<string, string>;
}

interface Column {
  readonly head: string;
  /**
   * The width that is always reserved, so that a growing number does not move the other columns.
   */
  readonly widthMin: number;
  readonly alignRight: boolean;
  readonly cell: (member: MemberView) => string;
}

const COLUMNS: readonly Column[] = [
  { head: "NODE", widthMin: 4, alignRight: true, cell: ({ nodeId }) => nodeId ?? "-" },
  { head: "POD", widthMin: 6, alignRight: false, cell: ({ pod }) => pod },
  { head: "ROLE", widthMin: 7, alignRight: false, cell: ({ role }) => role },
  { head: "TERM", widthMin: 4, alignRight: true, cell: ({ term }) => numberCell(term) },
  { head: "COMMIT", widthMin: 7, alignRight: true, cell: ({ commit }) => numberCell(commit) },
  { head: "APPLIED", widthMin: 7, alignRight: true, cell: ({ applied }) => numberCell(applied) },
  { head: "LAG", widthMin: 5, alignRight: true, cell: ({ lag }) => numberCell(lag) },
];
/**
 * The column that shows how full each volume is. It is left out if that is unknown for all members.
 */
const VOLUME: Column = { head: "DISK", widthMin: 4, alignRight: true, cell: volumeCell };

const GUTTER = "  ";
const POD_AT = 1;
const POD_WIDTH_MIN = 8;
/**
 * The least width for the table's last column, which describes each member's state or latest
 * change. A shorter text would be useless.
 */
const NOTE_WIDTH_MIN = 18;

const STYLE = { head: "2", leader: "1;32", learner: "33", bad: "31" } as const;

/** Formats the table of members, with one row for each. No line is wider than the terminal. */
export function drawMembers(
  members: readonly MemberView[],
  options: TableOptions,
): readonly string[] {
  const isAnyKnown = members.some(({ volume }) => volume !== null);
  const shown = isAnyKnown ? [...COLUMNS, VOLUME] : COLUMNS;
  const rows = members.map((member) => shown.map(({ cell }) => plain(cell(member))));
  const widths = widthsOf(shown, rows, options.columns);
  const line = (cells: readonly string[], last: string): string =>
    fit(
      [...cells.map((cell, at) => pad(cell, widths[at] ?? 0, shown[at])), last].join(GUTTER),
      options.columns,
    );
  const paint = (text: string, style: string | null): string =>
    options.colour && style !== null ? `\u001B[${style}m${text}\u001B[0m` : text;
  const head = line(
    shown.map(({ head }) => head),
    "NOW",
  );
  return [
    paint(head, STYLE.head),
    ...members.map((member, at) =>
      paint(line(rows[at] ?? [], noteOf(member, options.notes)), styleOf(member)),
    ),
  ];
}

/**
 * Makes a text safe for one line of a terminal: nothing in it moves the cursor, and it is cut
 * before the last column.
 */
export function fit(text: string, columns: number | null): string {
  const one = plain(text).trimEnd();
  return columns === null || one.length <= columns
    ? one
    : `${one.slice(0, Math.max(0, columns - 1))}…`;
}

function noteOf(member: MemberView, notes: TableOptions["notes"]): string {
  return notes.get(member.pod) ?? (member.problem === "" ? "ready" : member.problem);
}

function styleOf(member: MemberView): string | null {
  const { role } = member;
  if (role === "Learner" || role === "Joining" || role === "Unassigned") {
    return STYLE.learner;
  }
  if (!isHealthy(member)) {
    return STYLE.bad;
  }
  return role === "Leader" ? STYLE.leader : null;
}

function widthsOf(
  shown: readonly Column[],
  rows: readonly (readonly string[])[],
  columns: number | null,
): number[] {
  const widths = shown.map(({ widthMin, head }, at) =>
    Math.max(widthMin, head.length, ...rows.map((row) => row[at]?.length ?? 0)),
  );
  const used = widths.reduce((sum, width) => sum + width + GUTTER.length, 0);
  const missing = columns === null ? 0 : used + NOTE_WIDTH_MIN - columns;
  if (missing > 0) {
    widths[POD_AT] = Math.max(POD_WIDTH_MIN, (widths[POD_AT] ?? 0) - missing);
  }
  return widths;
}

function pad(cell: string, width: number, column: Column | undefined): string {
  // Cut a long cell at its start, because pod names differ at their end.
  const cut = cell.length > width ? `…${cell.slice(cell.length - width + 1)}` : cell;
  return column?.alignRight === true ? cut.padStart(width) : cut.padEnd(width);
}

function volumeCell({ volume }: MemberView): string {
  if (volume === null) {
    return "-";
  }
  const { usedBytes, limitBytes } = volume;
  return `${limitBytes === 0 ? 100 : Math.round((100 * usedBytes) / limitBytes)}%`;
}

function numberCell(value: number | null): string {
  return value === null ? "-" : String(value);
}

/**
 * Replaces control characters with spaces. Names and error messages come from outside, and must not
 * control the terminal.
 */
function plain(text: string): string {
  return text.replaceAll(/\p{C}/gu, " ");
}
