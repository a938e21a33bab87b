import { expect, it } from "vitest";
import { queuesOf } from "../../../src/key-restore/queued-keys.ts";
import { tenantLeaseId } from "../../../src/state-machine/kv/auth/tenants.ts";
import type { Int64 } from "../../../src/utils/bytes.ts";

const IDS: readonly Int64[] = [9, 300, 0x694d77aa9e38260fn, -5, -(2n ** 63n)];

/** Returns the queues that all the keys are in. */
function sharedQueues(keys: readonly (readonly [string, Int64])[]): readonly string[] {
  return keys
    .map(([key, lease]) => queuesOf(Buffer.from(key), lease))
    .reduce((shared, queues) => shared.filter((queue) => queues.includes(queue)));
}

it.each([
  [16, 0],
  [10, 0],
  [16, 0x2ad5ff024d296],
  [10, 0x2ad5ff024d296],
])("finds a queue with lease ids in base %i and the tenant's secret %i", (base, secret) => {
  const keys = IDS.map((id) => [`a/${id.toString(base)}`, tenantLeaseId({ secret }, id)] as const);

  expect(new Set(sharedQueues(keys))).toEqual(new Set([`a/${secret}`]));
});

it.each([
  ["keys of two locks", ["a/1", 1], ["b/2", 2]],
  ["numbered keys with one lease", ["cache/1", 7], ["cache/2", 7]],
  ["numbered keys with unrelated leases", ["cache/1", 7001], ["cache/2", 9002]],
  ["keys without leases", ["a/0", 0], ["a/00", 0]],
] as const)("lets %s share a transaction", (_, one, other) => {
  expect(sharedQueues([one, other])).toEqual([]);
});
