import type { LeaseId } from "../state-machine/kv/commands/operations.ts";
import { decodeLease, decodeLeaseNumber, type Lease } from "../state-machine/kv/rows/lease-rows.ts";
import type { KeyValue } from "../model/key-value.ts";

/** For a lease that had ended before its time to live was read. Its keys must not stay for ever. */
const UNKNOWN_LEASE: Lease = { number: 0, ttl: 60 };
const UNUSED_LEASES_MAX = 100_000;
const NAMED_IDS_MAX = 5;

/** What an archiver has read about leases when the cluster had reached a revision. */
export interface ReadLeases {
  readonly revision: number;
  /**
   * True if the reading is part of the restored state. Otherwise it only supplies the rows of
   * leases that restored keys name.
   */
  readonly isRestored: boolean;
  /** The cluster's revision when the rows were read. By then an id may have been granted again. */
  readonly readRevision: number;
  /** True if the snapshot may be newer than the reading. */
  readonly mayPrecedeSnapshot: boolean;
  /** True if `rows` has all leases of the cluster. */
  readonly isComplete: boolean;
  readonly rows: readonly KeyValue[];
  readonly ended: readonly LeaseId[];
}

/** Works out the leases of a restored state from those of a snapshot and from later readings. */
export class ReplayedLeases {
  /** May include leases that have ended, in case restored keys still name them. */
  readonly #rows = new Map<LeaseId, Lease>();
  /** The leases that exist even if they have no keys. */
  #alive = new Set<LeaseId>();
  /** For each lease that was not read since a change named it, the revision of that change. */
  readonly #unread = new Map<LeaseId, number>();
  /** The leases whose row may be that of another grant of the same id. */
  readonly #doubtful = new Set<LeaseId>();
  /** For each lease, the first revision after the restored one at which it loses a key. */
  readonly #loosenedAt = new Map<LeaseId, number>();
  /** The number of the last grant before the snapshot. */
  #savedNumber = 0;

  setSavedNumber({ value }: KeyValue): void {
    this.#savedNumber = decodeLeaseNumber(value);
  }

  addSaved(row: KeyValue): void {
    const { id, lease } = decodeLease(row);
    this.#rows.set(id, lease);
    this.#alive.add(id);
  }

  isAlive(id: LeaseId): boolean {
    return this.#alive.has(id);
  }

  /** Notes that a restored change attaches a key to the lease. */
  name(id: LeaseId, revision: number): void {
    this.#unread.set(id, revision);
  }

  /** Notes that a change after the restored state takes a restored key from the lease. */
  loosen(id: LeaseId, revision: number): void {
    this.#loosenedAt.set(id, this.#loosenedAt.get(id) ?? revision);
  }

  /**
   * Must be called after `name` and `loosen` were called for all changes up to `knownRevision`,
   * which is at least the restored revision.
   */
  take(reading: ReadLeases, knownRevision: number): void {
    const { revision, readRevision, isRestored, isComplete, rows, ended } = reading;
    const decoded = rows.map(decodeLease);
    const current = decoded.filter((row) => !(reading.mayPrecedeSnapshot && this.#isOutdated(row)));
    const found = new Map(current.map(({ id, lease }) => [id, lease]));
    // An id can be granted again only after its keys are gone. Each grant has another number, so
    // equal numbers before and after the restored revision settle it too.
    const isSure = (id: LeaseId, { number }: Lease): boolean =>
      (readRevision <= knownRevision && readRevision < (this.#loosenedAt.get(id) ?? Infinity)) ||
      (number === this.#rows.get(id)?.number && !this.#doubtful.has(id));
    const unread = [...this.#unread].flatMap(([id, namedAt]) => (namedAt <= revision ? [id] : []));
    if (isRestored) {
      this.#alive = isComplete ? new Set() : this.#alive;
      ended.forEach((id) => this.#alive.delete(id));
      found.forEach((_, id) => this.#alive.add(id));
    }
    for (const id of new Set([...unread, ...(isRestored ? found.keys() : [])])) {
      const lease = found.get(id);
      if (lease !== undefined && isSure(id, lease)) {
        this.#doubtful.delete(id);
      } else {
        this.#doubtful.add(id);
      }
      if (lease !== undefined && (isRestored || !this.#doubtful.has(id) || !this.#alive.has(id))) {
        this.#rows.set(id, lease);
      }
    }
    unread.forEach((id) => this.#unread.delete(id));
  }

  /** Limits the memory for leases that have ended. `used` returns those that keys name. */
  forgetUnused(usedCountMax: number, used: () => ReadonlySet<LeaseId>): void {
    if (
      this.#rows.size + this.#doubtful.size <=
      3 * (usedCountMax + this.#alive.size) + UNUSED_LEASES_MAX
    ) {
      return;
    }
    const kept = used();
    for (const id of [...this.#rows.keys(), ...this.#doubtful]) {
      if (!kept.has(id) && !this.#alive.has(id)) {
        this.#rows.delete(id);
        this.#doubtful.delete(id);
      }
    }
  }

  /** Returns the leases to restore, and sentences about what is not known of them. */
  finish(used: ReadonlySet<LeaseId>): {
    readonly leases: ReadonlyMap<LeaseId, Lease>;
    readonly notes: readonly string[];
  } {
    const ids = [...new Set([...this.#alive, ...used])];
    const unknown = ids.filter((id) => !this.#rows.has(id));
    const doubtful = [...used].filter(
      (id) => this.#rows.has(id) && (this.#doubtful.has(id) || this.#unread.has(id)),
    );
    const notes = [
      unknown.length > 0 &&
        `the archiver could not read ${leasesText(unknown)} in time, so the time to live and the owner are unknown: each is restored with ${UNKNOWN_LEASE.ttl} seconds and without a tenant, and its keys expire then unless they are written again`,
      doubtful.length > 0 &&
        `the archiver did not read ${leasesText(doubtful)} at the restored revision: if an id was revoked and granted again meanwhile, its time to live and owner are those of the other grant`,
    ];
    return {
      leases: new Map(ids.map((id) => [id, this.#rows.get(id) ?? UNKNOWN_LEASE])),
      notes: notes.filter((note) => note !== false),
    };
  }

  /** True for a grant that had already ended when the snapshot was saved. */
  #isOutdated({ id, lease }: { readonly id: LeaseId; readonly lease: Lease }): boolean {
    return lease.number <= this.#savedNumber && lease.number !== this.#rows.get(id)?.number;
  }
}

/** Ids are written in hexadecimal, as etcdctl writes them. */
function leasesText(ids: readonly LeaseId[]): string {
  const named = ids.slice(0, NAMED_IDS_MAX).map((id) => id.toString(16).padStart(16, "0"));
  const more = ids.length > named.length ? ` and ${ids.length - named.length} more` : "";
  return `${ids.length === 1 ? "lease" : "the leases"} ${named.join(", ")}${more}`;
}
