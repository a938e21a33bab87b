import type { KeyValue, KeyValueWrite } from "../../../model/key-value.ts";
import { compareBytes } from "../../bytes.ts";
import type { StateStage } from "../../types.ts";
import { authValueAt } from "../auth/auth-rows.ts";
import type { LeaseId } from "../commands/operations.ts";
import { decodeChange } from "../rows/change-rows.ts";
import { decodeCompaction } from "../rows/compaction.ts";
import {
  decodeEndedLease,
  decodeEndedRange,
  type EndedLease,
} from "../rows/large-deletion-rows.ts";
import {
  COMPACTION_KEY,
  decodeHistoryKey,
  keyOfLatest,
  latestKey,
  REVISION_KEY,
  TABLE_AUTH,
  TABLE_CHANGES,
  TABLE_ENDED_LEASES,
  TABLE_ENDED_RANGES,
  TABLE_HISTORY,
  TABLE_LATEST,
  TABLE_LEASE_KEYS,
  TABLE_LEASES,
} from "../rows/layout.ts";
import { decodeLease, LEASE_KEY_VALUE, leaseKeyKey } from "../rows/lease-rows.ts";
import { decodeRecord } from "../rows/stored-record.ts";
import { encodeRevision } from "../rows/stored-state.ts";

/**
 * Collects, in a first pass over a snapshot, the leases and the compacted revision, which are
 * needed to rewind the snapshot to an earlier revision. It stores no rows.
 */
export class StateOutline implements StateStage {
  /** The serial numbers of the existing leases, by lease id. */
  readonly leases: Map<LeaseId, number> = new Map();
  /** The leases that have ended but whose keys have not all been removed from disk yet. */
  readonly endedLeases: EndedLease[] = [];
  /** The compacted revision; -1 if there was no compaction. */
  compactedRevision = -1;
  /**
   * Every revision after the requested one and up to this one has changed a key. The hiding of a
   * tenant's history skips revisions, so it has not happened in that range.
   */
  unhiddenUntil: number;

  /** `revision` is the one to which the snapshot will be rewound. */
  constructor(revision: number) {
    this.unhiddenUntil = revision;
  }

  write(writes: readonly KeyValueWrite[]): Promise<void> {
    for (const row of writes) {
      if (row.op === "put") {
        this.#note(row);
      }
    }
    return Promise.resolve();
  }

  #note(row: KeyValue): void {
    if (row.key[0] === TABLE_LEASES) {
      const { id, lease } = decodeLease(row);
      this.leases.set(id, lease.number);
    } else if (row.key[0] === TABLE_ENDED_LEASES) {
      this.endedLeases.push(decodeEndedLease(row));
    } else if (row.key[0] === TABLE_CHANGES) {
      this.unhiddenUntil += Number(decodeChange(row).revision === this.unhiddenUntil + 1);
    } else if (compareBytes(row.key, COMPACTION_KEY) === 0) {
      this.compactedRevision = decodeCompaction(row.value).revision;
    }
  }
}

/**
 * Wraps a `StateStage` (the destination of a snapshot's rows), and rewinds the restored rows to an
 * earlier revision. Each record says from which revision it is valid, and a row of the HISTORY
 * table also says until which. So each row can be rewound on its own, in any order. Leases that
 * have ended since are not restored, but their keys are.
 */
export class EarlierRevisionStage implements StateStage {
  readonly #stage: StateStage;
  readonly #revision: number;
  readonly #outline: StateOutline;

  constructor(stage: StateStage, options: { revision: number; outline: StateOutline }) {
    this.#stage = stage;
    this.#revision = options.revision;
    this.#outline = options.outline;
  }

  async write(writes: readonly KeyValueWrite[]): Promise<void> {
    await this.#stage.write(
      writes.flatMap((row) => (row.op === "put" ? this.#rewind(row) : [row])),
    );
  }

  #rewind(row: Extract<KeyValueWrite, { op: "put" }>): readonly KeyValueWrite[] {
    const revision = this.#revision;
    switch (row.key[0]) {
      case TABLE_LATEST:
        return this.#latest(keyOfLatest(row.key), row.value);
      case TABLE_HISTORY: {
        const { key, until } = decodeHistoryKey(row.key);
        return until <= revision ? [row] : this.#latest(key, row.value);
      }
      case TABLE_CHANGES:
        return decodeChange(row).revision <= revision ? [row] : [];
      case TABLE_ENDED_LEASES:
        return decodeEndedLease(row).revision <= revision ? [row] : [];
      case TABLE_ENDED_RANGES:
        return decodeEndedRange(row).revision <= revision ? [row] : [];
      case TABLE_AUTH: {
        const { unhiddenUntil } = this.#outline;
        const rewind = { revision, unhiddenUntil, knownAttempt: () => 0 };
        return [{ ...row, value: authValueAt(row, rewind) }];
      }
      // When a snapshot is rewound to an earlier revision, its rows that attach keys to leases may
      // no longer be right. They are dropped, and rebuilt from the records that were current at
      // that revision.
      case TABLE_LEASE_KEYS:
        return [];
      default:
        return compareBytes(row.key, REVISION_KEY) === 0
          ? [{ ...row, value: encodeRevision(revision) }]
          : [row];
    }
  }

  /**
   * Returns the rows that store a record as the current one of its key and attach the key to its
   * lease. Returns none if the record was written after the revision to which the snapshot is being
   * rewound.
   */
  #latest(key: Uint8Array, value: Uint8Array): readonly KeyValueWrite[] {
    const { modRevision, lease } = decodeRecord(value);
    if (modRevision > this.#revision) {
      return [];
    }
    const { leases, endedLeases } = this.#outline;
    const ended = endedLeases.find(
      ({ id, revision }) => id === lease && revision <= this.#revision && revision >= modRevision,
    );
    const number = ended?.number ?? leases.get(lease);
    const latest: KeyValueWrite = { op: "put", key: latestKey(key), value };
    return number === undefined
      ? [latest]
      : [latest, { op: "put", key: leaseKeyKey(number, key), value: LEASE_KEY_VALUE }];
  }
}
