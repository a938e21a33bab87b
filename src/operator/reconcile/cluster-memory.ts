import { type BackoffOptions, exponentialMs } from "../../utils/backoff.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import type { HostError } from "../crd/host-error.ts";
import type { ListedUsers } from "../facts/ask.ts";
import { OPERATOR_GONE_MS } from "./other-operator.ts";
import type { Ensured } from "../plan/plan.ts";
import type { StepKind, WorkloadTarget } from "../plan/step.ts";
import type { StepFailure } from "../verdicts/step-failure.ts";
import type { CertificateState } from "../cluster-certificates/certificate-keeper.ts";
import type { Transients } from "../verdicts/transients.ts";

/** A step that the host refused. Kept until the step succeeds or is not planned any more. */
export interface HostRefusal {
  readonly failure: StepFailure;
  readonly error: HostError;
  /** Refusals in a row. */
  readonly attempts: number;
}

/** A pod that has to stay for now. */
interface PodHold {
  /** The host is not asked again before this time. */
  readonly untilMs: number;
  readonly why: string;
}

interface Attempt extends WorkloadTarget {
  readonly generation: number;
  readonly endedMs: number;
  readonly tookMs: number;
}

/**
 * Attempts before the status reports a refusal that the host itself expects to end soon. Others are
 * reported at once.
 */
const BRIEF_ATTEMPTS_REPORTED = 3;
const SIGN_OF_LIFE_EVERY_MS = 60_000;
/** An `ensure` that the host refused is retried after this multiple of the time it took. */
const PAUSE_FACTOR = 2;
/**
 * The pause between two repairs. It doubles with every second one, because somebody may undo each
 * of them. What a repair writes looks like a change too, so most repairs are followed by another
 * one that finds nothing.
 */
const REPAIR_PAUSE: BackoffOptions = { baseMs: 100, maxMs: 60_000 };
/** Each period of this length without a repair makes up for one repair. */
const REPAIR_FORGOTTEN_MS = 60_000;

/**
 * What was tried for one resource. No decision about members depends on it: it only avoids needless
 * writes, and lets repairs continue before a write that the host refused is retried.
 */
export class ClusterMemory {
  readonly #uid: string;
  #ensure: Attempt | null = null;
  /** Recent repairs. */
  #repairs = 0;
  #statusWrittenMs = -Infinity;
  #otherOperator: string | null = null;
  #isSigned = false;
  #unsignedMs = -Infinity;
  #reconcilesRefusedByLeader = 0;
  readonly #hostRefusals = new Map<StepKind, HostRefusal>();
  readonly transients: Transients;
  podHold: PodHold | null = null;
  managedUsers: ListedUsers | null = null;
  /** The result of the last check of the certificates. */
  certificates: { readonly state: CertificateState; readonly seenMs: number } | null = null;

  constructor({ metadata }: RaftCluster, transients: Transients) {
    this.#uid = metadata.uid;
    this.transients = transients;
  }

  isOf({ metadata }: RaftCluster): boolean {
    return metadata.uid === this.#uid;
  }

  /** The last `ensure`; null if the next one is due. */
  ensured(
    { metadata }: RaftCluster,
    now: {
      readonly nowMs: number;
      readonly everyMs: number;
      readonly inThisPass: boolean;
      /** Somebody may have changed an object that only `ensure` restores. */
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

  /** Whether an `ensure` that the host refused may be retried. */
  isRetryDue(nowMs: number): boolean {
    const last = this.#ensure;
    return (
      last !== null &&
      this.#hostRefusals.has("ensure") &&
      nowMs >= last.endedMs + PAUSE_FACTOR * last.tookMs
    );
  }

  /** The time until a damaged object may be repaired. */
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

  /** Returns whether this is news. Null: no other operator works on the resource. */
  rememberOther(operator: string | null): boolean {
    const isNews = operator !== this.#otherOperator;
    this.#otherOperator = operator;
    return isNews;
  }

  get otherOperator(): string | null {
    return this.#otherOperator;
  }

  /**
   * Returns whether somebody has lately replaced a status that this operator had signed. An
   * operator of a release that does not sign does so, and it undoes all other changes as well.
   * Where the CRD has no such field, no signature is ever seen. A status that was merely wiped has
   * no conditions either, so it does not count.
   */
  rememberSignature({ status }: RaftCluster, own: string | null, nowMs: number): boolean {
    const isWritten = status?.conditions !== undefined && status.conditions.length > 0;
    if (isWritten && status.operator === undefined && this.#isSigned) {
      this.#unsignedMs = nowMs;
    }
    this.#isSigned = own !== null && status?.operator?.name === own;
    return nowMs - this.#unsignedMs < OPERATOR_GONE_MS;
  }

  rememberStatus(nowMs: number): void {
    this.#statusWrittenMs = nowMs;
  }

  /** Whether other operators could soon conclude that nobody works on the resource. */
  isSignOfLifeDue(nowMs: number): boolean {
    return nowMs - this.#statusWrittenMs >= SIGN_OF_LIFE_EVERY_MS;
  }

  /** Returns how many reconciles in a row the leader has ended by refusing a call. */
  countLeaderRefusal(): number {
    this.#reconcilesRefusedByLeader += 1;
    return this.#reconcilesRefusedByLeader;
  }

  forgetLeaderRefusals(): void {
    this.#reconcilesRefusedByLeader = 0;
  }

  /** Returns whether this is news. */
  rememberHostRefusal(step: StepKind, refusal: Omit<HostRefusal, "attempts">): boolean {
    const before = this.#hostRefusals.get(step);
    this.#hostRefusals.set(step, { ...refusal, attempts: (before?.attempts ?? 0) + 1 });
    return before?.failure.message !== refusal.failure.message;
  }

  forgetHostRefusal(step: StepKind): void {
    this.#hostRefusals.delete(step);
  }

  /** Keeps these, and that of `ensure`, which is not retried in every reconcile. */
  forgetOtherHostRefusals(steps: ReadonlySet<StepKind>): void {
    for (const step of this.#hostRefusals.keys()) {
      if (step !== "ensure" && !steps.has(step)) {
        this.#hostRefusals.delete(step);
      }
    }
  }

  /** Those that need human action come first. */
  get hostRefusals(): readonly HostRefusal[] {
    return [...this.#hostRefusals.values()].toSorted(
      (one, other) => Number(other.failure.needsPerson) - Number(one.failure.needsPerson),
    );
  }

  /** The failure that the status has to report. */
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
