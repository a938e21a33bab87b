import assert from "node:assert/strict";
import { poll } from "../../../support/poll.ts";
import { latin1 } from "../../../support/user-client.ts";
import { EtcdStore } from "../etcd-store.ts";
import { RaftStore } from "../raft-store.ts";
import { fill, putLeased, putOf, revoke, timeToLive } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import { retried, type Scene } from "../scene.ts";
import { promoteUnderWrites, writeTo, type Request } from "../writers.ts";

/** Besides its own key, each transaction overwrites one key, and creates or deletes another. */
const transact: Request = (client, key) => {
  const toggled = { key: latin1("toggled") };
  const always = [putOf(key, ""), putOf("overwritten", key)];
  return client.txn({
    compare: [{ ...toggled, version: 0 }],
    success: [...always, putOf("toggled", key)],
    failure: [...always, { requestDeleteRange: toggled }],
  });
};

const useLeases: Request = async (client, key) => {
  await putLeased(client, `expiring/${key}`, 2);
  await revoke(client, await putLeased(client, `revoked/${key}`, 3600));
  await putLeased(client, key, 3600);
};

/** Moves an etcd of three members under transactions, leases and a deletion of 100,000 keys. */
export async function migration(scene: Scene, version?: string): Promise<void> {
  const source = await EtcdStore.start(scene, { size: 3, version });
  const target = await RaftStore.start(scene, { name: "new", size: 3 });
  await fill(source.client, "deleted/", 100_000);
  await fill(source.client, "kept/", 2000);
  const lease = await retried("a lease is granted", () => putLeased(source.client, "unused", 7200));
  await retried("the lease loses its key", () => source.client.delete("unused"));
  const writers = [
    writeTo(scene, source, "txn", transact),
    writeTo(scene, source, "lease", useLeases),
  ];
  const mirror = new RunningMirror(scene, { from: source.urls, target });
  await mirror.catchUp();
  await retried("the keys are deleted", () => source.client.delete("deleted/", "deleted0"));
  await promoteUnderWrites(scene, { source, target, mirror, writers });

  assert.equal((await timeToLive(target.client, lease)).grantedTTL, 7200);
  await poll("the short leases expire at the target", async () => {
    const left = await retried("keys are read", () => target.client.list("expiring/", "expiring0"));
    return left.length === 0;
  });
  const known = new Set(await source.client.leases());
  assert.deepEqual(
    (await target.client.leases()).filter((id) => !known.has(id)),
    [],
  );
}
