/** Decides whether a mirror may write to its target, and with which plan. It changes nothing. */
import { isDeepStrictEqual } from "node:util";
import { isClosedFor } from "../model/closure.ts";
import { type KeyspaceFacts, WHOLE_KEYSPACE } from "../model/keyspaces.ts";
import { succeeds } from "./after-promotion.ts";
import { checkIdentity, describeGate } from "./fences.ts";
import { fencePlanOf, hasSource, type MirrorPlan, mirrorPlanOf, withOutcome } from "./plans.ts";
import type { Source, Target } from "./ports.ts";
import { MirrorProblem } from "./problems.ts";
import { isStricterMode } from "./stricter-target.ts";
import { isTenantRow } from "../state-machine/kv/auth/auth-rows.ts";

/** Only the latest ids go into the plan, which has to fit into the smallest request. */
const ANCESTORS_MAX = 16;

export interface Claim {
  readonly plan: MirrorPlan;
  readonly copiesUsers: boolean;
  /** The revision of the source that a new target already equals, or null. */
  readonly position: number | null;
}

interface ClaimParts extends Pick<MirrorPlan, "name" | "guardId"> {
  readonly newMark: number;
  readonly source: Source;
  readonly target: Target;
  readonly facts: KeyspaceFacts;
}

/** Returns the plan to continue with, or throws a MirrorProblem if the target cannot be used. */
export async function claimTarget(parts: ClaimParts): Promise<Claim> {
  const { name, guardId, source, target, facts } = parts;
  const { control } = source;
  const ofSource = (await describeGate(control)) ?? null;
  const copiesUsers = source.hasUsers && facts.space === WHOLE_KEYSPACE;
  checkPair(parts, ofSource);
  const described = {
    guardId,
    source: source.id,
    sourceText: source.text,
    target: { clusterId: facts.clusterId, space: facts.space },
    control: control.kind,
    whyNotFence: control.kind === "none" ? control.why : null,
  };
  const found = facts.gate.state === "target" ? mirrorPlanOf(facts.gate) : null;
  if (facts.gate.state === "target" && found?.name !== name) {
    const other = found === null ? "a restore or a discard" : `the mirror ${found.name}`;
    throw new MirrorProblem("TargetBusy", `${other} has closed the target`);
  }
  if (found !== null && ofSource !== null && succeeds(source, found)) {
    checkIdentity(found, ofSource);
  }
  if (found !== null && isDeepStrictEqual(found.source, source.id)) {
    const sourceIdentity = found.sourceIdentity ?? ofSource?.identity;
    const plan = { ...withoutInterrupted(found, guardId), ...described, sourceIdentity };
    return { plan, copiesUsers, position: null };
  }
  if (source.hasUsers && !copiesUsers && (await source.users()).some(isTenantRow)) {
    throw new MirrorProblem("SourceHasTenants", `${source.text} has tenants`);
  }
  const reversal = ofSource === null ? null : reversalOf(facts, ofSource);
  if (reversal === null) {
    await checkEmpty(target, { facts, found, source });
  }
  if (source.id.prefix !== "" && (await source.count(0)) === 0) {
    const prefix = JSON.stringify(source.id.prefix);
    throw new MirrorProblem("SourceEmpty", `no key of the source begins with ${prefix}`);
  }
  const plan: MirrorPlan = {
    kind: "mirror",
    name,
    mark: parts.newMark,
    ...described,
    sourceIdentity: ofSource?.identity,
    sourceAncestors: (source.earlierClusterIds ?? []).slice(-ANCESTORS_MAX),
    sourceAttempt: ofSource?.gate.attempt ?? 0,
    wasOpen: found?.wasOpen ?? facts.gate.state === "open",
    hasFenced: false,
    stage: { kind: "mirroring", outcome: null },
  };
  return { plan, copiesUsers, position: reversal?.position ?? null };
}

/**
 * Returns true if a closed target's keys were written while it was open. Counting them would not be
 * enough, because a standby of the target's cluster has a tenant's copied keys without their note.
 */
export async function hasOwnKeys(target: Target): Promise<boolean> {
  for await (const [first] of target.pages(0)) {
    if (first !== undefined) {
      return first.revision <= (await target.describe()).gate.closedAt;
    }
  }
  return false;
}

/** @throws MirrorProblem if another tenant, perhaps another team's, has got the target's name. */
export function checkSameTarget(then: KeyspaceFacts | null, now: KeyspaceFacts): void {
  const isKnown = then?.identity !== undefined && now.identity !== undefined;
  if (isKnown && then.clusterId === now.clusterId && then.identity !== now.identity) {
    throw new MirrorProblem(
      "TargetRefused",
      "the target was deleted, and another tenant has its name now: delete this mirror, and create it again if that tenant is to get the copy",
    );
  }
}

function checkPair({ source, facts }: ClaimParts, ofSource: KeyspaceFacts | null): void {
  const { clusterId, space } = source.id;
  if (!facts.isSupported) {
    throw new MirrorProblem("TargetUnsupported", "not all members support the format of mirrors");
  }
  const overlaps = space === facts.space || [space, facts.space].includes(WHOLE_KEYSPACE);
  if (clusterId === facts.clusterId && overlaps) {
    throw new MirrorProblem("SourceChanged", `${source.text} is the target itself`);
  }
  if (ofSource?.gate.state === "target") {
    throw new MirrorProblem("SourceClosed", `${source.text} is closed`);
  }
  const copiesUsers = source.hasUsers && facts.space === WHOLE_KEYSPACE;
  if (copiesUsers && isStricterMode(source.authMode, facts.authMode)) {
    throw new MirrorProblem(
      "TargetLessProtected",
      `the source's authentication mode is ${source.authMode}, but the target's is ${facts.authMode}`,
    );
  }
}

async function checkEmpty(
  target: Target,
  { facts, found, source }: { facts: KeyspaceFacts; found: MirrorPlan | null; source: Source },
): Promise<void> {
  const keys = await target.count(0);
  if (found !== null && (keys > 0 || found.hasFenced)) {
    throw new MirrorProblem(
      "SourceChanged",
      `the target has a copy of ${found.sourceText}, but ${source.text} has another cluster id, tenant or prefix. A restore or recovery changes the id, and the copy may then be newer than the source`,
    );
  }
  if (keys > 0) {
    throw new MirrorProblem(
      "TargetNotEmpty",
      `the target has ${keys === 1 ? "one key" : `${keys} keys`}${cautionOf(facts)}`,
    );
  }
}

function cautionOf({ gate }: KeyspaceFacts): string {
  if (isClosedFor(gate, "fenced")) {
    return ". It is fenced, and may have writes that the source lacks: save it, and then empty it with `reopen --discard`";
  }
  return mirrorPlanOf(gate) === null
    ? ""
    : ". An earlier mirror was promoted into it, and this one does not fence the source, so both may accept writes";
}

/**
 * Cancels a promotion that was interrupted while fencing, because verifying everything again would
 * keep the source fenced for too long. A new RaftMirror also drops the request to its predecessor.
 */
function withoutInterrupted(plan: MirrorPlan, guardId: string | null): MirrorPlan {
  const { stage } = plan;
  return stage.kind === "fencing" || (stage.kind === "requested" && plan.guardId !== guardId)
    ? withOutcome(plan, {
        requestId: stage.request.id,
        isSuccess: false,
        message: "the mirror was interrupted before it had opened the target",
      })
    : plan;
}

/**
 * Recognizes the way back after a planned switchover: the target was the source then, and has been
 * fenced ever since, so it has no write that would be lost.
 */
function reversalOf(target: KeyspaceFacts, source: KeyspaceFacts): Pick<Claim, "position"> | null {
  const earlier = mirrorPlanOf(source.gate);
  if (earlier?.stage.kind !== "promoted" || earlier.stage.mode !== "planned") {
    return null;
  }
  const { position, hidesHistory } = earlier.stage;
  const { attempt, closedAt } = target.gate;
  // A suspension counts as an attempt too, but the tenant then keeps the revision of its closing.
  const hasStayedClosed =
    attempt === earlier.sourceAttempt ||
    (target.space !== WHOLE_KEYSPACE && attempt > earlier.sourceAttempt && closedAt <= position);
  const isUnchanged =
    hasSource(earlier, target) &&
    fencePlanOf(target.gate)?.mark === earlier.mark &&
    hasStayedClosed;
  if (!isUnchanged) {
    return null;
  }
  const isEqual = target.space === WHOLE_KEYSPACE && !hidesHistory && target.revision === position;
  return { position: isEqual ? position : null };
}
