import { assert, describe, expect, it } from "vitest";
import {
  closureOf,
  RESTORE_PLAN,
  storedClosure,
  withReason,
} from "../../../../../src/model/closure.ts";
import { type Gate, NEVER_CLOSED } from "../../../../../src/model/keyspaces.ts";
import { isBeingRestored } from "../../../../../src/model/restore-gate.ts";
import { accessDifferences } from "../../../../../src/state-machine/kv/auth/access-differences.ts";
import { authFromText, authToText } from "../../../../../src/state-machine/kv/auth/auth-rows.ts";
import { AuthState } from "../../../../../src/state-machine/kv/auth/auth-state.ts";
import { ownerMarkOf, ownersOf } from "../../../../../src/state-machine/kv/auth/owner-marks.ts";
import {
  type AccessChoices,
  accessVersionOf,
  formatVersionOfAccess,
  restoredAccess,
} from "../../../../../src/state-machine/kv/auth/restored-access.ts";
import type { AuthChange } from "../../../../../src/state-machine/kv/commands/auth-change.ts";
import {
  type Access,
  type ManagedChange,
  NO_LIMITS,
} from "../../../../../src/state-machine/kv/commands/managed-change.ts";

type Change = AuthChange | ManagedChange;
const BLUE = "tenants/blue/";

function after(state: AuthState, ...changes: readonly Change[]): AuthState {
  return changes.reduce((before, change) => {
    const next = before.after(change, 5);
    assert(next instanceof AuthState, JSON.stringify(next));
    return next;
  }, state);
}

function managed(name: string, access: Access, secret = 1): Change {
  const declaration = {
    access,
    limits: NO_LIMITS,
    acceptsCertificates: true,
    notBeforeSeconds: 0,
    revocation: "",
    command: "edit",
  };
  return {
    type: "putUser",
    name,
    declaration,
    hash: `hash-of-${name}`,
    secret,
    overlapUntilSeconds: 0,
  };
}

const tenant = (name: string, secret = 1): Change =>
  managed(name, { kind: "tenant", prefix: `tenants/${name}/` }, secret);

function gated(state: AuthState, gate: Partial<Gate>, keyspace = BLUE): AuthState {
  const attempt = state.gateOf(keyspace).attempt + 1;
  return state.withGate(keyspace, { ...NEVER_CLOSED, attempt, ...gate });
}

const reasonsOf = (state: AuthState): readonly string[] => closureOf(state.gateOf(BLUE)).reasons;

function restore(saved: AuthState, present: AuthState, choices: Partial<AccessChoices> = {}) {
  const sources = {
    saved,
    present: authFromText(authToText(present)),
    revision: 100,
    isCurrent: true,
    isOwnBackup: true,
    usersFromBackup: false,
    ...choices,
  };
  const state = restoredAccess(sources);
  return { state, said: accessDifferences(sources, state).join("\n") };
}

const SAVED = after(
  AuthState.EMPTY,
  { type: "userAdd", name: "root", hash: "hash-leaked" },
  { type: "userGrantRole", name: "root", role: "root" },
  { type: "userAdd", name: "gone", hash: "hash-gone" },
  { type: "roleAdd", name: "reader" },
  { type: "enable" },
  tenant("blue"),
  managed("admin", { kind: "root" }),
);
const PRESENT = after(
  SAVED,
  { type: "userChangePassword", name: "root", hash: "hash-fresh" },
  { type: "userDelete", name: "gone" },
  { type: "userAdd", name: "added", hash: "hash-added" },
  { type: "roleDelete", name: "reader" },
  { type: "deleteUser", name: "admin" },
  managed("admin", { kind: "ranges", permissions: [] }),
);

describe("the users of a restored cluster", () => {
  it("are the present ones, and the differences name no hash", () => {
    const { state, said } = restore(SAVED, PRESENT);

    expect([state.users, state.roles, state.mode]).toEqual([
      PRESENT.users,
      PRESENT.roles,
      "Require",
    ]);
    expect(said.split("\n").map((line) => line.split(": ")[1])).toEqual([
      "gone",
      "added",
      "admin, root",
      "reader",
    ]);
    expect(said).not.toContain("hash-");
    expect(restore(SAVED, SAVED).said).toBe("");
  });

  it("come from the backup on request, except for the managed ones", () => {
    const { state, said } = restore(SAVED, PRESENT, { usersFromBackup: true });

    expect([...state.users.keys()].toSorted()).toEqual(["admin", "blue", "gone", "root"]);
    expect(state.users.get("root")?.hash).toBe("hash-leaked");
    expect(state.users.get("admin")).toEqual(PRESENT.users.get("admin"));
    expect(said).toContain("can log in again, with the passwords of the backup: gone");
  });

  it("keep the present root if a login is required and the backup has none", () => {
    const { users } = restore(AuthState.EMPTY, PRESENT, { usersFromBackup: true }).state;

    expect(users.get("root")).toEqual(PRESENT.users.get("root"));
    expect(users.has("added")).toBe(false);
  });

  it("do not include a tenant that was deleted, whose keys the plan names", () => {
    const { state, said } = restore(SAVED, AuthState.EMPTY);

    expect(state.users.has("blue")).toBe(false);
    expect(said).toContain(`if they have moved to another cluster: ${BLUE}`);
  });

  it("lose their managed credentials if the member may have missed a revocation", () => {
    const { users } = restore(SAVED, PRESENT, { isCurrent: false }).state;

    expect(users.get("blue")).toMatchObject({
      hash: null,
      managed: { acceptsCertificates: false },
    });
    expect(users.get("root")?.hash).toBe("hash-fresh");
  });

  it("never come from a member that is older than its cluster's own backup", () => {
    const fenced = gated(PRESENT, { state: "fenced" });
    const { state } = restore(fenced, SAVED, { isCurrent: false });

    expect([state.users.get("root")?.hash, state.gateOf(BLUE).state]).toEqual([
      "hash-fresh",
      "fenced",
    ]);
    const ofStranger = restore(fenced, SAVED, { isCurrent: false, isOwnBackup: false });
    expect(ofStranger.state.users.get("root")?.hash).toBe("hash-leaked");
  });

  it("are all carried if there are many, while the differences stay short", () => {
    const names = Array.from({ length: 9000 }, (_, at) => `${at}`.padEnd(200, "x"));
    const users = new Map(names.map((name) => [name, { hash: "h", roles: [], since: 1 }]));
    const many = new AuthState({ settings: SAVED.settings, users, roles: new Map() });
    const { state, said } = restore(AuthState.EMPTY, many);

    expect(state.users.size).toBe(9000);
    expect(said).toContain("and 8990 more");
    expect(said.length).toBeLessThan(1500);
  });
});

describe("the tenants of a restored cluster", () => {
  it("keep the secret of the backup's leases, and begin empty if the backup lacks them", () => {
    const present = after(AuthState.EMPTY, tenant("blue", 2), tenant("green", 3));
    const { tenants } = restore(SAVED, present).state;

    expect([...tenants.values()]).toEqual([
      { prefix: BLUE, secret: 1, since: 5 },
      { prefix: "tenants/green/", secret: 3, since: 100 },
    ]);
  });

  it("never share keys with a tenant of the backup", () => {
    const present = after(AuthState.EMPTY, managed("all", { kind: "tenant", prefix: "tenants/" }));
    const { state, said } = restore(SAVED, present);

    expect([[...state.tenants.keys()], state.users.has("all")]).toEqual([[BLUE], false]);
    expect(said).toContain("do not fit the backup: all");
  });

  it("keep the backup's marks of deleted tenants, which protect their history", () => {
    const mark = "raft:deleted-tenant:3:tenants/old/";

    expect(
      restore(after(SAVED, { type: "roleAdd", name: mark }), PRESENT).state.roles.has(mark),
    ).toBe(true);
  });

  const restoring = { state: "target", plan: `${RESTORE_PLAN}earlier` } as const;
  it.each<[string, Partial<Gate>, Partial<Gate>, Partial<Gate>, string]>([
    [
      "has moved away",
      {},
      { state: "fenced", plan: "fence", closedAt: 900, historyFrom: 800 },
      { state: "fenced", plan: "fence", closedAt: 100, historyFrom: 0 },
      "are fenced",
    ],
    [
      "has come back",
      { state: "fenced" },
      { plan: "back" },
      { state: "open", plan: "back" },
      "stay open",
    ],
    [
      "is receiving a copy",
      {},
      { state: "target", plan: "mirror" },
      { state: "target", plan: "mirror" },
      "is copying",
    ],
    [
      "was promoted",
      { state: "target", plan: "mirroring" },
      { plan: "promoted" },
      { state: "target", plan: `${RESTORE_PLAN}promoted` },
      "tenant restore",
    ],
    ["is half restored", {}, restoring, { state: "open", plan: "earlier", attempt: 3 }, ""],
  ])("get the right gate if the tenant %s", (_what, saved, present, expected, text) => {
    const backup = gated(SAVED, saved);
    const { state, said } = restore(backup, gated(backup, present));

    expect(state.gateOf(BLUE)).toMatchObject(expected);
    expect(isBeingRestored(state.gateOf(BLUE))).toBe(text === "tenant restore");
    expect(said).toContain(text);
    expect(said.includes(BLUE)).toBe(text !== "");
  });

  it("have no keys from before a mirror's closing if the backup has an unfinished copy", () => {
    const copying = { state: "target", plan: "mirror" } as const;
    const backup = gated(SAVED, { ...copying, closedAt: 2 });
    const { state } = restore(backup, gated(backup, { ...copying, closedAt: 9 }));

    expect(state.gateOf(BLUE)).toMatchObject({ ...copying, closedAt: 0 });
  });

  it.each([
    ["suspension", ["incomplete", "suspended"]],
    ["fence", ["fenced", "incomplete"]],
  ])("stay incomplete beside a present %s", (plan, reasons) => {
    const backup = gated(SAVED, { state: "target" });
    const { state, said } = restore(backup, gated(backup, { state: "fenced", plan }));

    expect(reasonsOf(state)).toEqual(reasons);
    expect(said.includes("are fenced")).toBe(plan === "fence");
  });

  it("stay closed if the backup has another tenant of their name, in every such restore", () => {
    const second = after(AuthState.EMPTY, tenant("blue", 2));
    const { state, said } = restore(SAVED, second);
    const ended = withReason(closureOf(state.gateOf(BLUE)), "foreign", false);
    const reopened = gated(state, storedClosure(ended));

    expect(reasonsOf(state)).toEqual(["foreign"]);
    expect(said).toMatch(/keys of other tenants.*reopen --tenant.*: tenants\/blue\/$/m);
    expect(reasonsOf(reopened)).toEqual([]);
    expect(reasonsOf(restore(SAVED, reopened).state)).toEqual(["foreign"]);
    expect(reasonsOf(restore(state, reopened).state)).toEqual(["foreign"]);
    expect(reasonsOf(restore(second, state).state)).toEqual([]);
    expect(reasonsOf(restore(reopened, reopened).state)).toEqual([]);
  });

  it("stay open for a recreated user that has regained its retained keys", () => {
    const present = after(SAVED, { type: "deleteUser", name: "blue" }, tenant("blue", 2));

    expect(restore(SAVED, present).state.gates.size).toBe(0);
  });

  it("stay fenced if they were deleted after their move, and so does a whole cluster", () => {
    const { state } = restore(
      gated(SAVED, { state: "fenced" }),
      gated(AuthState.EMPTY, { state: "fenced" }, ""),
    );

    expect([state.gateOf(BLUE).state, state.gateOf("").state]).toEqual(["fenced", "fenced"]);
  });
});

it("gives each state of a cluster another version, and the format that its rows need", () => {
  const withUser = after(AuthState.EMPTY, { type: "userAdd", name: "a", hash: null });
  const states = [AuthState.EMPTY, withUser, SAVED, gated(SAVED, { state: "fenced" })];
  const allowed = after(SAVED, { type: "setMode", mode: "Allow", command: "edit" });

  expect(new Set([...states, allowed].map(accessVersionOf)).size).toBe(5);
  expect(states.map(formatVersionOfAccess)).toEqual([1, 11, 13, 15]);
});

describe("the owner of a restored tenant", () => {
  const owned = (namespaceUid: string, clusterNamespaceUid = "here", state = SAVED): AuthState =>
    after(state, {
      type: "roleAdd",
      name: ownerMarkOf(state, BLUE, { namespaceUid, clusterNamespaceUid }),
    });
  const retained = after(SAVED, { type: "deleteUser", name: "blue" });

  it.each([
    ["the same namespace", owned("new"), []],
    ["a former namespace", owned("former"), ["foreign"]],
    ["another Kubernetes cluster", owned("former", "there"), []],
    ["a live tenant without an owner", SAVED, []],
    ["a retained tenant without an owner", retained, ["foreign"]],
  ])("stays the present one with a backup of %s", (_name, saved, reasons) => {
    for (const usersFromBackup of [false, true]) {
      const { state, said } = restore(saved, owned("new"), { usersFromBackup });

      expect(reasonsOf(state)).toEqual(reasons);
      expect(ownersOf(state, BLUE)).toMatchObject([{ namespaceUid: "new" }]);
      expect(said).not.toContain("tenant-owner");
    }
  });

  it("comes from the backup if the tenant was deleted since", () => {
    const { state } = restore(owned("former"), AuthState.EMPTY);

    expect(ownersOf(state, BLUE)).toMatchObject([{ namespaceUid: "former" }]);
  });

  it("is not that of an earlier tenant with the same prefix", () => {
    const emptied = owned("former", "here", retained).withoutTenant(BLUE);
    assert(emptied instanceof AuthState);

    expect(ownersOf(after(emptied, tenant("blue", 2)), BLUE)).toEqual([]);
  });
});
