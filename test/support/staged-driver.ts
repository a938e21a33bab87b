import type { Snapshot } from "../../src/snapshot-files/snapshot.ts";
import { MemoryStateBatch } from "../../src/state-machine/memory-state-store.ts";
import { KvDriver } from "./kv-driver.ts";

/** A key-value machine in memory that begins with the state of a snapshot. */
export async function stagedDriver(snapshot: Snapshot): Promise<KvDriver> {
  const batch = new MemoryStateBatch();
  await snapshot.stageTo({
    write: async (writes) => writes.forEach((write) => batch.write(write)),
  });
  const before = new KvDriver();
  before.index = 1;
  before.store.inner.commit(batch, before.index);
  return new KvDriver({}, { before });
}
