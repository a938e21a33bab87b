import { describe, expect, it } from "vitest";
import { toAuthStatus } from "../../../../../src/api/auth/auth-mode.ts";
import { authStatusOf } from "../../../../../src/api/auth/auth-status.ts";
import { decodeAuth } from "../../../../../src/operator/admin/node-auth.ts";
import { raft } from "../../../../../src/gen/proto.js";
import { tenantLeaseId } from "../../../../../src/state-machine/kv/auth/tenants.ts";
import {
  decodeKvCommand,
  encodeCalled,
  encodeKvCommand,
  formatVersionOfCommand,
} from "../../../../../src/state-machine/kv/commands/command.ts";
import {
  type Access,
  type ManagedChange,
  NO_LIMITS,
} from "../../../../../src/state-machine/kv/commands/managed-change.ts";
import type { KvCommand } from "../../../../../src/state-machine/kv/commands/operations.ts";
import { STORED_OVERHEAD_BYTES } from "../../../../../src/state-machine/kv/counting/stored-bytes.ts";
import { deletionMarkOf } from "../../../../../src/state-machine/kv/auth/deletion-marks.ts";
import { MemoryStateStage } from "../../../../../src/state-machine/memory-state-store.ts";
import { ANONYMOUS, CLUSTER } from "../../../../../src/model/caller.ts";
import { FORMAT_VERSION_TENANTS } from "../../../../../src/model/format-versions.ts";
import { Random } from "../../../../support/random.ts";
import { KvDriver, put, remove } from "../../../../support/kv-driver.ts";

type PutUser = Extract<ManagedChange, { type: "putUser" }>;

function declared(name: string, access: Access, fields: Partial<PutUser> = {}): KvCommand {
  const declaration = {
    access,
    limits: { storageBytes: 0, watches: 3, callsPerSecond: 0 },
    acceptsCertificates: true,
    notBeforeSeconds: 1_800_000_000,
    revocation: "r",
    command: "kubectl edit",
  };
  const login = { hash: null, overlapUntilSeconds: 0, secret: 2 ** 52 + 1 };
  return { type: "auth", change: { type: "putUser", name, declaration, ...login, ...fields } };
}

function tenant(name: string, prefix = `${name}/`, fields: Partial<PutUser> = {}): KvCommand {
  return declared(name, { kind: "tenant", prefix }, fields);
}

function deleteAll(
  driver: KvDriver,
  prefix: string,
): Extract<KvCommand, { type: "deleteLargeRange" }> {
  const { key, rangeEnd } = remove(prefix, prefix.replace(/\/$/, "0"));
  const counted = {
    revision: driver.machine.revision(),
    keys: driver.shown({ key, rangeEnd }).length,
  };
  return { type: "deleteLargeRange", key, rangeEnd, counted };
}

const DEFAULTS = { storageBytes: 2 ** 40, watches: 1, callsPerSecond: 2 };
const COMMANDS: readonly KvCommand[] = [
  tenant("a", "a/", { hash: "old" }),
  tenant("a", "a/", { hash: "new", overlapUntilSeconds: 5 }),
  tenant("gone"),
  declared("admin", { kind: "root" }),
  declared("reader", {
    kind: "ranges",
    permissions: [{ type: "read", key: "\xff", rangeEnd: "" }],
  }),
  { type: "auth", change: { type: "deleteUser", name: "gone" } },
  { type: "auth", change: { type: "setDefaultLimits", limits: DEFAULTS } },
  { type: "leaseGrant", id: -1, ttl: 5, owner: 2 ** 52 + 1 },
  { type: "auth", change: { type: "requireUsers", command: "kubectl patch" } },
];

describe("the commands about tenants", () => {
  it("are proposed only when all members know them, also on behalf of a caller", () => {
    const end = { ...deleteAll(new KvDriver(), "a/"), endsTenant: true } as const;
    for (const command of [...COMMANDS, end]) {
      const data = encodeCalled(CLUSTER, encodeKvCommand(command));
      expect(decodeKvCommand(data)).toEqual(command);
      expect(formatVersionOfCommand(data)).toBe(FORMAT_VERSION_TENANTS);
    }
  });

  it("leave users without a storage limit, whom the member reports to the operator", async () => {
    const driver = new KvDriver();
    const reported = (): unknown => {
      const auth = toAuthStatus(authStatusOf(driver.machine.auth.state, { last: null })!);
      const sent = raft.v1.StatusResponse.encode({ auth }).finish();
      return decodeAuth(raft.v1.StatusResponse.decode(sent), () => new Error("mode"))
        ?.unlimitedUsers;
    };
    for (const name of ["f", "e", "d", "c", "b"]) {
      await driver.done({ type: "auth", change: { type: "userAdd", name, hash: null } });
    }
    expect(reported()).toBeUndefined();

    for (const command of COMMANDS) {
      await driver.done(command);
    }

    // The sixth is the user with ranges. The tenant and the root user do not count.
    expect(reported()).toEqual({ count: 6, names: ["b", "c", "d", "e", "f"] });
  });

  it("leave a state that a restart finds again", async () => {
    const before = new KvDriver();
    for (const command of COMMANDS) {
      await before.done(command);
    }
    const { machine } = new KvDriver({}, { before });

    expect(machine.auth.state).toEqual(before.machine.auth.state);
    expect([...machine.auth.state.tenants.keys()]).toEqual(["a/", "gone/"]);
    expect(machine.leases().owned).toEqual(new Map([[2 ** 52 + 1, new Set([-1])]]));
    expect(["a", "reader", "admin"].map((name) => machine.auth.state.limitsOf(name))).toEqual([
      { ...DEFAULTS, watches: 3 },
      { ...DEFAULTS, storageBytes: 0, watches: 3 },
      { ...NO_LIMITS, watches: 3 },
    ]);
  });

  it.each([
    [tenant("b", "t/a/"), "belongs to the user a"],
    [tenant("b", "t/"), "would share keys with the tenant t/a/"],
    [tenant("b", "t/a/b/"), "would share keys with the tenant t/a/"],
    [tenant("b", "t/b"), "ends with a slash"],
    [tenant("a", "t/b/"), "cannot become the tenant t/b/"],
    [declared("a", { kind: "root" }), "cannot become root"],
  ])("never give a key to two tenants, nor change an access (%#)", async (command, message) => {
    const driver = new KvDriver();
    await driver.done(tenant("a", "t/a/"));
    await expect(driver.done(command)).rejects.toThrow(message);
  });

  it.each([
    { reader: undefined, sweeps: 0 },
    { reader: undefined, sweeps: 1 },
    { reader: { kind: "client" }, sweeps: 1 },
  ] as const)(
    "keep a deleted tenant hidden on a member that got a snapshot (%o)",
    async ({ reader, sweeps }) => {
      const driver = new KvDriver();
      await driver.apply(tenant("a"), put("a/key"));
      const name = deletionMarkOf(driver.machine.auth.state.tenants.get("a/")!);
      await driver.done({ type: "auth", change: { type: "setMode", mode: "Allow", command: "c" } });
      await driver.done({ type: "auth", change: { type: "deleteUser", name: "a" } });
      await driver.done({ type: "auth", change: { type: "roleAdd", name } });
      await driver.done({ ...deleteAll(driver, "a/"), endsTenant: true });
      for (let sweep = 0; sweep < sweeps; sweep += 1) {
        await driver.done({ type: "sweep" });
      }
      const { machine, store } = new KvDriver();
      const stage = new MemoryStateStage();
      const options = { chunkBytesMax: 4096, signal: new AbortController().signal };
      await machine.applySnapshot(
        driver.machine.createSnapshot({ ...options, ...(reader && { reader }) }),
        stage,
      );
      store.inner.install(stage, driver.index);
      const refusals: unknown[] = [];
      using _watch = machine.auth.observe(() => {
        refusals.push(machine.auth.whyNotRead(remove("a/key"), ANONYMOUS)?.code);
      });

      machine.installed(driver.index);

      expect(refusals).toEqual(["PERMISSION_DENIED"]);
      expect(machine.auth.whyNotRead(remove("b/key"), ANONYMOUS)).toBeNull();
      expect(machine.auth.obsoleteDeletionMarks(1)).toEqual([]);
    },
  );

  it("hide a marked prefix whose tenant is unknown for as long as it has values", async () => {
    const driver = new KvDriver();
    const refusal = (): unknown => driver.machine.auth.whyNotRead(remove("a/key"), ANONYMOUS)?.code;
    const compact = async (): Promise<void> => {
      await driver.apply(put("other"), put("other"));
      await driver.done({ type: "compact", revision: driver.machine.revision() });
      await driver.done({ type: "sweep" });
    };
    await driver.done({ type: "auth", change: { type: "setMode", mode: "Allow", command: "c" } });
    // This is what a mirror or a restore to an earlier revision leaves.
    const name = deletionMarkOf({ since: 1, prefix: "a/" });
    await driver.done({ type: "auth", change: { type: "roleAdd", name } });
    await driver.apply(put("a/key"));
    expect(refusal()).toBe("PERMISSION_DENIED");

    await compact();
    expect(refusal()).toBe("PERMISSION_DENIED");

    await driver.apply(remove("a/key"));
    await compact();
    expect(refusal()).toBeUndefined();
  });

  it("do not delete the keys of a user who has come since the deletion was proposed", async () => {
    const driver = new KvDriver();
    await driver.apply(tenant("a"), put("a/key"));
    await driver.done({ type: "auth", change: { type: "deleteUser", name: "a" } });
    const late = { ...deleteAll(driver, "a/"), endsTenant: true } as const;
    await driver.done(tenant("next", "a/"));

    await expect(driver.done(late)).rejects.toThrow("belong to the user next");
    expect(driver.shown({})).toHaveLength(1);
  });
});

it("the id of a lease has one stored id, which is 0 only for no lease", () => {
  const secret = 2 ** 52 + 12_345;
  const ids = [0, 1, -1, secret, Number.MIN_SAFE_INTEGER, 2n ** 63n - 1n, -(2n ** 63n)];
  const stored = ids.map((id) => tenantLeaseId({ secret }, id));

  expect(stored.map((id) => tenantLeaseId({ secret }, id))).toEqual(ids);
  expect(stored.filter((id) => id === 0)).toEqual([0]);
  expect(stored[1]).not.toBe(1);
});

describe("the stored bytes of a tenant", () => {
  const PREFIXES = ["a/", "a0/"];

  /** By reading every revision that is kept: each record, and each deletion after the first. */
  function readable(driver: KvDriver, prefix: string): number {
    const { key, rangeEnd } = remove(prefix, prefix.replace(/\/$/, "0"));
    const sizes = new Map<string, number>();
    let before: readonly string[] = [];
    const first = Math.max(1, driver.machine.compaction().revision);
    for (let revision = first; revision <= driver.machine.revision(); revision += 1) {
      const range = driver.range({ key, rangeEnd, revision });
      const kvs = range.kind === "range" ? range.kvs : expect.unreachable(range.message);
      const names = kvs.map((kv) => Buffer.from(kv.key).toString());
      for (const [at, { value, modRevision }] of kvs.entries()) {
        sizes.set(`${names[at]}@${modRevision}`, (names[at]?.length ?? 0) + value.length);
      }
      for (const name of before.filter((one) => !names.includes(one))) {
        sizes.set(`${name} deleted@${revision}`, name.length);
      }
      before = names;
    }
    return [...sizes.values()].reduce((sum, bytes) => sum + bytes + STORED_OVERHEAD_BYTES, 0);
  }

  function countAll({ machine }: KvDriver): void {
    for (let steps = 0; machine.countKeys(); steps += 1) {
      expect(steps).toBeLessThan(1000);
    }
  }

  function randomCommand(random: Random): KvCommand {
    const prefix = random.pick([...PREFIXES, "a", "b/"]);
    const write = (): ReturnType<typeof put> =>
      put(`${prefix}${random.below(8)}`, "x".repeat(random.pick([0, 10, 5000])), {
        lease: random.pick([0, 0, 1]),
      });
    return random.weighted<KvCommand>([
      [10, write()],
      [2, remove(`${prefix}${random.below(8)}`, random.pick(["", `${prefix}8`]))],
      [2, { type: "txn", compares: [], success: [write(), write()], failure: [] }],
      [2, { type: "leaseGrant", id: 1, ttl: 60 }],
      [1, { type: "leaseRevoke", id: 1 }],
      [1, { type: "sweep" }],
    ]);
  }

  it.each([1, 2])("are what can be read, after restarts and meanwhile (seed %i)", async (seed) => {
    const random = new Random(seed);
    const options = { mayStoreOnce: () => seed % 2 === 0 };
    let driver = new KvDriver(options);
    await driver.apply(...PREFIXES.map((prefix) => tenant(prefix, prefix)));
    for (let round = 0; round < 25; round += 1) {
      driver = random.chance(40) ? new KvDriver(options, { before: driver }) : driver;
      for (let batch = 0; batch < 6; batch += 1) {
        await driver.apply(randomCommand(random), randomCommand(random));
        driver.machine.countKeys();
      }
      if (random.chance(20)) {
        await driver.apply(deleteAll(driver, "a/"), { type: "sweep" });
      }
      if (random.chance(30)) {
        await driver.apply({
          type: "compact",
          revision: driver.machine.revision() - random.below(20),
        });
      }
      countAll(driver);
      for (const prefix of PREFIXES) {
        expect(driver.machine.storedBytes(prefix)).toBe(readable(driver, prefix));
      }
    }
  });

  it("leave out the history before a put of the prefix, also after a restart", async () => {
    const driver = new KvDriver();
    const [large, small] = ["x".repeat(9000), "y".repeat(100)];
    await driver.apply(tenant("a"), tenant("b"), put("a/k", large), put("b/k", large));
    await driver.apply(put("a/k", small), put("b/k", small));
    const counting = new KvDriver({}, { before: driver });
    await counting.apply(put("a/", ""), remove("a/"), put("a/k", small));

    for (const member of [counting, new KvDriver({}, { before: counting })]) {
      countAll(member);
      // Two records of the key remain, and the put and the deletion of the prefix.
      const bytes = 2 * (3 + small.length) + 2 * 2 + 4 * STORED_OVERHEAD_BYTES;
      expect(member.machine.storedBytes("a/")).toBe(bytes);
      expect(member.machine.storedBytes("b/")).toBe(readable(member, "b/"));
    }
  });

  it("keep nothing of a key that one transaction has put and deleted", async () => {
    const driver = new KvDriver();
    await driver.apply(tenant("a"), put("a/key", "older"));
    countAll(driver);
    const success = [put("a/key", "x".repeat(1000)), remove("a/key", "\0")];
    await driver.done({ type: "txn", compares: [], success, failure: [] });
    expect(driver.machine.storedBytes("a/")).toBe(readable(driver, "a/"));

    await driver.done({ type: "compact", revision: driver.machine.revision() });
    expect(driver.machine.storedBytes("a/")).toBe(0);
  });

  it("are unknown until they are counted, and follow writes on both sides of the count", async () => {
    const before = new KvDriver();
    const keys = Array.from({ length: 600 }, (_, at) => put(`a/${1000 + at}`, "value"));
    await before.apply(tenant("a"), ...keys);
    await before.done({ type: "compact", revision: before.machine.revision() });
    const driver = new KvDriver({}, { before });

    driver.machine.countKeys();
    await driver.apply(put("a/1000", "counted"), put("a/1599", "not yet"), remove("a/1598"));
    expect(driver.machine.storedBytes("a/")).toBeNull();
    countAll(driver);
    expect(driver.machine.storedBytes("a/")).toBe(readable(driver, "a/"));
  });
});
