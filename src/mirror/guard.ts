import { closureOf, isClosedFor } from "../model/closure.ts";
import { type CopiedChange, type KeyspaceFacts, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { LOST_REVISIONS } from "../model/raised-revision.ts";
import { differences } from "./differences.ts";
import { describeGate, fenceOf } from "./fences.ts";
import { isInHistory } from "./forks.ts";
import { compareIdentity, lastMirrorPlanOf, type MirrorPlan, type Promoted } from "./plans.ts";
import type { MirrorClock, Source, SourceWatch, Target } from "./ports.ts";
import { hasReason } from "./problems.ts";
import { RenewedLeases } from "./renewed-leases.ts";

/** The reasons for which a guard leaves its source alone. */
type Exemption = "restoring" | "superseded" | "exported" | "otherTenant" | "unknownTenant";

/** What a guard has found: the source is fenced, was fenced again, or is no longer its concern. */
export type GuardFinding = "fenced" | "fencedAgain" | "unfenced" | Exemption;

interface GuardParts {
  readonly source: Source;
  readonly target: Target;
  readonly clock: MirrorClock;
}

/** After a promotion, keeps the fence in place and looks for writes that the target lacks. */
export class Guard implements Disposable {
  readonly #source: Source;
  readonly #target: Target;
  readonly #plan: MirrorPlan;
  readonly #promoted: Promoted;
  readonly #leases: RenewedLeases | null;
  /** Up to this revision, the source is known to have no write that the target lacks. */
  #position: number;
  #isHistoryChecked = false;
  #watch: SourceWatch | null = null;

  constructor(parts: GuardParts, plan: MirrorPlan, promoted: Promoted) {
    const { source, target } = parts;
    const { etcd } = source;
    this.#source = source;
    this.#target = target;
    this.#plan = plan;
    this.#promoted = promoted;
    this.#position = promoted.position;
    this.#leases = etcd && new RenewedLeases({ ...parts, etcd, openedAtMs: promoted.caughtUpAtMs });
  }

  async keepFence(): Promise<GuardFinding> {
    const { control } = this.#source;
    const { mode, fence: number } = this.#promoted;
    const seen = await describeGate(control);
    const exemption = seen === undefined ? null : this.#exemptionOf(seen);
    if (exemption !== null) {
      return exemption;
    }
    const fence = fenceOf(control, this.#plan);
    if (fence === null || mode === "clientsStopped") {
      return "unfenced";
    }
    if (await fence.stopsWrites(number)) {
      await this.#leases?.renewDue();
      return "fenced";
    }
    if (await this.#isExport()) {
      return "exported";
    }
    await fence.raiseAgain(number, seen);
    return "fencedAgain";
  }

  /** Returns true if the source may still have the old copy, without a fence. */
  async isOldCopyOpen(): Promise<boolean> {
    const { control } = this.#source;
    const seen = await describeGate(control);
    if (seen === undefined) {
      const isFenced = await fenceOf(control, this.#plan)?.stopsWrites(this.#promoted.fence);
      return isFenced !== true && !(await this.#isExport());
    }
    const exemption = this.#exemptionOf(seen);
    const isGone = exemption === "superseded" || exemption === "otherTenant";
    return !isGone && !isClosedFor(seen.gate, "fenced");
  }

  /** Returns true if the source has, or after a rollback may have, writes that the target lacks. */
  async findsWrites(): Promise<boolean> {
    const source = this.#source;
    // Without a fence, leases go on deleting their keys, which is harmless.
    const countsDeletions = this.#promoted.mode !== "clientsStopped";
    const revision = await source.revision();
    if (revision < this.#position || (!this.#isHistoryChecked && (await this.#hasForked()))) {
      if (await this.#differs(revision)) {
        return true;
      }
      this[Symbol.dispose]();
      this.#position = revision;
    }
    this.#isHistoryChecked = true;
    if (countsDeletions && source.id.space === WHOLE_KEYSPACE && source.id.prefix === "") {
      return revision > this.#position;
    }
    while (this.#position < revision) {
      this.#watch ??= source.watch(this.#position + 1);
      const news = await this.#watch.next();
      if (news.kind === "lost") {
        this[Symbol.dispose]();
        const isWritten = await this.#hasNewerRecord();
        this.#position = revision;
        return isWritten;
      }
      if (news.changes.some(({ record }) => countsDeletions || record !== null)) {
        return true;
      }
      this.#position = news.through;
    }
    return false;
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]();
    this.#watch = null;
  }

  /** Returns true if the source's revisions up to the position are not those that were copied. */
  async #hasForked(): Promise<boolean> {
    const { isForked = false, landmark } = this.#promoted;
    if (isForked || landmark === undefined) {
      return isForked;
    }
    try {
      return !(await isInHistory(this.#source, landmark));
    } catch (error) {
      if (!hasReason(error, "SourceCompacted")) {
        throw error;
      }
      return false;
    }
  }

  /**
   * After a rollback, revisions no longer tell which writes are new. The source is harmless only if
   * it equals the target, apart from the keys that were created after the source's revision.
   */
  async #differs(revision: number): Promise<boolean> {
    const lists = { source: this.#source.pages(0), target: createdUpTo(this.#target, revision) };
    return (await differences(lists, { isExact: false }).next()).done !== true;
  }

  async #hasNewerRecord(): Promise<boolean> {
    for await (const page of this.#source.pages(0)) {
      if (page.some(({ revision }) => revision > this.#position)) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if the source is an etcd that was restored from an export of the open target. */
  async #isExport(): Promise<boolean> {
    const { mode, position, openedAt, earlierExport } = this.#promoted;
    const exported = (await this.#source.etcd?.exportedRevision()) ?? null;
    const opened = openedAt ?? position + (mode === "sourceIsGone" ? LOST_REVISIONS : 0);
    return exported !== null && exported >= opened && exported !== earlierExport;
  }

  /** Returns null if the source has the data that this mirror has moved away. */
  #exemptionOf(seen: KeyspaceFacts): Exemption | null {
    const { gate, space, clusterId } = seen;
    const { sourceAttempt, source } = this.#plan;
    const closure = closureOf(gate);
    const identity = compareIdentity(this.#plan, seen);
    if (identity === "other") {
      // A restore may have given the old copy to the new tenant, which must not be fenced.
      return closure.identity === null ? "otherTenant" : "unknownTenant";
    }
    if (gate.state === "target") {
      return closure.reasons.includes("incomplete") ? "restoring" : "superseded";
    }
    const later = lastMirrorPlanOf(gate)?.stage;
    // A restore can set the attempts back, and only the clocks then say which mirror came later.
    const isLater =
      later?.kind === "promoted" &&
      (later.fence > sourceAttempt ||
        (clusterId !== source.clusterId && later.caughtUpAtMs > this.#promoted.caughtUpAtMs));
    if (isLater && !this.#precedesFailover(lastMirrorPlanOf(gate))) {
      return "superseded";
    }
    // Both a restored tenant and a new one with the same name have fewer attempts.
    const isInDoubt =
      space !== WHOLE_KEYSPACE && identity === "unknown" && gate.attempt < sourceAttempt;
    return isInDoubt && closure.fence?.mark !== this.#plan.mark ? "unknownTenant" : null;
  }

  /**
   * A failover does not see its source, which another mirror may have filled since this one began.
   * The clocks decide that, except for a mirror from this one's target, which is always later.
   */
  #precedesFailover(other: MirrorPlan | null): boolean {
    const { failedOverAtMs } = this.#promoted;
    const { target } = this.#plan;
    if (other?.stage.kind !== "promoted" || failedOverAtMs === undefined || target === undefined) {
      return false;
    }
    const openedAtMs = other.stage.failedOverAtMs ?? other.stage.caughtUpAtMs;
    const isReverse =
      other.source.clusterId === target.clusterId && other.source.space === target.space;
    return !isReverse && openedAtMs < failedOverAtMs;
  }
}

async function* createdUpTo(
  target: Target,
  revision: number,
): AsyncGenerator<readonly CopiedChange[], void, void> {
  for await (const page of target.pages(0)) {
    yield page.filter(({ record }) => record !== null && record.createRevision <= revision);
  }
}
