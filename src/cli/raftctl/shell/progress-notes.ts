import type { CommandContext } from "./context.ts";

const INTERVAL_MS = 5000;

/**
 * Returns a function that prints progress messages, but at most one every five seconds. A short
 * operation therefore prints none.
 */
export function progressNotes({
  terminal,
  clock,
}: Pick<CommandContext, "terminal" | "clock">): (sentence: string) => void {
  let printedMs = clock.now();
  return (sentence) => {
    if (clock.now() - printedMs >= INTERVAL_MS) {
      printedMs = clock.now();
      terminal.note(sentence);
    }
  };
}
