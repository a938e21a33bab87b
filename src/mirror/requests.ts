/** What `promote` writes to a mirror's target. Each function throws `Overtaken` on a conflict. */
import type { KeyspaceFacts } from "../model/keyspaces.ts";
import { type MirrorPlan, noteOf, type PromotionRequest, textOf, withOutcome } from "./plans.ts";
import { KeyspaceWriter, type KeyspaceWriterDependencies } from "./keyspace-writer.ts";

/** A pause ends once its command has written nothing for this long. */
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

export function isPaused({ stage }: MirrorPlan): boolean {
  return stage.kind === "mirroring" && stage.isPaused === true;
}

/** Waits for the command that has paused the mirror, and ends the pause if that has died. */
export async function sitOutPause(
  { facts, plan }: FoundMirror,
  dependencies: KeyspaceWriterDependencies,
): Promise<void> {
  const { port, clock, signal } = dependencies;
  for (let [waitedMs, step] = [0, facts.progress.step]; waitedMs < PAUSE_MAX_MS;) {
    await clock.sleep(PAUSE_LOOK_MS, signal);
    const { gate, progress } = await port.describe();
    if (gate.attempt !== facts.gate.attempt) {
      return;
    }
    [waitedMs, step] = [progress.step === step ? waitedMs + PAUSE_LOOK_MS : 0, progress.step];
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

async function replan(
  { facts, plan }: FoundMirror,
  dependencies: KeyspaceWriterDependencies,
): Promise<void> {
  const { copiesUsers } = facts.gate;
  const writer = new KeyspaceWriter(facts, dependencies);
  await writer.close({ state: "target", copiesUsers, plan: textOf(plan) });
}
