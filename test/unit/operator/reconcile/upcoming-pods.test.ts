import { describe, expect, it } from "vitest";
import type { RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import { sized } from "../../../support/test-size.ts";
import { FakeWorld, KEY, makeSpec } from "./fake-world.ts";
import {
  expectReady,
  Killed,
  makeReconciler,
  RETAIN,
  scale,
  settle,
  SIGNAL,
  startCluster,
  voterOrdinals,
} from "./scaling-world.ts";

/** The number is odd, so that operators die both before and after their steps. */
const KILL_EVERY = sized({ short: 3, full: 1 });

function ordinalsOf(objects: ReadonlyMap<number, unknown>): readonly number[] {
  return [...objects.keys()].toSorted((one, other) => one - other);
}

/** Returns three members that should become `replicas`, but whose fourth pod does not start. */
async function startStuck(replicas: number, spec = {}): Promise<FakeWorld> {
  const world = await startCluster(3, spec);
  world.starting.add(3);
  await scale(world, replicas);
  return world;
}

/** Runs an operator, and returns whether it was killed at its nth crash point before it ended. */
async function runUntil(world: FakeWorld, killAt: number): Promise<boolean> {
  let passed = 0;
  const crashPoint = (): void => {
    passed += 1;
    if (passed === killAt) {
      throw new Killed();
    }
  };
  await settle(world, { crashPoint }).catch((error: unknown) =>
    expect(error).toBeInstanceOf(Killed),
  );
  return passed === killAt;
}

async function killAfter(world: FakeWorld, step: string): Promise<void> {
  const crashPoint = (name: string): void => {
    if (name === `operator-after-${step}`) {
      throw new Killed();
    }
  };
  await expect(settle(world, { crashPoint })).rejects.toBeInstanceOf(Killed);
}

describe("a scale-up", () => {
  it("starts all pods at once, but adds one member at a time and restarts none", async () => {
    const world = await startStuck(6);
    const pods = structuredClone(world.pods);

    expect(ordinalsOf(pods)).toEqual([0, 1, 2, 3, 4, 5]);
    expect([4, 5].map((ordinal) => world.volumes.get(ordinal)?.identity)).toEqual([null, null]);
    expect(world.condition("Ready")).toBe("False/AddingMember");
    expect(world.condition("Degraded")).toBe("False/AllMembersHealthy");
    expect(world.current().status).toMatchObject({ replicas: 6, readyReplicas: 3 });
    world.starting.clear();
    await settle(world);

    expectReady(world, [0, 1, 2, 3, 4, 5]);
    expect(world.pods).toEqual(pods);
    expect(world.theRaft().changes.slice(4)).toEqual(
      [4, 5, 6].flatMap((id) => [`learner ${id}`, `voter ${id}`]),
    );
    expect(world.current().status?.upcomingPods).toBeUndefined();
  });

  it("has the same disruption budget however many pods wait", async () => {
    const [alone, withOthers] = [await startStuck(4), await startStuck(9)];

    expect(withOthers.workload).toEqual({ ...alone.workload, size: 9 });
  });

  it("creates a pod only once the previous one has a Kubernetes node", async () => {
    const world = await startCluster(3);
    const placed = new Set([0, 1, 2]);
    const observe = world.observe.bind(world);
    world.observe = async () => {
      const seen = (await observe())!;
      const pods = seen.pods.map((pod) => ({
        ...pod,
        isCounted: true,
        machine: placed.has(pod.ordinal) ? `machine-${pod.ordinal}` : null,
      }));
      return { ...seen, pods };
    };
    world.setReplicas(6);

    for (const ordinal of [3, 4, 5]) {
      world.starting.add(ordinal);
      await settle(world);
      expect(world.workload?.size).toBe(ordinal + 1);
      placed.add(ordinal);
    }
  });

  it("follows a further rise of spec.replicas while it waits", async () => {
    const world = await startStuck(4);

    await scale(world, 5);

    expect(ordinalsOf(world.pods)).toEqual([0, 1, 2, 3, 4]);
  });

  it("starts no pod behind a retained volume until that has been dealt with", async () => {
    const world = await startCluster(4, RETAIN);
    await scale(world, 3);

    await scale(world, 5);

    expect(world.condition("ScaleBlocked")).toBe("True/StaleVolume");
    expect(ordinalsOf(world.volumes)).toEqual([0, 1, 2, 3]);
  });

  it("takes all new pods and volumes back when the first member times out", async () => {
    const world = await startStuck(6);

    await settle(world, { nowMs: () => 1_700_000 });

    expect(world.condition("ScaleBlocked")).toBe("True/JoinTimeout");
    expect(ordinalsOf(world.pods)).toEqual([0, 1, 2]);
    expect(ordinalsOf(world.volumes)).toEqual([0, 1, 2]);
  });

  it("is finished by the next operator wherever one is killed", async () => {
    for (let killAt = 1, isKilled = true; isKilled; killAt += KILL_EVERY) {
      const world = await startCluster(3);
      world.setReplicas(5);
      isKilled = await runUntil(world, killAt);
      await settle(world);
      expectReady(world, [0, 1, 2, 3, 4]);
      expect(world.writes).not.toContain("deleteVolume");
    }
  });

  it("starts one pod at a time if an older CRD drops the list from the status", async () => {
    const world = await startCluster(3);
    const write = world.writeStatus.bind(world);
    world.writeStatus = (cluster, { upcomingPods: _dropped, ...status }: RaftClusterStatus) =>
      write(cluster, status);
    world.starting.add(3);

    await scale(world, 5);
    expect(world.workload?.size).toBe(4);
    world.starting.clear();
    await settle(world);

    expectReady(world, [0, 1, 2, 3, 4]);
  });

  it("is looked at often at first, and then at the usual pace", async () => {
    const world = await startCluster(3);
    world.theRaft().catchesUp = false;
    await scale(world, 4);
    const pauseAfter = async (ms: number): Promise<number | null> =>
      (await makeReconciler(world, { nowMs: () => 1_000_000 + ms }).reconcile(KEY, SIGNAL))
        .requeueAfterMs;

    expect([await pauseAfter(0), await pauseAfter(4000), await pauseAfter(60_000)]).toEqual([
      250, 1000, 2000,
    ]);
  });
});

describe("a cancelled scale-up", () => {
  it("keeps the pods that are still wanted", async () => {
    const world = await startStuck(7);
    const kept = world.pods.get(4);

    await scale(world, 5);

    expect(ordinalsOf(world.volumes)).toEqual([0, 1, 2, 3, 4]);
    expect(world.pods.get(4)).toBe(kept);
  });

  it.each(["the scale-up", "the cancellation"])(
    "deletes its own volumes but no retained one, wherever the operator dies during %s",
    async (during) => {
      for (let killAt = 1, isKilled = true; isKilled; killAt += KILL_EVERY) {
        const world = await startCluster(3, RETAIN);
        const retained = world.addVolume(6);
        world.starting.add(3);
        world.setReplicas(8);
        isKilled = await runUntil(world, during === "the scale-up" ? killAt : Infinity);
        world.setReplicas(3);
        isKilled ||= during === "the cancellation" && (await runUntil(world, killAt));
        await settle(world);

        expectReady(world, [0, 1, 2]);
        expect(ordinalsOf(world.pods)).toEqual([0, 1, 2]);
        expect(ordinalsOf(world.volumes)).toEqual([0, 1, 2, 6]);
        expect(world.volumes.get(6)).toBe(retained);
        expect(world.current().status?.upcomingPods).toBeUndefined();
      }
    },
  );

  it("deletes an early volume whose member was already being added", async () => {
    const world = await startCluster(3);
    world.starting.add(4);
    await scale(world, 5);

    await scale(world, 4);

    expect(ordinalsOf(world.volumes)).toEqual([0, 1, 2, 3]);
  });

  it("keeps an older volume, even if that was empty and has got a learner", async () => {
    const world = await startCluster(3);
    const older = world.addVolume(3);
    world.theRaft().catchesUp = false;
    await scale(world, 5);
    expect(world.theRaft().learners).toHaveLength(1);

    await scale(world, 3);

    expectReady(world, [0, 1, 2]);
    expect(ordinalsOf(world.volumes)).toEqual([0, 1, 2, 3]);
    expect(world.volumes.get(3)).toBe(older);
  });

  it("keeps a claim without the cluster's label, which is seen only once it has a member", async () => {
    const world = await startCluster(3);
    const older = world.addVolume(3);
    const observe = world.observe.bind(world);
    const claim = { storageClassName: null, isUnused: false, isUnlabelled: true };
    let isSeen = false;
    world.observe = async () => {
      const seen = await observe();
      isSeen ||= world.theRaft().learners.length > 0;
      const volumes = (seen?.volumes ?? []).flatMap((volume) =>
        volume.uid !== older.uid ? [volume] : isSeen ? [{ ...volume, claim }] : [],
      );
      return seen && { ...seen, volumes };
    };
    world.theRaft().catchesUp = false;
    await scale(world, 5);
    expect(world.theRaft().learners).toHaveLength(1);

    await scale(world, 3);

    expectReady(world, [0, 1, 2]);
    expect(ordinalsOf(world.volumes)).toEqual([0, 1, 2, 3]);
  });

  it("keeps a volume that somebody created before the operator could", async () => {
    const world = await startCluster(3);
    world.starting.add(3);
    world.setReplicas(5);
    await killAfter(world, "record-upcoming-pods");
    const theirs = world.addVolume(4);
    await settle(world);

    await scale(world, 3);

    expectReady(world, [0, 1, 2]);
    expect(world.volumes.get(4)).toBe(theirs);
  });

  it("keeps a volume that somebody has put in the place of its own", async () => {
    const world = await startStuck(5);
    world.setReplicas(3);
    await killAfter(world, "ensure");
    const theirs = world.addVolume(4);

    await settle(world);

    expectReady(world, [0, 1, 2]);
    expect(world.volumes.get(4)).toBe(theirs);
  });

  it("gives no member a volume whose deletion may be on its way", async () => {
    const world = await startStuck(5);
    const cancelled = world.volumes.get(4);
    world.setReplicas(3);
    await killAfter(world, "record-upcoming-pods");
    world.starting.clear();

    await scale(world, 5);

    expectReady(world, [0, 1, 2, 3, 4]);
    expect(world.volumes.get(4)).not.toBe(cancelled);
  });

  it("is not Ready before its pods are gone", async () => {
    const world = await startCluster(3);
    world.theRaft().catchesUp = false;
    await scale(world, 5);
    world.terminatesAtOnce = false;
    world.theRaft().catchesUp = true;
    world.setReplicas(4);

    await makeReconciler(world).reconcile(KEY, SIGNAL);

    expect(voterOrdinals(world)).toEqual([0, 1, 2, 3]);
    expect(world.message("Ready")).toContain("demo-4 is not going to become a member");
  });
});

describe("a new cluster", () => {
  it("starts its other pods together, once the first volume is known to be empty", async () => {
    const world = new FakeWorld(makeSpec({ replicas: 5 }));
    world.starting.add(0).add(1);
    await settle(world);
    expect(ordinalsOf(world.pods)).toEqual([0]);

    world.starting.delete(0);
    await settle(world);

    expect(ordinalsOf(world.pods)).toEqual([0, 1, 2, 3, 4]);
    expect(voterOrdinals(world)).toEqual([0]);
  });
});

describe("a recovered cluster", () => {
  it("grows back one pod at a time", async () => {
    const world = await startCluster(3);
    world.starting.add(0).add(2).add(3);
    await settle(world);
    world.askForRecovery(1);

    await settle(world);

    expect(world.current().status?.operation).toMatchObject({ type: "AddMember", ordinal: 3 });
    expect(world.workload?.size).toBe(4);
  });
});
