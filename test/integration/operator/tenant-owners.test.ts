import { afterAll, beforeAll, expect, it } from "vitest";
import { AUTH, SPACES } from "../../../src/gen/methods.ts";
import { type SharedNode, startSharedNode, UserWorld } from "./user-world.ts";

const DELETING = { retentionPolicy: { whenDeleted: "Delete" } };

let node: SharedNode;
beforeAll(async () => {
  node = await startSharedNode();
});
afterAll(() => node[Symbol.asyncDispose]());

/** Creates a namespace, or replaces it by one with another uid. */
function renew(world: UserWorld, name: string): void {
  if (world.server.get("namespaces", name) !== null) {
    world.server.remove("namespaces", name);
  }
  world.server.create("namespaces", { metadata: { name } });
}

/** Starts a world in which the tenant `TEAM/app` has a key. Without uids, it gets no owner. */
async function start(team: string, { hasUids = true } = {}) {
  const world = await UserWorld.start(node, { namespaceSelector: {} });
  for (const name of hasUids ? ["default", team] : []) {
    renew(world, name);
  }
  const path = `${team}/app`;
  await world.create(`default/root-${team}`, { access: "Root" });
  const root = world.client(`default/root-${team}`);
  expect(await world.create(path)).toBe("Ready");
  expect(await world.client(path).put("secret")).toBe("OK");
  return {
    world,
    path,
    root,
    remove: async (): Promise<void> => {
      expect(await world.delete(path)).toBe("gone");
      if (world.get("secrets", path) !== null) {
        world.remove("secrets", path);
      }
    },
    marks: async (): Promise<readonly string[]> => {
      const { roles } = await root.call(AUTH.RoleList, {});
      return roles.filter((role) => role.includes("tenant-owner") && role.includes(path));
    },
  };
}

it("closes a tenant to a new namespace with its name, until it is handed over", async () => {
  const { world, path, root, remove, marks } = await start("reused");
  await remove();
  expect(await world.create(path)).toBe("Ready");
  await remove();

  renew(world, "reused");
  expect(await world.create(path)).toBe("TenantClosed");
  expect(await world.client(path).put("other")).not.toBe("OK");

  const { space, attempt } = await root.call(SPACES.Describe, { tenant: path });
  await root.call(SPACES.Open, { space, attempt });
  world.restartOperator();
  expect(await world.reconcile(path)).toBe("Ready");
  expect(await root.keys()).toContainEqual(expect.stringContaining(`${path}/secret`));
  expect(await marks()).toHaveLength(1);

  await world.change(path, DELETING);
  await remove();
  expect(await marks()).toEqual([]);
});

it("does not let the new namespace delete the former one's keys", async () => {
  const { world, path, root, remove } = await start("hostile");
  await remove();
  renew(world, "hostile");

  // The first RaftUser is deleted before it has reached the cluster, and the second one after.
  world.aroundPut = () => {
    throw new Error("the operator stops");
  };
  await expect(world.create(path, DELETING)).rejects.toThrow("the operator stops");
  world.aroundPut = () => undefined;
  await remove();
  expect(await world.create(path, DELETING)).toBe("TenantClosed");
  await remove();

  expect(await world.create(path)).toBe("TenantClosed");
  expect(await root.keys()).toContainEqual(expect.stringContaining(`${path}/secret`));
});

it("closes no tenant where the cluster's own namespace is another one too", async () => {
  const { world, path, remove } = await start("moved");
  renew(world, "moved");
  renew(world, "default");
  expect(await world.reconcile(path)).toBe("Ready");

  await remove();
  renew(world, "moved");
  expect(await world.create(path)).toBe("TenantClosed");
});

it.each([
  ["bound", "Ready"],
  ["retained", "TenantClosed"],
])("treats a tenant from before the uids that is %s as %s", async (team, reason) => {
  const { world, path, remove } = await start(team, { hasUids: false });
  if (team === "retained") {
    await remove();
  }
  renew(world, "default");
  renew(world, team);
  if (team === "bound") {
    await remove();
  }

  expect(await world.create(path)).toBe(reason);
});
