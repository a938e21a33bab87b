import assert from "node:assert/strict";
import type { ApiServerStore } from "../../../support/kube-apiserver.ts";
import { poll } from "../../../support/poll.ts";
import { restorablePeriods, withRestoredNode } from "../../../support/restored-node.ts";
import { clusterLogin, textOf, UserClient } from "../../../support/user-client.ts";
import { createCertificates } from "../certificates.ts";
import { apiServerProgram, ControlPlane } from "../control-plane.ts";
import { EtcdStore } from "../etcd-store.ts";
import { RaftStore } from "../raft-store.ts";
import { recordsOf, revisionOf, watchFrom } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import { report, type Scene } from "../scene.ts";
import { missingAt, pauseText, writeTo } from "../writers.ts";

const REVISION = 50_000_000;
const tenant = "moved";

interface SharedCluster {
  readonly store: RaftStore;
  /** How the moved tenant's API server connects. */
  readonly access: ApiServerStore;
  /** Checks that the moves have done no harm to the neighbour and to the archive. */
  check(): Promise<void>;
}

/** Moves a control plane with a high revision into a tenant, and then on to another cluster. */
export async function tenants(scene: Scene): Promise<void> {
  const program = apiServerProgram();
  const certificates = await createCertificates(scene);
  const etcd = await EtcdStore.start(scene, { size: 1, certificates });
  await etcd.raiseRevision(scene, REVISION);
  const { files, folder } = certificates.root;
  let plane = await ControlPlane.start(scene, program, { address: etcd.client.address, files });

  const move = async (
    name: string,
    to: SharedCluster,
    from: readonly string[],
    args: readonly string[],
  ): Promise<void> => {
    const before = plane.createMaps(`before-${name}`);
    const mirror = new RunningMirror(scene, { name, from, target: to.store, tenant, args });
    await mirror.catchUp();
    await before.untilMore(50);
    const old = await plane.list();
    assert.ok(old.version > REVISION);
    const { fencedMs, position } = await mirror.promote();
    await before.stop();
    await plane.stop();
    plane = await ControlPlane.start(scene, program, to.access);
    const after = plane.createMaps(`after-${name}`);
    await after.untilMore();
    await after.stop();

    const { objects } = await plane.list();
    const versionOf = (key: string): number => objects.get(key) ?? 0;
    assert.deepEqual(
      [...old.objects].filter(([key, version]) => versionOf(key) < version),
      [],
    );
    assert.deepEqual(
      before.acknowledged.filter(({ key }) => !objects.has(key)),
      [],
    );
    assert.deepEqual(
      after.acknowledged.filter(({ key }) => versionOf(key) <= position),
      [],
    );
    const { key } = before.acknowledged[0]!;
    await plane.update(key, versionOf(key));
    const events = await plane.watch(old.version);
    const first = await poll("an old watch is answered", () => events[0] ?? null);
    assert.equal(first.object?.code, 410);
    await mirror.until({ reason: "Promoted" });
    const pause = pauseText([...before.acknowledged, ...after.acknowledged]);
    report(
      `${name}, with a restart of the API server: ${pause}; fenced for ${Math.round(fencedMs)} ms`,
    );
  };

  const east = await startShared(scene, "east");
  await move("into-east", east, etcd.urls, [`--from-secret=${folder}`]);
  const west = await startShared(scene, "west");
  const { addresses, secret } = east.store;
  await move("into-west", west, addresses, [`--from-secret=${secret}`, `--from-tenant=${tenant}`]);
  await plane.stop();
  await east.check();
  await west.check();
}

async function startShared(scene: Scene, name: string): Promise<SharedCluster> {
  const certificates = await createCertificates(scene);
  // The jump of the revision is far beyond this limit, but the number of real changes is not.
  const args = ["--compaction-max-revisions=200000"];
  const store = await RaftStore.start(scene, { name, size: 1, certificates, args });
  await store.addTenants(tenant, "neighbour");
  const { address } = store.client;
  const { login } = await certificates.issueTo("neighbour");
  const neighbour = new UserClient(address, login);
  scene.defer(() => neighbour.close());
  const oldest = Number((await neighbour.put("history", "old")).header?.revision);
  await neighbour.put("history", "new");
  const { folder } = scene;
  const archive = `${await scene.newFolder("archive")}/`;
  scene.adopt(`archive ${name}`, store.raftctl(["archive", archive]));
  const archivedUpTo = (revision: number) =>
    poll(
      `the archive has revision ${revision}`,
      async () => {
        const periods = await restorablePeriods(archive, { folder });
        return (periods.at(-1)?.untilRevision ?? 0) >= revision && periods;
      },
      { everyMs: 1000 },
    );
  await archivedUpTo(oldest);
  const writer = writeTo(scene, { addresses: [address], login }, "neighbour");

  const check = async (): Promise<void> => {
    await writer.untilMore();
    await writer.stop();
    assert.equal(writer.failures, 0);
    assert.deepEqual(await missingAt(neighbour, writer.acknowledged), []);
    assert.equal(textOf((await watchFrom(neighbour, oldest)).events[0]?.kv?.value), "old");
    const revision = await revisionOf(store.client);
    const periods = await archivedUpTo(revision);
    assert.deepEqual(
      periods.map(({ fromRevision }) => fromRevision),
      [oldest + 1],
    );
    await withRestoredNode({ source: archive, revision, folder }, async (node) => {
      const restored = new UserClient(node.addresses.client, { headers: clusterLogin(node) });
      scene.defer(() => restored.close());
      assert.deepEqual(await recordsOf(restored), await recordsOf(store.client, revision));
    });
    report(`the neighbour in ${name}: ${pauseText(writer.acknowledged)}`);
  };
  return { store, access: { address, files: (await certificates.issueTo(tenant)).files }, check };
}
