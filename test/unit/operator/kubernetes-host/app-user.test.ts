import { describe, expect, it } from "vitest";
import { FINALIZER } from "../../../../src/operator/crd/api-types.ts";
import { errorOf, SIGNAL, startWorld, type World } from "./kubernetes-world.ts";

/** The fake API server applies no defaults. */
const DEFAULTS = {
  authentication: { type: "Certificate" },
  retentionPolicy: { whenDeleted: "Retain" },
};

async function create(world: World): Promise<void> {
  await world.host.createAppUser((await world.observe()).cluster, SIGNAL);
}

function report(world: World, status: object): void {
  world.server.change("raftusers", "demo-app", { status }, "status");
}

const awaited = async (world: World) => (await world.observe()).awaitedUser;

describe("the user for applications", () => {
  it.each([
    [{}, "Certificate"],
    [{ tls: { client: { mode: "Off" } } }, "Password"],
  ])("of the spec %j has all keys and a %s", async (spec, type) => {
    await using world = await startWorld();
    world.server.change("raftclusters", "demo", { spec });
    await create(world);

    expect(world.server.get("raftusers", "demo-app")?.["spec"]).toEqual({
      clusterName: "demo",
      access: "Ranges",
      ranges: [{ prefix: "" }],
      authentication: { type },
    });
  });

  it("leaves the owner's RaftUser of its name alone, but refuses another cluster's", async () => {
    await using world = await startWorld();
    const spec = { ...DEFAULTS, clusterName: "demo", access: "Root" };
    const before = world.server.create("raftusers", { metadata: { name: "demo-app" }, spec });
    await create(world);
    expect(world.server.get("raftusers", "demo-app")).toEqual(before);
    expect(await awaited(world)).toBeNull();

    world.server.change("raftusers", "demo-app", { spec: { clusterName: "other" } });
    expect((await errorOf(create(world))).message).toContain(
      "belongs to RaftCluster default/other",
    );
  });

  describe("that exists", () => {
    async function start(whenDeleted = "Retain"): Promise<World> {
      const world = await startWorld();
      const spec = { storage: { retentionPolicy: { whenDeleted } } };
      world.server.change("raftclusters", "demo", { metadata: { finalizers: [FINALIZER] }, spec });
      await create(world);
      world.server.change("raftusers", "demo-app", { spec: DEFAULTS });
      return world;
    }

    it("is awaited until it has a Secret for the present cluster", async () => {
      await using world = await start();
      const ready = (reason: string) => ({
        conditions: [{ type: "Ready", reason, message: "why" }],
      });

      report(world, ready("ClusterUnavailable"));
      expect(await awaited(world)).toEqual({ name: "demo-app", problem: null });
      report(world, ready("SecretTaken"));
      expect(await awaited(world)).toEqual({ name: "demo-app", problem: "why" });
      report(world, { ...ready("Ready"), secretName: "demo-app" });
      expect(await awaited(world)).toBeNull();

      await create(world);
      expect(await awaited(world)).toEqual({ name: "demo-app", problem: null });
    });

    it("is replaced if its deletion waits for a leader", async () => {
      await using world = await start();
      world.server.change("raftusers", "demo-app", { metadata: { finalizers: [FINALIZER] } });
      world.server.remove("raftusers", "demo-app");

      expect((await errorOf(create(world))).code).toBe("UNAVAILABLE");
      expect(world.server.get("raftusers", "demo-app")).toBeNull();
    });

    it("is replaced by one with a password if the new cluster refuses TLS", async () => {
      await using world = await start();
      world.server.change("raftclusters", "demo", { spec: { tls: { client: { mode: "Off" } } } });

      expect((await errorOf(create(world))).code).toBe("UNAVAILABLE");
      await create(world);
      expect(world.server.get("raftusers", "demo-app")).toMatchObject({
        spec: { authentication: { type: "Password" } },
      });
    });

    it.each([
      ["Retain", true],
      ["Delete", false],
    ])("follows the volumes under the policy %s", async (policy, isKept) => {
      await using world = await start(policy);
      world.server.change("raftusers", "demo-app", { metadata: { finalizers: [FINALIZER] } });
      await world.host.removeFinalizer((await world.observe()).cluster, SIGNAL);

      const user = world.server.get("raftusers", "demo-app");
      expect([user !== null, user?.metadata.finalizers ?? []]).toEqual([isKept, []]);
    });
  });
});
