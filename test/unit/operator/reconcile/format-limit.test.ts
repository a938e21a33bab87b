import { expect, it } from "vitest";
import type { StatusCallOptions } from "../../../../src/operator/admin/admin-client.ts";
import { observe, settle, startCluster } from "./scaling-world.ts";

it.each([
  [undefined, 0],
  [17, 19],
  [20, 20],
])("sends the members spec.maxFormatVersion %s as %i", async (maxFormatVersion, version) => {
  const world = await startCluster(1, maxFormatVersion === undefined ? {} : { maxFormatVersion });
  const sent: StatusCallOptions["formatLimit"][] = [];

  await observe(world, {
    status: (target, told) => {
      sent.push(told.formatLimit);
      return world.status(target, told);
    },
  });

  expect(sent).toEqual([{ version }]);
});

it.each([
  [{ formatVersion: 19, formatAllowed: 19 }, "True/WithinFormatLimit", "is 17, but counts as 19"],
  [{ formatVersion: 20, formatAllowed: 19 }, "False/FormatLimitPassed", "only format 19"],
  [{ formatVersion: 19, formatAllowed: 20 }, "False/FormatLimitNotEnforced", "to format 20"],
])("reports members with %j under a limit of 17 as %s", async (formats, condition, text) => {
  const world = await startCluster(1, { maxFormatVersion: 17 });
  world.amendStatus = (status) => ({ ...status, ...formats });

  await settle(world);

  expect(world.condition("FormatLimited")).toBe(condition);
  expect(world.message("FormatLimited")).toContain(text);
});
