import { promiseHooks } from "node:v8";
import type { Logger } from "../../utils/logger.ts";

let isWatching = false;

/**
 * Runs the application's synchronous code, and handles the rejections of all promises that it
 * creates. An unhandled rejection would end the process, and on every member alike. The promises
 * need not be returned, as when an async function is called without `await`.
 *
 * Only the outermost of several nested calls does anything, so the inner ones may be interrupted.
 */
export function withoutStrayPromises<T>(
  call: () => T,
  logger: Logger,
  created: (count: number) => void = () => undefined,
): T {
  if (isWatching) {
    return call();
  }
  const promises: Promise<unknown>[] = [];
  const stop = promiseHooks.onInit((promise) => created(promises.push(promise)));
  isWatching = true;
  try {
    return call();
  } finally {
    isWatching = false;
    stop();
    let isLogged = false;
    for (const promise of promises) {
      promise.catch((err: unknown) => {
        if (!isLogged) {
          isLogged = true;
          logger.warn("a promise of the state machine was rejected", { err });
        }
      });
    }
  }
}
