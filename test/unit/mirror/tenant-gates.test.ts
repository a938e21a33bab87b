import { describe, expect, it } from "vitest";
import { rowsDuring, tenantGatesIn } from "../../../src/mirror/tenant-gates.ts";
import type { KeyValue } from "../../../src/model/key-value.ts";
import { type Gate, NEVER_CLOSED } from "../../../src/model/keyspaces.ts";
import { RESTORE_PLAN } from "../../../src/model/closure.ts";
import { authWrites, gateKey } from "../../../src/state-machine/kv/auth/auth-rows.ts";
import { AuthState } from "../../../src/state-machine/kv/auth/auth-state.ts";
import { encodeGate } from "../../../src/state-machine/kv/rows/keyspace-rows.ts";

const TENANT = "blue/";
/** Three restores: from revision 10 to 20, from 30 to 40, and from 50 to 60. */
const AFTER_FIRST: Gate = { ...NEVER_CLOSED, attempt: 2, closedAt: 10, historyFrom: 21 };
const AFTER_SECOND: Gate = { ...NEVER_CLOSED, attempt: 4, closedAt: 30, historyFrom: 41 };
const AFTER_THIRD: Gate = { ...NEVER_CLOSED, attempt: 6, closedAt: 50, historyFrom: 61 };
const DURING_THIRD: Gate = {
  ...AFTER_SECOND,
  state: "target",
  attempt: 5,
  closedAt: 50,
  plan: RESTORE_PLAN,
};

function rowsOf(gate: Gate, secret = 7): readonly KeyValue[] {
  const { settings, users, roles } = AuthState.EMPTY;
  const tenants = new Map([[TENANT, { prefix: TENANT, secret, since: 1 }]]);
  const writes = [
    ...authWrites(AuthState.EMPTY, new AuthState({ settings, users, roles, tenants })),
  ];
  return [
    ...writes.filter((write) => write.op === "put"),
    { key: gateKey(TENANT), value: encodeGate(gate) },
  ];
}

/** Returns the copy's state after each step, in which it reads a gate and moves to a revision. */
function follow(
  ...steps: readonly (readonly [source: Gate, through: number])[]
): readonly string[] {
  let [copies, from] = [rowsOf(AFTER_FIRST), 25];
  return steps.map(([source, through]) => {
    copies = rowsDuring({ from, through }, rowsOf(source), copies);
    from = through;
    return tenantGatesIn(copies).get(TENANT)?.state ?? "missing";
  });
}

describe("the copy of a tenant", () => {
  it("is open before and after a restore, and closed while it has a part of it", () => {
    const steps = [26, 28, 35, 45, 46].map((through) => [AFTER_SECOND, through] as const);

    expect(follow(...steps)).toEqual(["open", "open", "target", "target", "open"]);
  });

  it.each([
    ["has begun", DURING_THIRD],
    ["has ended", AFTER_THIRD],
  ])("is closed during a restore if the next one %s at the source", (_, later) => {
    expect(follow([AFTER_SECOND, 26], [later, 35])).toEqual(["open", "target"]);
  });

  it("is closed during the restore of a tenant that was created again under its name", () => {
    const originals = rowsOf({ ...DURING_THIRD, attempt: 3 }, 8);

    const rows = rowsDuring({ from: 25, through: 35 }, originals, rowsOf(AFTER_FIRST));

    expect(tenantGatesIn(rows).get(TENANT)?.state).toBe("target");
  });
});
