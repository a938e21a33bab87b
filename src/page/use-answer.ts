import { useEffect, useState } from "preact/hooks";
import { ask } from "./ask.ts";

const ASK_EVERY_MS = 1000;
const ASK_AGAIN_MS = 250;
const OVERDUE = "no newer answer has arrived";

export interface Answer<T> {
  /** The latest value that has arrived, or null before the first one. */
  readonly value: T | null;
  /** When raftctl has read the value. */
  readonly unixMs: number;
  /** Why there is no value, or why it is outdated. It is null while nothing is wrong. */
  readonly trouble: string | null;
}

const NOTHING = { value: null, unixMs: 0, trouble: null } as const;

/**
 * A hook that keeps asking raftctl a question, and returns the latest answer. An answer turns
 * outdated by itself unless a newer one replaces it in time, whatever hangs on the way.
 *
 * It asks only while the tab is visible, unless `repeat` is "always". With "never", it stops at the
 * first value, which is for values that cannot change.
 */
export function useAnswer<T>(
  question: string,
  repeat: "whileVisible" | "always" | "never" = "whileVisible",
): Answer<T> {
  const [state, setState] = useState<{ readonly question: string; readonly answer: Answer<T> }>({
    question,
    answer: NOTHING,
  });
  useEffect(() => {
    const stop = new AbortController();
    const show = (answer: Answer<T>): void => setState({ question, answer });
    show(NOTHING);
    void follow(question, { repeat, show, signal: stop.signal });
    return () => stop.abort();
  }, [question, repeat]);
  return state.question === question ? state.answer : NOTHING;
}

async function follow<T>(
  question: string,
  {
    repeat,
    show,
    signal,
  }: {
    readonly repeat: Parameters<typeof useAnswer>[1];
    readonly show: (answer: Answer<T>) => void;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  let answer: Answer<T> = NOTHING;
  let expiry: ReturnType<typeof setTimeout> | undefined;
  const change = (fields: Partial<Answer<T>>): void => {
    answer = { ...answer, ...fields };
    show(answer);
  };
  signal.addEventListener("abort", () => clearTimeout(expiry));
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    const askedAtMs = Date.now();
    const reply = await ask<T>(isFirst ? `${question}&first` : question);
    if (signal.aborted) {
      return;
    }
    if (reply.kind === "problem") {
      change({ trouble: reply.sentence });
    } else if (reply.kind === "answer") {
      const { value, unixMs } = reply;
      if (repeat === "never") {
        change({ value, unixMs, trouble: null });
        return;
      }
      // The reply itself may have been held up on its way.
      const leftMs = reply.currentForMs - (Date.now() - askedAtMs);
      change({ value, unixMs, trouble: leftMs > 0 ? null : OVERDUE });
      clearTimeout(expiry);
      expiry = setTimeout(() => change({ trouble: answer.trouble ?? OVERDUE }), leftMs);
    }
    const delayMs = reply.kind === "waiting" ? ASK_AGAIN_MS : ASK_EVERY_MS;
    await new Promise((resolve) => setTimeout(resolve, delayMs));
    if (repeat !== "always" && document.hidden) {
      await new Promise((resolve) =>
        document.addEventListener("visibilitychange", resolve, { once: true, signal }),
      );
    }
  }
}
