import { expect, it } from "vitest";
import { FORMAT_VERSIONS } from "../../../src/model/format-versions.ts";
import { raisedSnapshot } from "../../../src/snapshot-files/later-snapshot.ts";
import type { Snapshot } from "../../../src/snapshot-files/snapshot.ts";
import { MemoryStateStage } from "../../../src/state-machine/memory-state-store.ts";
import { KvDriver, put } from "../../support/kv-driver.ts";

async function restored(kv: KvDriver): Promise<KvDriver> {
  const all = { start: new Uint8Array(0), end: null, limit: Number.MAX_SAFE_INTEGER };
  const rows = kv.store.inner.view().scan(all);
  const saved: Snapshot = {
    origin: "a test",
    revision: kv.machine.revision(),
    formatVersion: FORMAT_VERSIONS.max,
    bytes: 0,
    sha256: "",
    stageTo: async (stage) => {
      await stage.write(rows.map((row) => ({ op: "put", ...row })));
      return [];
    },
  };
  const stage = new MemoryStateStage();
  await raisedSnapshot(saved, { highestKnown: 0, nowMs: 0 }).stageTo(stage);
  const volume = new KvDriver();
  volume.index = 1;
  volume.store.inner.install(stage, volume.index);
  return new KvDriver({}, { before: volume });
}

function endedAmong({ machine }: KvDriver, ids: readonly number[]): readonly number[] {
  return ids.filter((id) => machine.leases().precedesLoss(machine.leases().get(id)!));
}

it("ends the leases of each backup, and none that is granted after the restore", async () => {
  const original = new KvDriver();
  await original.done({ type: "leaseGrant", id: 1, ttl: 5 });
  await original.done(put("lock", "held", { lease: 1 }));

  const first = await restored(original);
  await first.done({ type: "leaseGrant", id: 2, ttl: 5 });
  expect(endedAmong(first, [1, 2])).toEqual([1]);
  expect(first.shown({})).toHaveLength(1);

  const second = await restored(first);
  await second.done({ type: "leaseGrant", id: 3, ttl: 5 });
  expect(endedAmong(second, [1, 2, 3])).toEqual([1, 2]);
});
