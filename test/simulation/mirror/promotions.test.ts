/** Plays the cases in which a promotion must not do more than its owner wants. */
import { describe, expect, it } from "vitest";
import { CONFIRMATION_MAX_MS } from "../../../src/mirror/confirmation.ts";
import { noteOf } from "../../../src/mirror/plans.ts";
import { SimKeyspace } from "../../suites/simulator/mirror/keyspace.ts";
import { put, remove } from "../../support/kv-driver.ts";
import { failedWith, play, Scene } from "./scene.ts";

describe("a request for a promotion", () => {
  it.each(["planned", "clientsStopped"] as const)("expires if its command is dead (%s)", (mode) =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, source, target } = scene;
      await scene.catchUp();
      await scene.administrator.request(mode, false, "dead");
      await world.time.sleep(CONFIRMATION_MAX_MS + 10_000);

      expect(target.plan).toMatchObject({ hasFenced: false, stage: failedWith("has expired") });
      expect([source.isWritable, target.isWritable]).toEqual([true, false]);
      await scene.promote();
    }),
  );

  it.each(["released", "current"] as const)("from a %s command opens the target", (kind) =>
    play(["etcd", "cluster"], async (scene) => {
      await scene.catchUp();
      await scene.administrator.request("planned", false, kind);
      await scene.world.time.sleep(5000);

      expect([scene.source.isWritable, scene.target.isWritable]).toEqual([false, true]);
    }),
  );

  it("expires if the mirror was paused for long after the confirmation", () =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, target, pods } = scene;
      await scene.catchUp();
      scene.before(
        () => "confirmedRun" in (target.plan?.stage ?? {}),
        () => pods.running[0]!.process.pause(60_000),
      );
      await scene.administrator.request("planned", false, "current");
      await world.time.sleep(70_000);

      expect(target.plan).toMatchObject({ hasFenced: false, stage: failedWith("has expired") });
    }));

  it.each([
    ["planned", true],
    ["clientsStopped", true],
    ["clientsStopped", false],
  ] as const)("is refused if another mirror has fenced the etcd (%s, dry run: %s)", (mode, isDry) =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, source } = scene;
      const second = new Scene(world, source, await SimKeyspace.create(world, "cluster", 3));
      await second.catchUp();
      await scene.promote();
      await world.time.sleep(5000);
      expect(second.pods.statuses()).toMatchObject([{ reason: "SourceClosed" }]);

      await second.administrator.request(mode, isDry);
      await world.time.sleep(10_000);
      expect(second.target.plan?.stage).toMatchObject(failedWith("another mirror has fenced"));
    }),
  );
});

describe("a mirror before a failover", () => {
  it("shows that the source responds while one of its reads hangs", () =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, source, target } = scene;
      await scene.catchUp();
      scene.before(
        ({ side }) => side === "Source",
        () => world.time.sleep(60_000),
      );
      await world.time.sleep(10_000);
      await source.cluster.write(put("later"));
      await world.time.sleep(3000);

      expect(noteOf(target.facts())).toMatchObject({ position: 2, lastRead: { revision: 3 } });
    }));

  it("writes nothing while it is paused, and continues if the command has died", () =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, target } = scene;
      await scene.catchUp();
      await scene.administrator.pause();
      const { step } = target.facts().progress;
      await world.time.sleep(5000);

      expect(target.facts().progress.step).toBe(step);
      await scene.catchUp();
    }));
});

describe("a source that was set back before a failover", () => {
  it.each([
    ["a lower revision", [put("new")], true],
    ["the same revision", [put("new"), put("new"), put("new")], true],
    ["a deletion", [remove("a")], true],
    ["no write", [], false],
  ])("is checked for writes after %s", (_, writes, isSourceWritten) =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, source, target } = scene;
      for (const key of ["b", "c", "d"]) {
        await source.cluster.write(put(key));
      }
      await scene.catchUp();
      scene.pods.delete();
      await world.time.sleep(1000);
      await scene.administrator.giveUpSource();
      const restored = await SimKeyspace.create(world, "etcd", source.cluster.id);
      for (const write of [put("a", "1"), ...writes]) {
        await restored.cluster.write(write);
      }
      const again = new Scene(world, restored, target);
      await world.time.sleep(5000);

      expect(again.pods.statuses()).toMatchObject([{ phase: "Promoted", isSourceWritten }]);
      expect(restored.isWritable).toBe(false);
    }),
  );
});

describe("a value that is too large for the target", () => {
  it.each(["following", "copying"])("stops a mirror that is %s only until it is deleted", (phase) =>
    play(["etcd", "cluster"], async (scene) => {
      const { world, source, target, pods } = scene;
      await (phase === "following" ? scene.catchUp() : null);
      await source.cluster.write(put("large", "x".repeat(10_000)));
      await world.time.sleep(5000);
      expect(pods.statuses()).toMatchObject([{ reason: "TargetTooSmall" }]);

      await source.cluster.write(remove("large"));
      await world.time.sleep(5000);
      expect(pods.statuses()).toMatchObject([{ reason: "Following", position: 4 }]);
      expect(target.cluster.kv.shown({})).toEqual(source.cluster.kv.shown({}));
    }),
  );
});
