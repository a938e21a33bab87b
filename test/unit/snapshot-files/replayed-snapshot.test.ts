import { describe, expect, it } from "vitest";
import { snapshotFile } from "../../../src/api/maintenance/snapshot-file.ts";
import { joinPieces, onePiece } from "../../../src/backup/backup-destination.ts";
import type { Change } from "../../../src/model/changes.ts";
import { openOwnSnapshot } from "../../../src/snapshot-files/own-snapshot.ts";
import type { ReadLeases } from "../../../src/snapshot-files/replayed-leases.ts";
import { NEVER_CLOSED } from "../../../src/model/keyspaces.ts";
import { gateKey } from "../../../src/state-machine/kv/auth/auth-rows.ts";
import { encodeGate } from "../../../src/state-machine/kv/rows/keyspace-rows.ts";
import { type Replay, replayedSnapshot } from "../../../src/snapshot-files/replayed-snapshot.ts";
import { KV_RANGE_DEFAULTS } from "../../../src/state-machine/kv/commands/query.ts";
import { LARGE_DELETION_KEYS_MAX } from "../../../src/state-machine/kv/rows/large-deletions.ts";
import {
  encodeLease,
  type Lease,
  leaseKey,
} from "../../../src/state-machine/kv/rows/lease-rows.ts";
import { stagedDriver } from "../../support/staged-driver.ts";
import { ALL, KvDriver, put } from "../../support/kv-driver.ts";

/** The state of `kv`, and one more revision for each key with its lease. */
async function replayed(
  { machine }: KvDriver,
  puts: readonly (readonly [string, number])[],
  {
    skipped = 0,
    leases = [],
    notes = [],
    users = null,
  }: {
    readonly skipped?: number;
    readonly leases?: readonly ReadLeases[];
    readonly notes?: string[];
    readonly users?: Replay["users"];
  } = {},
): Promise<KvDriver> {
  const { signal } = new AbortController();
  const { chunks, revision } = machine.openSnapshot({ chunkBytesMax: 1 << 16, signal });
  const header = { program: "1", formatVersion: 6, clusterId: "c", revision };
  const bytes = await joinPieces(snapshotFile(header, chunks));
  const saved = await openOwnSnapshot({ name: "file", read: () => onePiece(bytes) });
  const changes = puts.map(([key, lease], at): Change => {
    const createRevision = revision + skipped + at + 1;
    const record = { createRevision, version: 1, lease, value: Buffer.of() };
    return { revision: createRevision, key: Buffer.from(key), record };
  });
  return await stagedDriver(
    replayedSnapshot(saved, {
      revision: revision + skipped + puts.length,
      formatVersion: 6,
      users,
      note: (sentence) => notes.push(sentence),
      groups: async function* groups() {
        yield {
          first: revision + 1,
          last: revision + skipped + puts.length,
          leases,
          changes: () => changes,
        };
      },
    }),
  );
}

function keysOf({ machine }: KvDriver): readonly string[] {
  const range = machine.range({ ...KV_RANGE_DEFAULTS, ...ALL });
  return range.kind === "rejected" ? [] : range.kvs.map(({ key }) => Buffer.from(key).toString());
}

function reading(id: number, lease: Lease, facts: Partial<ReadLeases> = {}): ReadLeases {
  const rows = [{ key: leaseKey(id), value: encodeLease(lease) }];
  return {
    revision: 2,
    isRestored: true,
    readRevision: 2,
    mayPrecedeSnapshot: false,
    isComplete: false,
    rows,
    ended: [],
    ...facts,
  };
}

describe("a snapshot with later changes", () => {
  it("lets watches start at its revision, although its users were read after a jump", async () => {
    const value = encodeGate({ ...NEVER_CLOSED, historyFrom: 1e9 });
    const users = [{ key: gateKey("tenants/ann/"), value }];

    const { machine } = await replayed(new KvDriver(), [["a", 0]], { users });

    expect(machine.auth.state.gateOf("tenants/ann/").historyFrom).toBe(2);
  });

  it("lacks the keys of a large deletion that was not finished when it was saved", async () => {
    const kv = new KvDriver();
    await kv.done({ type: "leaseGrant", id: 1, ttl: 10 });
    const names = Array.from(
      { length: LARGE_DELETION_KEYS_MAX + 50 },
      (_, at) => `k${at + 10_000}`,
    );
    await kv.apply(put("kept"), ...names.map((name) => put(name, "", { lease: 1 })));
    await kv.done({ type: "leaseRevoke", id: 1 });
    expect(kv.machine.settledRevision()).toBeLessThan(kv.machine.revision());

    const back = await replayed(kv, [[names.at(-1)!, 0]]);

    expect(keysOf(back)).toEqual([names.at(-1), "kept"]);
    expect(back.machine.compaction()).toEqual({
      revision: back.machine.revision(),
      sweptRevision: 2054,
      isSwept: true,
    });
  });

  it("gives a minute to a lease that had ended before its time was read", async () => {
    const notes: string[] = [];
    const back = await replayed(new KvDriver(), [["lock", 5]], { notes });

    expect(notes).toEqual([
      expect.stringMatching(/lease 0+5 in time.*60 seconds and without a tenant/),
    ]);
    expect(back.machine.leases().get(5)?.ttl).toBe(60);
    await back.done({ type: "leaseRevoke", id: 5 });
    expect(keysOf(back)).toEqual([]);
  });

  it("restores a lease without keys with its time and owner, and drops one that has ended", async () => {
    const kv = new KvDriver();
    await kv.done({ type: "leaseGrant", id: 1, ttl: 10 });
    const leases = [reading(5, { number: 2, ttl: 86_400, owner: 77 }, { ended: [1] })];
    const notes: string[] = [];
    const { machine } = await replayed(kv, [["a", 0]], { leases, notes });

    expect(machine.leases().get(5)).toMatchObject({ ttl: 86_400, owner: 77 });
    expect(machine.leases().get(1)).toBeNull();
    expect(notes).toEqual([]);
  });

  it.each([
    { number: 1, ttl: 10, noted: [] },
    { number: 2, ttl: 99, noted: [expect.stringContaining("revoked and granted again")] },
  ])("doubts a lease that was read late only if it was granted again ($number)", async (late) => {
    const kv = new KvDriver();
    await kv.done({ type: "leaseGrant", id: 5, ttl: 10 });
    const leases = [reading(5, late, { revision: 9, readRevision: 9, isRestored: false })];
    const notes: string[] = [];
    const { machine } = await replayed(kv, [["a", 5]], { leases, notes });

    expect(machine.leases().get(5)?.ttl).toBe(10);
    expect(notes).toEqual(late.noted);
  });

  it("is not written if a revision is missing", async () => {
    await expect(replayed(new KvDriver(), [["a", 0]], { skipped: 1 })).rejects.toThrow(
      "the changes of revision 2 are missing",
    );
  });
});
