import { describe, expect, it } from "vitest";
import { MISSING_CLASS, ReplacementWorld } from "./replacement-world.ts";
import { settle } from "./scaling-world.ts";

/** Asks for the class "fast" while admission sets another, which the host then reports. */
async function overrule(storageClassName: string, where: "StatefulSet" | "claims") {
  const world = await ReplacementWorld.start({});
  const observe = world.observe.bind(world);
  world.admit = (claim) => ({ ...claim, storageClassName });
  world.observe = async () => {
    const seen = (await observe())!;
    const admitted = where === "StatefulSet" && { admittedClassName: storageClassName };
    return {
      ...seen,
      workload: { ...seen.workload!, claimTemplate: { ...world.template, ...admitted } },
      volumes: seen.volumes.map((volume) => ({
        ...volume,
        claim: { ...volume.claim!, isFromTemplate: volume.ordinal === 3 },
      })),
    };
  };
  world.changeStorage({ storageClassName: "fast" });
  await settle(world);
  return world;
}

describe("a StorageClass from admission", () => {
  it.each([
    ["StatefulSet", [1, 2, 3]],
    ["claims", [1, 2, 3, 4]],
  ] as const)("in the %s stops a change of the class", async (where, voterIds) => {
    const world = await overrule("safe", where);

    expect(world.voterIds).toEqual(voterIds);
    expect(world.votersAtDeletions).toEqual([]);
    expect(world.condition("Stalled")).toBe("True/ReplacementRefused");
    expect(world.message("Stalled")).toContain("to safe: make spec.storage.storageClassName");
  });

  it("does not make the operator delete an unbound claim again and again", async () => {
    const world = await overrule(MISSING_CLASS, "claims");

    expect(world.claims.size).toBe(4);
  });
});
