/**
 * Connects the helpers that start members with `poll`. Once a member has exited although no test
 * asked for that, a wait would only run into its limit, so it ends with the member's last words.
 */

const waits = new Set<(description: string) => void>();
/** The exits that happened while nothing waited. The next wait ends with them. */
const unseen = new Set<{ readonly description: string }>();

/**
 * Ends all current waits, or else the next one. Disposing the result withdraws the report, so that
 * a member that has been cleaned up cannot fail a later test.
 */
export function reportUnexpectedExit(description: string): Disposable {
  const exit = { description };
  if (waits.size === 0) {
    unseen.add(exit);
  }
  for (const end of waits) {
    end(description);
  }
  return { [Symbol.dispose]: () => void unseen.delete(exit) };
}

/** Calls `end` for each unexpected exit until the result is disposed. */
export function onUnexpectedExit(end: (description: string) => void): Disposable {
  for (const exit of unseen) {
    end(exit.description);
  }
  unseen.clear();
  waits.add(end);
  return { [Symbol.dispose]: () => void waits.delete(end) };
}
