/** What `promote` tells its user before and after it changes anything. */
import type { MirrorPlan, Promoted } from "../../../mirror/plans.ts";
import { FENCED_MAX_MS } from "../../../mirror/promotion.ts";
import type { FoundMirror } from "../../../mirror/requests.ts";
import { WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { quoteWord } from "../shell/invocation.ts";

export function previewOf(
  { plan, facts }: FoundMirror,
  { isFenced, invocation }: { readonly isFenced: boolean; readonly invocation: string },
): readonly string[] {
  const keepsRevisions = facts.space === WHOLE_KEYSPACE && !facts.progress.isShifted;
  const fencing =
    plan.control === "alarm"
      ? "Raise the alarm CORRUPT there. This stops ALL writes to that etcd, but damages nothing."
      : "Close the source, which then refuses its clients.";
  return [
    `Promoting the mirror ${plan.name} takes these steps:`,
    `  1. Compare every record with ${plan.sourceText}.`,
    `  2. ${isFenced ? fencing : "Check that nobody writes to the source for three seconds."}`,
    "  3. Copy the last changes, and open the target. You then switch the clients to it.",
    keepsRevisions
      ? "The target has the same revisions, so watches can resume there."
      : "The target has higher revisions, so clients will read everything again.",
    ...(facts.space === WHOLE_KEYSPACE && !facts.gate.copiesUsers
      ? [
          `The source's users are not copied. The target's authentication mode is ${facts.authMode}.`,
        ]
      : []),
    ...(isFenced
      ? fenceNotes(plan, invocation)
      : [
          "WARNING: The source is not fenced, so both copies will accept writes. Whatever a client still writes to the source is missing from the target.",
        ]),
  ];
}

/** Returns the command that lifts a fence by hand. */
export function undoCommand({ control, source }: MirrorPlan, invocation: string): string {
  const tenant = source.space === WHOLE_KEYSPACE ? "" : ` --tenant ${quoteWord(source.space)}`;
  return control === "alarm" ? "etcdctl alarm disarm" : `${invocation} reopen${tenant}`;
}

function fenceNotes(plan: MirrorPlan, invocation: string): readonly string[] {
  const isEtcd = plan.control === "alarm";
  const undo = undoCommand(plan, invocation);
  return [
    ...(isEtcd
      ? [
          "While the alarm is raised, etcd's /health and /readyz fail, and /livez passes. A liveness probe on /health, as kubeadm before 1.31 sets it, restarts etcd. The alarm survives that.",
        ]
      : []),
    `Until the target opens, Ctrl-C or --cancel lifts the fence. The mirror does so itself if step 3 takes more than ${FENCED_MAX_MS / 1000} seconds.`,
    `To go back afterwards, stop the mirror first, and then run "${undo}" for the source. The source lacks whatever was written to the target.`,
  ];
}

export function lossOf(plan: MirrorPlan, stage: Promoted, nowMs: number): readonly string[] {
  const seconds = Math.max(0, Math.round((nowMs - stage.caughtUpAtMs) / 1000));
  return [
    `The target has ${plan.sourceText} up to revision ${stage.position}.`,
    `WARNING: Every write that the source accepted after ${new Date(stage.caughtUpAtMs).toISOString()} (${seconds} s ago) may be LOST.`,
    plan.control === "none"
      ? "If the source still runs or returns, both copies accept writes. This source cannot be fenced."
      : "If the source still runs or returns, both copies accept writes until the mirror reaches the source and fences it.",
    "The revision rises by a billion, so clients will read everything again.",
  ];
}

export function nextStepOf({ control }: MirrorPlan, { mode, position }: Promoted): string {
  const opened = `the target is open, with the source's data up to revision ${position}`;
  return mode === "planned" && control === "alarm"
    ? `${opened}. Stop the old etcd now, because it still serves stale reads, and switch the clients`
    : `${opened}. Switch the clients to it`;
}

/** The clients may have gone back to the source since, so this must not tell anybody to switch. */
export function promotedBefore({ position, caughtUpAtMs }: Promoted): string {
  return `nothing was done, because the mirror was already promoted. The target has the source's writes only up to revision ${position}, as of ${new Date(caughtUpAtMs).toISOString()}`;
}
