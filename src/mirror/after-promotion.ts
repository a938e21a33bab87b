import { isDeepStrictEqual } from "node:util";
import { closureOf, isClosedFor } from "../model/closure.ts";
import type { KeyspaceFacts } from "../model/keyspaces.ts";
import { Guard, type GuardFinding } from "./guard.ts";
import type { StatusBoard } from "./mirror-status.ts";
import { fencePlanOf, type MirrorPlan, type Promoted } from "./plans.ts";
import type { MirrorClock, Source, Target } from "./ports.ts";
import { hasReason, MirrorProblem } from "./problems.ts";
import { HEARTBEAT_MS } from "./target-log.ts";

const FINDINGS: Readonly<Record<Exclude<GuardFinding, "fenced" | "unfenced">, string>> = {
  fencedAgain: "the source was open for writes, so the mirror has fenced it",
  superseded: "a later mirror has taken over, so this mirror can be deleted",
  exported: "the source was restored from an export of the target, so this mirror can be deleted",
  restoring: "a tenant restore is in progress, after which the mirror checks the fence again",
  otherTenant:
    "the source's tenant was deleted and another one has its name, so this mirror can be deleted",
  unknownTenant:
    "the source is not fenced, because it may be a new tenant with the same name: delete that tenant if it has the old copy",
};
const ENDED = "the target no longer serves the promoted copy, so this mirror can be deleted";
const UNGUARDED =
  "the source is open, and is not fenced again because the target no longer serves the promoted copy: check which copy the clients use";

export interface KnownPromotion {
  readonly plan: MirrorPlan;
  readonly stage: Promoted;
}

interface AfterPromotionParts {
  readonly connectSource: (signal: AbortSignal) => Promise<Source>;
  readonly event: (message: string) => void;
  readonly clock: MirrorClock;
  readonly board: StatusBoard;
  readonly target: Target;
  /** The target at the start of the run, which ends when the target's gate changes. */
  readonly facts: KeyspaceFacts;
  readonly signal: AbortSignal;
}

/** One run of a promoted mirror. It decides whether to guard the source, and reports the result. */
export class AfterPromotion {
  readonly #promotion: KnownPromotion;
  readonly #parts: AfterPromotionParts;

  constructor(promotion: KnownPromotion, parts: AfterPromotionParts) {
    this.#promotion = promotion;
    this.#parts = parts;
  }

  /** `isRecorded` is false if the target's gate no longer has the plan of this promotion. */
  async run({ isRecorded }: { readonly isRecorded: boolean }): Promise<void> {
    const { connectSource, board, facts, signal } = this.#parts;
    const { plan, stage } = this.#promotion;
    // A suspension or a restore closes the target, but it remains the copy that counts.
    const isHome = isRecorded && !isClosedFor(facts.gate, "fenced");
    if (isHome) {
      board.promoted(stage);
    } else {
      board.isSourceWritten = false;
    }
    try {
      const source = await connectSource(signal);
      // The source's address may lead to the target by now, which may stem from its backup.
      const isTarget = source.id.clusterId === facts.clusterId && source.id.space === facts.space;
      if (succeeds(source, plan) && !isTarget) {
        await this.#watch(source, { fences: isHome || (isRecorded && hasMovedOn(facts, source)) });
      } else if (isHome) {
        board.isSourceWritten = false;
        await this.#showBoth("the source's endpoints lead to another cluster");
      } else {
        await this.#show(ENDED);
      }
    } catch (error) {
      if (hasReason(error, "SourceUnreachable") || hasReason(error, "SourceChanged")) {
        await this.#showBoth("the source does not respond");
      } else if (!isHome && error instanceof MirrorProblem) {
        await this.#showBoth(`the source cannot be checked: ${error.message}`);
      } else {
        throw error;
      }
    }
  }

  async #watch(source: Source, { fences }: { readonly fences: boolean }): Promise<void> {
    const { board, target, facts, clock, event } = this.#parts;
    const { plan, stage } = this.#promotion;
    // The revisions of a restored source say nothing about which of its writes are new.
    const isReplaced = source.id.clusterId !== plan.source.clusterId;
    const known = isReplaced ? { ...stage, isForked: true } : stage;
    using guard = new Guard({ source, target, clock }, plan, known);
    while (isDeepStrictEqual((await target.describe()).gate, facts.gate)) {
      if (!fences) {
        await this.#show((await guard.isOldCopyOpen()) ? UNGUARDED : ENDED);
        continue;
      }
      const finding = await guard.keepFence();
      if (finding === "fencedAgain") {
        event(FINDINGS.fencedAgain);
      }
      const isSteady = finding === "fenced" || finding === "unfenced";
      board.isSourceWritten =
        isSteady || finding === "fencedAgain"
          ? board.isSourceWritten || (await guard.findsWrites())
          : finding === "unknownTenant" && isReplaced;
      await (isSteady
        ? this.#showBoth(`the source is ${finding === "fenced" ? "fenced" : "not fenced"}`)
        : this.#show(FINDINGS[finding]));
    }
  }

  async #showBoth(ofSource: string): Promise<void> {
    const { reasons } = closureOf(this.#parts.facts.gate);
    const state = reasons.length === 0 ? "open" : `closed (${reasons.join(", ")})`;
    await this.#show(`the target is ${state}, and ${ofSource}`);
  }

  async #show(detail: string): Promise<void> {
    const { board, clock, signal } = this.#parts;
    board.problem = null;
    board.promoted(this.#promotion.stage, detail);
    await clock.sleep(HEARTBEAT_MS, signal);
  }
}

/**
 * Returns true for the plan's source, even if it was recovered or restored since. The backup may be
 * from before the source's own restore. But a cluster of which the source is a copy never counts.
 */
export function succeeds(
  { id, earlierClusterIds = [] }: Source,
  { source, sourceAncestors = [] }: Pick<MirrorPlan, "source" | "sourceAncestors">,
): boolean {
  const isRelated =
    [id.clusterId, ...earlierClusterIds].includes(source.clusterId) ||
    (!sourceAncestors.includes(id.clusterId) &&
      earlierClusterIds.some((clusterId) => sourceAncestors.includes(clusterId)));
  return isRelated && id.space === source.space && id.prefix === source.prefix;
}

/** Returns true if the target's clients have gone to a third place, and not back to the source. */
function hasMovedOn({ gate }: KeyspaceFacts, source: Source): boolean {
  const next = fencePlanOf(gate)?.target;
  return (
    source.control.kind === "gate" &&
    next !== undefined &&
    !succeeds(source, { source: { ...next, prefix: "" } })
  );
}
