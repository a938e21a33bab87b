import { KvStateMachine } from "../state-machine/kv/kv-state-machine.ts";
import type { KeyValueView } from "../model/key-value.ts";
import type { Snapshot } from "./snapshot.ts";
import { SortedRows } from "./sorted-rows.ts";

export interface ScratchRequest {
  readonly snapshot: Snapshot;
  /** The folder for temporary files, which are deleted afterwards. */
  readonly parent: string;
  readonly signal: AbortSignal;
}

export interface SortedState {
  readonly view: KeyValueView;
  readonly machine: KvStateMachine;
}

/**
 * Makes the state of a snapshot readable. This needs no RocksDB, so it also works in the
 * single-file `kubectl raft`.
 *
 * @throws the errors of `Snapshot.stageTo`, and those of the file system.
 */
export async function withSortedState<T>(
  { snapshot, parent, signal }: ScratchRequest,
  read: (state: SortedState) => Promise<T>,
): Promise<T> {
  using rows = new SortedRows({ parent, signal });
  await snapshot.stageTo(rows);
  const view = { ...(await rows.view()), appliedIndex: 1 };
  return await read({ view, machine: new KvStateMachine({}, { store: { view: () => view } }) });
}
