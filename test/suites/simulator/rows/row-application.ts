import { rowStateMachine } from "../../../../src/state-machine/rows/row-state-machine.ts";
import type { Application } from "../application.ts";
import type { GroupState } from "../kv-model.ts";
import type { SimOptions } from "../options.ts";
import { createGroupRules } from "./group-rules.ts";

/** A row-based state machine, whose rules change with the version of a member's software. */
export function createRowApplication({ clients }: SimOptions): Application {
  const { keysPerGroup } = clients;
  return {
    createStateMachine: ({ version }, dependencies) =>
      rowStateMachine(createGroupRules({ version, keysPerGroup }))({}, dependencies),
    comparableRows: (view) =>
      view.scan({ start: new Uint8Array(0), end: null, limit: Number.MAX_SAFE_INTEGER }),
    probe: Buffer.from("null"),
    encodeRead: (group) => Buffer.from(String(group)),
    decodeRead: (answer) => JSON.parse(Buffer.from(answer).toString()) as GroupState,
  };
}
