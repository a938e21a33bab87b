import type { WatchStep } from "../../model/changes.ts";
import type { KeyValue } from "../../model/key-value.ts";
import type { Int64 } from "../../utils/bytes.ts";
import { BackupError } from "../backup-error.ts";

/** A request to the archived cluster has failed. Trying again may help. */
export class SourceError extends Error {
  override readonly name = "SourceError";
}

/** The whole cluster is the target of a mirror, and cannot be archived before its promotion. */
export class MirrorTargetError extends SourceError {
  constructor(options?: ErrorOptions) {
    super(
      "it is the target of a mirror, and archiving starts by itself after the promotion; until then, back up the mirror's source",
      options,
    );
  }
}

/** The members belong to another cluster than the backups in the archive's folder. */
export class OtherClusterError extends BackupError {
  constructor(message: string) {
    super("REFUSED", message);
  }
}

export interface Observation {
  readonly clusterId: string;
  readonly formatVersion: number;
  readonly revision: number;
  /** How long the member's process has been running. */
  readonly uptimeMs: number;
  /**
   * The rows of users, roles and tenants. The same array is returned as long as they do not change.
   */
  readonly users: readonly KeyValue[];
  /** True if `users` has the gate of a keyspace that has ever been closed. */
  readonly hasGates: boolean;
  /**
   * The stored records of the leases whose ids the archiver passed to `observe`. Leases that do not
   * exist are left out.
   */
  readonly leases: readonly KeyValue[];
}

export interface ChangeWatch extends Disposable {
  /**
   * Waits for the changes of the next revision, or for the news that the watch cannot continue.
   *
   * @throws SourceError
   */
  next(): Promise<WatchStep>;
  /**
   * Checks, without waiting for an event, that the archiver's watch on the cluster is still intact.
   *
   * @throws SourceError if the watch stream has broken.
   */
  check(): void;
}

/**
 * A connection to one process of one member, so that all responses are from the same history. Its
 * calls fail once that process has ended, or the signal that it was opened with aborts.
 */
export interface SourceConnection extends Disposable {
  /**
   * Reads the cluster's revision, its users and the given leases by a linearizable read.
   *
   * @throws SourceError
   */
  observe(leases: readonly Int64[]): Promise<Observation>;
  /** Returns the ids of all leases. @throws SourceError */
  leaseIds(): Promise<readonly Int64[]>;
  /** Calls `HashKV`. Returns null if the member does not have the revision. @throws SourceError */
  hash(revision: number): Promise<number | null>;
  /**
   * Returns by how much the member's clock is ahead of this machine's, or null if the member does
   * not tell. @throws SourceError
   */
  clockAheadMs?(): Promise<number | null>;
  /** Starts a watch on all of the cluster's keys, beginning at `firstRevision`. */
  watch(firstRevision: number): ChangeWatch;
  /**
   * Makes the cluster keep the oldest of these revisions that it still has. Returns why
   * the cluster refuses that, or null. @throws SourceError
   */
  hold?(revisions: readonly number[]): Promise<string | null>;
}

/** The cluster that is archived. */
export interface ChangeSource {
  /** Connects to one member of the cluster. @throws SourceError */
  connect(signal: AbortSignal): Promise<SourceConnection>;
  /**
   * Saves a snapshot to the archive's folder and returns its location. `begun` is called with the
   * snapshot's name once the state that it will hold is fixed, and before it is written. `now`
   * returns the time for that name.
   *
   * @throws SourceError, BackupError
   */
  saveSnapshot(
    signal: AbortSignal,
    begun: (name: string) => Promise<void>,
    now: () => number,
  ): Promise<string>;
  /**
   * Returns the id of the cluster from which a snapshot in the archive's folder was saved, or null
   * if the snapshot is damaged.
   *
   * @throws BackupError
   */
  clusterOf(snapshotName: string): Promise<string | null>;
}

/** Wall-clock time, which the archive records. */
export interface WallClock {
  /** Whole milliseconds since 1970. */
  now(): number;
  /** Monotonic time in milliseconds, which setting the wall clock does not change. */
  steadyMs(): number;
  /** Waits for `delayMs`, or resolves early when the signal aborts. */
  sleep(delayMs: number, signal: AbortSignal): Promise<void>;
}
