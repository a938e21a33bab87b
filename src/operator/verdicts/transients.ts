import type { Condition } from "../crd/api-types.ts";

/**
 * The content of one status condition of a RaftCluster, without its type, generation and transition
 * time.
 */
export interface Verdict<Status = Condition["status"], Reason = string> {
  readonly status: Status;
  readonly reason: Reason;
  readonly message: string;
}

export type FilteredType = "Ready" | "Available" | "Degraded" | "ScaleBlocked" | "Stalled";

/** The value that each status condition has while all is well. */
const GOOD: Readonly<Record<FilteredType, Verdict["status"]>> = {
  Ready: "True",
  Available: "True",
  Degraded: "False",
  ScaleBlocked: "False",
  Stalled: "False",
};

/**
 * The status conditions that describe whether the spec is met. After a change of the spec, their
 * new value is reported at once.
 */
const ABOUT_SPEC: ReadonlySet<FilteredType> = new Set(["Ready", "ScaleBlocked"]);

/**
 * The reasons of status conditions that are reported without delay: changes that somebody has
 * started, and problems that do not end by themselves. Deleting a cluster also relies on the status
 * to show a member whose data has diverged, so that the volumes are kept.
 */
const AT_ONCE: ReadonlySet<string> = new Set([
  "Deleting",
  "AdmittingClients",
  "RollingUpdate",
  "RolloutQueued",
  "CanaryFailed",
  "MemberRestarting",
  "MovingMember",
  "AddingMember",
  "PromotingLearner",
  "ReplacingMember",
  "RemovingMember",
  "SecretMissing",
  "IdentityMismatch",
  "VolumeLost",
  "BackupsExist",
  "MemberDiverged",
  "MemberDamaged",
]);

/**
 * A status condition only switches between good and bad once the new state has lasted for a while.
 * If the old state reappears for less than this time, that wait does not start over. Otherwise an
 * action of the operator that keeps failing would never be reported, because each reconcile sees
 * nothing wrong until it reaches that action.
 */
const GLIMPSE_MS = 1000;

/**
 * An observed state of the cluster, good or bad, that differs from what a status condition
 * currently reports.
 */
interface Change {
  readonly isGood: boolean;
  readonly sinceMs: number;
  /**
   * The time at which a short-lived state of the cluster, such as a missing leader, disappeared
   * before it had lasted long enough for a status condition to report it. It is null while the
   * state is still observed.
   */
  readonly goneMs: number | null;
}

/**
 * Filters short-lived states, such as an election or a refused call, out of a cluster's status
 * conditions. A bad state is only reported once it has lasted for a set time, and the good state
 * after it once that has lasted as long. The timers are only kept in memory, so a new operator
 * waits again before it reports a problem.
 */
export class Transients {
  readonly #changes = new Map<FilteredType, Change>();
  /**
   * The status conditions that currently report a problem which is not part of a requested change,
   * such as a rolling update. To avoid flapping, they only report a good state again once it has
   * lasted for a while.
   */
  readonly #bad = new Set<FilteredType>();
  readonly #lastMs: number;

  /**
   * `lastMs` is how long a state of the cluster has to last before a status condition reports it.
   */
  constructor(lastMs: number) {
    this.#lastMs = lastMs;
  }

  /**
   * Returns what a status condition should report: its new value if that has lasted long enough or
   * is urgent, and otherwise the previous one.
   */
  filter(
    type: FilteredType,
    facts: {
      readonly before: Condition | undefined;
      readonly next: Verdict;
      readonly generation: number;
      /**
       * True if the status condition Ready has just become True again. The other status conditions
       * then report their good state without the usual delay, so that they do not contradict it.
       */
      readonly isReadyAgain: boolean;
      readonly nowMs: number;
    },
  ): Verdict {
    const { before, next, generation, isReadyAgain, nowMs } = facts;
    const isGood = next.status === GOOD[type];
    const change = this.#changes.get(type);
    if (before !== undefined && isGood === (before.status === GOOD[type])) {
      if (isGood || AT_ONCE.has(next.reason)) {
        this.#bad.delete(type);
      }
      if (change?.isGood === isGood) {
        this.#changes.delete(type);
      } else if (change?.goneMs === null) {
        this.#changes.set(type, { ...change, goneMs: nowMs });
      }
      return next;
    }
    const isDue =
      before === undefined ||
      (isGood ? isReadyAgain || !this.#bad.has(type) : AT_ONCE.has(next.reason)) ||
      (ABOUT_SPEC.has(type) && before.observedGeneration !== generation);
    if (isDue) {
      this.#changes.delete(type);
      this.#bad.delete(type);
      return next;
    }
    const isSame =
      change?.isGood === isGood && (change.goneMs === null || nowMs - change.goneMs < GLIMPSE_MS);
    const sinceMs = isSame ? change.sinceMs : nowMs;
    this.#changes.set(type, { isGood, sinceMs, goneMs: null });
    if (nowMs - sinceMs < this.#lastMs) {
      const { status, reason, message } = before;
      return { status, reason, message };
    }
    if (!isGood) {
      this.#bad.add(type);
    }
    return next;
  }

  /**
   * Returns the time until the next delayed change of a status condition has lasted long enough to
   * be reported, or Infinity if none is pending.
   */
  dueInMs(nowMs: number): number {
    const waits = [...this.#changes.values()]
      .filter(({ goneMs }) => goneMs === null)
      .map(({ sinceMs }) => sinceMs + this.#lastMs - nowMs);
    return Math.min(...waits.filter((waitMs) => waitMs > 0));
  }
}
