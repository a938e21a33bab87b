import { describe, expect, it } from "vitest";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import { FakeWorld, makeSpec } from "./fake-world.ts";
import {
  everyViolation,
  expectReady,
  Killed,
  look,
  settle,
  startCluster,
} from "./scaling-world.ts";

const WAYS: readonly (readonly [string, Partial<RaftClusterSpec>, Partial<RaftClusterSpec>])[] = [
  ["spec.suspend", { suspend: true }, { suspend: false }],
  ["no replicas", { replicas: 0 }, { replicas: 3 }],
];

function expectSuspended(world: FakeWorld): void {
  expect([...world.pods.keys()]).toEqual([]);
  expect([...world.volumes.keys()]).toEqual([0, 1, 2]);
  const { phase, members, quorum } = world.current().status ?? {};
  expect({ phase, members: members?.length, voters: quorum?.voters }).toEqual({
    phase: "Suspended",
    members: 3,
    voters: 3,
  });
  for (const type of ["Ready", "Available", "Degraded", "Stalled", "Progressing"] as const) {
    expect(world.condition(type)).toBe("False/Suspended");
  }
}

describe.each(WAYS)("a cluster that is suspended by %s", (_way, suspend, resume) => {
  it("stops every pod, keeps its data and members, and continues as it was", async () => {
    const world = await startCluster(3);
    const { clusterID } = world.current().status ?? {};

    world.changeSpec(suspend);
    await settle(world);
    expectSuspended(world);
    world.changeSpec(resume);
    await settle(world);

    expectReady(world, [0, 1, 2]);
    expect(world.current().status?.clusterID).toBe(clusterID);
    expect(world.bootstraps).toHaveLength(1);
  });

  it("is suspended and continued by the next operator wherever one is killed", async () => {
    for (let killAt = 1; ; killAt += 1) {
      const world = await startCluster(3);
      let passed = 0;
      const crashPoint = (name: string): void => {
        passed += 1;
        if (passed === killAt) {
          throw new Killed(name);
        }
      };
      const killed = async (): Promise<void> =>
        settle(world, { crashPoint }).catch((error: unknown) => {
          expect(error).toBeInstanceOf(Killed);
        });
      world.changeSpec(suspend);
      await killed();
      await settle(world);
      expectSuspended(world);
      world.changeSpec(resume);
      await killed();
      await settle(world);
      expectReady(world, [0, 1, 2]);
      if (passed < killAt) {
        expect(killAt).toBeGreaterThan(6);
        return;
      }
    }
  });
});

it("is Suspending until the last pod is gone", async () => {
  const world = await startCluster(3);
  world.terminatesAtOnce = false;
  const finishTermination = world.finishTermination.bind(world);
  world.finishTermination = () => undefined;

  world.setField({ suspend: true });
  await look(world);
  expect(world.current().status).toMatchObject({ phase: "Suspending", replicas: 3 });

  finishTermination();
  await look(world);
  expectSuspended(world);
});

it("may be suspended from the beginning", async () => {
  const world = new FakeWorld(makeSpec({ replicas: 3, suspend: true }));
  await settle(world);
  expect(world.current().status?.phase).toBe("Suspended");
  expect(world.pods.size).toBe(0);

  world.changeSpec({ suspend: false });
  await settle(world);

  expectReady(world, [0, 1, 2]);
});

it("takes another size into account when it continues", async () => {
  const world = await startCluster(3);
  world.changeSpec({ replicas: 0 });
  await settle(world);

  world.changeSpec({ replicas: 5 });
  await settle(world);

  expectReady(world, [0, 1, 2, 3, 4]);
  expect(everyViolation(world)).toEqual([]);
});

describe.each(WAYS)(
  "a cluster with a continuous backup that is suspended by %s",
  (_way, suspend) => {
    const START_MS = 5_000_000;
    const after = (seconds: number) => ({ nowMs: () => START_MS + seconds * 1000 });

    function archiveSays(world: FakeWorld, reason: string): void {
      world.setStatus({ ...world.current().status, archive: { folder: "s3://b/demo/", reason } });
    }

    async function startSuspending(): Promise<FakeWorld> {
      const destination = { s3: { bucket: "b" } };
      const continuous = { days: 7 };
      const backup = { schedule: "@daily", destination, continuous, keep: 7, suspend: false };
      const world = await startCluster(3, { backup });
      archiveSays(world, "Archiving");
      world.setField(suspend);
      await settle(world, after(0));
      return world;
    }

    it("keeps its members until the archive has caught up, and is Suspended after it", async () => {
      const world = await startSuspending();
      expect([world.pods.size, world.current().status?.phase]).toEqual([3, "Suspending"]);
      expect(world.message("Progressing")).toContain("for the archive");

      archiveSays(world, "Finishing");
      await settle(world, after(5));
      expect([world.pods.size, world.current().status?.phase]).toEqual([0, "Suspending"]);

      archiveSays(world, "Suspended");
      await settle(world, after(10));
      expectSuspended(world);
    });

    it("waits only for a limited time, also across operators", async () => {
      const world = await startSuspending();
      await settle(world, after(59));
      expect(world.pods.size).toBe(3);

      await settle(world, after(60));

      expectSuspended(world);
    });
  },
);
