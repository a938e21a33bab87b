import { expect, it } from "vitest";
import { grantLease } from "../../../../src/api/lease/grant-lease.ts";
import { ResponseHeaders } from "../../../../src/api/response-header.ts";
import { CLUSTER } from "../../../../src/model/caller.ts";
import { createKvServiceHarness } from "../../../support/kv-service-harness.ts";

const tenant = { prefix: "blue/", secret: 1, since: 1 };

it.each([
  ["the cluster", CLUSTER, 20],
  ["a tenant", { kind: "cluster", tenant } as const, 2],
])("keeps a burst of grants within the limit of %s", async (_whose, caller, limit) => {
  const { machine, node } = await createKvServiceHarness({ keyBytesMax: 1, rangeBytesMax: 1 });
  let last: Promise<unknown> = Promise.resolve();
  const propose: typeof node.propose = (...proposal) => {
    const queued = last.then(async () => await node.propose(...proposal));
    last = queued;
    return queued;
  };
  const dependencies = {
    machine,
    node: { ...node, propose },
    leases: { ttlMin: 2, leasesMax: 20 },
    headers: new ResponseHeaders(),
  };
  const grant = async (id: number) =>
    await grantLease(
      { id, ttl: 60 },
      { deadlineMs: 1000, caller, peer: "127.0.0.1:1" },
      dependencies,
    );
  await grant(1);
  await expect(grant(1)).rejects.toThrow("lease already exists");
  await Promise.allSettled(Array.from({ length: 30 }, () => grant(0)));

  expect(machine.leases().size).toBe(limit);
});
