import { errorText } from "../../src/utils/thrown.ts";
import { type PollOptions, poll } from "./poll.ts";

/**
 * Repeats `check` until it no longer throws, and returns its result. This is `poll` for conditions
 * that are written as assertions. When the wait ends in vain, its cause is the last failed one.
 */
export async function eventually<T>(
  check: () => T | Promise<T>,
  options: Pick<PollOptions, "everyMs"> = {},
): Promise<T> {
  let failure: unknown = new Error("its first attempt has not ended");
  const attempt = async (): Promise<{ readonly result: T } | null> => {
    try {
      return { result: await check() };
    } catch (error) {
      failure = error;
      return null;
    }
  };
  const explain = (): string => `; last: ${errorText(failure)}`;
  try {
    return (await poll("a check passes", attempt, { ...options, explain })).result;
  } catch (error) {
    // Vitest prints the cause with its diff and the line of the assertion.
    throw error instanceof Error ? Object.assign(error, { cause: failure }) : error;
  }
}
