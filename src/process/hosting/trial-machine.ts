import { type SavedMachine, whyNotContinued } from "../../model/saved-machine.ts";
import { MemoryStateStore } from "../../state-machine/memory-state-store.ts";
import { hideSessionRows } from "../../state-machine/sessions/session-rows.ts";
import type { StateMachine, StateStore } from "../../state-machine/types.ts";
import type { Logger } from "../../utils/logger.ts";
import type { StateMachineChoice } from "../options.ts";
import { describeMachine } from "./machine-backups.ts";
import { createStateMachine, loadStateMachine } from "./state-machine-module.ts";

export type CustomChoice = Exclude<StateMachineChoice, { readonly kind: "kv" }>;

/**
 * Creates a custom state machine, which does not see the rows of client sessions in `store`.
 *
 * @throws ConfigurationError if the module cannot be used.
 */
export async function createCustomMachine(
  choice: CustomChoice,
  parts: { readonly store: StateStore; readonly logger?: Logger },
): Promise<StateMachine> {
  const given = { ...parts, store: hideSessionRows(parts.store) };
  return choice.kind === "module"
    ? await loadStateMachine(choice, given)
    : await createStateMachine(choice.create, { ...given, options: {}, name: "this program" });
}

/** Creates a custom state machine on `store` without a node, passes it to `use`, and closes it. */
export async function withTrialMachine<T>(
  choice: CustomChoice,
  store: StateStore,
  use: (machine: StateMachine) => T | Promise<T>,
): Promise<T> {
  const machine = await createCustomMachine(choice, { store });
  try {
    return await use(machine);
  } finally {
    await machine.close();
  }
}

/**
 * Returns why the chosen state machine cannot continue from a backup of `saved`, which is null for
 * the key-value store, or null if it can. The machine never sees the rows of the backup.
 *
 * @throws ConfigurationError if the module cannot be used.
 */
export async function whyWrongMachine(
  saved: SavedMachine | null,
  choice: CustomChoice,
): Promise<string | null> {
  const present = await withTrialMachine(choice, new MemoryStateStore(), (machine) =>
    describeMachine(machine, choice),
  );
  return whyNotContinued(saved, present);
}
