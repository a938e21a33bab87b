import {
  array,
  assert,
  asyncProperty,
  constant,
  constantFrom,
  nat,
  oneof,
  string,
  tuple,
  type Arbitrary,
} from "fast-check";
import { expect, it } from "vitest";
import {
  EarlierRevisionStage,
  StateOutline,
} from "../../../../src/state-machine/kv/snapshots/earlier-revision.ts";
import { KvStateMachine } from "../../../../src/state-machine/kv/kv-state-machine.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { stageSnapshot } from "../../../../src/state-machine/kv/snapshots/snapshot-reader.ts";
import {
  MemoryStateStage,
  MemoryStateStore,
} from "../../../../src/state-machine/memory-state-store.ts";
import { ALL, KvDriver, put, remove, show } from "../../../support/kv-driver.ts";

const SIGNAL = new AbortController().signal;

async function earlier(kv: KvDriver, revision: number): Promise<KvStateMachine> {
  const chunks = (): AsyncIterable<Uint8Array> =>
    kv.machine.createSnapshot({ chunkBytesMax: 1000, signal: SIGNAL });
  const outline = new StateOutline(revision);
  await stageSnapshot(chunks(), outline);
  const stage = new MemoryStateStage();
  await stageSnapshot(chunks(), new EarlierRevisionStage(stage, { revision, outline }));
  const store = new MemoryStateStore();
  store.install(stage, 1);
  return new KvStateMachine({}, { store });
}

function at(machine: KvStateMachine, revision: number): readonly string[] | string {
  const found = machine.range({ ...KV_RANGE_DEFAULTS, ...ALL, revision });
  return found.kind === "rejected" ? found.message : found.kvs.map(show);
}

const key = constantFrom("a", "b", "c", "d");
const command: Arbitrary<KvCommand> = oneof(
  { weight: 4, arbitrary: tuple(key, string()).map(([name, value]) => put(name, value)) },
  { weight: 2, arbitrary: key.map((name) => remove(name)) },
  { weight: 1, arbitrary: constant(remove("a", "c")) },
);

it("has the same keys at every revision until then as the whole state", async () => {
  await assert(
    asyncProperty(
      array(command, { minLength: 1, maxLength: 30 }),
      nat(),
      nat(),
      async (commands, compactAt, backTo) => {
        const kv = new KvDriver();
        await kv.apply(...commands);
        const last = kv.machine.revision();
        const compacted = 1 + (compactAt % last);
        await kv.apply({ type: "compact", revision: compacted }, { type: "sweep" });
        const revision = compacted + (backTo % (last - compacted + 1));

        const machine = await earlier(kv, revision);

        expect(machine.revision()).toBe(revision);
        for (let past = compacted; past <= revision; past += 1) {
          expect(at(machine, past)).toEqual(at(kv.machine, past));
        }
        expect(at(machine, 0)).toEqual(at(kv.machine, revision));
      },
    ),
  );
});

it("gives keys back to the leases that still exist, and no others", async () => {
  const kv = new KvDriver();
  await kv.apply(
    { type: "leaseGrant", id: 7, ttl: 60 },
    { type: "leaseGrant", id: 8, ttl: 60 },
    put("a", "1", { lease: 7 }),
    put("b", "1", { lease: 8 }),
  );
  const revision = kv.machine.revision();
  await kv.apply(put("a", "2"), { type: "leaseRevoke", id: 8 });

  const machine = await earlier(kv, revision);

  expect(at(machine, 0)).toEqual(["a=1@2/2/1", "b=1@3/3/1"]);
  const keysOf = async (id: number): Promise<readonly string[]> => {
    const found: string[] = [];
    const take = (keys: readonly Uint8Array[]): void => {
      found.push(...keys.map((one) => Buffer.from(one).toString()));
    };
    await machine.readLeaseKeys(id, { signal: SIGNAL, take });
    return found;
  };
  expect([await keysOf(7), await keysOf(8)]).toEqual([["a"], []]);
});
