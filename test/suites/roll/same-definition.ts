import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isDeepStrictEqual } from "node:util";
import type * as Define from "../../../src/state-machine/definition/define.ts";
import type * as Tables from "../../../src/state-machine/definition/table.ts";
import type * as Timers from "../../../src/state-machine/definition/timer.ts";
import {
  MemoryStateBatch,
  MemoryStateStore,
} from "../../../src/state-machine/memory-state-store.ts";
import { encodeFiring, encodeSwitch } from "../../../src/state-machine/rows/row-entry.ts";
import type * as Rows from "../../../src/state-machine/rows/row-state-machine.ts";
import {
  encodeOpenSession,
  encodeSessionProposal,
  encodeStamped,
} from "../../../src/state-machine/sessions/session-envelope.ts";
import { hideSessionRows } from "../../../src/state-machine/sessions/session-rows.ts";
import type * as Sessions from "../../../src/state-machine/sessions/session-state-machine.ts";
import { Random } from "../../support/random.ts";

const ENTRIES = 1500;
const FILES = [
  "definition/define.ts",
  "definition/table.ts",
  "definition/timer.ts",
  "rows/row-state-machine.ts",
  "sessions/session-state-machine.ts",
];
type Modules = typeof Define & typeof Tables & typeof Timers & typeof Rows & typeof Sessions;

/** These are the inputs and the values that format version 18 treats in another way. */
const INPUTS = [
  '"[TAKEN] a"',
  '"u\\ud800"',
  "1234567890123456701",
  '{"b": 1, "10": [], "9": {"z": null, "a": 1e999}}',
  `"${"€".repeat(3000)}"`,
];
const VALUES: readonly (() => unknown)[] = [
  () => new Error("a"),
  () => ({ bytes: Buffer.of(1), when: new Date() }),
  () => [1n],
  () => ({ first: Uint8Array.of(1), second: new Map() }),
  () => ({
    get drawn() {
      return Math.random();
    },
  }),
  () => Date.now,
];

/**
 * Gives one log of format version 17 to a definition of both versions. Each result and each row
 * must be the same, including the texts of refusals, which sessions store.
 *
 * @throws Error with the first entry that the two differ in.
 */
export async function applySameDefinition(options: {
  readonly releasedFolder: string;
  readonly seed: number;
}): Promise<number> {
  const before = await start(pathToFileURL(join(options.releasedFolder, "src/state-machine/")));
  const now = await start(new URL("../../../src/state-machine/", import.meta.url));
  const random = new Random(options.seed);
  for (let index = 1; index <= ENTRIES; index += 1) {
    const stamp = { timeMs: 1e12 + index, caller: random.pick([null, "ann", "bob"]) };
    const data = index === 1 ? encodeOpenSession() : encodeStamped(stamp, entryAt(index, random));
    const [expected, found] = [await before(data, index), await now(data, index)];
    if (!isDeepStrictEqual(expected, found)) {
      const [entry, ours, theirs] = [Buffer.from(data), found.result, expected.result].map((text) =>
        String(text).slice(0, 300),
      );
      throw new Error(`${entry} has other rows or results here: ${ours}, and before: ${theirs}`);
    }
  }
  return ENTRIES;
}

function entryAt(index: number, random: Random): Uint8Array {
  if (index === ENTRIES / 2) {
    return encodeSwitch(2);
  }
  if (random.chance(10)) {
    return encodeFiring(Buffer.from(random.pick(["bell/a", "late/a"])));
  }
  const command = random.pick(["store", "give", "ring", "wait", "key", "fail", "large", "other"]);
  const key = random.chance(30) ? `, "idempotencyKey": "${random.below(40)}"` : "";
  const input = `[${random.below(VALUES.length)}, ${random.pick(INPUTS)}]`;
  const data = Buffer.from(`{"command": "${command}", "input": ${input}${key}}`);
  // Half of these repeat an earlier sequence number.
  const sequence = index - random.below(2) * random.below(Math.min(index - 1, 5));
  const request = { clientId: 1, sequence, acknowledged: Math.max(0, index - 6) };
  return random.chance(60) ? encodeSessionProposal(request, data) : data;
}

async function start(folder: URL) {
  const loaded = await Promise.all(FILES.map((file) => import(new URL(file, folder).href)));
  const modules = Object.assign({}, ...(loaded as object[])) as Modules;
  const store = new MemoryStateStore();
  const inner = modules.rowStateMachine(definitionOf(modules))(
    {},
    { store: hideSessionRows(store) },
  );
  const machine = new modules.SessionStateMachine({}, { store, inner });
  return async (data: Uint8Array, index: number) => {
    const batch = new MemoryStateBatch();
    const results = await machine.apply([{ index, term: 1, data }], batch);
    store.commit(batch, index);
    machine.applied(index);
    const asText = (_name: string, value: unknown): unknown =>
      value instanceof Uint8Array ? [...value] : value;
    const writes = batch.writes.map((write) =>
      [write.key, "value" in write ? write.value : []].map((bytes) => Buffer.from(bytes)),
    );
    return { result: JSON.stringify(results, asText), writes };
  };
}

function definitionOf({ defineStateMachine, defineTable, defineTimer }: Modules) {
  type Input = readonly [value: number, text: string];
  const table = defineTable<unknown>("t");
  const bell = defineTimer("bell", (_input: unknown, { rows }) => (rows.put("rung", 1), new Set()));
  const send = (async () => undefined) as () => unknown;
  const late = defineTimer<unknown>("late", send);
  return defineStateMachine({
    version: 2,
    oldestVersion: 1,
    timers: [bell, late],
    queries: {},
    commands: {
      store: ([at]: Input, { rows }) => rows.put("value", VALUES[at]?.()),
      give: ([at]: Input) => VALUES[at]?.(),
      ring: ([at]: Input, { timers, now }) =>
        timers.set(at % 2 === 0 ? bell : late, "a", { at: now, input: VALUES[at]?.() }),
      wait: send,
      key: ([, text]: Input, { rows }) => table.put(rows, text, text),
      fail: ([, text]: Input) => {
        throw new Error(text);
      },
      large: ([, text]: Input) => text,
    },
  });
}
