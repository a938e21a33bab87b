import { expect, it } from "vitest";
import type {
  AdminTarget,
  StatusCallOptions,
} from "../../../../src/operator/admin/admin-client.ts";
import type { FakeWorld } from "./fake-world.ts";
import { observe, startCluster } from "./scaling-world.ts";

async function told(world: FakeWorld): Promise<readonly unknown[]> {
  const lists: unknown[] = [];
  const value = (target: AdminTarget, options: StatusCallOptions) => {
    lists.push(options.suspendedTenants?.keyPrefixes);
    return world.status(target, options);
  };
  await observe(world, Object.create(world, { status: { value } }) as FakeWorld);
  return lists;
}

it("tells every member which tenants the spec suspends, and when none is left", async () => {
  const world = await startCluster(3);
  const tenants = [
    { namespace: "team", name: "ann", suspend: true },
    { namespace: "team", name: "bob", suspend: false },
  ];
  world.changeSpec({ auth: { tenants } });
  expect(await told(world)).toEqual(Array.from({ length: 3 }, () => ["tenants/team/ann/"]));

  world.changeSpec({ auth: {} });
  expect(await told(world)).toEqual([[], [], []]);
});
