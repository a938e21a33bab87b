import { describe, expect, it } from "vitest";
import type {
  AuthChange,
  PermissionType,
} from "../../../../../src/state-machine/kv/commands/auth-change.ts";
import {
  AUTH_ITEMS_MAX,
  AuthState,
  ITEM_PARTS_MAX,
} from "../../../../../src/state-machine/kv/auth/auth-state.ts";
import type { Rights } from "../../../../../src/state-machine/kv/auth/rights.ts";
import type { Caller } from "../../../../../src/model/caller.ts";

const ROOT: readonly AuthChange[] = [
  { type: "userAdd", name: "root", hash: "h" },
  { type: "roleAdd", name: "root" },
  { type: "userGrantRole", name: "root", role: "root" },
];

function after(changes: readonly AuthChange[], from: AuthState = AuthState.EMPTY): AuthState {
  return changes.reduce((state, change) => {
    const next = state.after(change);
    if (!(next instanceof AuthState)) {
      throw new Error(`${change.type}: ${next.message}`);
    }
    return next;
  }, from);
}

function refusal(change: AuthChange, state: AuthState): string | null {
  const next = state.after(change);
  return next instanceof AuthState ? null : next.message.replace("etcdserver: ", "");
}

function grant(
  name: string,
  type: PermissionType,
  [key, rangeEnd = ""]: readonly string[],
): AuthChange {
  return { type: "roleGrantPermission", name, permission: { type, key: key ?? "", rangeEnd } };
}

function userWith(...permissions: readonly AuthChange[]): readonly AuthChange[] {
  return [
    ...ROOT,
    { type: "userAdd", name: "ann", hash: "h" },
    { type: "roleAdd", name: "r" },
    { type: "userGrantRole", name: "ann", role: "r" },
    ...permissions,
    { type: "enable" },
  ];
}

function callerOf(name: string, state: AuthState): Caller {
  return { kind: "user", name, revision: state.settings.revision };
}

function rightsOf(name: string, state: AuthState): Rights {
  const rights = state.rightsOf(callerOf(name, state));
  if ("message" in rights) {
    throw new Error(rights.message);
  }
  return rights;
}

describe("users and roles", () => {
  it("are enabled only with a user root that has the role root, and again without effect", () => {
    const enable: AuthChange = { type: "enable" };

    expect(refusal(enable, AuthState.EMPTY)).toBe("root user does not exist");
    expect(refusal(enable, after(ROOT.slice(0, 2)))).toBe("root user does not have root role");
    const enabled = after([...ROOT, enable]);
    expect(enabled.mode).toBe("Require");
    expect(enabled.after(enable)).toBe(enabled);
  });

  it("have a revision that each change and disabling increase, but enabling does not", () => {
    expect(AuthState.EMPTY.settings.revision).toBe(1);
    const users = after(ROOT);
    expect(users.settings.revision).toBe(4);
    const enabled = after([{ type: "enable" }], users);
    expect(enabled.settings.revision).toBe(4);
    expect(after([{ type: "disable" }], enabled).settings.revision).toBe(5);
    expect(after([{ type: "disable" }], users)).toBe(users);
  });

  it("keep the user and the role root while they are enabled", () => {
    const state = after([...ROOT, { type: "enable" }]);
    const changes: readonly AuthChange[] = [
      { type: "userDelete", name: "root" },
      { type: "roleDelete", name: "root" },
      { type: "userRevokeRole", name: "root", role: "root" },
    ];

    expect(changes.map((change) => refusal(change, state))).toEqual(
      changes.map(() => "invalid auth management"),
    );
    expect(changes.map((change) => refusal(change, after(ROOT)))).toEqual([null, null, null]);
  });

  it("refuse what does not exist, or exists already, in etcd's words", () => {
    const state = after(userWith(grant("r", "read", ["a"])));
    const refused: readonly (readonly [AuthChange, string])[] = [
      [{ type: "userAdd", name: "", hash: null }, "user name is empty"],
      [{ type: "userAdd", name: "ann", hash: null }, "user name already exists"],
      [{ type: "userDelete", name: "bob" }, "user name not found"],
      [{ type: "userChangePassword", name: "bob", hash: "" }, "user name not found"],
      [{ type: "userGrantRole", name: "bob", role: "q" }, "user name not found"],
      [{ type: "userGrantRole", name: "ann", role: "q" }, "role name not found"],
      [{ type: "userRevokeRole", name: "bob", role: "r" }, "user name not found"],
      [{ type: "userRevokeRole", name: "ann", role: "q" }, "role is not granted to the user"],
      [{ type: "roleAdd", name: "" }, "role name is empty"],
      [{ type: "roleAdd", name: "r" }, "role name already exists"],
      [{ type: "roleDelete", name: "q" }, "role name not found"],
      [grant("q", "read", ["a"]), "role name not found"],
      [
        { type: "roleRevokePermission", name: "r", key: "a", rangeEnd: "b" },
        "permission is not granted to the role",
      ],
      [{ type: "roleRevokePermission", name: "q", key: "a", rangeEnd: "b" }, "role name not found"],
    ];

    expect(refused.map(([change]) => refusal(change, state))).toEqual(
      refused.map(([, text]) => text),
    );
  });

  it("refuse a permission for an empty range (etcd 15619)", () => {
    const state = after(userWith());

    for (const range of [["b", "a"], ["a", "a"], [""], ["", "b"]]) {
      expect(refusal(grant("r", "read", range), state)).toBe("invalid auth management");
    }
    expect(refusal(grant("r", "read", ["b", "\0"]), state)).toBeNull();
  });

  it("lose a role that is deleted", () => {
    const state = after([{ type: "roleDelete", name: "r" }], after(userWith()));

    expect(state.users.get("ann")?.roles).toEqual([]);
  });

  it("replace the type of a permission for the same key and end (etcd 21845)", () => {
    const state = after(
      userWith(
        grant("r", "readwrite", ["a", "b"]),
        grant("r", "readwrite", ["a", "c"]),
        grant("r", "read", ["a", "c"]),
        grant("r", "read", ["a", "b"]),
      ),
    );

    expect(rightsOf("ann", state).write.around("a")).toBeNull();
    expect(rightsOf("ann", state).read.around("a")).toEqual({ start: "a", end: "c" });
  });

  it("unite the permissions of all roles, reads and writes apart", () => {
    const state = after([
      ...userWith(grant("r", "read", ["a", "c"]), grant("r", "write", ["c", "d"])),
      { type: "roleAdd", name: "s" },
      grant("s", "readwrite", ["c", "e"]),
      { type: "userGrantRole", name: "ann", role: "s" },
    ]);

    const { read, write } = rightsOf("ann", state);
    expect(read.covers({ start: "a", end: "e" })).toBe(true);
    expect(write.covers({ start: "a", end: "e" })).toBe(false);
    expect(write.covers({ start: "c", end: "e" })).toBe(true);
  });

  it("give everything to the role root, whichever user has it", () => {
    const state = after([...userWith(), { type: "userGrantRole", name: "ann", role: "root" }]);

    expect(rightsOf("ann", state).isRoot).toBe(true);
  });

  it("are the same object for a user whom a change does not concern", () => {
    const state = after(userWith(grant("r", "read", ["a"])));
    const other = after([{ type: "userAdd", name: "bob", hash: null }], state);

    expect(rightsOf("ann", other)).toBe(rightsOf("ann", state));
    expect(rightsOf("ann", after([grant("r", "read", ["b"])], other))).not.toBe(
      rightsOf("ann", state),
    );
  });

  it("void a login by a new password, by deletion and by disabling, not by other users", () => {
    const state = after(userWith());
    const ann = callerOf("ann", state);
    const refused = (changes: readonly AuthChange[]): unknown => {
      const rights = after(changes, state).rightsOf(ann);
      return "message" in rights ? rights.message.replace("etcdserver: ", "") : null;
    };

    expect(refused([{ type: "userAdd", name: "bob", hash: null }])).toBeNull();
    expect(refused([{ type: "userChangePassword", name: "ann", hash: "i" }])).toBe(
      "revision of auth store is old",
    );
    expect(refused([{ type: "userDelete", name: "ann" }])).toBe("permission denied");
    expect(
      refused([
        { type: "userDelete", name: "ann" },
        { type: "userAdd", name: "ann", hash: "h" },
      ]),
    ).toBe("revision of auth store is old");
    expect(refused([{ type: "disable" }, { type: "enable" }])).toBe(
      "revision of auth store is old",
    );
  });

  it("check known users only, or everybody, by the mode", () => {
    const anonymous: Caller = { kind: "anonymous" };
    const inMode = (mode: "Off" | "Allow" | "Require"): AuthState =>
      after([{ type: "setMode", mode, command: "kubectl edit raft demo" }], after(userWith()));

    expect(inMode("Off").rightsOf(callerOf("ann", inMode("Off")))).toMatchObject({ isRoot: true });
    expect(inMode("Allow").rightsOf(anonymous)).toMatchObject({ isRoot: true });
    expect(rightsOf("ann", inMode("Allow")).isRoot).toBe(false);
    expect(inMode("Require").rightsOf(anonymous)).toMatchObject({
      message: "etcdserver: user name is empty",
    });
    expect(inMode("Require").rightsOf({ kind: "cluster" })).toMatchObject({ isRoot: true });
  });

  it("name the command that changes the mode if clients may not", () => {
    const command = "kubectl edit raft demo";
    const state = after([...ROOT, { type: "setMode", mode: "Allow", command }]);

    expect(refusal({ type: "enable" }, state)).toContain(command);
    expect(refusal({ type: "disable" }, state)).toContain(command);
    expect(refusal({ type: "setMode", mode: "Off", command }, state)).toBeNull();
  });

  it("have limits", () => {
    const users = new Map(
      Array.from({ length: AUTH_ITEMS_MAX }, (_, at) => [
        `u${at}`,
        { hash: null, roles: [], since: 1 },
      ]),
    );
    const role = {
      permissions: Array.from({ length: ITEM_PARTS_MAX }, (_, at) => ({
        type: "read" as const,
        key: `k${at}`,
        rangeEnd: "",
      })),
    };
    const full = new AuthState({
      settings: AuthState.EMPTY.settings,
      users,
      roles: new Map([["r", role]]),
    });

    expect(refusal({ type: "userAdd", name: "one", hash: null }, full)).toContain("at most 20000");
    expect(refusal(grant("r", "read", ["other"]), full)).toContain("at most 1000");
    expect(refusal(grant("r", "write", ["k5"]), full)).toBeNull();
  });
});
