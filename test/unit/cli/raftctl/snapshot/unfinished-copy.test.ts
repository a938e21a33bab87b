import { mkdtemp, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { snapshotFile } from "../../../../../src/api/maintenance/snapshot-file.ts";
import { joinPieces } from "../../../../../src/backup/backup-destination.ts";
import { FORMAT_VERSION_KEYSPACES } from "../../../../../src/model/format-versions.ts";
import { WHOLE_KEYSPACE } from "../../../../../src/model/keyspaces.ts";
import { copied, declareTenant, NextEntries } from "../../../../support/keyspace-commands.ts";
import { KvDriver } from "../../../../support/kv-driver.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";
import { runRaftctl } from "../in-fake-kubernetes.ts";

const { signal } = new AbortController();
const SUCCESS = [0, expect.any(String)];
const REFUSAL = [78, expect.stringMatching(/a mirror was copying into .*\n.* --accept-data-loss$/)];

/** Saves a cluster into whose keyspace a mirror has copied one key at revision 2 and one at 3. */
async function saved(keyspace: string, isComplete: boolean) {
  const kv = new KvDriver();
  await kv.done(declareTenant("t/", 64));
  const next = new NextEntries(kv, keyspace);
  await kv.done(next.close());
  await kv.done(next.copy({ changes: [copied(2, "a", "1")], through: 2 }));
  const note = JSON.stringify({ isComplete });
  await kv.done(next.copy({ changes: [copied(3, "b", "1")], through: 3, note }));
  const { chunks, revision } = kv.machine.openSnapshot({ chunkBytesMax: 1 << 16, signal });
  const header = { program: "1", formatVersion: FORMAT_VERSION_KEYSPACES, clusterId: "c" };
  const folder = await createTestFolder("unfinished-");
  const file = join(folder, "saved");
  await writeFile(file, await joinPieces(snapshotFile({ ...header, revision }, chunks)));
  const volume = await mkdtemp(join(folder, "volume-"));
  return {
    volume,
    restore: (...args: readonly string[]) =>
      runRaftctl("snapshot", "restore", file, `--data-dir=${volume}`, ...args),
    exportTo: (name: string, ...args: readonly string[]) =>
      runRaftctl("snapshot", "export", file, join(folder, name), ...args),
  };
}

it("makes no cluster from a standby's unfinished copy, unless the loss is accepted", async () => {
  const { volume, restore, exportTo } = await saved(WHOLE_KEYSPACE, false);

  expect([await restore(), await exportTo("etcd")]).toEqual([REFUSAL, REFUSAL]);

  expect(await readdir(volume)).toEqual([]);
  expect(await restore("--accept-data-loss")).toEqual(SUCCESS);
  expect(await (await saved(WHOLE_KEYSPACE, true)).restore()).toEqual(SUCCESS);
});

it("restores a cluster whose tenant stays closed, but does not export that tenant", async () => {
  const { restore, exportTo } = await saved("t/", false);

  expect([await restore(), await exportTo("etcd")]).toEqual([SUCCESS, REFUSAL]);
  expect(await exportTo("etcd", "--accept-data-loss")).toEqual(SUCCESS);
});

it("trusts the note about a tenant only for the revision at which it was saved", async () => {
  const { exportTo } = await saved("t/", true);

  expect(await exportTo("last", "--to-revision=3")).toEqual(SUCCESS);
  expect(await exportTo("earlier", "--to-revision=2")).toEqual(REFUSAL);
});
