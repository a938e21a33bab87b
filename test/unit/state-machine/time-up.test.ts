import { describe, expect, it } from "vitest";
import { encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import { KvStateMachine } from "../../../src/state-machine/kv/kv-state-machine.ts";
import { MemoryStateStore } from "../../../src/state-machine/memory-state-store.ts";
import { rowStateMachine } from "../../../src/state-machine/rows/row-state-machine.ts";
import { hideSessionRows } from "../../../src/state-machine/sessions/session-rows.ts";
import { SessionStateMachine } from "../../../src/state-machine/sessions/session-state-machine.ts";
import type { StateMachine, StateStore } from "../../../src/state-machine/types.ts";

const key = Buffer.from("key");
const flags = { prevKv: false, ignoreValue: false, ignoreLease: false };

describe.each([
  {
    name: "the key-value store",
    create: (store: StateStore): StateMachine => new KvStateMachine({}, { store }),
    data: encodeKvCommand({ type: "put", key, value: key, lease: 0, ...flags }),
  },
  {
    name: "a row machine",
    create: (store: StateStore): StateMachine =>
      rowStateMachine({ apply: () => 1, query: () => 1 })({}, { store }),
    data: Buffer.from("1"),
  },
])("$name", ({ create, data }) => {
  it.each([1, 3])("ends a batch whose time is up after command %i", async (count) => {
    const store = new MemoryStateStore();
    const machine = new SessionStateMachine({}, { store, inner: create(hideSessionRows(store)) });
    const commands = [1, 2, 3, 4, 5].map((index) => ({ index, term: 1, data }));
    let asked = 0;

    const batch = { write: () => undefined, isTimeUp: () => ++asked >= count };

    expect(await machine.apply(commands, batch)).toHaveLength(count);
  });
});
