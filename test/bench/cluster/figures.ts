import { formatTable } from "./table.ts";

/** One thing that was measured of every subject. */
export interface Figure<Found> {
  readonly what: string;
  readonly of: (found: Found) => number;
  readonly digits: number;
}

/** A line for each figure, a column for each subject, and what the first is to the second. */
export function formatFigures<Found extends { readonly name: string }>(
  title: string,
  {
    subjects,
    figures,
  }: {
    readonly subjects: readonly Found[];
    readonly figures: readonly Figure<Found>[];
  },
): string {
  const [first, second] = subjects;
  const lines = figures.map(({ what, of, digits }) => {
    const ratio = first === undefined || second === undefined ? Number.NaN : of(first) / of(second);
    return [
      what,
      ...subjects.map((found) => of(found).toFixed(digits)),
      Number.isFinite(ratio) ? ratio.toFixed(2) : "-",
    ];
  });
  return formatTable([[title, ...subjects.map(({ name }) => name), "ratio"], ...lines]);
}
