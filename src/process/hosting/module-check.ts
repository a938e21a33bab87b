import { MemoryStateStore } from "../../state-machine/memory-state-store.ts";
import type { VersionRange } from "../../state-machine/types.ts";
import { importStateMachine, type StateMachineModule } from "./state-machine-module.ts";

/**
 * Tries a module without a volume or a cluster. With `creates`, the state machine is also created
 * on an empty store in memory, and the result has the version of its rules if it has one.
 *
 * @throws ConfigurationError, and whatever the module throws while it creates its state machine.
 */
export async function checkModule(
  module: StateMachineModule,
  { creates }: { readonly creates: boolean },
): Promise<{
  readonly rulesVersion: number | null;
  /** These are missing unless the module is beyond its first version. */
  readonly ranges?: readonly VersionRange[];
  readonly indexes: readonly string[];
  readonly resolvesIndexes?: boolean;
}> {
  const create = await importStateMachine(module);
  if (!creates) {
    return { rulesVersion: null, indexes: [] };
  }
  const machine = await create({ store: new MemoryStateStore() });
  const { known: rulesVersion = null, ranges } = machine.rulesVersions ?? {};
  await machine.close();
  const { declaredIndexes: indexes = [], resolvesIndexes } =
    machine.rowInspection?.administration ?? {};
  return {
    rulesVersion,
    ...(ranges !== undefined && rulesVersion !== 1 && { ranges }),
    indexes,
    ...(resolvesIndexes === true && { resolvesIndexes }),
  };
}
