import { expect, it, onTestFinished } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { CLOSED_KEYSPACE_HEADER } from "../../../src/model/keyspaces.ts";
import { eventually } from "../../support/eventually.ts";
import type { UserClient } from "../../support/user-client.ts";
import { SharedNode } from "./shared-node.ts";

async function leaseKey(client: UserClient, TTL: number): Promise<void> {
  const codecs = [pb.LeaseGrantRequest, pb.LeaseGrantResponse] as const;
  const { ID } = await client.call("etcdserverpb.Lease/LeaseGrant", codecs, { TTL });
  await client.put("leased", "1", Number(ID));
}

it("keeps a suspended tenant out whatever it claims, while its leases wait", async () => {
  const shared = await SharedNode.start({ hasUsers: true });
  onTestFinished(() => shared.close());
  await shared.users.put({ name: "ann" }, { password: "secret" });
  const token = await shared.root.authenticate("ann", "secret");
  const [ann, bob] = [shared.connect({ headers: { token } }), await shared.add({ name: "bob" })];
  const insisting = shared.connect({ headers: { token, [CLOSED_KEYSPACE_HEADER]: "fenced" } });
  // On a busy machine, the lease can expire before the suspension begins.
  await eventually(async () => {
    await shared.users.suspend("tenants/ann/", false);
    await leaseKey(ann, 2);
    await shared.users.suspend("tenants/ann/", true);
    expect(await shared.root.list()).toEqual(["tenants/ann/leased=1"]);
  });

  await expect(ann.put("a", "")).rejects.toThrow("has suspended this tenant");
  await expect(insisting.list()).rejects.toThrow("has suspended this tenant");
  await leaseKey(bob, 3);
  await eventually(async () => expect(await bob.list()).toEqual([]));
  expect(await shared.root.list()).toEqual(["tenants/ann/leased=1"]);

  await shared.users.suspend("tenants/ann/", false);
  await eventually(async () => expect(await ann.list()).toEqual([]));
});
