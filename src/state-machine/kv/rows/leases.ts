import { isLossMark } from "../../../model/after-loss.ts";
import type { KeyValueView } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import type { LeaseId } from "../commands/operations.ts";
import { LEASE_NUMBER_KEY, TABLE_LEASES } from "./layout.ts";
import { type CheckpointChanges, CheckpointTable } from "./lease-checkpoints.ts";
import {
  decodeLease,
  decodeLeaseNumber,
  keyOfLeaseKey,
  type Lease,
  leaseKey,
  leaseKeyBounds,
  leaseKeyKey,
} from "./lease-rows.ts";
import { scanPages } from "./pages.ts";
import type { PastRecords } from "./records-at.ts";

/** A lease with a TTL of at most this many seconds gets its full TTL again at each election. */
const SHORT_TTL_MAX = 300;

/** Returns true if the lease keeps its remaining time across elections, by a checkpoint. */
export function isLongLease({ ttl }: Pick<Lease, "ttl">): boolean {
  return ttl > SHORT_TTL_MAX;
}

/** A listener that is told which leases have changed in the applied state. */
export interface LeaseListener {
  /** Called when a lease was granted. It may replace an earlier lease with the same id. */
  granted(id: LeaseId, lease: Lease): void;
  revoked(id: LeaseId): void;
  /** Called when all leases were reloaded, because a snapshot has replaced the state. */
  replaced(): void;
}

/** All leases of the applied state, in memory. */
export class LeaseTable {
  readonly #leases = new Map<LeaseId, Lease>();
  readonly #owned = new Map<number, Set<LeaseId>>();
  /** The serial numbers of the loss marks, by their owners. The whole cluster's has no owner. */
  readonly #marks = new Map<number | undefined, number>();
  readonly #listeners = new Set<LeaseListener>();
  readonly #checkpoints = new CheckpointTable();
  #lastNumber = 0;
  #longCount = 0;

  get checkpoints(): Pick<CheckpointTable, "get" | "size" | "clock"> {
    return this.#checkpoints;
  }

  get longCount(): number {
    return this.#longCount;
  }

  get size(): number {
    return this.#leases.size;
  }

  /** The serial number of the lease that was granted last. */
  get lastNumber(): number {
    return this.#lastNumber;
  }

  get(id: LeaseId): Lease | null {
    return this.#leases.get(id) ?? null;
  }

  entries(): Iterable<readonly [LeaseId, Lease]> {
    return this.#leases;
  }

  /**
   * The ids of the leases that tenants own, by the secret number that identifies the tenant.
   * Tenants without leases are absent.
   */
  get owned(): ReadonlyMap<number, ReadonlySet<LeaseId>> {
    return this.#owned;
  }

  /** Returns true if writes may have been lost since the grant, so the lease cannot be renewed. */
  precedesLoss({ number, owner }: Lease): boolean {
    return number < Math.max(this.#marks.get(undefined) ?? 0, this.#marks.get(owner) ?? 0);
  }

  /** Returns true for a loss mark that must stay, because an earlier lease still exists. */
  isMarkInUse(id: LeaseId): boolean {
    const mark = this.get(id);
    if (mark === null || !isLossMark(id, mark)) {
      return false;
    }
    const ids = mark.owner === undefined ? this.#leases.keys() : this.#owned.get(mark.owner);
    for (const other of ids ?? []) {
      if ((this.get(other) ?? mark).number < mark.number) {
        return true;
      }
    }
    return false;
  }

  observe(listener: LeaseListener): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  /** @throws StateMachineError NEWER_FORMAT or CORRUPT_ROW. */
  load(view: KeyValueView): void {
    this.#leases.clear();
    this.#owned.clear();
    this.#marks.clear();
    this.#longCount = 0;
    this.#checkpoints.load(view);
    const number = view.get(LEASE_NUMBER_KEY);
    this.#lastNumber = number === null ? 0 : decodeLeaseNumber(number);
    const bounds = { start: Uint8Array.of(TABLE_LEASES), end: Uint8Array.of(TABLE_LEASES + 1) };
    for (const page of scanPages(view, bounds)) {
      for (const row of page) {
        const { id, lease } = decodeLease(row);
        this.#add(id, lease);
      }
    }
    for (const listener of this.#listeners) {
      listener.replaced();
    }
  }

  /**
   * Applies the lease changes of a batch of log entries that has been written. A null lease means
   * that it was revoked.
   */
  take({
    changes,
    lastNumber,
    checkpointed,
  }: {
    readonly changes: Iterable<readonly [LeaseId, Lease | null]>;
    readonly lastNumber: number;
    readonly checkpointed?: CheckpointChanges;
  }): void {
    this.#lastNumber = lastNumber;
    if (checkpointed !== undefined) {
      this.#checkpoints.take(checkpointed);
    }
    for (const [id, lease] of changes) {
      this.#delete(id);
      if (lease !== null) {
        this.#add(id, lease);
      }
      for (const listener of this.#listeners) {
        if (lease === null) {
          listener.revoked(id);
        } else {
          listener.granted(id, lease);
        }
      }
    }
  }

  #add(id: LeaseId, lease: Lease): void {
    this.#leases.set(id, lease);
    this.#longCount += isLongLease(lease) ? 1 : 0;
    if (isLossMark(id, lease)) {
      this.#marks.set(lease.owner, lease.number);
    }
    if (lease.owner !== undefined) {
      this.#owned.set(lease.owner, (this.#owned.get(lease.owner) ?? new Set<LeaseId>()).add(id));
    }
  }

  #delete(id: LeaseId): void {
    const lease = this.#leases.get(id);
    const owner = lease?.owner;
    this.#longCount -= lease !== undefined && isLongLease(lease) ? 1 : 0;
    this.#leases.delete(id);
    if (lease !== undefined && this.#marks.get(owner) === lease.number) {
      this.#marks.delete(owner);
    }
    if (owner !== undefined) {
      const ids = this.#owned.get(owner);
      ids?.delete(id);
      if (ids?.size === 0) {
        this.#owned.delete(owner);
      }
    }
  }
}

/** Counts the keys of a lease, up to `max`. */
export function countLeaseKeys(view: KeyValueView, { number }: Lease, max: number): number {
  return view.scan({ ...leaseKeyBounds(number), limit: max }).length;
}

/** Returns true if one of a lease's keys begins with `prefix`. */
export function hasLeaseKeyWith(
  view: KeyValueView,
  { number }: Lease,
  prefix: Uint8Array,
): boolean {
  const start = leaseKeyKey(number, prefix);
  const [row] = view.scan({ ...leaseKeyBounds(number), start, limit: 1 });
  return row !== undefined && compareBytes(row.key.subarray(0, start.length), start) === 0;
}

/** Passes the keys of a lease to `take`, page by page. */
export function* leaseKeySteps(
  { view, deletions }: PastRecords,
  { id, take }: { readonly id: LeaseId; readonly take: (keys: readonly Uint8Array[]) => void },
): Generator<void, void, void> {
  const row = view.get(leaseKey(id));
  if (row === null) {
    return;
  }
  const { lease } = decodeLease({ key: leaseKey(id), value: row });
  for (const page of scanPages(view, leaseKeyBounds(lease.number))) {
    const keys = page.map(({ key }) => keyOfLeaseKey(key));
    take(keys.filter((key) => !deletions.hasRangeWith(key, view)));
    yield;
  }
}
