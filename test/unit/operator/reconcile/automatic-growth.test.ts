import { describe, expect, it } from "vitest";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { dataClaim } from "../../../../src/operator/kubernetes-host/manifests/stateful-set.ts";
import { GIB } from "../../../../src/utils/byte-units.ts";
import { type FakeWorld, makeSpec } from "./fake-world.ts";
import { expectReady, settle, startCluster } from "./scaling-world.ts";

async function start(storage: { readonly growUpTo?: string }): Promise<FakeWorld> {
  const world = await startCluster(3);
  for (const ordinal of world.volumes.keys()) {
    world.volumeSizes.set(ordinal, { bytes: 10 * GIB, requestedBytes: 10 * GIB });
  }
  world.setStorage({ ...makeSpec().storage, size: "10Gi", ...storage });
  await fill(world, 1);
  world.events.length = 0;
  return world;
}

async function fill(world: FakeWorld, gib: number, ordinals = [0, 1, 2]): Promise<void> {
  for (const ordinal of ordinals) {
    world.diskBytes.set(world.volumes.get(ordinal)!.storeId, Math.round(gib * GIB));
  }
  await settle(world);
}

/** Does what the storage driver does. */
async function expand(world: FakeWorld): Promise<void> {
  for (const [ordinal, { requestedBytes }] of world.volumeSizes) {
    world.volumeSizes.set(ordinal, { bytes: requestedBytes, requestedBytes });
  }
  await settle(world);
}

function requestedGib(world: FakeWorld): readonly number[] {
  return [...world.volumeSizes.values()].map(({ requestedBytes }) => (requestedBytes ?? 0) / GIB);
}

describe("spec.storage.growUpTo", () => {
  it("grows the volumes by half up to the limit, while the cluster stays Ready", async () => {
    const world = await start({ growUpTo: "30Gi" });
    await fill(world, 6.4);
    expect(requestedGib(world)).toEqual([10, 10, 10]);

    for (const [used, size] of [
      [6.6, 15],
      [10, 23],
      [15, 30],
    ] as const) {
      await fill(world, used);
      expect(requestedGib(world)).toEqual([size, size, size]);
      expect(world.condition("RoomToGrow")).toBe("True/Growing");
      expectReady(world, [0, 1, 2]);
      await expand(world);
      expect(world.cluster?.status?.storage?.grownTo).toBe(`${size}Gi`);
      expect(world.condition("RoomToGrow")).toBe("True/WithinLimit");
    }

    expect(world.cluster?.spec.storage.size).toBe("10Gi");
  });

  it("takes no further step while a volume has yet to grow", async () => {
    const world = await start({ growUpTo: "100Gi" });
    await fill(world, 7);

    await fill(world, 9.9);

    expect(requestedGib(world)).toEqual([15, 15, 15]);
  });

  it("ignores a single member that is fuller, until it refuses writes", async () => {
    const world = await start({ growUpTo: "100Gi" });
    await fill(world, 8, [1]);
    expect(requestedGib(world)).toEqual([10, 10, 10]);

    world.areVolumesFull = true;
    await settle(world);

    expect(requestedGib(world)).toEqual([15, 15, 15]);
  });

  it("warns once at the limit, and until there is clearly room again", async () => {
    const world = await start({ growUpTo: "10Gi" });

    for (const used of [7, 6.4, 6.6]) {
      await fill(world, used);
      expect(world.condition("RoomToGrow")).toBe("False/GrowthLimitReached");
    }

    expect(world.events).toMatchObject([{ type: "Warning", reason: "GrowthLimitReached" }]);
    expectReady(world, [0, 1, 2]);
    await fill(world, 5);
    expect(world.condition("RoomToGrow")).toBe("True/WithinLimit");
  });

  it("keeps that warning while only a minority of the members answers", async () => {
    const world = await start({ growUpTo: "10Gi" });
    await fill(world, 7);
    world.silent.add(1).add(2);

    await fill(world, 5, [0]);

    expect(world.condition("RoomToGrow")).toBe("False/GrowthLimitReached");
  });

  it("reports a StorageClass that cannot expand in one condition only", async () => {
    const world = await start({ growUpTo: "100Gi" });
    world.failResize = new HostError("set allowVolumeExpansion", { code: "INVALID", what: "size" });

    await expect(fill(world, 7)).rejects.toBe(world.failResize);

    expect(world.condition("RoomToGrow")).toBe("False/VolumesNotGrowing");
    const naming = world.cluster?.status?.conditions?.filter(({ message }) =>
      message.includes("allowVolumeExpansion"),
    );
    expect(naming).toMatchObject([{ type: "RoomToGrow" }]);
    expectReady(world, [0, 1, 2]);
  });

  it("gives new volumes the grown size, even once the limit is removed", async () => {
    const world = await start({ growUpTo: "100Gi" });
    await fill(world, 7);
    await expand(world);
    world.setStorage({ ...makeSpec().storage, size: "10Gi" });
    world.volumeSizes.set(2, { bytes: 10 * GIB, requestedBytes: 10 * GIB });

    await settle(world);

    expect(requestedGib(world)).toEqual([15, 15, 15]);
    expect(dataClaim(world.cluster!).spec?.resources?.requests).toEqual({ storage: "15Gi" });
    expect(world.condition("RoomToGrow")).toBe("absent");
  });
});

describe("the use of the volumes", () => {
  it("grows nothing without a limit, and is written only with other changes", async () => {
    const world = await start({});
    world.writes.length = 0;

    await fill(world, 8, [1, 2]);
    expect(world.writes.filter((write) => /resize|status/i.test(write))).toEqual([]);

    world.setField({ paused: true });
    await settle(world);
    expect(world.cluster?.status?.storage).toEqual({ fullest: "80%" });
    expect(world.cluster?.status?.members?.map(({ volume }) => volume)).toEqual(
      [1, 8, 8].map((gib) => ({ usedBytes: gib * GIB, capacityBytes: 10 * GIB })),
    );
  });
});
