import type { LogIndex } from "../raft/types.ts";

/** The row or log entry that a large value belongs to. */
export type ValueOwner =
  /**
   * The large value belongs to a row of the state machine. The row's content is `head`, which is
   * stored in the database, followed by the large value.
   */
  | { readonly kind: "row"; readonly key: Uint8Array; readonly head: Uint8Array }
  /** The value is the data of a log entry. */
  | { readonly kind: "entry"; readonly index: LogIndex };

/** A large value whose bytes are missing or do not match their checksum. */
export interface DamagedValue {
  /**
   * Identifies this damaged value. A read of it fails with a StorageError that has the same string
   * as its `valueId`.
   */
  readonly id: string;
  readonly owner: ValueOwner;
  /**
   * The number of the file that holds this large value. Damage rarely affects only one value of a
   * file.
   */
  readonly file: number;
  readonly offset: number;
  readonly length: number;
  readonly checksum: number;
}

export type RepairOutcome =
  | "repaired"
  /**
   * The replacement bytes offered for the repair do not match the stored checksum, so nothing was
   * written.
   */
  | "wrongCopy"
  /**
   * No repair was needed, because the damaged value is intact again, or no row or log entry refers
   * to it any more.
   */
  | "unneeded"
  /**
   * The repair was not made, because it would extend the file that holds the damaged value, and the
   * volume has no space for that.
   */
  | "noSpace";

/**
 * Short steps that read and verify data. Each step yields the number of bytes that it has read.
 * Nothing is held open between two steps, so the caller may pause for any time. Damaged values are
 * reported like those that any other read finds.
 *
 * A step throws StorageError CORRUPTION if it finds damage that cannot be repaired.
 */
export type CheckSteps = AsyncGenerator<number, void, void>;

/** Finds and repairs damage in a store. All methods may be called at any time. */
export interface StoreChecks {
  /** Sets the function that is called whenever a read meets a damaged value. */
  observe(listener: () => void): void;
  /**
   * Removes up to `count` damage reports from the queue that reads (and opening the store) fill,
   * and returns the damaged values. Values that nothing refers to any more are left out, so the
   * result may be empty. Returns null if the queue is empty.
   */
  takeReports(count: number): readonly DamagedValue[] | null;
  /**
   * Returns the numbers of the files of large values that rows refer to, but that were missing or
   * too short when the store was opened.
   */
  incompleteFiles(): readonly number[];
  /** Returns false if the value is intact again, or nothing refers to it any more. */
  isStillDamaged(value: DamagedValue): boolean;
  /**
   * Checks `copy` against the stored checksum, and writes it over the damaged bytes. The value is
   * durable and readable when this resolves with `repaired`.
   *
   * @throws StorageError CORRUPTION if the disk does not keep the copy.
   */
  repair(value: DamagedValue, copy: Uint8Array): Promise<RepairOutcome>;
  /** Verifies the checksums of the large values in one file that rows still refer to. */
  checkFile(file: number): CheckSteps;
  /**
   * Verifies the checksums of all stored data, in short steps that the caller iterates over. It
   * covers the data that exists when the first step begins.
   */
  scrub(): CheckSteps;
  /**
   * Records the checksums of RocksDB's new table (SST) files, which later scrubs (full checks of
   * the stored data) compare against. The caller should iterate over all its steps every few
   * seconds. Usually there is nothing to do.
   */
  prepareScrub(): CheckSteps;
}
