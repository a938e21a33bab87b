import { useEffect, useState } from "preact/hooks";
import { NO_ANSWER, WRONG_ADDRESS } from "./unanswered.ts";

export type Answer<T> =
  | { readonly kind: "waiting" }
  | { readonly kind: "problem"; readonly sentence: string }
  | { readonly kind: "answered"; readonly value: T };

/** Returns the relative URL of a request about keys or rows. Fields that are null are left out. */
export function questionOf(
  path: "keys" | "value" | "history" | "rows",
  fields: Readonly<Record<string, string | null>>,
): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(fields)) {
    if (value !== null) {
      query.set(name, value);
    }
  }
  return `${path}?${query.toString()}`;
}

/**
 * Fetches a URL from raftctl and returns its JSON response.
 *
 * @throws Error with a message for the user.
 */
async function ask<T>(question: string, signal: AbortSignal): Promise<T> {
  const response = await fetch(question, { signal }).catch(() => null);
  if (response === null) {
    throw new Error(NO_ANSWER);
  }
  if (response.status === 404) {
    throw new Error(WRONG_ADDRESS);
  }
  // The JSON is not validated, because the server and the page come from the same build.
  const body: T & { readonly problem?: string } = await response.json();
  if (!response.ok) {
    throw new Error(body.problem ?? `the answer was ${response.status}`);
  }
  return body;
}

/** A hook that fetches the URL `question` and returns the state of that request. */
export function useAnswer<T>(question: string): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T>>({ kind: "waiting" });
  useEffect(() => {
    const stop = new AbortController();
    ask<T>(question, stop.signal).then(
      (value) => stop.signal.aborted || setAnswer({ kind: "answered", value }),
      (error: unknown) => {
        if (!stop.signal.aborted) {
          setAnswer({ kind: "problem", sentence: error instanceof Error ? error.message : "" });
        }
      },
    );
    return () => stop.abort();
  }, [question]);
  return answer;
}
