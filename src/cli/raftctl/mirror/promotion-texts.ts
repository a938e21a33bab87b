/** What `promote` tells its user before and after it changes anything. */
import { closureOf, isClosedFor, isOwnersReason } from "../../../model/closure.ts";
import { type MirrorPlan, noteOf, type Promoted } from "../../../mirror/plans.ts";
import type { Failover } from "../../../mirror/failover.ts";
import { FENCED_MAX_MS } from "../../../mirror/promotion.ts";
import type { FoundMirror } from "../../../mirror/requests.ts";
import type { StricterSetting } from "../../../mirror/stricter-target.ts";
import { type Gate, WHOLE_KEYSPACE } from "../../../model/keyspaces.ts";
import { closureText } from "../connect/closure-text.ts";
import type { CommandContext } from "../shell/context.ts";
import { quoteWord } from "../shell/invocation.ts";
import { runAmended } from "../shell/refusal.ts";

/** The command as its user has typed it. */
export type Caller = Pick<CommandContext, "invocation" | "command">;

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

export function warningsOf({ facts }: FoundMirror): readonly string[] {
  const lasting = closureOf(facts.gate).reasons.filter(isOwnersReason);
  if (lasting.length > 0) {
    return [`Even after the promotion, ${closureText(lasting, facts.space)}.`];
  }
  const isInDoubt =
    facts.space === WHOLE_KEYSPACE &&
    facts.clientTls === "Require" &&
    noteOf(facts)?.sourceAccess?.clientTls === undefined;
  return isInDoubt
    ? [
        "The target requires TLS, and the mirror cannot tell whether the source does. If clients use plaintext, set spec.tls.client.mode of the target to Allow.",
      ]
    : [];
}

/** Returns the command that lifts the fence of a promotion whose target has never opened. */
export function undoCommand(plan: MirrorPlan, invocation: string): string {
  return `${liftCommand(plan, invocation)}${plan.control === "alarm" ? "" : " --keep-revision"}`;
}

function liftCommand({ control, source }: MirrorPlan, invocation: string): string {
  return control === "alarm" ? "etcdctl alarm disarm" : reopenCommand(source.space, invocation);
}

function reopenCommand(space: string, invocation: string): string {
  return `${invocation} reopen${space === WHOLE_KEYSPACE ? "" : ` --tenant ${quoteWord(space)}`}`;
}

function fenceNotes(plan: MirrorPlan, invocation: string): readonly string[] {
  const isEtcd = plan.control === "alarm";
  const undo = liftCommand(plan, invocation);
  return [
    ...(isEtcd
      ? [
          "While the alarm is raised, etcd's /health and /readyz fail, and /livez passes. A liveness probe on /health restarts etcd, and a startup probe on /health or /readyz, as kubeadm sets it, then keeps restarting it. The alarm survives that.",
        ]
      : []),
    `Until the target opens, Ctrl-C or --cancel lifts the fence. The mirror does so itself if step 3 takes more than ${FENCED_MAX_MS / 1000} seconds.`,
    `To go back afterwards, stop the mirror first, and then run "${undo}" for the source. The source lacks whatever was written to the target.`,
  ];
}

export function sourceIsThere({ facts }: FoundMirror, caller: Caller): string {
  const { phase = "Pending", detail = "" } = noteOf(facts) ?? {};
  const insisting = runAmended(caller, { options: { "accept-data-loss": true } });
  return `the mirror still reaches the source (${phase}: ${detail}). Once it is Following, promote it without --source-is-gone, which loses nothing. To fail over anyway, or with --dry-run to see the loss, ${insisting}`;
}

export function targetIsWeaker({ facts }: FoundMirror, caller: Caller): string {
  const insisting = runAmended(caller, { options: { "accept-weaker-target": true } });
  return `the source requires a login, but the target's authentication mode is ${facts.authMode}, so anybody could read and write all keys there. Create the users, and set spec.auth.mode to Require. If the target is meant to be open, ${insisting}`;
}

export function targetIsStricter(settings: readonly StricterSetting[], caller: Caller): string {
  const insisting = runAmended(caller, { options: { "accept-stricter-target": true } });
  const differences = settings.map(
    ({ field, atTarget, atSource }) =>
      `${field} is ${atTarget} at the target, but ${atSource === null ? "the mirror has seen no need for a login" : atSource} at the source`,
  );
  // YAML reads an unquoted Off as false.
  const changes = settings.map(({ field, atSource }) => `${field} to "${atSource ?? "Off"}"`);
  return `the target is stricter than the source, and may lock out its clients: ${differences.join("; ")}. Either set ${changes.join(" and ")} in the target's RaftCluster, or give every client what the target requires, and ${insisting}`;
}

export function incompleteCopy({ facts }: FoundMirror, invocation: string): string {
  const why =
    noteOf(facts)?.formerPosition === undefined && noteOf(facts)?.lastComplete === undefined
      ? ""
      : ", and the target's history no longer has the last complete copy";
  return `the copy is incomplete, so the source never had this state${why}. Restore a backup instead, or open the copy as it is with "${reopenCommand(facts.space, invocation)}"`;
}

export function lossOf(
  found: FoundMirror,
  { stage, back }: Failover,
  { nowMs, readsSource }: { readonly nowMs: number; readonly readsSource: boolean },
): readonly string[] {
  const { plan, facts } = found;
  const { fork } = noteOf(facts) ?? {};
  const seconds = Math.max(0, Math.round((nowMs - stage.caughtUpAtMs) / 1000));
  return [
    back === null
      ? `The target has ${plan.sourceText} up to revision ${stage.position}.`
      : `The mirror was in the middle of a copy, so the target goes back to its last complete one, which has ${plan.sourceText} up to revision ${stage.position}. That reads all keys twice.`,
    `WARNING: Every write that the source accepted after ${new Date(stage.caughtUpAtMs).toISOString()} (${seconds} s ago) may be LOST.`,
    ...(readsSource ? [lossAtRunningSource(found, stage)] : []),
    ...(fork === undefined
      ? []
      : [
          `WARNING: The source has been set back (${fork}). The target lacks every write that it has accepted since.`,
        ]),
    plan.control === "none"
      ? "If the source still runs or returns, both copies accept writes. This source cannot be fenced."
      : "If the source still runs or returns, both copies accept writes until the mirror reaches the source and fences it.",
    "The revision is raised and all leases end, so clients will read everything again.",
  ];
}

function lossAtRunningSource({ facts }: FoundMirror, { position }: Promoted): string {
  const revision = noteOf(facts)?.lastRead?.revision;
  const lost =
    revision === undefined || revision <= position
      ? `Whatever it accepts after revision ${position} is LOST.`
      : `It is at revision ${revision}, so its last ${revision - position} revisions are LOST, and all that follow.`;
  return `WARNING: The source is NOT gone. ${lost}`;
}

export function nextStepOf({ control }: MirrorPlan, { mode, position }: Promoted): string {
  const opened = `the target is open, with the source's data up to revision ${position}`;
  return mode === "planned" && control === "alarm"
    ? `${opened}. Stop the old etcd now, because it still serves stale reads and renews leases, and switch the clients`
    : `${opened}. Switch the clients to it`;
}

/** The clients may have gone back to the source since, so this must not tell anybody to switch. */
export function promotedBefore({ position, caughtUpAtMs }: Promoted): string {
  return `nothing was done, because the mirror was already promoted. The target has the source's writes only up to revision ${position}, as of ${new Date(caughtUpAtMs).toISOString()}`;
}

/** Names the tenants that stay closed after a failover, because they may be half restored. */
export function closedTenantLines(
  gates: ReadonlyMap<string, Gate>,
  invocation: string,
): readonly string[] {
  const closed = [...gates].flatMap(([prefix, { state }]) => (state === "target" ? [prefix] : []));
  return closed.length === 0
    ? []
    : [
        `WARNING: These tenants stay closed, because the copy may have only a part of their restore or move: ${closed.join(", ")}. After the failover, restore each with "${invocation} tenant restore", or open it as it is with "${invocation} reopen --tenant".`,
      ];
}

export function foreignTenantLines(
  prefixes: readonly string[],
  invocation: string,
): readonly string[] {
  return prefixes.length === 0
    ? []
    : [
        `WARNING: These tenants will be closed, because they are newer than the last complete copy, whose keys under their names may be another team's: ${prefixes.join(", ")}. After the failover, check each, and open it with "${invocation} reopen --tenant".`,
      ];
}

export function suspendedTenantLines(gates: ReadonlyMap<string, Gate>): readonly string[] {
  const suspended = [...gates].flatMap(([prefix, gate]) =>
    isClosedFor(gate, "suspended") ? [prefix] : [],
  );
  return suspended.length === 0
    ? []
    : [
        `WARNING: These tenants are suspended at the source: ${suspended.join(", ")}. They stay suspended only if spec.auth.tenants of the target says so too.`,
      ];
}
