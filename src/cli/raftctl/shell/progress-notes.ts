import type { CommandContext } from "./context.ts";

const INTERVAL_MS = 5000;

/** Prints one of the sentences every few seconds, so none for a short operation. */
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
