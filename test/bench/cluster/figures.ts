import { formatTable } from "./table.ts";

/** One thing that was measured of every subject. */
export interface Figure<Found> {
  readonly what: string;
  readonly of: (found: Found) => number;
  readonly digits: number;
}

/** A line for each figure, a column for each subject, and the ratio of each pair of subjects. */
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
  const pairs = subjects.flatMap((left, at) =>
    subjects.slice(at + 1).map((right) => ({ left, right })),
  );
  const lines = figures.map(({ what, of, digits }) => {
    const ratios =
      pairs.length === 0 ? [Number.NaN] : pairs.map(({ left, right }) => of(left) / of(right));
    return [
      what,
      ...subjects.map((found) => of(found).toFixed(digits)),
      ...ratios.map((ratio) => (Number.isFinite(ratio) ? ratio.toFixed(2) : "-")),
    ];
  });
  const heads =
    pairs.length > 1 ? pairs.map(({ left, right }) => `${left.name}/${right.name}`) : ["ratio"];
  return formatTable([[title, ...subjects.map(({ name }) => name), ...heads], ...lines]);
}
