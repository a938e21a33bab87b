import type { ExchangeAnswer } from "../../api/integrity/machine-port.ts";
import type { NodeId } from "../../raft/types.ts";
import type { Clock } from "../../utils/clock.ts";

/** Two clocks agree if they differ by at most this much. */
const TOLERANCE_MS = 1000;
/**
 * How long a member whose first majority of clocks disagrees waits for the other voters. It cannot
 * tell which of two clocks is wrong, but the median of three can.
 */
const TIE_BREAK_MS = 500;

/** A member's own clock and its agreed clock, as offsets from this process's monotonic clock. */
interface Sample {
  readonly wall: number;
  readonly agreed: number | null;
}

export interface AgreedClockDependencies {
  readonly clock: Pick<Clock, "now">;
  /** This machine's wall clock, in milliseconds since 1970. */
  readonly ownWallMs: () => number;
}

/**
 * The time with which this member stamps commands. The cluster's time never goes back, so a single
 * stamp from a clock that is a year ahead would fire all timers and then stop time for a year. This
 * clock therefore follows the lower median of a majority of the voters' clocks, which a minority of
 * wrong clocks cannot move into the future.
 */
export class AgreedClock {
  readonly #nodeId: NodeId;
  readonly #dependencies: AgreedClockDependencies;
  /** The sample of a member that is down stays, because it can still break a tie. */
  readonly #samples = new Map<NodeId, Sample>();
  #offset: number | null = null;
  #skewMs = 0;
  #tiedSinceMs: number | null = null;

  constructor({ nodeId }: { readonly nodeId: NodeId }, dependencies: AgreedClockDependencies) {
    this.#nodeId = nodeId;
    this.#dependencies = dependencies;
  }

  /** How far this machine's clock was ahead of the agreed one at the last update. */
  get skewMs(): number {
    return this.#skewMs;
  }

  /** Returns the agreed time in milliseconds since 1970, or null until it is known. */
  now(): number | null {
    return this.#offset === null ? null : Math.floor(this.#dependencies.clock.now() + this.#offset);
  }

  /** Records the clocks in an answer that has just arrived for a call that began at `sentMs`. */
  record(
    nodeId: NodeId,
    { wallMs, agreedMs }: Pick<ExchangeAnswer, "wallMs" | "agreedMs">,
    sentMs: number,
  ): void {
    const receivedMs = this.#dependencies.clock.now();
    const own = this.#ownOffset();
    // The other member read its clock at an unknown moment of the call. If the own clock fits that
    // interval, a slow call must not look like skew. Otherwise the earliest time is the safe one.
    const offsetOf = (timeMs: number): number => {
      const [lowest, highest] = [timeMs - receivedMs, timeMs - sentMs];
      return own > highest + TOLERANCE_MS ? lowest : Math.max(lowest, Math.min(own, highest));
    };
    const agreed = agreedMs === null ? null : offsetOf(agreedMs);
    this.#samples.set(nodeId, { wall: offsetOf(wallMs), agreed });
  }

  forget(nodeId: NodeId): void {
    this.#samples.delete(nodeId);
  }

  /** Derives the agreed time from the recorded clocks, if there are enough of them. */
  update(voters: readonly NodeId[]): void {
    const own = this.#ownOffset();
    const walls = voters.flatMap((nodeId) =>
      nodeId === this.#nodeId ? own : (this.#samples.get(nodeId)?.wall ?? []),
    );
    // A member that reaches only a minority, for example just the leader, can still propose. It
    // takes over the time that the members that it reaches have agreed on.
    const offsets =
      walls.length > voters.length / 2
        ? walls
        : voters.flatMap((nodeId) => this.#samples.get(nodeId)?.agreed ?? []);
    const median = offsets.toSorted((left, right) => left - right)[(offsets.length - 1) >> 1];
    if (median === undefined || (offsets.length < voters.length && this.#awaitsTieBreak(offsets))) {
      return;
    }
    this.#offset = median;
    this.#skewMs = Math.round(own - median);
  }

  #awaitsTieBreak(offsets: readonly number[]): boolean {
    if (this.#offset !== null || Math.max(...offsets) - Math.min(...offsets) <= TOLERANCE_MS) {
      return false;
    }
    const nowMs = this.#dependencies.clock.now();
    this.#tiedSinceMs ??= nowMs;
    return nowMs - this.#tiedSinceMs < TIE_BREAK_MS;
  }

  #ownOffset(): number {
    return this.#dependencies.ownWallMs() - this.#dependencies.clock.now();
  }
}
