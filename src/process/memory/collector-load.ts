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

/** Decides from the load and the cost of collections whether the heap gets room for garbage. */
export class CollectorLoad {
  #costlyPeriods = 0;
  #roomyPeriodsLeft = 0;

  get needsRoom(): boolean {
    return this.#roomyPeriodsLeft > 0;
  }

  /** Ends a period, of which collections have taken `share`, and with that rate of log entries. */
  endPeriod(share: number, entriesPerSecond = 0): void {
    const isCostly = share > COSTLY_SHARE || entriesPerSecond > HEAVY_ENTRIES_PER_SECOND;
    this.#costlyPeriods = isCostly ? this.#costlyPeriods + 1 : 0;
    this.#roomyPeriodsLeft =
      this.#costlyPeriods >= COSTLY_PERIODS_MIN ? ROOMY_PERIODS : this.#roomyPeriodsLeft - 1;
  }
}
