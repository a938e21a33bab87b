import { describe, expect, it } from "vitest";
import { keySpaceOf, PASS_THROUGH } from "../../../../src/api/tenants/key-space.ts";
import { ANONYMOUS, CLUSTER, UNPROVEN } from "../../../../src/model/caller.ts";

const USER = { kind: "user", name: "ann", revision: 1 } as const;

describe("keySpaceOf", () => {
  it("gives the pass-through to every caller that is not a tenant", () => {
    for (const caller of [null, ANONYMOUS, CLUSTER, UNPROVEN, USER]) {
      expect(keySpaceOf({ caller })).toBe(PASS_THROUGH);
    }
  });

  it("prefixes the keys of a user or the cluster that acts as a tenant", () => {
    const tenant = { prefix: "t/", secret: 7, since: 1 };
    for (const caller of [USER, { kind: "cluster" } as const]) {
      const space = keySpaceOf({ caller: { ...caller, tenant } });
      expect(space.kind).toBe("tenant");
      expect(space.storedKey(Buffer.from("a"))).toEqual(Buffer.from("t/a"));
    }
  });
});

it("the pass-through returns each argument itself, without a copy", () => {
  const value = {};
  for (const [name, method] of Object.entries(PASS_THROUGH)) {
    if (typeof method === "function") {
      expect(method(value), name).toBe(value);
    }
  }
});
