import { type BackoffOptions, exponentialMs } from "../../utils/backoff.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { HostError } from "../crd/host-error.ts";
import type { ListedUsers } from "../facts/ask.ts";
import type { ProtectionMemory } from "../facts/protection.ts";
import type { Ensured } from "../plan/plan.ts";
import type { StepKind, WorkloadTarget } from "../plan/step.ts";
import type { StepFailure } from "../verdicts/step-failure.ts";
import type { CertificateState } from "../cluster-certificates/certificate-keeper.ts";
import type { Transients } from "../verdicts/transients.ts";

/**
 * An action of the operator that the host (for example the Kubernetes API server) has refused. It
 * is remembered until the action succeeds or is no longer planned.
 */
export interface HostRefusal {
  readonly failure: StepFailure;
  readonly error: HostError;
  /**
   * How many times in a row the host (such as the Kubernetes API server) has refused the action.
   */
  readonly attempts: number;
}

/** Records that the eviction of a pod was refused for now, and why. */
interface EvictionWait {
  /**
   * The time before which the operator does not try again to evict a pod whose eviction was
   * refused.
   */
  readonly untilMs: number;
  readonly why: string;
}

interface Attempt extends WorkloadTarget {
  readonly generation: number;
  readonly endedMs: number;
  readonly tookMs: number;
}

/**
 * If the host (such as the Kubernetes API server) refuses a request and expects that to end soon,
 * the status only reports it after this many attempts. Other refusals are reported at once.
 */
const BRIEF_ATTEMPTS_REPORTED = 3;
const SIGN_OF_LIFE_EVERY_MS = 60_000;
/**
 * When writing the StatefulSet and the cluster's other objects is refused, the retry waits for this
 * multiple of the time that the attempt took.
 */
const PAUSE_FACTOR = 2;
/**
 * The backoff between two repairs, in which the operator restores Kubernetes objects that somebody
 * has changed by hand. It grows because somebody may keep undoing the repairs. It only doubles with
 * every second repair: the operator's own writes are reported as changes too, so most repairs are
 * followed by another that finds nothing to restore.
 */
const REPAIR_PAUSE: BackoffOptions = { baseMs: 100, maxMs: 60_000 };
/**
 * The operator counts how often it has restored objects that were changed by hand, to compute a
 * backoff. The count drops by one for each period of this length without such a repair.
 */
const REPAIR_FORGOTTEN_MS = 60_000;

/**
 * The in-process record of what the operator has tried for one RaftCluster. No decision about
 * members depends on it. It only avoids needless writes, and lets repairs continue before a write
 * that the Kubernetes API server refused is retried.
 */
export class ClusterMemory {
  readonly #uid: string;
  #ensure: Attempt | null = null;
  /**
   * How often the operator has recently restored Kubernetes objects of this cluster that somebody
   * had changed by hand. The higher the count, the longer it waits before it does so again.
   */
  #repairs = 0;
  #statusWrittenMs = -Infinity;
  #otherOperator: string | null = null;
  #reconcilesRefusedByLeader = 0;
  readonly #hostRefusals = new Map<StepKind, HostRefusal>();
  readonly transients: Transients;
  evictionWait: EvictionWait | null = null;
  managedUsers: ListedUsers | null = null;
  /** Since when the cluster has had a leader in this phase of an admission of clients. */
  admission: { readonly version: string; readonly sinceMs: number } | null = null;
  protection: ProtectionMemory["protection"] = null;
  /** The last check of the credentials, unless it has found one missing. */
  credentials: { readonly state: CertificateState | undefined; readonly seenMs: number } | null =
    null;

  constructor({ metadata }: RaftCluster, transients: Transients) {
    this.#uid = metadata.uid;
    this.transients = transients;
  }

  isOf({ metadata }: RaftCluster): boolean {
    return metadata.uid === this.#uid;
  }

  /**
   * Returns the values with which the StatefulSet and the cluster's other objects were last written
   * (the `ensure` step), or null if writing them is due again.
   */
  ensured(
    { metadata }: RaftCluster,
    now: {
      readonly nowMs: number;
      readonly everyMs: number;
      readonly inThisPass: boolean;
      /**
       * True if somebody may have changed one of the cluster's Kubernetes objects that the operator
       * writes but never reads, such as a Service. The operator cannot check such an object, so it
       * has to write it again to restore it.
       */
      readonly isDamaged: boolean;
    },
  ): Ensured | null {
    const last = this.#ensure;
    const wasRefusedByHost = this.#hostRefusals.has("ensure");
    const isRepairDue = now.isDamaged && !now.inThisPass && this.repairInMs(now.nowMs) === 0;
    if (
      last?.generation !== metadata.generation ||
      (!wasRefusedByHost && (isRepairDue || now.nowMs - last.endedMs >= now.everyMs))
    ) {
      return null;
    }
    const { size, firstOrdinal, image, minAvailable } = last;
    const inThisPass = now.inThisPass || wasRefusedByHost;
    return { size, firstOrdinal, image, minAvailable, inThisPass };
  }

  /**
   * Whether it is time to try again to write the StatefulSet and the cluster's other objects, after
   * that was refused.
   */
  isRetryDue(nowMs: number): boolean {
    const last = this.#ensure;
    return (
      last !== null &&
      this.#hostRefusals.has("ensure") &&
      nowMs >= last.endedMs + PAUSE_FACTOR * last.tookMs
    );
  }

  /** Returns how long the backoff still delays restoring an object that somebody has changed. */
  repairInMs(nowMs: number): number {
    const last = this.#ensure;
    return last === null || this.#repairs === 0
      ? 0
      : Math.max(0, last.endedMs + exponentialMs(REPAIR_PAUSE, this.#repairs / 2) - nowMs);
  }

  rememberEnsure(
    { metadata }: RaftCluster,
    target: WorkloadTarget,
    time: { readonly startMs: number; readonly endMs: number; readonly isRepair: boolean },
  ): void {
    const calmMs = time.startMs - (this.#ensure?.endedMs ?? time.startMs);
    const forgotten = Math.floor(calmMs / REPAIR_FORGOTTEN_MS);
    this.#repairs = Math.max(0, this.#repairs - forgotten) + (time.isRepair ? 1 : 0);
    this.#ensure = {
      ...target,
      generation: metadata.generation,
      endedMs: time.endMs,
      tookMs: time.endMs - time.startMs,
    };
  }

  /**
   * Records which other operator manages the resource, or null for none. Returns whether that has
   * changed.
   */
  rememberOther(operator: string | null): boolean {
    const isNews = operator !== this.#otherOperator;
    this.#otherOperator = operator;
    return isNews;
  }

  get otherOperator(): string | null {
    return this.#otherOperator;
  }

  rememberStatus(nowMs: number): void {
    this.#statusWrittenMs = nowMs;
  }

  /**
   * Whether the operator should refresh its heartbeat in the status, because other operators could
   * soon conclude that nobody manages the resource.
   */
  isSignOfLifeDue(nowMs: number): boolean {
    return nowMs - this.#statusWrittenMs >= SIGN_OF_LIFE_EVERY_MS;
  }

  /**
   * Counts a reconcile that ended because the leader refused a call, and returns how many have
   * ended that way in a row.
   */
  countLeaderRefusal(): number {
    this.#reconcilesRefusedByLeader += 1;
    return this.#reconcilesRefusedByLeader;
  }

  forgetLeaderRefusals(): void {
    this.#reconcilesRefusedByLeader = 0;
  }

  /**
   * Records that the host (such as the Kubernetes API server) refused an action. Returns whether
   * the refusal is new or has a different message than before.
   */
  rememberHostRefusal(step: StepKind, refusal: Omit<HostRefusal, "attempts">): boolean {
    const before = this.#hostRefusals.get(step);
    this.#hostRefusals.set(step, { ...refusal, attempts: (before?.attempts ?? 0) + 1 });
    return before?.failure.message !== refusal.failure.message;
  }

  forgetHostRefusal(step: StepKind): void {
    this.#hostRefusals.delete(step);
  }

  /**
   * Forgets which of the operator's actions the host (such as the Kubernetes API server) has
   * refused, except for the kinds of actions in `steps`. A refusal to write the StatefulSet and the
   * cluster's other objects is also kept, because that action is not retried in every reconcile.
   */
  forgetOtherHostRefusals(steps: ReadonlySet<StepKind>): void {
    for (const step of this.#hostRefusals.keys()) {
      if (step !== "ensure" && !steps.has(step)) {
        this.#hostRefusals.delete(step);
      }
    }
  }

  /**
   * The actions that the host (such as the Kubernetes API server) currently refuses. Refusals that
   * need a person come first.
   */
  get hostRefusals(): readonly HostRefusal[] {
    return [...this.#hostRefusals.values()].toSorted(
      (one, other) => Number(other.failure.needsPerson) - Number(one.failure.needsPerson),
    );
  }

  /**
   * The operator's failed action that the resource's status has to report, or null if there is
   * none.
   */
  get failure(): StepFailure | null {
    return (
      this.hostRefusals.find(
        ({ error, attempts }) =>
          error.detail.code !== "UNAVAILABLE" ||
          error.detail.retryAfterMs === null ||
          error.progress !== null ||
          attempts >= BRIEF_ATTEMPTS_REPORTED,
      )?.failure ?? null
    );
  }
}
