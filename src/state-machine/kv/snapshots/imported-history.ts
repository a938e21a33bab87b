import type { KeyValueWrite } from "../../../model/key-value.ts";
import { toByteString } from "../../bytes.ts";
import type { LeaseId } from "../commands/operations.ts";
import { changeKey, changeValue } from "../rows/change-rows.ts";
import { encodeCompaction } from "../rows/compaction.ts";
import {
  COMPACTION_KEY,
  historyKey,
  latestKey,
  LEASE_NUMBER_KEY,
  REVISION_KEY,
} from "../rows/layout.ts";
import {
  encodeLease,
  encodeLeaseNumber,
  type Lease,
  LEASE_KEY_VALUE,
  leaseKey,
  leaseKeyKey,
} from "../rows/lease-rows.ts";
import { encodeRecord, type StoredRecord } from "../rows/stored-record.ts";
import { encodeRevision } from "../rows/stored-state.ts";

/**
 * A put or deletion of one key, in the form in which history is exchanged with a store such as
 * etcd.
 */
export interface PastEvent {
  readonly revision: number;
  /** The event's sequence number within its revision. */
  readonly sub: number;
  readonly key: Uint8Array;
  /** The record that was put; null if the key was deleted. */
  readonly record: StoredRecord | null;
}

/**
 * Converts the history of another store into rows of this store. Events must be passed newest
 * first, so that it is known until when each record was valid, and only one number per key is kept
 * in memory.
 */
export class ImportedHistory {
  readonly #compactedRevision: number;
  readonly #leases = new Map<LeaseId, Lease>();
  /**
   * For each key, the revision of its oldest imported event so far. Events are imported newest
   * first, so the record of the key's next imported event was valid until this revision.
   */
  readonly #next = new Map<string, number>();

  constructor(options: {
    /** The compacted revision; -1 if there was no compaction. */
    readonly compactedRevision: number;
    /** All leases of the store, with their times to live in seconds. */
    readonly leases: ReadonlyMap<LeaseId, number>;
  }) {
    this.#compactedRevision = options.compactedRevision;
    for (const [id, ttl] of options.leases) {
      this.#leases.set(id, { number: this.#leases.size + 1, ttl });
    }
  }

  get keyCount(): number {
    return this.#next.size;
  }

  rowsOf({ revision, sub, key, record }: PastEvent): readonly KeyValueWrite[] {
    const rows: KeyValueWrite[] = [];
    if (revision > this.#compactedRevision) {
      const value = changeValue(record === null ? "delete" : "put", key);
      rows.push({ op: "put", key: changeKey({ revision, sub }), value });
    }
    const keyString = toByteString(key);
    const until = this.#next.get(keyString);
    this.#next.set(keyString, revision);
    if (record === null) {
      return rows;
    }
    const value = encodeRecord(record);
    if (until === undefined) {
      rows.push({ op: "put", key: latestKey(key), value });
      const lease = this.#leases.get(record.lease);
      if (lease !== undefined) {
        rows.push({ op: "put", key: leaseKeyKey(lease.number, key), value: LEASE_KEY_VALUE });
      }
    } else if (until > this.#compactedRevision && until > revision) {
      rows.push({ op: "put", key: historyKey(key, until), value });
    }
    return rows;
  }

  /**
   * Returns the rows that belong to no key: those of the current revision, the compacted revision
   * and the leases. They do not depend on the events.
   */
  keylessRows({ revision }: { readonly revision: number }): readonly KeyValueWrite[] {
    const compacted = this.#compactedRevision;
    const swept = { revision: compacted, next: { revision: compacted + 1, sub: 0 } };
    const rows: KeyValueWrite[] = [
      { op: "put", key: REVISION_KEY, value: encodeRevision(revision) },
    ];
    if (compacted >= 0) {
      rows.push({ op: "put", key: COMPACTION_KEY, value: encodeCompaction(swept) });
    }
    if (this.#leases.size > 0) {
      rows.push({ op: "put", key: LEASE_NUMBER_KEY, value: encodeLeaseNumber(this.#leases.size) });
    }
    for (const [id, lease] of this.#leases) {
      rows.push({ op: "put", key: leaseKey(id), value: encodeLease(lease) });
    }
    return rows;
  }
}
