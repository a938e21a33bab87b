import { afterEach, describe, expect, it } from "vitest";
import { LARGE_DELETION_KEYS_MAX } from "../../../src/state-machine/kv/rows/large-deletions.ts";
import { KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import { StoredKv } from "../../support/stored-kv.ts";
import { put } from "../../support/kv-driver.ts";

/** The end of the lease takes three more entries. */
const KEYS = 3 * LARGE_DELETION_KEYS_MAX + 10;
const LARGE = 2n ** 62n;
const ALL = { ...KV_RANGE_DEFAULTS, key: Buffer.of(0), rangeEnd: Buffer.of(0), countOnly: true };

describe("a lease with very many keys, on disk", () => {
  const opened: StoredKv[] = [];

  afterEach(async () => {
    for (const kv of opened.splice(0)) {
      await kv.close();
    }
  });

  async function create(): Promise<StoredKv> {
    const kv = await StoredKv.create();
    opened.push(kv);
    return kv;
  }

  function count(kv: StoredKv, revision = 0): number {
    const answer = kv.machine.range({ ...ALL, revision });
    return answer.kind === "range" ? answer.count : Number.NaN;
  }

  it("ends at one revision, also for a member that gets the state before all is deleted", async () => {
    const kv = await create();
    await kv.done({ type: "leaseGrant", id: LARGE, ttl: 60 });
    const puts = Array.from({ length: KEYS }, (_, at) => put(`key-${at}`, "", { lease: LARGE }));
    await kv.apply(...puts, put("other"));
    const before = kv.machine.revision();
    await kv.done({ type: "leaseRevoke", id: LARGE });
    const other = await create();
    await other.install(kv);

    for (const member of [kv, other]) {
      expect(member.machine.revision()).toBe(before + 1);
      expect(member.machine.leases().size).toBe(0);
      expect(member.machine.settledRevision()).toBe(before);
      expect([count(member), count(member, before)]).toEqual([1, KEYS + 1]);
      await member.sweep();
      expect(member.machine.settledRevision()).toBe(before + 1);
      expect([count(member), count(member, before)]).toEqual([1, KEYS + 1]);
    }
    const deleted = new Set<string>();
    other.machine.readChanges((reader) => {
      const range = {
        from: { revision: before + 1, sub: 0 },
        end: { revision: before + 2, sub: 0 },
      };
      for (const { kind, key } of reader.read(range).changes) {
        expect(kind).toBe("delete");
        deleted.add(key);
      }
    });
    expect(deleted.size).toBe(KEYS);
  });

  it("goes with a snapshot while it lives", async () => {
    const kv = await create();
    await kv.done({ type: "leaseGrant", id: LARGE, ttl: 60 });
    await kv.apply(put("a", "", { lease: LARGE }), put("b", "", { lease: LARGE }), put("c"));
    const other = await create();
    await other.install(kv);

    expect(other.machine.leases().get(LARGE)).toEqual(kv.machine.leases().get(LARGE));
    await other.done({ type: "leaseRevoke", id: LARGE });
    expect(count(other)).toBe(1);
    await other.done({ type: "leaseGrant", id: LARGE, ttl: 60 });
    expect(other.machine.leases().get(LARGE)?.number).toBe(2);
  });
});
