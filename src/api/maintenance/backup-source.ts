import type { SavedMachine } from "../../model/saved-machine.ts";

/** The state of a custom state machine, frozen at one log index until it is disposed of. */
export interface OpenBackup extends AsyncDisposable {
  readonly index: number;
  readonly chunks: AsyncIterable<Uint8Array>;
  /** Returns the hash of the state. Call it once, after the last chunk. */
  readonly hash: () => number;
}

/** How the Backups service reads a custom state machine. */
export interface BackupSource {
  open(signal: AbortSignal): Promise<OpenBackup>;
  /** Describes the state machine, with the version of the rules that is in force now. */
  describe(): SavedMachine;
}
