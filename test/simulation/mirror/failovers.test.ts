/** Plays failovers that meet an incomplete copy, or a source that is not what it was. */
import { describe, expect, it } from "vitest";
import { noteOf } from "../../../src/mirror/plans.ts";
import { closureOf, RESTORE_PLAN } from "../../../src/model/closure.ts";
import type { CopiedChange } from "../../../src/model/keyspaces.ts";
import { Checks, recordText } from "../../suites/simulator/mirror/checks.ts";
import { SimKeyspace } from "../../suites/simulator/mirror/keyspace.ts";
import { Pods } from "../../suites/simulator/mirror/pods.ts";
import { put, remove } from "../../support/kv-driver.ts";
import {
  copied,
  declareTenant,
  largeDeletion,
  NextEntries,
  txnOf,
} from "../../support/keyspace-commands.ts";
import { play, type Scene } from "./scene.ts";

const PAIRS = [
  ["etcd", "cluster"],
  ["cluster", "cluster"],
  ["tenant", "tenant"],
] as const;
/** No two of these values fit into one entry. */
const LARGE = "x".repeat(2500);

const textsOf = (keyspace: SimKeyspace): readonly string[] => keyspace.records().map(recordText);

/** Returns the records of a complete copy that has a leased key. */
async function fill(scene: Scene): Promise<readonly string[]> {
  const { source } = scene;
  const [id, owner] = [source.leaseId(7), source.tenant?.secret];
  await source.cluster.write({ type: "leaseGrant", id, ttl: 600, ...(owner && { owner }) });
  await source.cluster.write(put(`${source.name}leased`, "held", { lease: id }));
  for (const key of ["b", "c", "d"]) {
    await source.cluster.write(put(`${source.name}${key}`, `old ${LARGE}`));
  }
  await scene.catchUp();
  return textsOf(source);
}

/** Makes the changes while the mirror is away, and compacts them. */
async function gap({ world, source }: Scene, change?: () => Promise<unknown>): Promise<void> {
  const { cluster, name } = source;
  cluster.downUntilMs = Number.POSITIVE_INFINITY;
  await world.time.sleep(4000);
  await change?.();
  await cluster.write({ type: "leaseRevoke", id: source.leaseId(7) });
  await cluster.write(remove(`${name}a`));
  for (const key of ["b", "c", "new", "d"]) {
    await cluster.write(put(`${name}${key}`, `new ${LARGE}`));
  }
  await cluster.write({ type: "compact", revision: cluster.revision });
  while (!cluster.kv.machine.compaction().isSwept) {
    await cluster.write({ type: "sweep" });
  }
  cluster.downUntilMs = 0;
}

/** Loses the source and the mirror's pod as soon as the target has this key. */
async function loseAt(scene: Scene, key: string): Promise<void> {
  const { world, source, target, pods } = scene;
  const hasKey = (): boolean => textsOf(target).some((text) => text.startsWith(`${key}=`));
  scene.before(hasKey, () => {
    source.cluster.downUntilMs = Number.POSITIVE_INFINITY;
    pods.delete();
  });
  await world.eventually("the source was lost", () => pods.replicas === 0);
  await world.time.sleep(1000);
  expect(noteOf(target.facts())).toMatchObject({ isComplete: false });
}

/** Starts a failover, and kills it as soon as the condition holds. */
async function killFailover({ world, administrator }: Scene, when: () => boolean): Promise<void> {
  const { process } = administrator;
  let isKilled = false;
  process.beforeCall = () => (isKilled ||= when()) && new Promise(() => undefined);
  world.spawn(administrator.giveUpSource());
  await world.eventually("the failover was killed", () => isKilled);
  process.beforeCall = () => undefined;
}

const recordOfB = (keyspace: SimKeyspace): CopiedChange =>
  keyspace.records().find(({ key }) => Buffer.from(key).toString() === "b")!;

const hasOldB = ({ target }: Scene): boolean =>
  Buffer.from(recordOfB(target).record!.value).toString().startsWith("old");

function canRenew({ target }: Scene): boolean {
  const leases = target.cluster.kv.machine.leases();
  return !leases.precedesLoss(leases.get(target.leaseId(7))!);
}

describe.each(PAIRS)("a failover from the %s to a %s", (from, to) => {
  it("goes back to the copy from before the differences", () =>
    play([from, to], async (scene) => {
      const { source, target } = scene;
      using _checks = new Checks(scene.world, scene);
      const before = await fill(scene);
      await gap(scene);
      await loseAt(scene, "new");
      await scene.administrator.giveUpSource();

      expect([target.isWritable, textsOf(target)]).toEqual([true, before]);
      expect(target.leases()).toMatchObject([{ id: 7, ttl: 600 }]);
      // A client may remember another value of this key at any revision of the source.
      expect(recordOfB(target).revision).toBeGreaterThan(source.cluster.revision + 1e6);
    }));

  it("goes back to the copy from before a revision that has arrived in part", () =>
    play([from, to], async (scene) => {
      const { source, target } = scene;
      const before = await fill(scene);
      const puts = ["b", "b2", "c", "d"].map((key) => put(`${source.name}${key}`, LARGE));
      await source.cluster.write(txnOf(...puts));
      await loseAt(scene, "b2");
      await scene.administrator.giveUpSource();

      expect([target.isWritable, textsOf(target)]).toEqual([true, before]);
    }));

  it("can be killed on its way back, and repeated", () =>
    play([from, to], async (scene) => {
      const before = await fill(scene);
      await gap(scene);
      await loseAt(scene, "new");
      await killFailover(scene, () => hasOldB(scene));
      expect(textsOf(scene.target)).not.toEqual(before);
      await scene.administrator.giveUpSource();

      expect([scene.target.isWritable, textsOf(scene.target)]).toEqual([true, before]);
      expect(canRenew(scene)).toBe(false);
    }));

  it("leaves a copy that the mirror can complete, if it is killed within a revision", () =>
    play([from, to], async (scene) => {
      const { source, pods } = scene;
      await fill(scene);
      const puts = ["b", "b2", "c", "d"].map((key) => put(`${source.name}${key}`, LARGE));
      await source.cluster.write(txnOf(...puts));
      await loseAt(scene, "b2");
      await killFailover(scene, () => hasOldB(scene));
      [source.cluster.downUntilMs, pods.replicas] = [0, 1];
      await scene.promote();

      expect(textsOf(scene.target)).toEqual(textsOf(source));
    }));

  it("ends no lease if it is killed before it opens, and a planned promotion follows", () =>
    play([from, to], async (scene) => {
      await fill(scene);
      scene.pods.delete();
      await scene.world.time.sleep(1000);
      await killFailover(scene, () => !canRenew(scene));
      scene.pods.replicas = 1;
      await scene.promote();

      expect(canRenew(scene)).toBe(true);
    }));
});

describe("a failover that goes back", () => {
  it("keeps a running mirror paused for as long as it takes", () =>
    play(["cluster", "cluster"], async (scene) => {
      const { world, source, target, pods, administrator } = scene;
      const before = await fill(scene);
      await gap(scene);
      await loseAt(scene, "new");
      await administrator.pause();
      [source.cluster.downUntilMs, pods.replicas] = [0, 1];
      await world.time.sleep(8000);
      let reads = 0;
      // The first read only finds the mirror.
      administrator.process.beforeCall = ({ kind }) =>
        kind === "read" && (reads += 1) > 1 && world.time.sleep(30_000);
      await administrator.giveUpSource();

      expect(target.plan?.stage).toMatchObject({ kind: "promoted" });
      expect(textsOf(target)).toEqual(before);
    }));

  it("keeps the newer users, and opens no tenant with keys that are not its own", () =>
    play(["cluster", "cluster"], async (scene) => {
      const { cluster } = scene.source;
      const restored = new NextEntries(cluster.kv, "restored/");
      for (const [at, prefix] of ["same/", "reused/", "restored/"].entries()) {
        await cluster.write(declareTenant(prefix, at + 1));
        await cluster.write(put(`${prefix}key`));
      }
      await cluster.write(restored.close({ plan: RESTORE_PLAN }));
      await fill(scene);
      await gap(scene, async () => {
        await cluster.write(restored.copy({ changes: [copied(0, "rest", "")] }));
        await cluster.write(restored.open({ hidesHistory: true }));
        await cluster.write({ type: "auth", change: { type: "deleteUser", name: "reused" } });
        await cluster.write({ ...largeDeletion(cluster.kv, "reused/"), endsTenant: true });
        await cluster.write(declareTenant("reused/", 8));
        await cluster.write(declareTenant("added/", 9));
      });
      await loseAt(scene, "new");
      await scene.administrator.giveUpSource();

      const { state } = scene.target.cluster.kv.machine.auth;
      const reasons = [...state.tenants.keys()].map((prefix) => [
        prefix,
        closureOf(state.gateOf(prefix)).reasons,
      ]);
      expect(Object.fromEntries(reasons)).toEqual({
        "same/": [],
        "added/": [],
        "reused/": ["foreign"],
        "restored/": ["incomplete"],
      });
    }));
});

describe("a failover", () => {
  it("opens a target whose volumes are full", () =>
    play(["etcd", "cluster"], async (scene) => {
      await fill(scene);
      scene.pods.delete();
      await scene.world.time.sleep(1000);
      scene.target.isFull = true;
      await scene.administrator.giveUpSource();

      expect([scene.target.isWritable, canRenew(scene)]).toEqual([true, false]);
    }));

  it.each([
    ["cluster", 3],
    ["etcd", 1],
  ] as const)("continues above the revisions of a restored %s", (kind, id) =>
    play([kind, "cluster"], async (scene) => {
      const { world, target, name } = scene;
      await fill(scene);
      scene.pods.delete();
      const restored = await SimKeyspace.create(world, kind, id);
      restored.earlierClusterIds = kind === "cluster" ? [1] : [];
      await restored.cluster.write(restored.next.open({ revision: 26e13, hidesHistory: true }));
      const pods = new Pods(world, { name, source: restored, target }, 1);
      await world.time.sleep(10_000);
      expect(pods.statuses()).toMatchObject([{ reason: "SourceChanged" }]);
      pods.delete();
      await world.time.sleep(1000);
      await scene.administrator.giveUpSource();

      expect(target.gate.historyFrom).toBeGreaterThan(26e13 + 1e6);
    }),
  );

  it.each([
    ["fences a source that was restored or recovered", 3, [7, 1], true],
    ["fences a source that was restored from before its own restore", 3, [9], true],
    ["does not fence the cluster of which its source is a copy", 9, [8], false],
    ["does not fence the successor of another cluster", 3, [7], false],
    ["does not fence its own target, even if that stems from the source", 2, [1], false],
  ])("leaves a mirror that %s", (_, id, earlierClusterIds, isFenced) =>
    play(["cluster", "cluster"], async (scene) => {
      const { world, source, target, name } = scene;
      source.earlierClusterIds = [8, 9];
      await scene.catchUp();
      scene.pods.delete();
      await world.time.sleep(5000);
      await scene.administrator.giveUpSource();
      const found = id === 2 ? target : await SimKeyspace.create(world, "cluster", id);
      found.earlierClusterIds = earlierClusterIds;
      await found.cluster.write(put("a", "restored"));
      const pods = new Pods(world, { name, source: found, target }, 1);
      await world.time.sleep(10_000);

      expect(pods.statuses()).toMatchObject([{ phase: "Promoted", isSourceWritten: isFenced }]);
      expect(found.isWritable).toBe(!isFenced);
    }),
  );
});
