import { expect, it, onTestFinished } from "vitest";
import { PrefixCensus } from "../../../../src/api/usage/prefix-census.ts";
import { groupOf, PrefixTable } from "../../../../src/api/usage/prefix-table.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { StoredKv } from "../../../support/stored-kv.ts";

it.each([
  ["/registry/events/default/web.17a", "/registry/events/"],
  ["/registry/minions/node.example.com", "/registry/minions/"],
  ["/registry/services/specs/default/web", "/registry/services/specs/"],
  ["/registry/cert-manager.io/certificates/a/b", "/registry/cert-manager.io/certificates/"],
  ["/kubernetes.io/pods/default/web", "/kubernetes.io/pods/"],
  ["config/colour", "config/"],
  ["greeting", ""],
  [`a/${"x".repeat(200)}/b`, "a/"],
])("counts %s under %j", (key, prefix) => {
  expect(groupOf(key)).toBe(prefix);
});

it("keeps the heavy prefixes and exact totals, however many prefixes there are", () => {
  const users = new Map([
    ["tenants/a/", "ann"],
    ["tenants/b/", null],
  ]);
  const table = new PrefixTable({ kept: 10, weightOf: ({ keys }) => keys }, users);
  for (let at = 0; at < 10_000; at += 1) {
    table.of(`tenants/a/jobs/${at}/state`).keys += 1;
    table.of(`tenants/b/heavy/${at}`).keys += 2;
  }

  const keysOf = (tenant: string): number =>
    table.list(tenant).reduce((sum, { figures }) => sum + figures.keys, 0);
  expect(table.list("").at(-1)).toMatchObject({
    tenant: "ann",
    prefix: Buffer.from("jobs/"),
    isRest: true,
  });
  expect(table.list("").length).toBeLessThanOrEqual(21);
  expect(table.list("")[0]).toMatchObject({ tenant: "tenants/b/", figures: { keys: 20_000 } });
  expect(["", "tenants/a/", "tenants/b/"].map(keysOf)).toEqual([30_000, 10_000, 20_000]);
});

it.each([false, true])("counts keys and history in steps (newest layout: %s)", async (isNewest) => {
  const kv = await StoredKv.create({ isNewest });
  onTestFinished(() => kv.close());
  const clock = new ManualClock();
  const census = new PrefixCensus({ clock });
  const counted = (): unknown => {
    clock.advance(1000);
    expect(census.read(kv.machine, "").isCounting).toBe(true);
    clock.advance(1);
    return census
      .read(kv.machine, "")
      .prefixes?.map(({ figures }) => [figures?.storedBytes, figures?.keys]);
  };
  await kv.apply(...Array.from({ length: 600 }, (_, at) => put(`a/${1000 + at}`, "")));
  await kv.done(put("b/1", "x".repeat(100_000)));
  await kv.done(put("b/1", "x".repeat(50_000)));
  await kv.done(remove("a/1000"));

  expect(counted()).toEqual([
    [150_000 + 2 * 67, 1],
    [601 * 70, 599],
  ]);
  await kv.done({ type: "compact", revision: kv.machine.revision() });
  expect(counted()).toEqual([
    [50_067, 1],
    [599 * 70, 599],
  ]);

  clock.advance(90_000);
  expect(census.read(kv.machine, "").isCounted).toBe(false);
});
