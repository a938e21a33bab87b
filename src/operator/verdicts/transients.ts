import type { Condition } from "../crd/api-types.ts";

/** The content of one condition, without the fields that all conditions share. */
export interface Verdict {
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

export type FilteredType = "Ready" | "Available" | "Degraded" | "ScaleBlocked" | "Stalled";

/** The status of each condition while all is well. */
const GOOD: Readonly<Record<FilteredType, Verdict["status"]>> = {
  Ready: "True",
  Available: "True",
  Degraded: "False",
  ScaleBlocked: "False",
  Stalled: "False",
};

/** They are about the spec, so a verdict on an older spec does not count. */
const ABOUT_SPEC: ReadonlySet<FilteredType> = new Set(["Ready", "ScaleBlocked"]);

/**
 * Reasons that are reported at once: changes that somebody has started, and problems that do not
 * end by themselves. A deletion also relies on finding a diverged member in the status.
 */
const AT_ONCE: ReadonlySet<string> = new Set([
  "Deleting",
  "RollingUpdate",
  "MemberRestarting",
  "MovingMember",
  "AddingMember",
  "PromotingLearner",
  "ReplacingMember",
  "RemovingMember",
  "IdentityMismatch",
  "VolumeLost",
  "MemberDiverged",
  "MemberDamaged",
]);

/**
 * A reconcile whose step fails sees nothing wrong before that step. So a state that is seen for
 * less than this time does not end the one before it.
 */
const GLIMPSE_MS = 1000;

/** A state that differs from the one that the condition reports. */
interface Change {
  readonly isGood: boolean;
  readonly sinceMs: number;
  /** When it was last replaced by the reported state; null while it is seen. */
  readonly goneMs: number | null;
}

/**
 * Filters short-lived states, such as an election or a refused call, out of a cluster's conditions.
 * A bad state is reported once it has lasted, and a good one after it once that has lasted as long.
 * This memory is lost with the operator: the next one waits again before it reports a problem.
 */
export class Transients {
  readonly #changes = new Map<FilteredType, Change>();
  /** Conditions that report a bad state which nobody has asked for. */
  readonly #bad = new Set<FilteredType>();
  readonly #lastMs: number;

  /** `lastMs`: how long a state has to last. */
  constructor(lastMs: number) {
    this.#lastMs = lastMs;
  }

  /** Returns what the condition has to report: the new verdict, or the one from before. */
  filter(
    type: FilteredType,
    facts: {
      readonly before: Condition | undefined;
      readonly next: Verdict;
      readonly generation: number;
      /** The cluster is reported as Ready again, so no other condition may still be bad. */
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

  /** When the first state will have lasted; Infinity if there is none to wait for. */
  dueInMs(nowMs: number): number {
    const waits = [...this.#changes.values()]
      .filter(({ goneMs }) => goneMs === null)
      .map(({ sinceMs }) => sinceMs + this.#lastMs - nowMs);
    return Math.min(...waits.filter((waitMs) => waitMs > 0));
  }
}
