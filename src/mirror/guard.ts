import { type SpaceFacts, WHOLE_SPACE } from "../model/spaces.ts";
import { fenceOf } from "./fences.ts";
import { hasSource, type MirrorPlan, mirrorPlanOf, type Promoted } from "./plans.ts";
import type { Source, SourceWatch } from "./ports.ts";

/** What a guard has found: the source is fenced, was fenced again, or is no longer its concern. */
export type GuardFinding = "fenced" | "fencedAgain" | "unfenced" | "superseded";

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

  async holdFence(target: SpaceFacts): Promise<GuardFinding> {
    const { control } = this.#source;
    const { mode, fence: number } = this.#promoted;
    const seen = control.kind === "gate" ? await control.space.describe() : undefined;
    if (seen !== undefined && this.#isSuperseded(seen, target)) {
      return "superseded";
    }
    const fence = fenceOf(control, this.#plan);
    if (fence === null || mode === "clientsStopped") {
      return "unfenced";
    }
    if (await fence.isRaised(number)) {
      return "fenced";
    }
    await fence.raise(number, seen);
    return "fencedAgain";
  }

  /** Returns true if the source has been written since the promotion. */
  async findsWrites(): Promise<boolean> {
    const source = this.#source;
    // Without a fence, leases go on deleting their keys, which is harmless.
    const countsDeletions = this.#promoted.mode !== "clientsStopped";
    const revision = await source.revision();
    if (countsDeletions && source.id.space === WHOLE_SPACE && source.id.prefix === "") {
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

  /** Returns true if the source has become the target of a later mirror. */
  #isSuperseded({ gate }: SpaceFacts, target: SpaceFacts): boolean {
    const later = mirrorPlanOf(gate);
    return (
      gate.state === "target" ||
      (later?.stage.kind === "promoted" &&
        later.stage.fence > this.#plan.sourceAttempt &&
        hasSource(later, target))
    );
  }
}
