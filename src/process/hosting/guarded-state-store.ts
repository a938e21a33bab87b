import { checkStateKept } from "../../node.ts";
import type { StateStore } from "../../state-machine/types.ts";
import { StorageError, type Storage, type StorageErrorCode } from "../../storage/types.ts";
import { type KeyValueView, postponeTails } from "../../model/key-value.ts";

/**
 * Three errors concern only the reader. `CLOSED` means that the store closed while the reader was
 * at work, and `READER_ENDED` that the store ended the reader to free space. The store itself
 * reports `VALUE_DAMAGED` for repair.
 */
const HARMLESS: readonly StorageErrorCode[] = ["CLOSED", "READER_ENDED", "VALUE_DAMAGED"];

function isFatal(error: unknown): boolean {
  return error instanceof StorageError && !HARMLESS.includes(error.code);
}

/**
 * The node's store, for a state machine to read. An unreadable row does not only concern the client
 * that asked for it: the volume is damaged. So the process learns of each such error, even if the
 * state machine catches it.
 */
export function guardStateStore(dependencies: {
  readonly storage: Pick<Storage, "stateView" | "readRows" | "isStateMissing">;
  readonly failed: (error: unknown) => void;
  /**
   * False while the state machine is made. It then finds an empty store if the rows are missing.
   */
  readonly isServing?: () => boolean;
}): StateStore {
  const { storage, failed, isServing = () => true } = dependencies;
  const report = (error: unknown): never => {
    if (isFatal(error)) {
      failed(error);
    }
    throw error;
  };
  const guard = <T>(read: () => T): T => {
    try {
      return read();
    } catch (error) {
      return report(error);
    }
  };
  return {
    view: () => {
      if (isServing()) {
        checkStateKept(storage);
      }
      const view: KeyValueView & { readonly appliedIndex: number } = guard(() =>
        storage.stateView(),
      );
      const { getWrittenOnce } = view;
      return {
        appliedIndex: view.appliedIndex,
        get: (key) => guard(() => view.get(key)),
        ...(getWrittenOnce === undefined
          ? {}
          : { getWrittenOnce: (request) => guard(() => getWrittenOnce.call(view, request)) }),
        postponeTails: (read) => {
          const { result, readTails } = postponeTails(view, read);
          return { result, readTails: () => guard(readTails)?.catch(report) ?? null };
        },
        scan: (range) => guard(() => view.scan(range)),
        close: () => view.close(),
      };
    },
    readRows: (request) => guard(() => storage.readRows(request)),
  };
}
