import { createDeferred } from "../../utils/deferred.ts";
import { onAbort } from "../../utils/on-abort.ts";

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
      const step = await orAborted(() => iterator.next(), signal);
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

async function orAborted<T>(begin: () => Promise<T>, signal: AbortSignal): Promise<T> {
  signal.throwIfAborted();
  const aborted = createDeferred<never>();
  using _listening = onAbort(signal, () => aborted.reject(signal.reason));
  return await Promise.race([begin(), aborted.promise]);
}
