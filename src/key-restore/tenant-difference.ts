import { Buffer } from "node:buffer";
import type { mvccpb } from "../gen/proto.js";
import { SortedRows, type SortedRowsOptions } from "../snapshot-files/sorted-rows.ts";
import type { TenantKey, TenantKeys } from "../snapshot-files/tenant-keys.ts";
import type { TenantState } from "../snapshot-files/tenant-snapshot.ts";
import { putStoredBytes } from "../snapshot-files/put-sizes.ts";
import type { Int64 } from "../utils/bytes.ts";
import { LARGE_VALUE_BYTES } from "../model/key-value.ts";
import { QueuedPuts, queuesOf } from "./queued-keys.ts";

export type TenantChange =
  ({ readonly kind: "put" } & TenantKey) | { readonly kind: "delete"; readonly key: Uint8Array };

/**
 * A put or deletion that a tenant restore will write. `replacedBytes` is the size of the existing
 * key and value that it overwrites or deletes. `queues` names the locks or elections whose order a
 * put may disturb.
 */
export type PlannedChange = TenantChange & {
  readonly replacedBytes: number;
  readonly queues: readonly string[];
  /** True if the key has a lease, at present or in the backup. */
  readonly isLeased: boolean;
};

/** The marks of a key that has to be put. The second one says that it has a lease at present. */
const PUT = 1;
const PUT_OVER_LEASE = 2;

/** What must be written to turn a tenant's present keys into those of a backup. */
export interface Difference {
  readonly presentKeys: number;
  readonly puts: number;
  readonly deletions: number;
  /** The size of the backup's keys, as the tenant's storage limit counts it. */
  readonly savedBytes: number;
  /**
   * How much the restore's writes add to the tenant's stored bytes, which include old versions of
   * keys.
   */
  readonly addedBytes: number;
  /** An estimate of the space that the restore's writes take on each member's volume. */
  readonly volumeBytes: number;
  /**
   * The tenant's current leases, grouped by what the restore does with them. A lease is "replaced"
   * if the backup has it with a different time to live.
   */
  readonly leases: Readonly<Record<"kept" | "replaced" | "ended", readonly Int64[]>>;
  /**
   * The leases of the backup that the restore must grant although no key is attached to them. Each
   * lease id maps to the lease's time to live.
   */
  readonly emptyLeases: ReadonlyMap<Int64, number>;
  /** The time to live of each lease that the tenant has now, and of each that it shall have. */
  readonly presentLeases: ReadonlyMap<Int64, number>;
  readonly wantedLeases: ReadonlyMap<Int64, number>;
  /**
   * Yields the changes to write. Puts come first, so that an interrupted restore has deleted as
   * little as possible. Those with `queues` follow the others, in the order of creation.
   */
  readonly changes: () => AsyncIterable<PlannedChange>;
}

export interface Comparison extends SortedRowsOptions {
  readonly present: TenantState;
  readonly saved: TenantKeys;
  readonly prefix: string;
  /**
   * Whether a lease counts as different from the backup's lease if only its time to live differs.
   * It is false when the tenant is compared again after the restore has written its leases, because
   * a member may have raised a short time to live when it granted the lease. It is also false for a
   * closed tenant, whose leases can be changed without writing their keys again.
   */
  readonly comparesTtl: boolean;
  /** Whether an equal key is written again if its revision is lower than in the backup. */
  readonly comparesRevisions?: boolean;
  /**
   * Whether leased keys get back their creation revisions, as those of a closed tenant do. They are
   * then written if these differ, and their order does not matter.
   */
  readonly restoresCreation: boolean;
  /**
   * Called for each key of the backup that the restore would have to write. Throws if the members
   * would refuse that put for its size.
   */
  readonly checkPut?: (key: TenantKey) => void;
}

/**
 * Compares a tenant's current keys with those of a backup, and calls `use` with the difference. The
 * comparison reads both states once. It keeps all leases, and five bytes for each key of the
 * backup, in memory.
 */
export async function withDifference<T>(
  comparison: Comparison,
  use: (difference: Difference) => Promise<T>,
): Promise<T> {
  const { present, saved, prefix, restoresCreation } = comparison;
  const queuesAt = (key: Uint8Array, lease: Int64 = 0): readonly string[] =>
    restoresCreation ? [] : queuesOf(key, lease);
  using surplus = new SortedRows(comparison);
  using queued = new QueuedPuts(comparison);
  const marks = new Uint8Array(saved.count);
  const replacedBytes = new Uint32Array(saved.count);
  const totals = { presentKeys: 0, puts: 0, deletions: 0, savedBytes: 0, addedBytes: 0 };
  const usedLeases = new Set<Int64>();
  const replacedLeases = new Set<Int64>();
  const wantedLeases = new Map(saved.leases);
  let volumeBytes = 0;
  let index = 0;
  for await (const { old, wanted } of pairs(present, saved)) {
    totals.presentKeys += old === null ? 0 : 1;
    const oldBytes =
      old === null ? 0 : putStoredBytes(prefix.length + old.key.length, old.value.length);
    if (wanted === null) {
      const value = Buffer.alloc(5);
      value.writeUInt32BE(oldBytes);
      value.writeUInt8(Number(old.lease !== 0), 4);
      await surplus.write([{ op: "put", key: old.key, value }]);
      totals.deletions += 1;
      totals.addedBytes += storedBytesOf(prefix, { kind: "delete", key: old.key });
      volumeBytes += volumeBytesOf(prefix, { kind: "delete", key: old.key });
      continue;
    }
    const { lease } = wanted;
    if (lease !== null) {
      usedLeases.add(lease.id);
      wantedLeases.set(lease.id, lease.ttl);
      if (comparison.comparesTtl && (present.leases.get(lease.id) ?? lease.ttl) !== lease.ttl) {
        replacedLeases.add(lease.id);
      }
    }
    const put = { kind: "put", ...wanted } as const;
    totals.savedBytes += storedBytesOf(prefix, put);
    const isSame =
      old !== null &&
      old.lease === (lease?.id ?? 0) &&
      !replacedLeases.has(old.lease) &&
      (comparison.comparesRevisions !== true || old.modRevision >= wanted.modRevision) &&
      (!restoresCreation || lease === null || old.createRevision === wanted.createRevision) &&
      Buffer.compare(old.value, wanted.value) === 0;
    if (!isSame) {
      comparison.checkPut?.(wanted);
      if (queuesAt(wanted.key, lease?.id).length === 0) {
        marks[index] = old === null || old.lease === 0 ? PUT : PUT_OVER_LEASE;
        replacedBytes[index] = oldBytes;
      } else {
        await queued.add({ ...wanted, replacedBytes: oldBytes });
      }
      totals.puts += 1;
      totals.addedBytes += storedBytesOf(prefix, put);
      volumeBytes += volumeBytesOf(prefix, put);
    }
    index += 1;
  }
  const deleted = surplus.sorted();
  const queuedPuts = queued.finish(wantedLeases);
  async function* changes(): AsyncGenerator<PlannedChange, void, void> {
    let at = 0;
    for await (const key of totals.puts === 0 ? [] : saved.keys()) {
      if (marks[at] !== 0) {
        const isLeased = key.lease !== null || marks[at] === PUT_OVER_LEASE;
        yield { kind: "put", ...key, replacedBytes: replacedBytes[at] ?? 0, queues: [], isLeased };
      }
      at += 1;
    }
    for (const put of queuedPuts()) {
      yield { kind: "put", ...put, queues: queuesAt(put.key, put.lease?.id), isLeased: true };
    }
    for (const { key, value } of deleted) {
      const fields = Buffer.from(value);
      const isLeased = fields.readUInt8(4) === 1;
      yield { kind: "delete", key, replacedBytes: fields.readUInt32BE(), queues: [], isLeased };
    }
  }
  const emptyLeases = new Map<Int64, number>();
  for (const [id, ttl] of saved.leases) {
    if (!usedLeases.has(id)) {
      const presentTtl = present.leases.get(id);
      if (presentTtl === undefined || (comparison.comparesTtl && presentTtl !== ttl)) {
        // This lease of the backup has no keys, and the tenant lacks it or has it with another time
        // to live, so the restore must grant it. An existing lease with the same id is revoked
        // first.
        emptyLeases.set(id, ttl);
      } else {
        usedLeases.add(id);
      }
    }
  }
  const ids = [...present.leases.keys()];
  const leases = {
    kept: ids.filter((id) => usedLeases.has(id) && !replacedLeases.has(id)),
    replaced: [...replacedLeases],
    ended: ids.filter((id) => !usedLeases.has(id)),
  };
  const times = { presentLeases: present.leases, wantedLeases };
  return await use({ ...totals, ...times, volumeBytes, leases, emptyLeases, changes });
}

/** Returns the size of a put or deletion, as the tenant's storage limit counts it. */
export function storedBytesOf(prefix: string, change: TenantChange): number {
  const valueBytes = change.kind === "put" ? change.value.length : 0;
  return putStoredBytes(prefix.length + change.key.length, valueBytes);
}

/**
 * Estimates the disk space that a put or deletion takes. Data is stored twice, in the Raft log and
 * in the state machine, except that a large value is stored once, in a separate file.
 */
function volumeBytesOf(prefix: string, change: TenantChange): number {
  const valueBytes = change.kind === "put" ? change.value.length : 0;
  return 2 * storedBytesOf(prefix, change) - (valueBytes >= LARGE_VALUE_BYTES ? valueBytes : 0);
}

type Pair =
  | { readonly old: PresentKey; readonly wanted: null }
  | { readonly old: PresentKey | null; readonly wanted: TenantKey };

type PresentKey = Pick<
  mvccpb.KeyValue,
  "key" | "value" | "lease" | "createRevision" | "modRevision"
>;

/** Pairs the current keys with the backup's keys, by merging the two sorted sequences. */
async function* pairs(present: TenantState, saved: TenantKeys): AsyncGenerator<Pair, void, void> {
  const wanted = saved.keys()[Symbol.asyncIterator]();
  let next = await wanted.next();
  for await (const page of present.pages()) {
    for (const old of page) {
      while (next.done !== true && Buffer.compare(next.value.key, old.key) < 0) {
        yield { old: null, wanted: next.value };
        next = await wanted.next();
      }
      if (next.done !== true && Buffer.compare(next.value.key, old.key) === 0) {
        yield { old, wanted: next.value };
        next = await wanted.next();
      } else {
        yield { old, wanted: null };
      }
    }
  }
  for (; next.done !== true; next = await wanted.next()) {
    yield { old: null, wanted: next.value };
  }
}
