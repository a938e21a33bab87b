/** What `promote` writes to a mirror's target. Each function throws `Overtaken` on a conflict. */
import { COPIED_REVISION_MAX, type KeyspaceFacts } from "../model/keyspaces.ts";
import { LOST_REVISIONS } from "../model/raised-revision.ts";
import {
  type MirrorPlan,
  noteOf,
  type Promoted,
  type PromotionRequest,
  textOf,
  withOutcome,
} from "./plans.ts";
import type { MirrorClock } from "./ports.ts";
import { KeyspaceWriter, type KeyspaceWriterDependencies } from "./keyspace-writer.ts";

const PAUSE_MAX_MS = 10_000;
const PAUSE_LOOK_MS = 100;

/** A mirror that has not been promoted, as its target has described it. */
export interface FoundMirror {
  readonly facts: KeyspaceFacts;
  readonly plan: MirrorPlan;
}

export async function requestPromotion(
  { facts, plan }: FoundMirror,
  request: PromotionRequest,
  dependencies: KeyspaceWriterDependencies,
): Promise<void> {
  await replan({ facts, plan: { ...plan, stage: { kind: "requested", request } } }, dependencies);
}

/** Confirms the request if the mirror has finished comparing, and waits for that. */
export async function confirmIfAsked(
  { facts, plan }: FoundMirror,
  requestId: string,
  dependencies: KeyspaceWriterDependencies,
): Promise<void> {
  const { stage } = plan;
  const { question, run } = noteOf(facts) ?? {};
  const isAsked = question?.requestId === requestId && question.run === run;
  if (isAsked && stage.kind === "requested" && stage.request.id === requestId) {
    const confirmed = { ...plan, stage: { ...stage, confirmedRun: question.run } };
    if (stage.confirmedRun !== question.run) {
      await replan({ facts, plan: confirmed }, dependencies);
    }
  }
}

/** Makes the mirror stop writing for a moment, so that a distant command can open the target. */
export async function pauseMirror(
  { facts, plan }: FoundMirror,
  dependencies: KeyspaceWriterDependencies,
): Promise<void> {
  if (plan.stage.kind !== "promoted") {
    const stage = { kind: "mirroring", outcome: null, isPaused: true } as const;
    await replan({ facts, plan: { ...plan, stage } }, dependencies);
  }
}

/** Waits for the command that has paused the mirror, and ends the pause if that has died. */
export async function sitOutPause(
  { facts, plan }: FoundMirror,
  dependencies: KeyspaceWriterDependencies,
): Promise<void> {
  const { port, clock, signal } = dependencies;
  for (let waitedMs = 0; waitedMs < PAUSE_MAX_MS; waitedMs += PAUSE_LOOK_MS) {
    await clock.sleep(PAUSE_LOOK_MS, signal);
    if ((await port.describe()).gate.attempt !== facts.gate.attempt) {
      return;
    }
  }
  const stage = { kind: "mirroring", outcome: null } as const;
  await replan({ facts, plan: { ...plan, stage } }, dependencies);
}

/** Afterwards the request can no longer open the target, and the mirror lifts its fence. */
export async function cancelPromotion(
  { facts, plan }: FoundMirror,
  dependencies: KeyspaceWriterDependencies,
): Promise<void> {
  if ("request" in plan.stage) {
    const requestId = plan.stage.request.id;
    const outcome = { requestId, isSuccess: false, message: "the promotion was cancelled" };
    await replan({ facts, plan: withOutcome(plan, outcome) }, dependencies);
  }
}

/** Returns what the target would have without its source, or null if its copy is incomplete. */
export function stateWithoutSource({ facts, plan }: FoundMirror): Promoted | null {
  const note = noteOf(facts);
  if (note?.mark !== plan.mark || !note.isComplete) {
    return null;
  }
  const { position, caughtUpAtMs, fork, landmark } = note;
  return position === null || caughtUpAtMs === null
    ? null
    : {
        kind: "promoted",
        mode: "sourceIsGone",
        fence: facts.gate.attempt + 1,
        position,
        caughtUpAtMs,
        hidesHistory: true,
        fencedMs: 0,
        isForked: fork !== undefined,
        ...(landmark === undefined ? {} : { landmark }),
      };
}

/** Opens the target without its source. No mirror needs to run for that. */
export async function promoteWithoutSource(
  { facts, plan }: FoundMirror,
  stage: Promoted,
  dependencies: KeyspaceWriterDependencies & { readonly clock: MirrorClock },
): Promise<void> {
  await new KeyspaceWriter(facts, dependencies).open({
    revision: revisionAfterLoss(stage.position),
    hidesHistory: true,
    plan: textOf({ ...plan, stage: { ...stage, failedOverAtMs: dependencies.clock.now() } }),
  });
}

/** Returns a revision above all that the clients of a lost source can have seen. */
export function revisionAfterLoss(position: number): number {
  return Math.min(COPIED_REVISION_MAX, position + LOST_REVISIONS);
}

async function replan(
  { facts, plan }: FoundMirror,
  dependencies: KeyspaceWriterDependencies,
): Promise<void> {
  const { copiesUsers } = facts.gate;
  const writer = new KeyspaceWriter(facts, dependencies);
  await writer.close({ state: "target", copiesUsers, plan: textOf(plan) });
}
