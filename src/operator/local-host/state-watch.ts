import { watch } from "node:fs";
import { STATE_FILE } from "./local-store.ts";

export interface StateListener {
  readonly changed: () => void;
  /** Is called if no more changes will be reported, as when the system has no watches left. */
  readonly failed: (error: unknown) => void;
}

/**
 * Reports each write of the state file in this folder, by any process. Some file systems report
 * nothing, so the caller must also read the file from time to time.
 */
export function watchState(folder: string, { changed, failed }: StateListener): Disposable {
  try {
    // The file is replaced with each write, so only a watch of its folder lasts.
    const watcher = watch(folder, { persistent: false }, (_event, name) => {
      if (name === STATE_FILE || name === null) {
        changed();
      }
    });
    watcher.on("error", failed);
    return { [Symbol.dispose]: () => watcher.close() };
  } catch (error) {
    failed(error);
    return { [Symbol.dispose]: () => undefined };
  }
}
