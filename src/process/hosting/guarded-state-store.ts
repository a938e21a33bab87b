import { checkStateKept } from "../../node.ts";
import type { StateStore } from "../../state-machine/types.ts";
import { StorageError, type Storage, type StorageErrorCode } from "../../storage/types.ts";
import { getHead, type KeyValueView, postponeTails, readEnds } from "../../model/key-value.ts";

/**
 * The storage errors that affect only one read and are not reported to the process. `CLOSED` means
 * that the store closed during the read, and `READER_ENDED` that the store ended the reader to free
 * space. For `VALUE_DAMAGED`, the store itself requests a repair.
 */
const HARMLESS: readonly StorageErrorCode[] = ["CLOSED", "READER_ENDED", "VALUE_DAMAGED"];

function isFatal(error: unknown): boolean {
  return error instanceof StorageError && !HARMLESS.includes(error.code);
}

/**
 * Wraps the node's store for a state machine, so that read errors are also reported to `failed`,
 * even if the state machine catches them. An unreadable row means that the volume is damaged, which
 * concerns more than the client that asked for the row.
 */
export function guardStateStore(dependencies: {
  readonly storage: Pick<Storage, "stateView" | "readRows" | "appliedIndex" | "isStateMissing">;
  readonly failed: (error: unknown) => void;
  /**
   * Returns false while the state machine is being created, and true afterwards. This matters for a
   * member that has deleted its state to make room for a snapshot from the leader. Reading its
   * store normally throws, but while this returns false the store looks empty instead, so that the
   * node can start and receive the snapshot.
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
        getHead: (key) => guard(() => getHead(view, key)),
        getWrittenOnce:
          getWrittenOnce && ((request) => guard(() => getWrittenOnce.call(view, request))),
        readEnds: (ends) => guard(() => readEnds(view, ends)),
        postponeTails: (read) => {
          const { result, readTails } = postponeTails(view, read);
          return { result, readTails: () => guard(readTails)?.catch(report) ?? null };
        },
        scan: (range) => guard(() => view.scan(range)),
        close: () => view.close(),
      };
    },
    appliedIndex: () => {
      checkStateKept(storage);
      return storage.appliedIndex();
    },
    readRows: (request) => guard(() => storage.readRows(request)),
  };
}
