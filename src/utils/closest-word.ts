/**
 * The word that was most likely meant: at most a third of its letters may be wrong, missing, extra
 * or swapped with the next. Null if no word is that close.
 */
export function closestWord(typed: string, words: readonly string[]): string | null {
  let closest: string | null = null;
  let fewest = Infinity;
  for (const word of words) {
    const mistakes = countMistakes(typed.toLowerCase(), word.toLowerCase());
    if (mistakes < fewest && mistakes <= Math.max(1, Math.floor(word.length / 3))) {
      closest = word;
      fewest = mistakes;
    }
  }
  return closest;
}

/** The number of edits between two words, where swapping two neighbours counts as one. */
function countMistakes(from: string, to: string): number {
  // If the typed text (`from`) is more than twice as long as the known word (`to`), it cannot be a
  // typo of that word. Stop early, because comparing a long text is slow.
  if (Math.abs(from.length - to.length) > to.length) {
    return Infinity;
  }
  let beforeLast: number[] = [];
  let last = Array.from({ length: to.length + 1 }, (_value, at) => at);
  for (let i = 1; i <= from.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= to.length; j += 1) {
      const same = from[i - 1] === to[j - 1] ? 0 : 1;
      const swapped = i > 1 && j > 1 && from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1];
      row[j] = Math.min(
        (last[j] ?? 0) + 1,
        (row[j - 1] ?? 0) + 1,
        (last[j - 1] ?? 0) + same,
        swapped ? (beforeLast[j - 2] ?? 0) + 1 : Infinity,
      );
    }
    beforeLast = last;
    last = row;
  }
  return last[to.length] ?? Infinity;
}
