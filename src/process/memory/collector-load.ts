/** Collections that take more than this share of the time are worth memory to make them rarer. */
const COSTLY_SHARE = 0.04;
/**
 * A follower of a saturated leader is mostly idle, so its collections never reach that share.
 * But it shares the processors with other members, and their writes wait for it.
 */
const HEAVY_ENTRIES_PER_SECOND = 1000;
/** One full collection, or one pause of the process, must not count as a heavy load. */
const COSTLY_PERIODS_MIN = 2;
/** Room makes collections cheap, so only taking it away shows whether it is still needed. */
const ROOMY_PERIODS = 60;
/**
 * With this many bytes of snapshots in one period, the heap gets room without waiting for costly
 * periods. A small heap doubles the CPU time of reading a snapshot, and a gigabyte may have been
 * sent before those periods have passed.
 */
const HEAVY_SNAPSHOT_BYTES: number = 16 * 1024 * 1024;

/** Decides from the load and the cost of collections whether the heap gets room for garbage. */
export class CollectorLoad {
  #costlyPeriods = 0;
  #roomyPeriodsLeft = 0;
  #snapshotBytes = 0;

  get needsRoom(): boolean {
    return this.#roomyPeriodsLeft > 0;
  }

  /** Counts sent or received bytes of a snapshot. Returns true if `needsRoom` has become true. */
  addSnapshotBytes(bytes: number): boolean {
    this.#snapshotBytes += bytes;
    if (this.needsRoom || this.#snapshotBytes < HEAVY_SNAPSHOT_BYTES) {
      return false;
    }
    this.#roomyPeriodsLeft = ROOMY_PERIODS;
    return true;
  }

  /** Ends a period, of which collections have taken `share`, and with that rate of log entries. */
  endPeriod(share: number, entriesPerSecond = 0): void {
    this.#snapshotBytes = 0;
    const isCostly = share > COSTLY_SHARE || entriesPerSecond > HEAVY_ENTRIES_PER_SECOND;
    this.#costlyPeriods = isCostly ? this.#costlyPeriods + 1 : 0;
    this.#roomyPeriodsLeft =
      this.#costlyPeriods >= COSTLY_PERIODS_MIN ? ROOMY_PERIODS : this.#roomyPeriodsLeft - 1;
  }
}
