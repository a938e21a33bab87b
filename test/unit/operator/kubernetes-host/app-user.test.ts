import { describe, expect, it } from "vitest";
import { FINALIZER } from "../../../../src/operator/crd/api-types.ts";
import { errorOf, SIGNAL, startWorld, type World } from "./kubernetes-world.ts";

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

  it("leaves a RaftUser of its name alone", async () => {
    await using world = await startWorld();
    const before = world.server.create("raftusers", { metadata: { name: "demo-app" }, spec: {} });
    await create(world);

    expect([world.server.get("raftusers", "demo-app"), await awaited(world)]).toEqual([
      before,
      null,
    ]);
  });

  describe("that exists", () => {
    async function start(whenDeleted = "Retain"): Promise<World> {
      const world = await startWorld();
      const spec = { storage: { retentionPolicy: { whenDeleted } } };
      world.server.change("raftclusters", "demo", { metadata: { finalizers: [FINALIZER] }, spec });
      await create(world);
      // The fake API server applies no defaults.
      const defaults = { retentionPolicy: { whenDeleted: "Retain" } };
      world.server.change("raftusers", "demo-app", { spec: defaults });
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

    it("holds up a new cluster while it is being deleted", async () => {
      await using world = await start();
      world.server.change("raftusers", "demo-app", { metadata: { finalizers: [FINALIZER] } });
      world.server.remove("raftusers", "demo-app");

      expect((await errorOf(create(world))).code).toBe("UNAVAILABLE");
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
