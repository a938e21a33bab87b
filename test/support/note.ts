/** Prints a line that Vitest shows only if the test fails, or if its file is run alone. */
export function note(line: string): void {
  // oxlint-disable-next-line no-console -- Vitest can hold back only what goes through the console.
  console.log(line);
}
