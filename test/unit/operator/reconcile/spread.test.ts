import { describe, expect, it } from "vitest";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import type { HostObservation, PodCounting } from "../../../../src/operator/facts/host.ts";
import { makeSpec } from "./fake-world.ts";
import { ReplacementWorld } from "./replacement-world.ts";
import { everyViolation, Killed, scale, settle, voterOrdinals } from "./scaling-world.ts";

const ZONES = ["a", "b", "c"];

/** Each volume stays in the zone that a scheduler gives it. A zone is also its one machine. */
class ZonalWorld extends ReplacementWorld {
  /** By uid of the volume. */
  readonly zones = new Map<string, string>();
  /** The uids of the pods that the operator has marked. */
  readonly uncounted = new Set<string>();
  /** The zones that take new pods. */
  open = ZONES;
  areZonesKnown = true;
  /** The ordinals of the pods that the scheduler refuses, and whether it blames the spread. */
  readonly refused = new Map<number, boolean>();
  nowMs = 1_000_000;
  readonly #markedMs = new Map<number, number>();
  /** Chooses among the emptiest zones. This choice harms a spread most if the count is wrong. */
  choose = (zones: readonly string[]): string | undefined =>
    zones.toSorted((one, other) => this.#votersIn(other) - this.#votersIn(one))[0];

  static async inZones(replicas: number): Promise<ZonalWorld> {
    const world = new ZonalWorld(makeSpec({ replicas }));
    world.created = (ordinal) => world.#schedule(ordinal);
    await settle(world);
    return world;
  }

  /** The zones of the voters, sorted. */
  get spread(): string {
    return voterOrdinals(this)
      .map((ordinal) => this.zoneAt(ordinal))
      .toSorted((one, other) => one.localeCompare(other))
      .join("");
  }

  get uncountedOrdinals(): readonly number[] {
    return [...this.pods].filter(([, { uid }]) => this.uncounted.has(uid)).map(([at]) => at);
  }

  refuse(ordinal: number, reason: "spread" | "cpu"): void {
    this.starting.add(ordinal);
    this.refused.set(ordinal, reason === "spread");
  }

  placeAll(): void {
    this.starting.clear();
    this.refused.clear();
  }

  settleAfter(seconds: number): Promise<void> {
    this.nowMs += seconds * 1000;
    return settle(this, { nowMs: () => this.nowMs });
  }

  zoneAt(ordinal: number): string {
    return this.zones.get(this.volumes.get(ordinal)?.uid ?? "") ?? "";
  }

  setCounted(_cluster: RaftCluster, { ordinal, isCounted }: PodCounting): Promise<void> {
    this.writes.push("setCounted");
    this.#markedMs.set(ordinal, this.nowMs);
    this.uncounted[isCounted ? "delete" : "add"](this.pods.get(ordinal)?.uid ?? "");
    return Promise.resolve();
  }

  override async observe(): Promise<HostObservation | null> {
    const seen = await super.observe();
    const ofMachine = new Map(ZONES.map((zone) => [zone, zone]));
    const zones = { ofMachine, usable: new Set(ZONES), open: new Set(this.open) };
    const pods = (seen?.pods ?? []).map((pod) => ({
      ...pod,
      machine: this.zoneAt(pod.ordinal),
      isCounted: !this.uncounted.has(pod.uid),
    }));
    const unplacedPods = [...this.refused]
      .filter(([ordinal]) => this.pods.has(ordinal))
      .map(([ordinal, isRefusedForSpread]) => ({
        ordinal,
        isRefusedForSpread,
        uncountedAtMs: this.#markedMs.get(ordinal) ?? null,
        limits: [],
      }));
    return seen && { ...seen, pods, unplacedPods, zones: this.areZonesKnown ? zones : undefined };
  }

  #votersIn(zone: string): number {
    const ordinals = [...this.pods.keys()].filter((at) => at < this.current().spec.replicas);
    return ordinals.filter((ordinal) => this.zoneAt(ordinal) === zone).length;
  }

  #schedule(ordinal: number): void {
    const counted = [...this.pods].filter(([, pod]) => !this.uncounted.has(pod.uid));
    const countIn = (zone: string): number =>
      counted.filter(([at]) => this.zoneAt(at) === zone).length;
    const least = Math.min(...this.open.map(countIn));
    const zone = this.choose(this.open.filter((one) => countIn(one) === least));
    this.zones.set(this.volumes.get(ordinal)?.uid ?? "", zone ?? "");
  }
}

function messageOf(world: ZonalWorld, type: string): string {
  return world.current().status?.conditions?.find((one) => one.type === type)?.message ?? "";
}

function nodeAt(world: ZonalWorld, ordinal: number): number {
  return world.volumes.get(ordinal)?.identity?.nodeId ?? 0;
}

describe("a change of volumes in three zones", () => {
  it.each([
    [3, { storageClassName: "fast" }, "abc"],
    [3, { size: "20Gi", resizePolicy: "Replace" as const }, "abc"],
    [5, { storageClassName: "fast" }, "aabbc"],
  ])("keeps %i members spread for %j", async (replicas, change, spread) => {
    const world = await ZonalWorld.inZones(replicas);
    const before = world.voterIds;

    world.changeStorage(change);
    await settle(world);

    expect(world.voterIds.filter((id) => before.includes(id))).toEqual([]);
    expect([world.spread, world.condition("Ready")]).toEqual([spread, "True/MembersReady"]);
    expect(world.events.filter(({ type }) => type === "Warning")).toEqual([]);
    expect([...world.pods.values()].filter(({ uid }) => world.uncounted.has(uid))).toEqual([]);
    expect(everyViolation(world)).toEqual([]);
  });

  it("marks no pod and never stops if the zones are unknown", async () => {
    const world = await ZonalWorld.inZones(3);
    world.areZonesKnown = false;

    world.changeStorage({ storageClassName: "fast" });
    await settle(world);

    expect(world.condition("Ready")).toBe("True/MembersReady");
    expect(world.writes).not.toContain("setCounted");
  });

  it("leaves a member in a zone that takes no new pods, until it does again", async () => {
    const world = await ZonalWorld.inZones(3);
    world.open = ["a", "b"];

    world.changeStorage({ storageClassName: "fast" });
    await settle(world);
    expect(messageOf(world, "Stalled")).toContain("no Kubernetes node in its zone c accepts");

    world.open = ZONES;
    await settle(world);
    expect([world.spread, world.condition("Ready")]).toEqual(["abc", "True/MembersReady"]);
  });

  describe("whose new volumes all land in one zone", () => {
    async function stopped(): Promise<ZonalWorld> {
      const world = await ZonalWorld.inZones(3);
      const { choose } = world;
      world.choose = () => (world.pods.has(3) && world.volumes.size === 4 ? "b" : "a");
      world.changeStorage({ storageClassName: "fast" });
      await settle(world);
      world.choose = choose;
      return world;
    }

    it("keeps the extra member and says why", async () => {
      const world = await stopped();

      expect([world.spread, world.condition("Stalled")]).toEqual([
        "abbb",
        "True/MajorityInOneZone",
      ]);
      expect(messageOf(world, "Stalled")).toContain("the zone b would hold 3 of 3 voters");
    });

    it("ends spread once the crowded members are replaced", async () => {
      const world = await stopped();

      for (const ordinal of [2, 1]) {
        world.request(nodeAt(world, ordinal));
        await settle(world);
      }

      expect([world.spread, world.condition("Ready")]).toEqual(["abc", "True/MembersReady"]);
    });

    it("repairs a lost volume meanwhile", async () => {
      const world = await stopped();

      world.loseVolume(0);
      await settle(world);

      expect(world.voterIds).toContain(nodeAt(world, 0));
      expect(everyViolation(world)).toEqual([]);
    });

    it("ends with a warning if the user removes the extra member", async () => {
      const world = await stopped();

      world.request(nodeAt(world, 3));
      await settle(world);

      expect([world.spread, world.condition("Ready")]).toEqual(["bbb", "True/MembersReady"]);
      expect(world.condition("ZonesBalanced")).toBe("False/MajorityInOneZone");
    });
  });
});

it("finishes scaling in, and warns, if the remaining members share a zone", async () => {
  const world = await ZonalWorld.inZones(5);
  world.zones.set(world.volumes.get(1)?.uid ?? "", "a");

  await scale(world, 3);

  expect([world.spread, world.condition("Ready")]).toEqual(["aac", "True/MembersReady"]);
  expect(world.condition("ZonesBalanced")).toBe("False/MajorityInOneZone");
});

describe("a member whose pod finds no place", () => {
  it("is uncounted until it is placed, also without a quorum", async () => {
    const world = await ZonalWorld.inZones(3);
    world.loseVolume(0);
    world.refuse(1, "spread");

    await settle(world);
    expect(world.uncountedOrdinals).toEqual([1]);

    world.placeAll();
    await settle(world);
    expect([world.uncounted.size, world.condition("Ready")]).toEqual([0, "True/MembersReady"]);
  });

  it("gets attempts in which no pod is counted, if its neighbours are unknown", async () => {
    const world = await ZonalWorld.inZones(7);
    world.refuse(1, "spread");

    const uncounted = [];
    for (const seconds of [0, 29, 1, 14, 1, 30]) {
      await world.settleAfter(seconds);
      uncounted.push(world.uncounted.size);
    }

    expect(uncounted).toEqual([1, 1, 7, 7, 1, 7]);
  });

  it.each([
    ["spread", true],
    ["cpu", false],
  ] as const)("for its %s holds back a new volume for one attempt: %s", async (reason, isHeld) => {
    const world = await ZonalWorld.inZones(7);
    const before = world.volumes.get(2)?.uid;
    world.refuse(1, reason);
    world.starting.add(2);
    world.request(nodeAt(world, 2));

    await settle(world);
    expect(world.volumes.get(2)?.uid === before).toBe(isHeld);

    await world.settleAfter(15);
    expect(world.volumes.get(2)?.uid).not.toBe(before);
  });

  it("holds back the volume of an addition that has already begun", async () => {
    const world = await ZonalWorld.inZones(5);
    const crashPoint = (): void => {
      if (world.current().status?.operation !== undefined) {
        throw new Killed();
      }
    };
    await expect(scale(world, 6, { crashPoint })).rejects.toThrow(Killed);
    world.refuse(1, "spread");

    await settle(world);
    expect(world.volumes.size).toBe(5);

    world.placeAll();
    await settle(world);
    expect(world.spread).toBe("aabbcc");
  });

  it.each(["spread", "cpu"] as const)("for its %s can be replaced at once", async (reason) => {
    const world = await ZonalWorld.inZones(3);
    const before = world.volumes.get(1)?.uid;
    world.refuse(1, reason);

    world.request(nodeAt(world, 1));
    await settle(world);

    expect(world.volumes.get(1)?.uid).not.toBe(before);
    expect(world.zoneAt(1)).toBe("b");
  });
});

it("goes on counting the pod of a new volume that was bound before the pod was placed", async () => {
  const world = await ZonalWorld.inZones(3);
  world.created = (ordinal) => world.refuse(ordinal, "spread");

  await scale(world, 4);

  expect([world.pods.size, world.uncounted.size]).toEqual([4, 0]);
});

it("stops counting a new member's pod that finds no place on a retained volume", async () => {
  const world = await ZonalWorld.inZones(4);
  const retain = (whenScaled: "Retain" | "Delete"): void =>
    world.changeStorage({ retentionPolicy: { whenDeleted: "Retain", whenScaled } });
  retain("Retain");
  await scale(world, 3);
  retain("Delete");
  world.refuse(3, "spread");

  await scale(world, 4);
  expect([...world.uncounted]).toEqual([world.pods.get(3)?.uid]);

  world.placeAll();
  await settle(world);
  expect(voterOrdinals(world)).toEqual([0, 1, 2, 3]);
  expect(world.uncounted).not.toContain(world.pods.get(3)?.uid);
});

it("ends a recovery with a member in each zone, although the old pods still exist", async () => {
  const world = await ZonalWorld.inZones(3);
  world.choose = (zones) => zones.at(-1);
  world.cutOff.add(1).add(2);
  world.unready.add(1).add(2);
  await settle(world);

  world.askForRecovery(0);
  await settle(world);
  world.cutOff.clear();
  await settle(world);

  expect([voterOrdinals(world), world.spread]).toEqual([[3, 4, 5], "abc"]);
});
