import { setImmediate as nextIteration } from "node:timers/promises";
import {
  hashOwnChunks,
  writeOwnChunks,
  writeRestoredMachine,
} from "../process/identity/restored-machine.ts";
import {
  BackupHash,
  stageStoreChunks,
  storedPages,
  unwrapOwnChunk,
} from "../state-machine/backup-chunks.ts";
import type { StateStage } from "../state-machine/types.ts";
import type { Storage } from "../storage/types.ts";
import type { CustomState } from "./snapshot.ts";

interface CustomVolume {
  readonly path: string;
  readonly custom: CustomState;
  readonly signal: AbortSignal;
}

/** Writes the state of a custom state machine to a new volume, whose log begins after `index`. */
export async function fillCustomVolume(
  { path, custom, signal }: CustomVolume,
  { stage, index }: { readonly stage: StateStage; readonly index: number },
): Promise<void> {
  const { machine } = custom;
  async function* unwrapped(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    for await (const chunk of chunks) {
      signal.throwIfAborted();
      yield unwrapOwnChunk(chunk);
    }
  }
  let chunksHash = 0;
  await custom.withChunks(async (chunks) => {
    if (machine.kind === "ownStore") {
      chunksHash = await writeOwnChunks(path, unwrapped(chunks));
    } else {
      await stageStoreChunks(chunks, stage);
    }
  });
  await writeRestoredMachine(path, { machine, index, chunksHash });
}

/** Reads back a restored volume, and returns the hash that the member gave to that state. */
export async function customVolumeHash(
  { path, custom, signal }: CustomVolume,
  storage: Pick<Storage, "stateView">,
): Promise<number> {
  if (custom.machine.kind === "ownStore") {
    return await hashOwnChunks(path, signal);
  }
  const hash = new BackupHash();
  const view = storage.stateView();
  try {
    for (const page of storedPages(view)) {
      hash.addRows(page);
      await nextIteration(undefined, { signal });
    }
  } finally {
    view.close();
  }
  return hash.finish();
}
