import { expect, it } from "vitest";
import { KvStateMachine } from "../../../../src/state-machine/kv/kv-state-machine.ts";
import { LaterRevisionStage } from "../../../../src/state-machine/kv/snapshots/later-revision.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { stageSnapshot } from "../../../../src/state-machine/kv/snapshots/snapshot-reader.ts";
import {
  MemoryStateStage,
  MemoryStateStore,
} from "../../../../src/state-machine/memory-state-store.ts";
import { ALL, KvDriver, put, show } from "../../../support/kv-driver.ts";

const SIGNAL = new AbortController().signal;

async function later(kv: KvDriver): Promise<KvStateMachine> {
  const stage = new MemoryStateStage();
  const rows = new LaterRevisionStage(stage);
  const chunks = kv.machine.createSnapshot({ chunkBytesMax: 1000, signal: SIGNAL });
  await stageSnapshot(chunks, rows);
  await rows.finish({ later: 1000 });
  const store = new MemoryStateStore();
  store.install(stage, 1);
  return new KvStateMachine({}, { store });
}

it.each([false, true])(
  "a state goes on later with its keys and no history (compacted before: %s)",
  async (isCompacted) => {
    const kv = new KvDriver();
    await kv.apply(put("a", "1"), put("a", "2"), put("b", "1"));
    if (isCompacted) {
      await kv.apply({ type: "compact", revision: 3 }, { type: "sweep" });
    }

    const machine = await later(kv);

    expect(machine.revision()).toBe(1004);
    // Sweeps still have the history to remove.
    expect(machine.compaction()).toMatchObject({ revision: 1004, isSwept: false });
    const range = (revision: number): readonly string[] | string => {
      const found = machine.range({ ...KV_RANGE_DEFAULTS, ...ALL, revision });
      return found.kind === "rejected" ? found.message : found.kvs.map(show);
    };
    expect(range(0)).toEqual(["a=2@2/3/2", "b=1@4/4/1"]);
    expect(range(1004)).toEqual(range(0));
    expect(range(1003)).toContain("has been compacted");
    expect(range(4)).toContain("has been compacted");
  },
);
