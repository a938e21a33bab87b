import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import { plainRows } from "../../../src/state-machine/kv/snapshots/plain-rows.ts";
import { decodeKvRange, encodeKvQuery } from "../../../src/state-machine/kv/commands/query.ts";
import type { StateMachine, StateStore } from "../../../src/state-machine/types.ts";
import type { KeyValue, KeyValueView } from "../../../src/model/key-value.ts";
import { fromRange, type GroupState, groupRange } from "./kv-model.ts";
import type { Life } from "./life.ts";
import type { SimOptions } from "./options.ts";

/** What the simulator needs to know about the state machine that the members run. */
export interface Application {
  createStateMachine(life: Life, dependencies: { readonly store: StateStore }): StateMachine;
  /** Rows that are the same on all members that have applied the same. */
  readonly comparableRows: (view: KeyValueView) => Iterable<KeyValue>;
  /** A command that changes no group of keys. */
  readonly probe: Uint8Array;
  /** The query that reads a group of keys. */
  encodeRead(group: number): Uint8Array;
  decodeRead(answer: Uint8Array): GroupState;
}

/** The default state machine, with etcd's keys and values. */
export function createKvApplication({ cacheBytesMax, clients }: SimOptions): Application {
  return {
    createStateMachine: (life, dependencies) =>
      new KvStateMachine(
        {
          cacheBytesMax,
          // Members have both layouts, and get the newer one at some restart.
          mayStoreOnce: () => (life.process.place + life.number) % 3 === 0,
          latestValueBytesMax: 1,
        },
        { ...dependencies, yieldToIo: () => life.sleep(1) },
      ),
    comparableRows: (view) => [...plainRows(view)],
    probe: encodeKvCommand({
      type: "put",
      key: Buffer.from("probe"),
      value: Buffer.from("probe"),
      lease: 0,
      prevKv: false,
      ignoreValue: false,
      ignoreLease: false,
    }),
    encodeRead: (group) => encodeKvQuery({ type: "range", request: groupRange(group) }),
    decodeRead: (answer) => fromRange(decodeKvRange(answer), clients.keysPerGroup),
  };
}
