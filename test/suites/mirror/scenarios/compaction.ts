import assert from "node:assert/strict";
import { EtcdStore } from "../etcd-store.ts";
import { startLink } from "../links.ts";
import { RaftStore } from "../raft-store.ts";
import { fill, putLeased, revisionOf, revoke } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import type { Scene } from "../scene.ts";
import { promoteUnderWrites } from "../writers.ts";

/** Compacts the source during two outages, so that the mirror cannot watch what it has missed. */
export async function compaction(scene: Scene, version?: string): Promise<void> {
  const source = await EtcdStore.start(scene, { size: 1, version });
  const target = await RaftStore.start(scene, { name: "new", size: 1 });
  const { client } = source;
  const compact = async (): Promise<string> =>
    await source.etcdctl("compact", "--physical", `${await revisionOf(client)}`);
  await fill(client, "key/", 3000);
  const lease = await putLeased(client, "revoked", 3600);
  const link = await startLink(scene, () => client.address);
  const mirror = new RunningMirror(scene, { from: [link.address], target });
  await mirror.catchUp();

  link.cut();
  await mirror.until({ reason: "SourceUnreachable" });
  await client.delete("key/1", "key/2");
  await client.put("key/1", "created again");
  await client.put("key/2", "overwritten");
  await putLeased(client, "key/3", 3600);
  await revoke(client, lease);
  await fill(client, "new/", 1500);
  await compact();
  link.heal();
  await mirror.catchUp();
  const { outcome, message } = await mirror.ask("--dry-run");
  assert.equal(outcome, "checked", message);

  // A watch may start at the compacted revision, where older releases of etcd drop a deletion.
  await mirror.kill();
  await client.delete("key/4", "key/5");
  await compact();
  mirror.start();
  await promoteUnderWrites(scene, { source, target, mirror });
  assert.deepEqual(await target.client.leases(), await client.leases());
}
