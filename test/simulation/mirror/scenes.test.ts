/** Plays the orders of events that random seeds rarely or never produce. */
import { describe, expect, it } from "vitest";
import { FENCED_MAX_MS } from "../../../src/mirror/promotion.ts";
import { Checks } from "../../suites/simulator/mirror/checks.ts";
import { Pods } from "../../suites/simulator/mirror/pods.ts";
import { SimKeyspace } from "../../suites/simulator/mirror/keyspace.ts";
import { put, remove } from "../../support/kv-driver.ts";
import {
  copied,
  declareTenant,
  largeDeletion,
  NextEntries,
  txnOf,
} from "../../support/keyspace-commands.ts";
import { failedWith, play, Scene } from "./scene.ts";

describe("the first copy", () => {
  it.each([
    ["goes on", false],
    ["dies", true],
  ])("gives back a target that was written just before it closed, if the pod %s", (_, dies) =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, target, pods } = scene;
      const { process } = pods.running[0]!;
      scene.before(
        ({ kind }) => kind === "change",
        () => target.cluster.write(put("own")),
      );
      await world.waitFor(() => !target.isWritable, 1000, 1);
      process.isDead = dies;
      await world.time.sleep(10_000);

      expect(target.cluster.kv.shown({})).toEqual(["own=@2/2/1"]);
      expect(target.isWritable).toBe(true);
      expect(pods.statuses()).toMatchObject([{ reason: "TargetNotEmpty" }]);
    }),
  );

  it("continues in a standby that has taken over the cluster of its tenant", () =>
    play(["etcd", "tenant"], async (scene) => {
      const { world, source, target } = scene;
      await scene.catchUp();
      // A standby gets the keys and the gate of a tenant, but not its note.
      await target.cluster.write(target.next.copy({ note: "" }));
      await world.time.sleep(5000);

      expect([source.isWritable, target.isWritable]).toEqual([true, false]);
      await scene.promote();
    }));
});

describe("a source whose history is lost", () => {
  it("is copied again after a tenant has moved in with old versions and a high revision", () =>
    play(["cluster", "cluster"], async (scene) => {
      const { world, source, target } = scene;
      const { cluster } = source;
      const next = new NextEntries(cluster.kv, "t/");
      await cluster.write(declareTenant("t/", 1));
      await scene.catchUp();
      cluster.downUntilMs = world.time.now() + 10_000;
      await cluster.write(next.close());
      await cluster.write(next.copy({ changes: [copied(1e12, "k", "v", { createRevision: 2 })] }));
      await cluster.write(next.open({ hidesHistory: true }));
      await cluster.write({ type: "compact", revision: cluster.revision });
      await scene.promote();

      expect(target.records()).toHaveLength(2);
    }));
});

describe("a source whose history is shorter than it takes to read all keys", () => {
  it.each([
    ["etcd", "cluster"],
    ["cluster", "cluster"],
    ["tenant", "tenant"],
  ] as const)("is copied once and promoted, from the %s to a %s", (from, to) =>
    play([from, to], async (scene) => {
      const { world, source, target, pods } = scene;
      const { cluster, name } = source;
      const key = (): string => `${name}key/${world.random.below(300)}`;
      cluster.downUntilMs = Number.POSITIVE_INFINITY;
      for (let writes = 0; writes < 300; writes += 1) {
        await cluster.write(put(key(), "x".repeat(1000)));
      }
      cluster.downUntilMs = 0;
      world.repeat(300, () => cluster.write(world.random.chance(70) ? put(key()) : remove(key())));
      world.repeat(1000, () => cluster.write({ type: "compact", revision: cluster.revision - 50 }));
      source.pageKeysMax = 5;
      pods.running[0]!.process.beforeCall = ({ side }) =>
        world.time.sleep(source.isWritable ? (side === "Source" ? 400 : 0) : 0);
      using _checks = new Checks(world, scene);

      expect(await scene.tryPromotion()).toMatchObject({ kind: "promoted" });
      expect(world.trace.filter((line) => line.includes("source again"))).toEqual([]);
      expect(target.records()).toHaveLength(source.records().length);
    }),
  );
});

describe("a promotion", () => {
  it("follows a deletion that takes the source several sweeps", () =>
    play(["cluster", "cluster"], async (scene) => {
      const { cluster } = scene.source;
      for (let group = 0; group < 21; group += 1) {
        const puts = Array.from({ length: 100 }, (_, at) => put(`many/${group}/${at}`));
        await cluster.write(txnOf(...puts));
      }
      await scene.catchUp();
      await cluster.write(largeDeletion(cluster.kv, "many/"));
      scene.world.repeat(500, () => cluster.write({ type: "sweep" }));
      await scene.promote();

      expect(scene.target.cluster.revision).toBe(cluster.revision);
    }));

  it("is refused if a record differs, and the mirror keeps the record that it has", () =>
    play(["etcd", "cluster"], async (scene) => {
      const { cluster, next } = scene.target;
      await scene.catchUp();
      await cluster.write(next.copy({ changes: [copied(2, "a", "2")], note: next.progress.note }));

      expect(await scene.tryPromotion()).toMatchObject(failedWith('its key "a" differs'));
      await scene.world.time.sleep(10_000);
      expect(scene.target.plan?.hasFenced).toBe(false);
      expect(scene.pods.statuses()).toMatchObject([{ reason: "SourceChanged" }]);
      expect(cluster.kv.shown({})).toEqual([expect.stringMatching(/^a=2@/)]);
    }));

  it.each(["etcd", "tenant"] as const)("fails if somebody lifts the fence of the %s", (kind) =>
    play([kind, "cluster"], async (scene) => {
      scene.before(
        () => !scene.source.isWritable,
        () => scene.source.reopen(),
      );

      expect(await scene.tryPromotion()).toMatchObject(failedWith("somebody has lifted the fence"));
    }),
  );

  it("without a fence is refused if a client writes after the source was found quiet", () =>
    play(["prefix", "cluster"], async (scene) => {
      const { world, source, target, administrator } = scene;
      await source.cluster.write(put("app/early"));
      await scene.catchUp();
      await administrator.request("clientsStopped", false, "released");
      const quietAtMs = world.time.now() + 3000;
      scene.before(
        ({ side, kind }) => side === "Target" && kind === "read" && world.time.now() > quietAtMs,
        () => source.cluster.write(put("app/late")),
      );
      await world.eventually("the request ended", () => !administrator.hasOpenRequest);

      expect(target.plan?.stage).toMatchObject(failedWith("clients are still writing"));
    }));

  it("lifts the fence in time if the target stops responding", () =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, source } = scene;
      scene.before(
        ({ side }) => side === "Target" && !source.isWritable,
        () => world.time.sleep(60_000),
      );
      await scene.request();
      await world.eventually("the source was fenced", () => !source.isWritable);
      await world.time.sleep(FENCED_MAX_MS + 100);

      expect([source.isWritable, scene.target.isWritable]).toEqual([true, false]);
    }));

  it("is completed by a pod that must stop while it holds the fence", () =>
    play(["etcd", "cluster"], async (scene) => {
      scene.before(
        () => !scene.source.isWritable,
        () => scene.pods.delete(),
      );
      await scene.promote();
    }));

  it("leaves no fence if it is cancelled at the last moment while its pod must stop", () =>
    play(["etcd", "cluster"], async (scene) => {
      scene.before(
        ({ side, kind }) => side === "Target" && kind === "open",
        async () => {
          scene.pods.delete();
          await scene.administrator.cancel();
        },
      );

      expect(await scene.tryPromotion()).toMatchObject(failedWith("cancelled"));
      await scene.world.eventually("the fence was lifted", () => scene.source.isWritable);
    }));

  it("corrects the time to live that it had guessed for a lease", () =>
    play(["etcd", "cluster"], async (scene) => {
      const { source, target } = scene;
      const grant = { type: "leaseGrant", id: 7, ttl: 3600 } as const;
      const leased = put("leased", "", { lease: 7 });
      const hasLease = (): boolean => target.leases().length > 0;
      // The lease comes and goes after the records were compared, and then comes again.
      await scene.catchUp();
      scene.before(
        () => scene.pods.statuses()[0]!.message.startsWith("compared"),
        async () => {
          await source.cluster.write(grant);
          await source.cluster.write(leased);
          await source.cluster.write({ type: "leaseRevoke", id: 7 });
          scene.before(hasLease, async () => {
            await source.cluster.write(grant);
            await source.cluster.write(leased);
          });
        },
      );
      await scene.promote();

      expect(target.leases()).toEqual([{ id: 7, ttl: 3600, owner: 0 }]);
    }));
});

describe("a promoted mirror", () => {
  it("is reversed without copying the keys again", () =>
    play(["cluster", "cluster"], async (scene) => {
      const { world, source, target } = scene;
      await scene.promote();
      await target.cluster.write(put("b"));
      await new Scene(world, target, source).promote();

      expect(source.cluster.kv.shown({ revision: 2 })).toEqual(["a=1@2/2/1"]);
      expect(source.cluster.revision).toBe(3);
    }));

  it("has no paused pod that fences the source after the clients have returned", () =>
    play(["cluster", "cluster"], async (scene) => {
      const { world, source, target, pods } = scene;
      const { process } = pods.running[0]!;
      scene.before(
        () => target.plan?.stage.kind === "fencing",
        () => {
          pods.replicas = 2;
          process.pause(60_000);
        },
      );
      expect(await scene.tryPromotion()).toMatchObject(failedWith("interrupted"));
      await scene.promote();
      await new Scene(world, target, source).promote();
      const { attempt } = source.gate;
      await world.time.sleep(60_000);

      expect(source.gate).toMatchObject({ state: "open", attempt });
    }));

  it("leaves its source alone once that serves a copy of other data", () =>
    play(["tenant", "tenant"], async (scene) => {
      const { world, source, pods } = scene;
      await scene.promote();
      await source.discard();
      await new Scene(world, await SimKeyspace.create(world, "etcd", 3), source).promote();
      await world.time.sleep(5000);

      expect(source.isWritable).toBe(true);
      expect(pods.statuses()).toMatchObject([{ phase: "Promoted", isHealthy: true }]);
    }));

  it("leaves a new tenant alone that has the name of its deleted source", () =>
    play(["tenant", "tenant"], async (scene) => {
      const { cluster, name } = scene.source;
      await scene.promote();
      await cluster.write({
        type: "auth",
        change: { type: "deleteUser", name: name.slice(0, -1) },
      });
      await cluster.write({ ...largeDeletion(cluster.kv, name), endsTenant: true });
      await cluster.write(declareTenant(name, 5));
      await scene.world.time.sleep(5000);

      expect(scene.source.isWritable).toBe(true);
    }));

  it("stays promoted and healthy while a restore has closed its target", () =>
    play(["etcd", "tenant"], async (scene) => {
      const { world, target, pods } = scene;
      await scene.promote();
      await world.time.sleep(1000);
      await target.cluster.write(target.next.close({ plan: "tenant restore" }));
      await world.time.sleep(5000);

      expect(pods.statuses()).toMatchObject([{ phase: "Promoted", isHealthy: true }]);
    }));
});

describe("a source that must not be followed", () => {
  it.each([
    ["sees its revision fall", 10_000],
    ["returns only after it has overtaken the copy", 0],
  ])("is given up for good if it was set back, and the mirror %s", (_, lowMs) =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, source, target } = scene;
      await source.cluster.write(put("lost"));
      await scene.catchUp();
      scene.pods.delete();
      const restored = await SimKeyspace.create(world, "etcd", source.cluster.id);
      const again = new Scene(world, restored, target);
      await world.time.sleep(lowMs);
      for (const key of ["a", "new1", "new2"]) {
        await restored.cluster.write(put(key));
      }
      if (lowMs > 0) {
        await restored.cluster.write({ type: "compact", revision: 4 });
      }
      await world.time.sleep(10_000);

      expect(again.pods.statuses()).toMatchObject([{ reason: "SourceChanged" }]);
      expect(target.cluster.kv.shown({})).toEqual(source.cluster.kv.shown({}));
    }),
  );

  it("is given up if it is a tenant that has been restored", () =>
    play(["tenant", "tenant"], async (scene) => {
      const { world, source, target, pods } = scene;
      const { cluster, next } = source;
      await scene.catchUp();
      await cluster.write(next.close({ plan: "tenant restore" }));
      await cluster.write(next.copy({ changes: [copied(0, "a", null)] }));
      await cluster.write(next.open({ hidesHistory: true }));
      await world.time.sleep(10_000);

      expect(pods.statuses()).toMatchObject([{ reason: "SourceChanged" }]);
      expect(target.records()).toHaveLength(1);
    }));

  it("is reported if another process with the same name copies another source", () =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, name, target } = scene;
      await scene.catchUp();
      const source = await SimKeyspace.create(world, "etcd", 3);
      const other = new Pods(world, { name, source, target }, 2);
      await world.time.sleep(10_000);

      expect(other.statuses()[1]).toMatchObject({ reason: "TargetBusy" });
    }));

  it("is reported, and cannot be promoted, once the tenant's whole cluster is fenced", () =>
    play(["tenant", "tenant"], async (scene) => {
      const { world, source, target, administrator } = scene;
      await scene.catchUp();
      await source.cluster.write({ ...source.next.close(), space: "", state: "fenced" });
      await administrator.request("clientsStopped");
      await world.time.sleep(10_000);

      expect(target.plan?.stage).toMatchObject(failedWith("another mirror"));
      expect(scene.pods.statuses()).toMatchObject([{ reason: "SourceClosed" }]);
    }));
});

describe("a target with a full volume", () => {
  it("ends a promotion with its reason", () =>
    play(["etcd", "cluster"], async (scene) => {
      await scene.catchUp();
      await scene.source.cluster.write({ type: "leaseGrant", id: 5, ttl: 60 });
      scene.target.isFull = true;
      await scene.administrator.request("planned");
      await scene.world.time.sleep(10_000);

      expect(scene.target.plan?.stage).toMatchObject(failedWith("space exceeded"));
      expect(scene.source.isWritable).toBe(true);
    }));
});
