import { Buffer } from "node:buffer";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { COUNTED_TOO_LONG_AGO } from "../../../../src/state-machine/kv/writing/deletion-rules.ts";
import { TABLE_CHANGES } from "../../../../src/state-machine/kv/rows/layout.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import { KvDriver, put, remove } from "../../../support/kv-driver.ts";
import { decodeChange } from "../../../../src/state-machine/kv/rows/change-rows.ts";

/** So few that the removal of five keys takes three steps. */
vi.mock("../../../../src/state-machine/kv/rows/large-deletions.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  LARGE_DELETION_KEYS_MAX: 2,
}));

const LEASE = 7;

describe("a large range that is deleted", () => {
  let kv: KvDriver;

  /** Revisions 2 to 6 put a to e, of which b and d have a lease; 7 puts f. */
  beforeEach(async () => {
    kv = new KvDriver();
    await kv.done({ type: "leaseGrant", id: LEASE, ttl: 60 });
    for (const key of ["a", "b", "c", "d", "e", "f"]) {
      await kv.done(put(key, key, { lease: key === "b" || key === "d" ? LEASE : 0 }));
    }
  });

  function deletion(start: string, end: string, revision = kv.machine.revision()): KvCommand {
    const range = { key: Buffer.from(start), rangeEnd: Buffer.from(end) };
    const found = kv.range({ ...range, revision, countOnly: true });
    const counted = { revision, keys: found.kind === "range" ? found.count : Number.NaN };
    return { type: "deleteLargeRange", ...range, counted };
  }

  async function sweep(): Promise<number> {
    let count = 0;
    for (; !kv.machine.compaction().isSwept; count += 1) {
      await kv.done({ type: "sweep" });
    }
    return count;
  }

  /** `revision:key` of each change, in order. */
  function changes(): readonly string[] {
    const view = kv.store.inner.view();
    const bounds = { start: Buffer.of(TABLE_CHANGES), end: Buffer.of(TABLE_CHANGES + 1) };
    const rows = view.scan({ ...bounds, limit: 1000 }).map(decodeChange);
    view.close();
    return rows.map(({ revision, key }) => `${revision}:${Buffer.from(key).toString()}`);
  }

  function keysAt(revision: number): string {
    return kv.shown({ revision, keysOnly: true }).join(" ").replaceAll(/=\S+/g, "");
  }

  it("is gone at one revision to every reader, by an entry that writes one row", async () => {
    const rows = kv.rows().length;
    expect(await kv.done(deletion("a", "f"))).toMatchObject({ revision: 8, deleted: 5 });

    expect(kv.rows()).toHaveLength(rows + 1);
    expect([kv.machine.revision(), kv.machine.settledRevision()]).toEqual([8, 7]);
    await kv.done(put("c", "new"));
    const seen = { 5: "a b c d", 7: "a b c d e f", 8: "f", 9: "c f" };
    for (const [revision, keys] of Object.entries(seen)) {
      expect(keysAt(Number(revision))).toBe(keys);
    }

    expect(await sweep()).toBe(3);
    for (const [revision, keys] of Object.entries(seen)) {
      expect(keysAt(Number(revision))).toBe(keys);
    }
    expect(kv.machine.settledRevision()).toBe(9);
    // The deletion of what was put again is written first.
    expect(changes().slice(-6)).toEqual(["8:c", "8:a", "8:b", "8:d", "8:e", "9:c"]);
  });

  it("tells the number of keys, whatever has changed since they were counted", async () => {
    const counted = deletion("a", "f", 4);
    await kv.apply(remove("a"), put("aa"), put("ab"), remove("ab"), put("g"));

    // Of a, b and c, without a; with d, e and aa.
    expect(await kv.done(counted)).toMatchObject({ deleted: 5 });
    expect(await kv.done(deletion("a", "f"))).toMatchObject({ deleted: 0, revision: 13 });
  });

  it("is refused where nobody can tell that number", async () => {
    const stale = deletion("a", "f");
    await kv.done(deletion("a", "c"));
    const future = { ...deletion("a", "f"), counted: { revision: 99, keys: 1 } } as KvCommand;
    await kv.done({ type: "compact", revision: 8 });
    const results = await kv.apply(stale, future);

    for (const result of results) {
      expect(result).toMatchObject({ kind: "rejected", message: COUNTED_TOO_LONG_AGO });
    }
    expect(kv.machine.revision()).toBe(8);
  });

  it("does no harm where its keys were counted wrongly, or there can be none", async () => {
    const range = { key: Buffer.from("a"), rangeEnd: Buffer.from("f") };
    const deletionOf = (keys: number, others = {}): KvCommand => {
      const counted = { revision: kv.machine.revision(), keys };
      return { type: "deleteLargeRange", ...range, ...others, counted };
    };
    const most = Number.MAX_SAFE_INTEGER;
    const inverted = { key: Buffer.from("f"), rangeEnd: Buffer.from("a") };
    expect(await kv.done(deletionOf(most, inverted))).toMatchObject({ deleted: 0 });
    expect(await kv.done(deletionOf(0))).toMatchObject({ deleted: 0 });
    const counted = { revision: 2, keys: most };
    expect(await kv.done({ type: "deleteLargeRange", ...range, counted })).toMatchObject({
      deleted: most,
    });

    expect(kv.range({ countOnly: true })).toMatchObject({ count: 1 });
    await sweep();
    expect(keysAt(8)).toBe("f");
  });

  it("takes its keys from their lease, which ends with the others alone", async () => {
    await kv.done(put("a", "again", { lease: LEASE }));
    await kv.done(deletion("b", "d"));
    const listed: string[] = [];
    await kv.machine.readLeaseKeys(LEASE, {
      signal: new AbortController().signal,
      take: (keys) => void listed.push(...keys.map((key) => Buffer.from(key).toString())),
    });
    expect(listed).toEqual(["a", "d"]);

    await kv.done({ type: "leaseRevoke", id: LEASE });
    expect(keysAt(9)).toBe("a d e f");
    expect(keysAt(10)).toBe("e f");
    await sweep();
    expect(changes().slice(-4)).toEqual(["9:b", "9:c", "10:a", "10:d"]);
    // Nothing is left of the lease, its keys and the deletions.
    expect(kv.rows().filter((row) => /^0[5678]/.test(row))).toEqual([]);
  });

  it("takes no revision from a lease that has lost all its keys with it", async () => {
    await kv.done(deletion("a", "f"));
    await kv.done({ type: "leaseRevoke", id: LEASE });

    expect(kv.machine.revision()).toBe(8);
    await kv.apply({ type: "leaseGrant", id: LEASE, ttl: 60 }, put("b", "new", { lease: LEASE }));
    await sweep();
    await kv.done({ type: "leaseRevoke", id: LEASE });
    expect(keysAt(10)).toBe("f");
    expect(kv.rows().filter((row) => /^0[5678]/.test(row))).toEqual([]);
  });

  it("goes on being removed after a restart, before a compaction removes its past", async () => {
    await kv.done(deletion("a", "f"));
    await kv.done({ type: "sweep" });
    await kv.done({ type: "compact", revision: 8 });
    kv.machine.installed(kv.index);

    expect(keysAt(8)).toBe("f");
    await sweep();
    expect(keysAt(8)).toBe("f");
    expect(changes()).toEqual([]);
    // The revision, the compaction, the number and the row of the lease, and one record.
    expect(kv.rows()).toHaveLength(5);
  });
});
