const NAMES = [
  "storedBytes",
  "keys",
  "calls",
  "work",
  "delayed",
  "refused",
  "watches",
  "connections",
] as const;

/** What one user or key prefix uses. `UsageFigures` in `usage.proto` is its message. */
export type Figures = Record<(typeof NAMES)[number], number>;
export type SomeFigures = { readonly [Name in keyof Figures]?: number | null };

export function noFigures(): Figures {
  return {
    storedBytes: 0,
    keys: 0,
    calls: 0,
    work: 0,
    delayed: 0,
    refused: 0,
    watches: 0,
    connections: 0,
  };
}

export function addFigures(sum: Figures, added: SomeFigures): void {
  for (const name of NAMES) {
    sum[name] += added[name] ?? 0;
  }
}
