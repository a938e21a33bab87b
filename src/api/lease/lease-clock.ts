import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { ClockReading } from "../../state-machine/kv/rows/lease-checkpoints.ts";
import type { RunningTime } from "./running-time.ts";

/** How often the leader writes the lease clock to the log while a long lease exists. */
const INTERVAL_MS = 60_000;
/**
 * A restart forgets the time since the last reading. So that frequent restarts cannot stop the
 * lease clock, a member that starts with long leases writes it after this share of its uptime, but
 * at most once in `INTERVAL_MIN_MS`.
 */
const UPTIME_SHARE = 0.1;
const INTERVAL_MIN_MS = 10_000;

interface LeaseClockDependencies {
  readonly machine: Pick<KvStateMachine, "leases">;
  readonly time: Pick<RunningTime, "now">;
}

/**
 * The cluster's clock for lease checkpoints, as one member knows it: the latest reading in the
 * applied log, plus the running time since this member saw that reading. Followers count too, so an
 * election loses almost no time, however often it comes. No member's clock is ever further ahead of
 * a reading than the real time since the leader proposed that reading.
 */
export class LeaseClock {
  readonly #dependencies: LeaseClockDependencies;
  readonly #hasResumed: boolean;
  #reading: ClockReading;
  #readingSeenMs: number;
  /** The last running time at which a new reading was seen, or at which no lease needed one. */
  #savedMs: number;

  constructor(dependencies: LeaseClockDependencies) {
    const leases = dependencies.machine.leases();
    this.#dependencies = dependencies;
    this.#hasResumed = leases.longCount > 0;
    this.#reading = leases.checkpoints.clock;
    this.#readingSeenMs = dependencies.time.now();
    this.#savedMs = this.#readingSeenMs;
  }

  /** Notices a new reading. The owner calls this regularly, on followers too. */
  look(): void {
    const leases = this.#dependencies.machine.leases();
    const nowMs = this.#dependencies.time.now();
    if (leases.checkpoints.clock !== this.#reading) {
      this.#reading = leases.checkpoints.clock;
      this.#readingSeenMs = nowMs;
      this.#savedMs = nowMs;
    } else if (leases.longCount === 0) {
      this.#savedMs = nowMs;
    }
  }

  /** Returns what must be added to this member's running time to get the lease clock. */
  offsetMs(): number {
    this.look();
    return this.#reading.ms - this.#readingSeenMs;
  }

  /** True if the leader should write a new reading to the log. */
  get isDue(): boolean {
    const nowMs = this.#dependencies.time.now();
    const earlyMs = this.#hasResumed ? Math.max(INTERVAL_MIN_MS, nowMs * UPTIME_SHARE) : Infinity;
    return nowMs - this.#savedMs >= Math.min(INTERVAL_MS, earlyMs);
  }
}
