import { describe, expect, it } from "vitest";
import { majorityOf } from "../../../../src/operator/members/membership-view.ts";
import { buildPodDisruptionBudget } from "../../../../src/operator/kubernetes-host/manifests/pod-disruption-budget.ts";
import type { FakeWorld } from "./fake-world.ts";
import { scale, settle, startCluster } from "./scaling-world.ts";

describe("the pod disruption budget", () => {
  /** What a drain must leave, after every `ensure`. */
  async function budgets(world: FakeWorld, replicas: number): Promise<string[]> {
    const seen: string[] = [];
    await scale(world, replicas, {
      crashPoint: (name) => {
        if (name === "operator-after-ensure" && world.workload !== null) {
          const { size, minAvailable } = world.workload;
          seen.push(`${minAvailable} of ${size}`);
        }
      },
    });
    return seen.filter((text, index) => text !== seen[index - 1]);
  }

  it("is tightened before a member comes, and relaxed once it votes", async () => {
    const world = await startCluster(1);

    // The second new pod starts early, and counts only once its member is being added.
    const [toThree, toFive] = [await budgets(world, 3), await budgets(world, 5)];
    expect(toThree).toEqual(["1 of 1", "2 of 2", "2 of 3", "3 of 3", "2 of 3"]);
    expect(toFive).toEqual(["2 of 3", "3 of 4", "3 of 5", "4 of 5", "3 of 5"]);
  });

  it("is tightened before a member goes, and relaxed once its pod is gone", async () => {
    const world = await startCluster(5);

    expect(await budgets(world, 3)).toEqual([
      "3 of 5",
      "4 of 5",
      "4 of 4",
      "3 of 4",
      "3 of 3",
      "2 of 3",
    ]);
    expect(await budgets(world, 1)).toEqual([
      "2 of 3",
      "3 of 3",
      "3 of 2",
      "2 of 2",
      "2 of 1",
      "1 of 1",
    ]);
  });
});

describe("the pod disruption budget of a cluster that replaces a lost volume", () => {
  it("lets no drain take a voter for the pod that does not vote yet", async () => {
    const world = await startCluster(5);
    expect(world.workload?.minAvailable).toBe(3);
    world.theRaft().catchesUp = false;
    world.loseVolume(1);

    await settle(world);
    expect(world.workload?.minAvailable).toBe(4);

    world.theRaft().catchesUp = true;
    await settle(world);
    expect(world.workload?.minAvailable).toBe(3);
  });
});

describe("whatever a drain may take at any moment of a change", () => {
  /**
   * Looks whenever the budget, the pods or the members may have changed, the moment between budget
   * and pods included. A pod that belongs to a node counts as ready, for a probe is late.
   */
  function watchDrains(world: FakeWorld): string[] {
    const tooMany: string[] = [];
    const raft = world.theRaft();
    const look = (): void => {
      const pods = [...world.pods].filter(
        ([ordinal, { terminating }]) =>
          !terminating && world.volumes.get(ordinal)?.identity !== null,
      ).length;
      const { voters } = raft;
      const up = voters.filter((voter) => world.isUp(voter)).length;
      const taken = Math.max(0, pods - (world.workload?.minAvailable ?? 0));
      if (up >= majorityOf(voters.length) && up - taken < majorityOf(voters.length)) {
        tooMany.push(`${taken} of ${pods} pods may go, ${up} of ${voters.length} voters are up`);
      }
    };
    world.budgetWritten = look;
    world.leaderAnswer = look;
    return tooMany;
  }

  it.each([
    [1, 9],
    [9, 1],
    [5, 2],
  ])("leaves a quorum of the voters from %i to %i", async (from, to) => {
    const world = await startCluster(from);
    const tooMany = watchDrains(world);

    await scale(world, to);

    expect(tooMany).toEqual([]);
  });

  it("leaves one while the pod of a removed member takes its time to go", async () => {
    const world = await startCluster(5);
    world.terminatesAtOnce = false;
    const tooMany = watchDrains(world);

    await scale(world, 1);

    expect(tooMany).toEqual([]);
  });

  it.each([3, 5])(
    "leaves one while a lost volume of %i is replaced, status wiped",
    async (size) => {
      const world = await startCluster(size);
      world.theRaft().catchesUp = false;
      const tooMany = watchDrains(world);
      world.loseVolume(1);
      await settle(world);

      world.wipeStatus();
      await settle(world);
      world.theRaft().catchesUp = true;
      await settle(world);

      expect(tooMany).toEqual([]);
    },
  );

  it("leaves every pod while nobody knows the voters", async () => {
    const world = await startCluster(5);
    for (const volume of world.volumes.values()) {
      volume.leads = false;
    }
    world.theRaft().leaderId = null;
    world.wipeStatus();

    await settle(world);

    expect(world.workload?.minAvailable).toBe(5);
  });
});

describe("a drain of all machines, as Kubernetes decides it", () => {
  /** Evicts pods, in this order, until the budget lets none go, and returns who votes then. */
  async function drain(world: FakeWorld, order: readonly number[]): Promise<number> {
    const { pods = [] } = (await world.observe()) ?? {};
    const { minAvailable, unhealthyPodEvictionPolicy } = buildPodDisruptionBudget(
      world.current(),
      world.workload?.minAvailable ?? 0,
    ).spec;
    const ready = new Set(pods.filter((pod) => pod.ready).map(({ ordinal }) => ordinal));
    const left = new Set(pods.map(({ ordinal }) => ordinal));
    for (const ordinal of order) {
      const mayGo = ready.has(ordinal)
        ? ready.size > minAvailable
        : unhealthyPodEvictionPolicy !== "IfHealthyBudget" || ready.size >= minAvailable;
      if (mayGo) {
        ready.delete(ordinal);
        left.delete(ordinal);
      }
    }
    const voters = world.theRaft().voters.filter((voter) => world.isUp(voter));
    return voters.filter(({ address }) => left.has(Number(/^demo-(\d+)\./.exec(address)?.[1])))
      .length;
  }

  /** Each member is well, votes though its pod is not ready, or is cut off though it is. */
  const states = ["well", "unready", "cutOff"] as const;

  function* choices(size: number): Generator<readonly (typeof states)[number][]> {
    for (let choice = 0; choice < states.length ** size; choice += 1) {
      yield Array.from(
        { length: size },
        (_, at) => states[Math.floor(choice / states.length ** at) % states.length] ?? "well",
      );
    }
  }

  it.each([3, 4, 5])("leaves a quorum of %i, whoever is not ready or cut off", async (size) => {
    const world = await startCluster(size);
    const ordinals = Array.from({ length: size }, (_, ordinal) => ordinal);
    let drained = 0;
    for (const choice of choices(size)) {
      if (choice.filter((state) => state === "cutOff").length > size - majorityOf(size)) {
        continue;
      }
      for (const ordinal of ordinals) {
        world.unready.delete(ordinal);
        world.cutOff.delete(ordinal);
        const state = choice[ordinal];
        if (state === "unready" || state === "cutOff") {
          world[state].add(ordinal);
        }
      }
      await settle(world);
      for (const order of [ordinals, ordinals.toReversed()]) {
        drained += 1;
        const voting = await drain(world, order);
        expect(voting, `${choice.join(" ")}, from ${order[0]}`).toBeGreaterThanOrEqual(
          majorityOf(size),
        );
      }
    }
    expect(drained).toBeGreaterThan(30);
  });

  it("takes the one pod that three can spare, ready or not", async () => {
    const world = await startCluster(3);

    expect(await drain(world, [0, 1, 2])).toBe(2);
    world.unready.add(1);
    await settle(world);
    expect(await drain(world, [1, 0, 2])).toBe(2);
  });
});
