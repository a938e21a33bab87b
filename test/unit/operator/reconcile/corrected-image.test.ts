import { describe, expect, it } from "vitest";
import { exitReason } from "../../../../src/operator/kubernetes-host/exit-reason.ts";
import { expectReady, settle, startCluster } from "./scaling-world.ts";

const NOTE = "the process died while it applied the command at index 812";

describe("a cluster whose members all crash on one command", () => {
  it.each([[[0, 1, 2]], [[0, 1]], [[1, 2]]])(
    "gets a corrected image while the pods %j are down, and keeps its volumes",
    async (down) => {
      const world = await startCluster(3);
      const stores = [...world.volumes.values()].map(({ storeId }) => storeId);
      const old = new Map([...world.pods].map(([ordinal, { uid }]) => [ordinal, uid]));
      for (const ordinal of down) {
        world.starting.add(ordinal);
        world.problems.set(ordinal, `CrashLoopBackOff: exit code 134: ${NOTE}`);
        world.restarts.set(old.get(ordinal) ?? "", { count: 5 });
      }
      await settle(world);

      world.changeSpec({ image: "corrected:2" });
      await settle(world);
      for (const ordinal of down) {
        expect(world.pods.get(ordinal)?.uid).not.toBe(old.get(ordinal));
      }
      world.starting.clear();
      await settle(world);

      expectReady(world, [0, 1, 2]);
      expect([...world.pods.values()].map(({ upToDate }) => upToDate)).toEqual([true, true, true]);
      expect([...world.volumes.values()].map(({ storeId }) => storeId)).toEqual(stores);
    },
  );

  it("shows the command that a member was applying when it exceeded its memory limit", () => {
    expect(exitReason({ exitCode: 137, reason: "OOMKilled", message: `${NOTE}   ` })).toBe(
      `exit code 137 (OOMKilled): ${NOTE}`,
    );
  });
});
