import { promiseHooks } from "node:v8";
import type { Logger } from "../../utils/logger.ts";

/**
 * Runs the application's synchronous code, and handles the rejections of all promises that it
 * creates. An unhandled rejection would end the process, and on every member alike. The promises
 * need not be returned, as when an async function is called without `await`.
 */
export function withoutStrayPromises<T>(call: () => T, logger: Logger): T {
  const created: Promise<unknown>[] = [];
  const stop = promiseHooks.onInit((promise) => void created.push(promise));
  try {
    return call();
  } finally {
    stop();
    let isLogged = false;
    for (const promise of created) {
      promise.catch((err: unknown) => {
        if (!isLogged) {
          isLogged = true;
          logger.warn("a promise of the state machine was rejected", { err });
        }
      });
    }
  }
}
