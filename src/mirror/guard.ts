import { type KeyspaceFacts, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { describeGate, fenceOf } from "./fences.ts";
import { lastMirrorPlanOf, type MirrorPlan, type Promoted } from "./plans.ts";
import type { Source, SourceWatch } from "./ports.ts";
import { isBeingRestored } from "../model/restore-gate.ts";

/** What a guard has found: the source is fenced, was fenced again, or is no longer its concern. */
export type GuardFinding = "fenced" | "fencedAgain" | "unfenced" | "restoring" | "superseded";

/** After a promotion, keeps the fence in place and looks for writes that the target lacks. */
export class Guard implements Disposable {
  readonly #source: Source;
  readonly #plan: MirrorPlan;
  readonly #promoted: Promoted;
  #position: number;
  #watch: SourceWatch | null = null;

  constructor(source: Source, plan: MirrorPlan, promoted: Promoted) {
    this.#source = source;
    this.#plan = plan;
    this.#promoted = promoted;
    this.#position = promoted.position;
  }

  async holdFence(): Promise<GuardFinding> {
    const { control } = this.#source;
    const { mode, fence: number } = this.#promoted;
    const seen = await describeGate(control);
    if (seen !== undefined && this.#isSuperseded(seen)) {
      return isBeingRestored(seen.gate) ? "restoring" : "superseded";
    }
    const fence = fenceOf(control, this.#plan);
    if (fence === null || mode === "clientsStopped") {
      return "unfenced";
    }
    return (await fence.restore(number, seen)) ? "fencedAgain" : "fenced";
  }

  /** Returns true if the source has been written since the promotion. */
  async findsWrites(): Promise<boolean> {
    const source = this.#source;
    // Without a fence, leases go on deleting their keys, which is harmless.
    const countsDeletions = this.#promoted.mode !== "clientsStopped";
    const revision = await source.revision();
    if (countsDeletions && source.id.space === WHOLE_KEYSPACE && source.id.prefix === "") {
      return revision > this.#position;
    }
    while (this.#position < revision) {
      this.#watch ??= source.watch(this.#position + 1);
      const news = await this.#watch.next();
      if (news.kind === "lost") {
        this[Symbol.dispose]();
        this.#position = revision;
        return await this.#hasNewerRecord();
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

  async #hasNewerRecord(): Promise<boolean> {
    for await (const page of this.#source.pages(0)) {
      if (page.some(({ revision }) => revision > this.#promoted.position)) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if the source no longer has the data that this mirror has moved away. */
  #isSuperseded({ gate, space }: KeyspaceFacts): boolean {
    const { sourceAttempt } = this.#plan;
    const later = lastMirrorPlanOf(gate)?.stage;
    // The attempts start over when a tenant is deleted and another one gets its name.
    const isNewTenant = space !== WHOLE_KEYSPACE && gate.attempt < sourceAttempt;
    return (
      gate.state === "target" ||
      (later?.kind === "promoted" && later.fence > sourceAttempt) ||
      isNewTenant
    );
  }
}
