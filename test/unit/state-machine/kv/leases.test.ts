import { Buffer } from "node:buffer";
import { describe, expect, it, vi } from "vitest";
import type {
  KvCommand,
  KvTxnCommand,
  LeaseId,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { historyKey, TABLE_CHANGES } from "../../../../src/state-machine/kv/rows/layout.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";
import { decodeChange } from "../../../../src/state-machine/kv/rows/change-rows.ts";

/** So few that the end of a lease with five keys takes three steps. */
vi.mock("../../../../src/state-machine/kv/rows/large-deletions.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  LARGE_DELETION_KEYS_MAX: 2,
}));

const LARGE: LeaseId = 2n ** 63n - 1n;

function grant(id: LeaseId, ttl = 60): KvCommand {
  return { type: "leaseGrant", id, ttl };
}

function revoke(id: LeaseId): KvCommand {
  return { type: "leaseRevoke", id };
}

function txn(parts: Partial<Omit<KvTxnCommand, "type">>): KvTxnCommand {
  return { type: "txn", compares: [], success: [], failure: [], ...parts };
}

/** Revisions 2 to 6 put a to e, with the lease; 7 puts f without one. */
async function fiveLeased(): Promise<KvDriver> {
  const driver = new KvDriver();
  await driver.apply(grant(LARGE));
  for (const key of ["a", "b", "c", "d", "e"]) {
    await driver.done(put(key, key, { lease: LARGE }));
  }
  await driver.done(put("f", "f"));
  return driver;
}

/** `revision:key` of each change, in order. */
function changes(driver: KvDriver): readonly string[] {
  const view = driver.store.inner.view();
  const bounds = { start: Buffer.of(TABLE_CHANGES), end: Buffer.of(TABLE_CHANGES + 1) };
  const rows = view.scan({ ...bounds, limit: 1000 }).map(decodeChange);
  view.close();
  return rows.map(({ revision, key }) => `${revision}:${Buffer.from(key).toString()}`);
}

async function sweep(driver: KvDriver): Promise<number> {
  let count = 0;
  for (; !driver.machine.compaction().isSwept; count += 1) {
    await driver.done({ type: "sweep" });
  }
  return count;
}

describe("the leases of the key-value machine", () => {
  it("refuse what etcd refuses, in its words", async () => {
    const driver = new KvDriver();
    const results = await driver.apply(
      put("a", "1", { lease: 7 }),
      revoke(7),
      grant(7),
      grant(7),
      grant(0),
      txn({ success: [put("a"), put("b", "", { lease: 8 })] }),
    );

    expect(results.map((result) => (result.kind === "rejected" ? result.message : "done"))).toEqual(
      [
        "etcdserver: requested lease not found",
        "etcdserver: requested lease not found",
        "done",
        "etcdserver: lease already exists",
        "etcdserver: requested lease not found",
        "etcdserver: requested lease not found",
      ],
    );
    expect(driver.shown({})).toEqual([]);
  });

  it("have no effect on keys that have left them", async () => {
    const driver = new KvDriver();
    await driver.apply(grant(1), grant(2));
    await driver.apply(
      put("left", "", { lease: 1 }),
      put("moved", "", { lease: 1 }),
      put("kept", "", { lease: 1 }),
      put("again", "", { lease: 1 }),
    );
    await driver.apply(
      put("left"),
      put("moved", "", { lease: 2 }),
      put("kept", "new", { ignoreLease: true }),
      remove("again"),
      put("again"),
    );
    await driver.done(revoke(1));

    expect(driver.shown({ keysOnly: true }).map((text) => text.split("=")[0])).toEqual([
      "again",
      "left",
      "moved",
    ]);
  });

  it("delete any number of keys at one revision, to every reader", async () => {
    const driver = await fiveLeased();
    await driver.done(revoke(LARGE));

    expect(driver.machine.revision()).toBe(8);
    expect(driver.machine.settledRevision()).toBe(7);
    expect(driver.shown({})).toEqual(["f=f@7/7/1"]);
    await driver.done(put("g", "g"));
    const read = (revision: number): string =>
      driver.shown({ revision }).join(" ").replaceAll(/=\S+/g, "");
    const seen = { 5: "a b c d", 7: "a b c d e f", 8: "f", 9: "f g" };
    for (const [revision, keys] of Object.entries(seen)) {
      expect(read(Number(revision))).toBe(keys);
      const one = { key: Buffer.from("e"), rangeEnd: Buffer.alloc(0), revision: Number(revision) };
      expect(driver.shown(one)).toHaveLength(keys.includes("e") ? 1 : 0);
    }

    expect(await sweep(driver)).toBe(2);
    for (const [revision, keys] of Object.entries(seen)) {
      expect(read(Number(revision))).toBe(keys);
    }
    expect(driver.machine.settledRevision()).toBe(9);
    expect(changes(driver).slice(-7)).toEqual(["7:f", "8:a", "8:b", "8:c", "8:d", "8:e", "9:g"]);
  });

  it("let a key be written anew before its deletion is", async () => {
    const driver = await fiveLeased();
    await driver.done(revoke(LARGE));
    await driver.apply(grant(LARGE));
    const again = await driver.done(put("e", "new", { lease: LARGE, prevKv: true }));

    expect(again).toMatchObject({ revision: 9, prevKv: null });
    expect(driver.shown({})).toEqual(["e=new@9/9/1", "f=f@7/7/1"]);
    expect(driver.shown({ revision: 7 })).toHaveLength(6);
    await sweep(driver);
    expect(driver.shown({})).toEqual(["e=new@9/9/1", "f=f@7/7/1"]);
    expect(changes(driver).slice(-6).toSorted()).toEqual([
      "8:a",
      "8:b",
      "8:c",
      "8:d",
      "8:e",
      "9:e",
    ]);
    await driver.done(revoke(LARGE));
    expect(driver.shown({})).toEqual(["f=f@7/7/1"]);
  });

  it("are not half ended by a transaction that is refused", async () => {
    const driver = await fiveLeased();
    await driver.done(revoke(LARGE));
    const refused = txn({ success: [put("d"), put("e", "", { ignoreLease: true })] });
    const [result] = await driver.apply(refused);

    expect(result).toMatchObject({ kind: "rejected", message: "etcdserver: key not found" });
    await sweep(driver);
    expect(changes(driver).slice(-5)).toEqual(["8:a", "8:b", "8:c", "8:d", "8:e"]);
  });

  it("go on ending after a restart, and before a compaction removes their rows", async () => {
    const driver = await fiveLeased();
    await driver.done(revoke(LARGE));
    await driver.done({ type: "compact", revision: 8 });
    driver.machine.installed(driver.index);

    expect(driver.shown({})).toEqual(["f=f@7/7/1"]);
    await sweep(driver);
    expect(changes(driver)).toEqual([]);
    const view = driver.store.inner.view();
    expect(view.get(historyKey(Buffer.from("e"), 8))).toBeNull();
    view.close();
    // Revision, compaction, the number of leases and one record: nothing of the lease is left.
    expect(driver.rows()).toHaveLength(4);
  });

  it("do not expire by an entry of another term", async () => {
    const driver = new KvDriver();
    await driver.apply(grant(1), put("a", "", { lease: 1 }));
    const [stale] = await driver.apply({
      type: "leaseExpire",
      term: 2,
      leases: [{ id: 1, number: 1 }],
    });

    expect(stale?.kind).toBe("rejected");
    expect(driver.shown({})).toHaveLength(1);
    const leases = [
      { id: 5, number: 9 },
      { id: 1, number: 1 },
    ];
    await driver.done({ type: "leaseExpire", term: 1, leases });
    expect(driver.shown({})).toEqual([]);
    expect(driver.machine.leases().size).toBe(0);
  });

  it("cost a put without a lease no row and no read", async () => {
    const driver = await fiveLeased();
    const rows = driver.rows().length;
    driver.store.forget();
    await driver.done(put("g"));

    // The record and the change.
    expect(driver.rows()).toHaveLength(rows + 2);
    expect(driver.store.gets + driver.store.scans).toBe(1);
  });
});
