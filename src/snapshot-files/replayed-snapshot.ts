import { createHash } from "node:crypto";
import { compareBytes, fromByteString, toByteString } from "../state-machine/bytes.ts";
import { authValueAt, gatesIn } from "../state-machine/kv/auth/auth-rows.ts";
import type { LeaseId } from "../state-machine/kv/commands/operations.ts";
import { encodeCompaction } from "../state-machine/kv/rows/compaction.ts";
import { LargeDeletions } from "../state-machine/kv/rows/large-deletions.ts";
import {
  decodeEndedLease,
  decodeEndedRange,
} from "../state-machine/kv/rows/large-deletion-rows.ts";
import {
  COMPACTION_KEY,
  keyOfLatest,
  latestKey,
  LEASE_NUMBER_KEY,
  REVISION_KEY,
  TABLE_AUTH,
  TABLE_CHANGES,
  TABLE_ENDED_LEASES,
  TABLE_ENDED_RANGES,
  TABLE_HISTORY,
  TABLE_LATEST,
  TABLE_LEASE_KEYS,
  TABLE_LEASES,
} from "../state-machine/kv/rows/layout.ts";
import {
  encodeLease,
  encodeLeaseNumber,
  LEASE_KEY_VALUE,
  leaseKey,
  leaseKeyKey,
} from "../state-machine/kv/rows/lease-rows.ts";
import {
  decodeHead,
  encodeRecord,
  type StoredRecord,
} from "../state-machine/kv/rows/stored-record.ts";
import { encodeRevision } from "../state-machine/kv/rows/stored-state.ts";
import type { StateStage } from "../state-machine/types.ts";
import { assert } from "../utils/assert.ts";
import { FORMAT_VERSION_COMPACTION, FORMAT_VERSION_KEYSPACES } from "../model/format-versions.ts";
import type { KeyValue, KeyValueWrite } from "../model/key-value.ts";
import { type ReadLeases, ReplayedLeases } from "./replayed-leases.ts";
import { rowsStage, writeInGroups } from "./row-stages.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * A point-in-time restore collects replayed changes in memory up to this size before it writes
 * them. Only the last change of each key is kept, so a key that changes often is written rarely.
 */
const WAITING_BYTES_MAX = 32 * 1024 * 1024;
const WAITING_ROW_BYTES = 250;

/**
 * The archived changes of keys for several complete revisions, to be replayed in a point-in-time
 * restore. A group may repeat revisions that earlier groups already had.
 */
export interface ChangeGroup {
  /** The group has all changes of the revisions from `first` to `last`. */
  readonly first: number;
  readonly last: number;
  /** The archived polls of the cluster's leases, in the order in which they were made. */
  readonly leases: readonly ReadLeases[];
  changes(): Iterable<{
    readonly revision: number;
    readonly key: Uint8Array;
    /** The key's new record, or null if the key was deleted. */
    readonly record: Omit<StoredRecord, "modRevision"> | null;
  }>;
}

export interface Replay {
  readonly revision: number;
  readonly formatVersion: number;
  /**
   * The database rows of the users, roles and tenants that a point-in-time restore should use, or
   * null to keep those of the snapshot that it starts from.
   */
  readonly users: readonly KeyValue[] | null;
  /**
   * The same rows as they were last seen at or before the restored revision, whereas `users` may be
   * from a later time. By default, these are the rows of the snapshot.
   */
  readonly earlierUsers?: readonly KeyValue[] | null;
  /**
   * Yields the archived changes to replay, in groups. They include at least all changes from the
   * snapshot up to the revision that is being restored. It may be called repeatedly.
   */
  readonly groups: () => AsyncIterable<ChangeGroup>;
  /**
   * Receives warnings about restored data that is uncertain, each time that the restored state is
   * written out.
   */
  readonly note: (sentence: string) => void;
}

/**
 * Returns the snapshot with later changes replayed on it, for point-in-time recovery. The result
 * has no history, because the cluster may have compacted continuously, and a day of history might
 * not fit on a volume of the same size.
 */
export function replayedSnapshot(snapshot: Snapshot, replay: Replay): Snapshot {
  const digest = createHash("sha256").update(snapshot.sha256);
  for (const { key, value } of replay.users ?? []) {
    digest.update(key).update(value);
  }
  return {
    ...snapshot,
    sha256: digest.digest("hex"),
    revision: replay.revision,
    fileRevision: snapshot.fileRevision ?? snapshot.revision,
    formatVersion: Math.max(
      snapshot.formatVersion,
      replay.formatVersion,
      FORMAT_VERSION_COMPACTION,
    ),
    stageTo: async (stage) => {
      const rows = new ReplayedRows(stage, replay);
      const lost = await rows.stageBase(snapshot);
      await rows.stageChanges(snapshot.revision);
      await rows.finish();
      return lost;
    },
  };
}

/**
 * Writes the rows of a snapshot and then the replayed changes to a `StateStage`, which collects the
 * rows of a state being restored. It keeps the leases and their keys in memory, but no other keys.
 */
class ReplayedRows {
  readonly #stage: StateStage;
  readonly #replay: Replay;
  /** The lease of each key that has one. The map's keys are byte strings. */
  readonly #leaseOfKey = new Map<string, LeaseId>();
  readonly #leases = new ReplayedLeases();
  readonly #savedUsers: KeyValue[] = [];
  #deletions = LargeDeletions.NONE;

  constructor(stage: StateStage, replay: Replay) {
    this.#stage = stage;
    this.#replay = replay;
  }

  async stageBase(snapshot: Snapshot): Promise<readonly string[]> {
    const lost = await snapshot.stageTo(rowsStage(this.#stage, (row) => this.#baseRows(row)));
    if (!this.#deletions.isEmpty) {
      // Large deletions are carried out in background batches, so the snapshot may still hold
      // deleted keys. A second pass removes them, because the rows that record those deletions come
      // after the rows of the keys.
      await snapshot.stageTo(rowsStage(this.#stage, (row) => this.#deletedRows(row)));
    }
    for (const [key, id] of this.#leaseOfKey) {
      // If the snapshot was rewound to an earlier revision, it may have keys whose lease no longer
      // exists in it. Remove such keys from the map of keys that are attached to a lease.
      if (!this.#leases.isAlive(id)) {
        this.#leaseOfKey.delete(key);
      }
    }
    return lost;
  }

  #baseRows(row: KeyValue): readonly KeyValueWrite[] {
    switch (row.key[0]) {
      case TABLE_LATEST:
        this.#attach(keyOfLatest(row.key), decodeHead(row.value).lease);
        return [{ op: "put", ...row }];
      case TABLE_LEASES:
        this.#leases.addSaved(row);
        return [];
      case TABLE_ENDED_LEASES:
        this.#deletions = this.#deletions.with(decodeEndedLease(row));
        return [];
      case TABLE_ENDED_RANGES:
        this.#deletions = this.#deletions.with(decodeEndedRange(row));
        return [];
      case TABLE_AUTH:
        this.#savedUsers.push({ key: Buffer.from(row.key), value: Buffer.from(row.value) });
        return this.#replay.users === null ? [{ op: "put", ...row }] : [];
      case TABLE_HISTORY:
      case TABLE_CHANGES:
      case TABLE_LEASE_KEYS:
        return [];
      default:
        if (compareBytes(LEASE_NUMBER_KEY, row.key) === 0) {
          this.#leases.setSavedNumber(row);
          return [];
        }
        return [REVISION_KEY, COMPACTION_KEY].some((key) => compareBytes(key, row.key) === 0)
          ? []
          : [{ op: "put", ...row }];
    }
  }

  #deletedRows(row: KeyValue): readonly KeyValueWrite[] {
    const key = keyOfLatest(row.key);
    if (row.key[0] !== TABLE_LATEST || this.#deletions.deletionOf(key, row.value) === null) {
      return [];
    }
    this.#attach(key, 0);
    return [{ op: "delete", key: row.key }];
  }

  async stageChanges(after: number): Promise<void> {
    const waiting = new Map<string, KeyValueWrite>();
    let waitingBytes = 0;
    let done = after;
    const mayJump = this.#replay.formatVersion >= FORMAT_VERSION_KEYSPACES;
    for await (const group of this.#replay.groups()) {
      const before = done;
      assert(group.first <= done + 1, "the changes of revision {} are missing", done + 1);
      for (const { revision, key, record } of group.changes()) {
        if (revision > this.#replay.revision) {
          this.#noteLater({ revision, key, lease: record?.lease ?? 0 });
        } else if (revision > before) {
          assert(
            mayJump || revision <= done + 1,
            "the changes of revision {} are missing",
            done + 1,
          );
          done = revision;
          const value = record === null ? null : encodeRecord({ ...record, modRevision: revision });
          const row = latestKey(key);
          waiting.set(
            toByteString(key),
            value === null ? { op: "delete", key: row } : { op: "put", key: row, value },
          );
          waitingBytes += WAITING_ROW_BYTES + key.length + (value?.length ?? 0);
          this.#attach(key, record?.lease ?? 0);
          if (record !== null && record.lease !== 0) {
            this.#leases.name(record.lease, revision);
          }
        }
      }
      if (mayJump) {
        done = Math.max(done, Math.min(group.last, this.#replay.revision));
      }
      this.#takeLeases(group.leases, Math.max(group.last, this.#replay.revision));
      if (waitingBytes >= WAITING_BYTES_MAX) {
        await writeInGroups(this.#stage, waiting.values());
        waiting.clear();
        waitingBytes = 0;
      }
    }
    assert(done === this.#replay.revision, "the changes end with revision {}", done);
    await writeInGroups(this.#stage, waiting.values());
  }

  #attach(key: Uint8Array, lease: LeaseId): void {
    if (lease !== 0) {
      this.#leaseOfKey.set(toByteString(key), lease);
    } else if (this.#leaseOfKey.size > 0) {
      this.#leaseOfKey.delete(toByteString(key));
    }
  }

  /**
   * Takes a change that happened after the target revision of a point-in-time restore, and records
   * whether it detaches a restored key from its lease. From that change on, the lease may have
   * ended, so what the continuous backup polled about its id may belong to a later lease with the
   * same id.
   */
  #noteLater(change: {
    readonly revision: number;
    readonly key: Uint8Array;
    readonly lease: LeaseId;
  }): void {
    const restored = this.#leaseOfKey.get(toByteString(change.key));
    if (restored !== undefined && restored !== change.lease) {
      this.#leases.loosen(restored, change.revision);
    }
  }

  #takeLeases(readings: readonly ReadLeases[], knownRevision: number): void {
    readings.forEach((reading) => this.#leases.take(reading, knownRevision));
    this.#leases.forgetUnused(this.#leaseOfKey.size, () => new Set(this.#leaseOfKey.values()));
  }

  async finish(): Promise<void> {
    await writeInGroups(this.#stage, this.#lastRows());
  }

  *#lastRows(): Generator<KeyValueWrite, void, void> {
    const { revision, users } = this.#replay;
    const numbers = new Map<LeaseId, number>();
    const { leases, notes } = this.#leases.finish(new Set(this.#leaseOfKey.values()));
    notes.forEach((sentence) => this.#replay.note(sentence));
    for (const [id, lease] of leases) {
      numbers.set(id, numbers.size + 1);
      yield {
        op: "put",
        key: leaseKey(id),
        value: encodeLease({ ...lease, number: numbers.size }),
      };
    }
    for (const [key, id] of this.#leaseOfKey) {
      const row = leaseKeyKey(numbers.get(id) ?? 0, fromByteString(key));
      yield { op: "put", key: row, value: LEASE_KEY_VALUE };
    }
    if (numbers.size > 0) {
      yield { op: "put", key: LEASE_NUMBER_KEY, value: encodeLeaseNumber(numbers.size) };
    }
    const gates = gatesIn(this.#replay.earlierUsers ?? this.#savedUsers);
    const knownAttempt = (tenant: string): number => gates.get(tenant)?.attempt ?? 0;
    const rewind = { revision, knownAttempt, unhiddenUntil: revision };
    for (const row of users ?? []) {
      // The users may have been read after a jump. A tenant whose history began at that later
      // revision would miss all events until the restored cluster has reached it.
      yield { op: "put", key: row.key, value: authValueAt(row, rewind) };
    }
    const swept = { revision, next: { revision: revision + 1, sub: 0 } };
    yield { op: "put", key: REVISION_KEY, value: encodeRevision(revision) };
    // This row must come last, because a `LargeValueStage` that has seen it expects each key only
    // once, whereas the changes overwrite the keys of the snapshot.
    yield { op: "put", key: COMPACTION_KEY, value: encodeCompaction(swept) };
  }
}
