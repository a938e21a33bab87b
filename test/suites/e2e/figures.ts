/** With an even number of figures, this is the higher of the two in the middle. */
export function medianOf(figures: readonly number[]): number {
  return figures.toSorted((one, other) => one - other)[Math.floor(figures.length / 2)] ?? NaN;
}

/** Prints the result of each round of a measurement, with the median and the worst. */
export function printFigures(what: string, figures: readonly number[]): void {
  const summary = `median ${medianOf(figures)}, worst ${Math.max(...figures)}`;
  console.log(`             ${what}: ${summary} (${figures.join(", ")})`);
}
