import type { LeaseId } from "../state-machine/kv/commands/operations.ts";
import { decodeLease, decodeLeaseNumber, type Lease } from "../state-machine/kv/rows/lease-rows.ts";
import type { KeyValue } from "../model/key-value.ts";

/**
 * The lease that a point-in-time restore uses in place of one that had ended before the continuous
 * backup could read its time to live. Its own time to live is short, because the lease's keys must
 * not stay forever.
 */
const UNKNOWN_LEASE: Lease = { number: 0, ttl: 60 };
const UNUSED_LEASES_MAX = 100_000;
const NAMED_IDS_MAX = 5;

/**
 * The result of one poll of the cluster's leases, which the archiver (the continuous backup
 * process) made after the cluster had reached `revision`.
 */
export interface ReadLeases {
  readonly revision: number;
  /**
   * True if this poll of the leases counts as made before the target of the point-in-time restore,
   * so that it decides which leases exist afterwards. Otherwise it only supplies the data, such as
   * the time to live, of leases that restored keys refer to.
   */
  readonly isRestored: boolean;
  /**
   * The cluster's revision when the continuous backup polled these leases. By then a lease id may
   * have been revoked and granted again, so the poll may describe a later lease with the same id.
   */
  readonly readRevision: number;
  /**
   * True if the continuous backup may have made this poll of the leases before the snapshot that
   * the restore starts from. The poll may then list leases that had ended by the time of the
   * snapshot.
   */
  readonly mayPrecedeSnapshot: boolean;
  /**
   * True if this poll by the continuous backup lists all leases of the cluster, and false if it has
   * only some, such as those that changed.
   */
  readonly isComplete: boolean;
  readonly rows: readonly KeyValue[];
  readonly ended: readonly LeaseId[];
}

/**
 * Determines the leases for a point-in-time recovery, from the leases in a snapshot and those that
 * the archiver read later.
 */
export class ReplayedLeases {
  /**
   * The known leases by id. Ended leases may be included, in case restored keys still refer to
   * them.
   */
  readonly #rows = new Map<LeaseId, Lease>();
  /** The leases that exist in the restored state, whether or not they have keys. */
  #alive = new Set<LeaseId>();
  /**
   * The leases that the continuous backup has not polled since a replayed change attached a key to
   * them, each with the revision of that change.
   */
  readonly #unread = new Map<LeaseId, number>();
  /** The leases whose recorded data may belong to another grant of the same lease id. */
  readonly #doubtful = new Set<LeaseId>();
  /**
   * For each lease, the first revision after the restore point at which a key is detached from it.
   * From that revision on, the lease may have been revoked and its id granted again, so later polls
   * may describe another lease.
   */
  readonly #loosenedAt = new Map<LeaseId, number>();
  /**
   * The serial number of the last lease that was granted before the snapshot that the restore
   * starts from. Each grant of a lease gets a higher number than the one before.
   */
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

  /**
   * Records that a change which a point-in-time restore replays attaches a key to the lease `id` at
   * `revision`.
   */
  name(id: LeaseId, revision: number): void {
    this.#unread.set(id, revision);
  }

  /**
   * Records that at `revision`, which is after the target of a point-in-time restore, a restored
   * key was detached from the lease `id`. From then on, the lease may have ended and its id may
   * have been granted again.
   */
  loosen(id: LeaseId, revision: number): void {
    this.#loosenedAt.set(id, this.#loosenedAt.get(id) ?? revision);
  }

  /**
   * Merges one poll of the cluster's leases, which the continuous backup recorded, into the leases
   * that a point-in-time restore will create. `knownRevision` is at least the revision being
   * restored. Up to that revision, every change that attaches a key to a lease or detaches one must
   * already have been reported through `name` or `loosen`.
   */
  take(reading: ReadLeases, knownRevision: number): void {
    const { revision, readRevision, isRestored, isComplete, rows, ended } = reading;
    const decoded = rows.map(decodeLease);
    const current = decoded.filter((row) => !(reading.mayPrecedeSnapshot && this.#isOutdated(row)));
    const found = new Map(current.map(({ id, lease }) => [id, lease]));
    // A lease id can be revoked and granted again, so a lease that the backup polled later may not
    // be the one that existed at the restore point. It is certainly the same in two cases. In the
    // first, no key had been detached from it by the time of the poll, and an id can be granted
    // again only after its keys are gone. In the second, it has the sequence number that is already
    // known for that id, and each grant gets a different number.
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

  /**
   * Frees memory during a restore by forgetting ended leases once there are many. Leases that keys
   * still refer to are kept. `used` returns their ids, and `usedCountMax` is an upper bound for
   * their number.
   */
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

  /**
   * Returns the leases to restore, and warnings about leases whose data is unknown or uncertain.
   */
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

  /**
   * Returns true if a lease that the continuous backup polled had already ended when the snapshot
   * was saved. That is so if it was granted before the snapshot, but the lease known under its id
   * has another serial number or is missing.
   */
  #isOutdated({ id, lease }: { readonly id: LeaseId; readonly lease: Lease }): boolean {
    return lease.number <= this.#savedNumber && lease.number !== this.#rows.get(id)?.number;
  }
}

/**
 * Formats a lease id as etcdctl does: in hexadecimal, padded with zeros to 16 characters. The minus
 * sign of a negative id counts as one of those characters.
 */
function idText(id: LeaseId): string {
  const text = id.toString(16);
  return text.startsWith("-") ? `-${text.slice(1).padStart(15, "0")}` : text.padStart(16, "0");
}

function leasesText(ids: readonly LeaseId[]): string {
  const named = ids.slice(0, NAMED_IDS_MAX).map(idText);
  const more = ids.length > named.length ? ` and ${ids.length - named.length} more` : "";
  return `${ids.length === 1 ? "lease" : "the leases"} ${named.join(", ")}${more}`;
}
