import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { AuthChange } from "../../../../../src/state-machine/kv/commands/auth-change.ts";
import {
  encodeCalled,
  encodeKvCommand,
} from "../../../../../src/state-machine/kv/commands/command.ts";
import type {
  KvCommand,
  KvTxnCommand,
  KvTxnOperation,
} from "../../../../../src/state-machine/kv/commands/operations.ts";
import { KV_RANGE_DEFAULTS } from "../../../../../src/state-machine/kv/commands/query.ts";
import { MemoryStateStage } from "../../../../../src/state-machine/memory-state-store.ts";
import type { CommandResult } from "../../../../../src/state-machine/types.ts";
import { ANONYMOUS, type Caller, CLUSTER } from "../../../../../src/model/caller.ts";
import { ALL, KvDriver, put, remove } from "../../../../support/kv-driver.ts";
import { sized } from "../../../../support/test-size.ts";

const DENIED = "etcdserver: permission denied";

function permission(name: string, type: "read" | "write", key: string, rangeEnd = ""): AuthChange {
  return { type: "roleGrantPermission", name, permission: { type, key, rangeEnd } };
}

/** `ann` may write from a to c and read from a to b; `bob` may write from b on, but not read. */
const USERS: readonly AuthChange[] = [
  { type: "userAdd", name: "root", hash: "h" },
  { type: "roleAdd", name: "root" },
  { type: "userGrantRole", name: "root", role: "root" },
  { type: "userAdd", name: "ann", hash: "h" },
  { type: "userAdd", name: "bob", hash: null },
  { type: "roleAdd", name: "r" },
  { type: "roleAdd", name: "s" },
  permission("r", "write", "a", "c"),
  permission("r", "read", "a", "b"),
  permission("s", "write", "b", "\0"),
  { type: "userGrantRole", name: "ann", role: "r" },
  { type: "userGrantRole", name: "bob", role: "s" },
  { type: "enable" },
];
const ANN: Caller = { kind: "user", name: "ann", revision: 100 };
const BOB: Caller = { kind: "user", name: "bob", revision: 100 };

function auth(change: AuthChange): KvCommand {
  return { type: "auth", change };
}

function txn(parts: Partial<Omit<KvTxnCommand, "type">>): KvTxnCommand {
  return { type: "txn", compares: [], success: [], failure: [], ...parts };
}

function range(key: string, rangeEnd = ""): KvTxnOperation {
  const bounds = { key: Buffer.from(key), rangeEnd: Buffer.from(rangeEnd) };
  return { type: "range", request: { ...KV_RANGE_DEFAULTS, ...bounds } };
}

function messageOf(result: CommandResult | undefined): string | null {
  return result?.kind === "rejected" ? result.message : null;
}

async function withUsers(): Promise<KvDriver> {
  const driver = new KvDriver();
  await driver.apply(...USERS.map(auth));
  return driver;
}

async function by(caller: Caller, command: KvCommand, driver: KvDriver): Promise<string | null> {
  return messageOf(await driver.applyAs(caller, command));
}

describe("writes of users, when they are applied", () => {
  it("need permission to write, and to read what they return", async () => {
    const driver = await withUsers();

    expect(await by(ANN, put("a"), driver)).toBeNull();
    expect(await by(ANN, put("c"), driver)).toBe(DENIED);
    expect(await by(ANN, put("a", "", { prevKv: true }), driver)).toBeNull();
    expect(await by(ANN, put("b", "", { prevKv: true }), driver)).toBe(DENIED);
    expect(await by(ANN, remove("a", "c"), driver)).toBeNull();
    expect(await by(ANN, remove("a", "c", true), driver)).toBe(DENIED);
    expect(await by(ANN, remove("a", "d"), driver)).toBe(DENIED);
    const counted = { revision: 2, keys: 0 };
    const large = { type: "deleteLargeRange", counted } as const;
    const bounds = { key: Buffer.from("a"), rangeEnd: Buffer.of(0) };
    expect(await by(ANN, { ...large, ...bounds }, driver)).toBe(DENIED);
  });

  it("are checked in nested transactions and both branches (CVE-2026-33343, etcd 21681)", async () => {
    const driver = await withUsers();
    const forbidden: readonly KvTxnCommand[] = [
      txn({ failure: [put("d")] }),
      txn({ success: [txn({ success: [txn({ failure: [put("d")] })] })] }),
      txn({ success: [put("a"), range("a", "c")] }),
      txn({ success: [txn({ success: [remove("b", "", true)] })] }),
      txn({ success: [put("a"), put("b", "", { prevKv: true })] }),
      txn({
        compares: [
          {
            key: Buffer.from("b"),
            rangeEnd: Buffer.alloc(0),
            result: "equal",
            operand: { target: "version", number: 0 },
          },
        ],
        success: [put("a")],
      }),
    ];

    for (const command of forbidden) {
      expect(await by(ANN, command, driver)).toBe(DENIED);
    }
    expect(driver.shown({})).toEqual([]);
    expect(
      await by(ANN, txn({ success: [put("a"), txn({ success: [range("a")] })] }), driver),
    ).toBe(null);
  });

  it("may use a lease only with permission to write all its keys (CVE-2026-44283)", async () => {
    const driver = await withUsers();
    const lease = { lease: 7 };
    expect(await by(ANN, { type: "leaseGrant", id: 7, ttl: 60 }, driver)).toBeNull();
    expect(await by(ANN, put("a", "", lease), driver)).toBeNull();

    expect(await by(BOB, put("b", "", lease), driver)).toBe(DENIED);
    expect(await by(BOB, txn({ success: [put("b", "", lease)] }), driver)).toBe(DENIED);
    expect(await by(BOB, { type: "leaseRevoke", id: 7 }, driver)).toBe(DENIED);
    expect(await by(ANN, put("b", "", lease), driver)).toBeNull();
    expect(await by(CLUSTER, put("d", "", lease), driver)).toBeNull();
    expect(await by(ANN, { type: "leaseRevoke", id: 7 }, driver)).toBe(DENIED);
    expect(await by(CLUSTER, remove("d"), driver)).toBeNull();
    expect(await by(ANN, { type: "leaseRevoke", id: 7 }, driver)).toBeNull();
  });

  it("are refused if nobody has logged in, but not those of the members themselves", async () => {
    const driver = await withUsers();

    const nobody = "etcdserver: user name is empty";
    expect(await by(ANONYMOUS, put("a"), driver)).toBe(nobody);
    expect(await by(ANONYMOUS, { type: "leaseGrant", id: 1, ttl: 1 }, driver)).toBe(nobody);
    expect(await by(ANONYMOUS, { type: "sweep" }, driver)).toBeNull();
    expect(await by(ANONYMOUS, { type: "leaseExpire", term: 1, leases: [] }, driver)).toBeNull();
    expect(await by(CLUSTER, { type: "compact", revision: 1 }, driver)).toBeNull();
    expect(await by(ANN, { type: "compact", revision: 1 }, driver)).toBe(DENIED);
  });

  it("are refused after a login that a new password has voided (etcd 11651)", async () => {
    const driver = await withUsers();
    const ann = { ...ANN, revision: driver.machine.auth.state.settings.revision };

    expect(await by(ann, put("a"), driver)).toBeNull();
    const change: AuthChange = { type: "userChangePassword", name: "ann", hash: "i" };
    expect(await by(CLUSTER, auth(change), driver)).toBeNull();
    expect(await by(ann, put("a"), driver)).toBe("etcdserver: revision of auth store is old");
  });

  it("may change users and roles only with the role root", async () => {
    const driver = await withUsers();
    const change = auth({ type: "userGrantRole", name: "ann", role: "root" });

    expect(await by(ANN, change, driver)).toBe(DENIED);
    expect(await by({ ...ANN, name: "root" }, change, driver)).toBeNull();
    expect(await by(ANN, put("z"), driver)).toBeNull();
  });

  it("are checked alike after a restart and from a snapshot (etcd 13883, 14355, 14571, 7165)", async () => {
    const driver = await withUsers();
    const restarted = new KvDriver({}, { before: driver });
    const installed = new KvDriver();
    const stage = new MemoryStateStage();
    const { signal } = new AbortController();
    await installed.machine.applySnapshot(
      driver.machine.createSnapshot({ chunkBytesMax: 64, signal }),
      stage,
    );
    installed.store.inner.install(stage, driver.index);
    installed.index = driver.index;
    installed.machine.installed(driver.index);

    for (const member of [restarted, installed]) {
      expect(await by(ANN, put("a"), member)).toBeNull();
      expect(await by(ANN, put("c"), member)).toBe(DENIED);
      expect(await by(ANONYMOUS, put("a"), member)).toBe("etcdserver: user name is empty");
      expect(member.machine.auth.state.settings).toEqual(driver.machine.auth.state.settings);
    }
  });

  it("have the same results and rows wherever batches end and members restart", async () => {
    const key = fc.constantFrom("a", "ab", "b", "c", "d");
    const lease = fc.constantFrom(0, 0, 1, 2);
    const role = fc.constantFrom("r", "s");
    const user = fc.constantFrom("ann", "bob");
    const change = fc.oneof(
      fc.record({ type: fc.constant("userGrantRole" as const), name: user, role }),
      fc.record({ type: fc.constant("userRevokeRole" as const), name: user, role }),
      fc.record({ type: fc.constant("userChangePassword" as const), name: user, hash: key }),
      fc
        .tuple(role, fc.constantFrom("read" as const, "write" as const), key)
        .map(([name, type, from]) => permission(name, type, from, "\0")),
      fc
        .constantFrom("Off" as const, "Allow" as const, "Require" as const)
        .map((mode) => ({ type: "setMode" as const, mode, command: "kubectl edit raft demo" })),
    );
    const command: fc.Arbitrary<KvCommand> = fc.oneof(
      { weight: 4, arbitrary: fc.tuple(key, lease).map(([k, id]) => put(k, "", { lease: id })) },
      { weight: 2, arbitrary: fc.tuple(key, key).map(([from, to]) => remove(from, to)) },
      {
        weight: 2,
        arbitrary: fc
          .tuple(key, lease)
          .map(([k, id]) => txn({ success: [put(k, "", { lease: id })] })),
      },
      fc.constantFrom(1, 2).map((id) => ({ type: "leaseGrant" as const, id, ttl: 60 })),
      fc.constantFrom(1, 2).map((id) => ({ type: "leaseRevoke" as const, id })),
      change.map(auth),
    );
    const caller = fc.constantFrom(ANN, ANN, BOB, BOB, CLUSTER, ANONYMOUS, {
      ...ANN,
      revision: 12,
    });
    const entry = fc
      .tuple(caller, command)
      .map(([who, what]) => encodeCalled(who, encodeKvCommand(what)));

    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.record({ entry, ends: fc.boolean() }), { minLength: 5, maxLength: 60 }),
        async (log) => {
          const together = await withUsers();
          const { results } = await together.applyBytes(log.map((one) => one.entry));
          let apart = await withUsers();
          const others: CommandResult[] = [];
          for (const one of log) {
            others.push(...(await apart.applyBytes([one.entry])).results);
            apart = one.ends ? new KvDriver({}, { before: apart }) : apart;
          }

          expect(others).toEqual(results);
          expect(apart.rows()).toEqual(together.rows());
        },
      ),
      { numRuns: sized({ short: 10, full: 80 }) },
    );
  });
});

describe("reads", () => {
  it("find the users of a batch that is not reported as applied yet", async () => {
    const driver = await withUsers();
    const batch = { write: () => undefined };
    const data = encodeCalled(CLUSTER, encodeKvCommand(auth({ type: "userDelete", name: "ann" })));

    await driver.machine.apply([{ index: driver.index + 1, term: 1, data }], batch);

    expect(driver.machine.auth.state.users.has("ann")).toBe(false);
    expect(driver.range(ALL).kind).toBe("range");
  });
});
