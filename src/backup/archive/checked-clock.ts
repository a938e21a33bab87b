import { SKEW_MAX_MS } from "../wrong-clocks.ts";
import type { SourceConnection, WallClock } from "./change-source.ts";
import { timeText } from "./timeline.ts";

/** The wall clock has been set if it suddenly moves this far against the monotonic clock. */
const JUMP_MIN_MS = 2000;
const CHECK_INTERVAL_MS = 60_000;

/**
 * The time that an archiver records. It is the machine's own, unless two other clocks outvote it:
 * the member's, and either the monotonic clock (after a jump) or the destination's.
 */
export class CheckedClock implements WallClock {
  readonly #own: WallClock;
  readonly #report: (event: "problem" | "recovery", message: string) => void;
  /** The machine's time minus its monotonic time, when both were last read. */
  #offsetMs: number;
  /** What is added to the machine's time. */
  #correctionMs = 0;
  /** The times of the member and of the destination, each minus the monotonic time. */
  #memberOffsetMs: number | null = null;
  #storageOffsetMs: number | null = null;
  #checkDueMs = -Infinity;
  #verdict: "agreed" | "corrected" | "disputed" = "agreed";
  /** The offset by which files age, and a higher one that has not lasted long enough yet. */
  #agingOffsetMs: number;
  #raised: { readonly offsetMs: number; readonly sinceMs: number } | null = null;

  constructor(own: WallClock, report: (event: "problem" | "recovery", message: string) => void) {
    this.#own = own;
    this.#report = report;
    this.#offsetMs = own.now() - own.steadyMs();
    this.#agingOffsetMs = this.#offsetMs;
  }

  now(): number {
    const ownMs = this.#own.now();
    const jumpMs = ownMs - this.steadyMs() - this.#offsetMs;
    this.#offsetMs += jumpMs;
    if (Math.abs(jumpMs) > JUMP_MIN_MS) {
      this.#correctionMs -= jumpMs;
      this.#checkDueMs = -Infinity;
    }
    return Math.round(ownMs + this.#correctionMs);
  }

  steadyMs(): number {
    return this.#own.steadyMs();
  }

  sleep(delayMs: number, signal: AbortSignal): Promise<void> {
    return this.#own.sleep(delayMs, signal);
  }

  /** Notes that the destination's clock showed `storedMs` at the monotonic time `steadyMs`. */
  sawStorage(storedMs: number, steadyMs: number): void {
    const offsetMs = storedMs - steadyMs;
    if (!agree(offsetMs, this.#storageOffsetMs ?? this.#offsetMs)) {
      this.#checkDueMs = -Infinity;
    }
    this.#storageOffsetMs = offsetMs;
  }

  /**
   * Compares the clock with the member's, if it has jumped or has not been compared for a while.
   * Returns true if it has asked the member.
   *
   * @throws SourceError
   */
  async check(member: Pick<SourceConnection, "clockAheadMs">): Promise<boolean> {
    this.now();
    if (this.steadyMs() < this.#checkDueMs) {
      return false;
    }
    const aheadMs = (await member.clockAheadMs?.()) ?? null;
    this.now();
    this.#checkDueMs = this.steadyMs() + CHECK_INTERVAL_MS;
    this.#memberOffsetMs = aheadMs === null ? null : this.#offsetMs + aheadMs;
    // Without the member's time, a jump cannot be told from a machine that was suspended.
    this.#correctionMs = aheadMs === null ? 0 : this.#correctionFor(aheadMs);
    this.#tell(aheadMs ?? 0);
    return member.clockAheadMs !== undefined;
  }

  #correctionFor(aheadMs: number): number {
    const keptMs = this.#correctionMs;
    if (Math.abs(keptMs) > JUMP_MIN_MS && agree(aheadMs, keptMs)) {
      return Math.abs(aheadMs - keptMs) < Math.abs(aheadMs) ? keptMs : 0;
    }
    const storageAheadMs = (this.#storageOffsetMs ?? Infinity) - this.#offsetMs;
    return !agree(aheadMs, 0) && agree(aheadMs, storageAheadMs) ? aheadMs : 0;
  }

  #tell(aheadMs: number): void {
    const uncorrected = agree(aheadMs, 0) ? "agreed" : "disputed";
    const verdict = this.#correctionMs === 0 ? uncorrected : "corrected";
    if (verdict === this.#verdict) {
      return;
    }
    this.#verdict = verdict;
    const ownMs = this.#own.now();
    const times = `it is ${timeText(ownMs)} on this machine, but ${timeText(ownMs + aheadMs)} on the member`;
    if (verdict === "agreed") {
      this.#report("recovery", "the clocks of this machine and of the member no longer disagree");
    } else if (verdict === "corrected") {
      this.#report("problem", `this machine's clock is wrong, so it is ignored: ${times}`);
    } else {
      this.#report("problem", `a clock is wrong, so files age by the earlier one: ${times}`);
    }
  }

  /**
   * Returns the present for deciding which files are older than `keepMs`. It is the earliest time
   * that any clock shows. A jump forwards counts only once it has lasted for `keepMs`, because the
   * archiver, the member and the folder may all share one wrong clock. `storedMs` is the present by
   * the destination's clock, or null if that is unknown.
   */
  presentFor(keepMs: number): { readonly namedMs: number; readonly storedMs: number | null } {
    const steadyMs = this.steadyMs();
    const offsetMs = this.now() - steadyMs;
    const sinceMs = this.#raised?.sinceMs ?? steadyMs;
    const lowestMs = Math.min(offsetMs, this.#raised?.offsetMs ?? Infinity);
    this.#raised = lowestMs > this.#agingOffsetMs ? { offsetMs: lowestMs, sinceMs } : null;
    if (this.#raised !== null && steadyMs - sinceMs >= keepMs) {
      this.#agingOffsetMs = lowestMs;
      this.#raised = null;
    }
    const memberMs = (this.#memberOffsetMs ?? Infinity) + SKEW_MAX_MS;
    return {
      namedMs: steadyMs + Math.min(offsetMs, this.#agingOffsetMs, memberMs),
      storedMs: this.#storageOffsetMs === null ? null : steadyMs + this.#storageOffsetMs,
    };
  }
}

function agree(leftMs: number, rightMs: number): boolean {
  return Math.abs(leftMs - rightMs) <= SKEW_MAX_MS;
}
