import { INITIAL_SNAPSHOT_INDEX } from "../../core/members/initial-cluster-state.ts";
import type { StateMachine, StateStage } from "../../state-machine/types.ts";
import type { Storage } from "../../storage/types.ts";
import {
  checkedOwnChunks,
  hasOwnChunks,
  readRestoredMachine,
  removeOwnChunks,
  type RestoredMachine,
} from "./restored-machine.ts";

interface OwnChunks {
  readonly dataDir: string;
  readonly restored: RestoredMachine;
  readonly signal: AbortSignal;
}

/** A state machine with its own store has nothing to write to the node's store. */
const NO_STAGE: StateStage = {
  write: async (writes) => {
    if (writes.length > 0) {
      throw new RangeError("a state machine with keepsOwnStore must not stage rows for a restore");
    }
  },
};

/**
 * Tries a restored snapshot on a state machine, if that has its own store, and installs nothing.
 */
export async function whyOwnStoreUnfit(
  machine: StateMachine,
  from: OwnChunks,
): Promise<string | null> {
  if (machine.keepsOwnStore !== true) {
    return null;
  }
  if (machine.appliedIndex() > INITIAL_SNAPSHOT_INDEX) {
    return `the state machine's own store already has data up to index ${machine.appliedIndex()}, and a restore never overwrites data`;
  }
  await stageOwnChunks(machine, from);
  return null;
}

async function stageOwnChunks(machine: StateMachine, from: OwnChunks): Promise<void> {
  const chunks = await checkedOwnChunks(from.dataDir, from.restored, from.signal);
  try {
    await machine.applySnapshot(chunks, NO_STAGE);
  } finally {
    await chunks.return();
  }
}

/**
 * Hands a restored snapshot to a state machine with its own store, before the node runs. The file
 * stays until the machine reports that state as durable, so a crash only repeats this step.
 */
export async function installOwnStore(
  dataDir: string,
  { machine, storage }: { readonly machine: StateMachine; readonly storage: Storage },
): Promise<void> {
  const restored = hasOwnChunks(dataDir) ? readRestoredMachine(dataDir) : null;
  if (restored === null || machine.keepsOwnStore !== true) {
    return;
  }
  const { index } = restored;
  if (machine.appliedIndex() < index && storage.firstIndex() === index + 1) {
    await stageOwnChunks(machine, { dataDir, restored, signal: new AbortController().signal });
    machine.installed(index);
  }
  if (machine.appliedIndex() >= index) {
    await removeOwnChunks(dataDir);
  }
}
