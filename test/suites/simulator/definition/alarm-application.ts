import { encodeCall } from "../../../../src/state-machine/definition/wire.ts";
import { rowStateMachine } from "../../../../src/state-machine/rows/row-state-machine.ts";
import type { Application } from "../application.ts";
import type { SimOptions } from "../options.ts";
import { createRowApplication } from "../rows/row-application.ts";
import { createAlarmMachine } from "./alarm-machine.ts";

/** A state machine from `defineStateMachine`, whose version is that of a member's software. */
export function createAlarmApplication(options: SimOptions): Application {
  const { keysPerGroup } = options.clients;
  return {
    ...createRowApplication(options),
    createStateMachine: ({ version }, dependencies) =>
      rowStateMachine(createAlarmMachine({ version, keysPerGroup }))({}, dependencies),
    probe: encodeCall({ command: "note", input: null }),
    encodeRead: (group) => encodeCall({ query: "group", input: group }),
  };
}
