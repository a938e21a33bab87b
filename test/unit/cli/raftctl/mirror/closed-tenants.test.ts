import { expect, it } from "vitest";
import { closedTenantLines } from "../../../../../src/cli/raftctl/mirror/promotion-texts.ts";
import { type Gate, NEVER_CLOSED } from "../../../../../src/model/keyspaces.ts";

it("names only the tenants that a failover leaves closed in the middle of a copy", () => {
  const gates = new Map<string, Gate>([
    ["open/", NEVER_CLOSED],
    ["moved/", { ...NEVER_CLOSED, state: "fenced" }],
  ]);
  expect(closedTenantLines(gates, "raftctl")).toEqual([]);

  gates.set("half/", { ...NEVER_CLOSED, state: "target" });
  expect(closedTenantLines(gates, "raftctl")).toEqual([expect.stringContaining("move: half/. ")]);
});
