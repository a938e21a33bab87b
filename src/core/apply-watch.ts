import type { QueryWatch } from "../state-machine/row-inspection.ts";
import type { CommandRange } from "../utils/failed-command.ts";

/**
 * Observes the calls of a state machine's `apply`, to find a command that crashes or hangs it.
 *
 * A node with such a watch applies the entries that its log had at the start one at a time. A
 * command that stopped the last run is among them, so the second failure names exactly one index,
 * and all other commands are still applied in batches.
 */
export interface ApplyWatch {
  /** `mayHaveFailed` is true for an entry that was in the log when the node started. */
  begin(commands: CommandRange, mayHaveFailed: boolean): void;
  end(): void;
  /** Called instead of `end` with the error that stops the node. */
  failed(error: Error): void;
  readonly queries?: QueryWatch;
}

/** Makes a failure name the exact command after a restart, and does nothing else. */
export const PASSIVE_APPLY_WATCH: ApplyWatch = {
  begin: () => undefined,
  end: () => undefined,
  failed: () => undefined,
};
