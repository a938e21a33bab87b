import { callsOf } from "../../../../src/client/create-client.ts";
import { type StateMachineClient, typedClient } from "../../../../src/client/typed-client.ts";
import { assert } from "../../../../src/utils/assert.ts";
import type { Random } from "../../../support/random.ts";
import { createMemberClient } from "../rows/row-requests.ts";
import type { Simulation } from "../simulation.ts";
import type { AlarmMachine } from "./alarm-machine.ts";
import type { DefinitionWatch } from "./definition-watch.ts";

export type AlarmClient = StateMachineClient<AlarmMachine>;

export interface TypedClientDependencies {
  readonly simulation: Simulation;
  readonly random: Random;
}

/** Returns the product's typed client, as a newly started program would have it. */
export function createAlarmClient(
  options: { readonly number: number },
  dependencies: TypedClientDependencies,
): AlarmClient {
  return typedClient<AlarmMachine>(callsOf(createMemberClient(options, dependencies)));
}

export function watchOf({ definition }: Simulation): DefinitionWatch {
  assert(definition !== null, "this run has a state machine from defineStateMachine");
  return definition;
}
