import { expect, it } from "vitest";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import type { FakeWorld } from "./fake-world.ts";
import { makeSpec } from "./fake-world.ts";
import { expectReady, Killed, settle, startCluster } from "./scaling-world.ts";
import { GIB } from "../../../../src/utils/byte-units.ts";

async function startWithVolumes(replicas: number, gib = 10): Promise<FakeWorld> {
  const world = await startCluster(replicas);
  for (const ordinal of world.volumes.keys()) {
    world.volumeSizes.set(ordinal, { bytes: gib * GIB, requestedBytes: gib * GIB });
  }
  return world;
}

function setSize(world: FakeWorld, size: string): void {
  world.setStorage({ ...makeSpec().storage, size });
}

function resizes(world: FakeWorld): readonly string[] {
  return world.writes.filter((write) => write.startsWith("resizeVolume"));
}

/** What the storage driver does. */
function grow(world: FakeWorld): void {
  for (const [ordinal, { requestedBytes }] of world.volumeSizes) {
    world.volumeSizes.set(ordinal, { bytes: requestedBytes, requestedBytes });
  }
}

it("asks for larger volumes, and is not Ready before they are there", async () => {
  const world = await startWithVolumes(3);

  setSize(world, "20Gi");
  await settle(world);
  expect(resizes(world)).toEqual([0, 1, 2].map((ordinal) => `resizeVolume ${ordinal} 20Gi`));
  expect(world.condition("Ready")).toBe("False/ResizingVolumes");
  grow(world);
  await settle(world);

  expectReady(world, [0, 1, 2]);
  expect(resizes(world)).toHaveLength(3);
});

it("grows volumes first, even without a finalizer, a leader or a pod that answers", async () => {
  const world = await startWithVolumes(3);
  [0, 1, 2].forEach((ordinal) => world.silent.add(ordinal));

  setSize(world, "20Gi");
  await settle(world);

  expect(resizes(world)).toHaveLength(3);
});

it("leaves volumes alone that are larger than the spec says", async () => {
  const world = await startWithVolumes(1, 30);
  await settle(world);

  setSize(world, "20Gi");
  await settle(world);

  expect(resizes(world)).toEqual([]);
  expectReady(world, [0]);
});

it("takes a typo back as far as possible", async () => {
  const world = await startWithVolumes(1);
  setSize(world, "20Ti");
  await settle(world);

  setSize(world, "20Gi");
  await settle(world);
  expect(resizes(world).at(-1)).toBe("resizeVolume 0 20Gi");
  setSize(world, "10Gi");
  await settle(world);

  expect(resizes(world).at(-1)).toBe(`resizeVolume 0 ${10 * GIB + 1024 ** 2}`);
  expect(resizes(world)).toHaveLength(3);
});

it("reports a volume that cannot grow, and does everything else", async () => {
  const world = await startWithVolumes(1);
  world.failResize = new HostError("the class cannot expand", { code: "INVALID", what: "size" });

  setSize(world, "20Gi");
  world.setReplicas(3);
  // The refusal is thrown once nothing else is in progress.
  await expect(settle(world)).rejects.toBe(world.failResize);

  expect(world.theRaft().voters).toHaveLength(3);
  const ready = world.current().status?.conditions?.find(({ type }) => type === "Ready");
  expect(ready).toMatchObject({
    status: "False",
    message: expect.stringContaining("the class cannot expand") as string,
  });
});

it("says what a driver says that grows only unused volumes, and that a person has to act", async () => {
  const world = await startWithVolumes(3);
  setSize(world, "20Gi");
  await settle(world);

  const growthProblem = { message: "only offline expansion is supported", needsPerson: true };
  for (const [ordinal, sizes] of world.volumeSizes) {
    world.volumeSizes.set(ordinal, { ...sizes, growthProblem });
  }
  await settle(world);

  for (const type of ["Ready", "UpToDate", "Stalled"]) {
    expect(world.condition(type)).toMatch(/\/VolumesNotGrowing$/);
    expect(world.message(type)).toContain("data-demo-2 does not grow: only offline expansion");
    expect(world.message(type)).toContain("set spec.suspend");
  }
});

it("grows the members' volumes of a suspended cluster, and no other ones", async () => {
  const world = await startWithVolumes(3);
  world.addVolume(3);
  world.volumeSizes.set(3, { bytes: 10 * GIB, requestedBytes: 10 * GIB });
  world.setField({ suspend: true });
  await settle(world);

  setSize(world, "20Gi");
  await settle(world);
  expect(resizes(world)).toEqual([0, 1, 2].map((ordinal) => `resizeVolume ${ordinal} 20Gi`));
  expect(world.condition("UpToDate")).toBe("False/ResizingVolumes");
  expect(world.condition("Ready")).toBe("False/Suspended");

  // The driver is done, and a pod has to do the rest.
  for (const [ordinal, sizes] of world.volumeSizes) {
    world.volumeSizes.set(ordinal, { ...sizes, growsWithNextPod: true });
  }
  await settle(world);
  expect(world.condition("UpToDate")).toBe("True/AllPodsUpdated");

  world.setField({ suspend: false });
  await settle(world);
  expect(world.condition("Ready")).toBe("False/ResizingVolumes");
  grow(world);
  await settle(world);
  expectReady(world, [0, 1, 2]);
});

it("says in a suspended cluster, too, that its volumes cannot grow", async () => {
  const world = await startWithVolumes(1);
  world.setField({ suspend: true });
  await settle(world);
  world.failResize = new HostError("the class cannot expand", { code: "INVALID", what: "size" });

  setSize(world, "20Gi");
  await expect(settle(world)).rejects.toBe(world.failResize);

  expect(world.condition("UpToDate")).toBe("False/VolumesNotGrowing");
  expect(world.message("UpToDate")).toContain("the class cannot expand");
});

it("grows every volume wherever an operator is killed", async () => {
  for (let killAt = 1; killAt <= 8; killAt += 1) {
    const world = await startWithVolumes(3);
    let passed = 0;
    setSize(world, "20Gi");
    const crashPoint = (name: string): void => {
      passed += 1;
      if (passed === killAt) {
        throw new Killed(name);
      }
    };
    await settle(world, { crashPoint }).catch((error: unknown) => {
      expect(error).toBeInstanceOf(Killed);
    });
    await settle(world);
    grow(world);
    await settle(world);
    expectReady(world, [0, 1, 2]);
    expect([...world.volumeSizes.values()].every(({ bytes }) => bytes === 20 * GIB)).toBe(true);
  }
});
