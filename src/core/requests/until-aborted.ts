import { orAborted } from "../../utils/on-abort.ts";

/**
 * Passes chunks on until the signal aborts. Then the current or next read rejects at once with the
 * signal's reason, even if the source is still waiting.
 */
export async function* untilAborted(
  chunks: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, void> {
  const iterator = chunks[Symbol.asyncIterator]();
  let isEnded = false;
  try {
    for (;;) {
      signal.throwIfAborted();
      const step = await orAborted(iterator.next(), signal);
      if (step.done === true) {
        isEnded = true;
        return;
      }
      yield step.value;
    }
  } finally {
    if (!isEnded && !signal.aborted) {
      await iterator.return?.();
    }
  }
}
