import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { assertNever } from "../../../utils/assert.ts";
import type { ClusterView, NodeAnswer } from "./cluster-view.ts";
import { whyTooOld } from "./node-answers.ts";
import { type CommandContext, givenOptions } from "../shell/context.ts";
import { KUBECTL_OPTIONS } from "../shell/options.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { quotedBytes } from "../../../utils/printable-bytes.ts";
import { differenceSentence, newestComparison, stillDiffers } from "./differences.ts";
import { type ComparisonView, damageSummary, type DamageView } from "./integrity-view.ts";

type Asking = Pick<CommandContext, "command" | "invocation">;

/**
 * The command-line options that select a cluster. When raftctl suggests a follow-up command, it
 * repeats those that the user gave, so that the command reaches the same cluster.
 */
const SELECTING = [
  "namespace",
  "dir",
  "admin-endpoint",
  "admin-token-file",
  "cacert",
  "cert",
  "key",
  ...KUBECTL_OPTIONS,
] as const;

/** Returns another command for the same cluster, as a line that can be pasted. */
export function commandFor(
  { command, invocation }: Asking,
  words: "status" | "check" | "backups" | "recover",
  name: string,
): string {
  const place = command.values.has("admin-endpoint") ? "" : ` ${name}`;
  const options = givenOptions(
    command,
    words === "backups" ? ["namespace", ...KUBECTL_OPTIONS] : SELECTING,
  );
  const flag = command.flags.has("kubernetes") ? " --kubernetes" : "";
  return `${invocation} ${words}${place}${flag}${options}`;
}

/**
 * Returns lines that explain any damaged data and any difference between members, and what to do
 * about them.
 */
export function findings(
  context: Asking,
  view: ClusterView,
  comparison: ComparisonView | null = newestComparison(view),
): readonly string[] {
  return [
    ...view.members.flatMap(({ pod, integrity }) =>
      integrity?.damage ? damageLines(context, view, { pod, damage: integrity.damage }) : [],
    ),
    ...(comparison !== null && stillDiffers(comparison, view.members)
      ? [
          differenceSentence(comparison, view),
          `  Delete no volume yet. Run ${commandFor(context, "check", view.name)} to compare again, and read "Members that differ" in docs/operating/damage.md.`,
        ]
      : []),
  ];
}

/**
 * Returns a line for each condition that warns of a risk although all members are healthy. Members
 * that are too old are also found in `answers`, because their operator may be just as old.
 */
export function warningsOf(
  resource: RaftCluster | null,
  answers: readonly NodeAnswer[] = [],
): readonly string[] {
  const conditions = resource?.status?.conditions ?? [];
  const tooOld =
    conditions.find(({ type }) => type === "MembersTooOld")?.message ?? whyTooOld(answers);
  const deletedClaims = conditions.find(
    ({ type, reason }) => reason === "ClaimDeleted" && ["Degraded", "Stalled"].includes(type),
  );
  return conditions
    .filter(
      ({ type, status, reason }) =>
        (["ZonesBalanced", "StorageLimited", "SpecSupported", "TenantRulesApplied"].includes(
          type,
        ) ||
          reason === "AuthNotEnforced") &&
        status === "False",
    )
    .concat(deletedClaims ?? [])
    .map(({ message }) => message)
    .concat(tooOld ?? [])
    .map((message) => `warning: ${message}`);
}

function damageLines(
  context: Asking,
  view: ClusterView,
  { pod, damage }: { readonly pod: string; readonly damage: DamageView },
): readonly string[] {
  const { description, foundAt } = damage;
  const found = foundAt === null ? "" : ` (found at ${foundAt})`;
  const details = [...(description ? [description] : []), ...adviceFor(context, view, damage)];
  return [`${pod}: ${damageSummary(damage)}${found}.`, ...details.map((line) => `  ${line}`)];
}

function adviceFor(context: Asking, view: ClusterView, damage: DamageView): readonly string[] {
  switch (damage.kind) {
    case "Repairing":
      return ["If this lasts, bring back the members that are down: they have the good copies."];
    case "Unrepaired":
      return [`Run ${commandFor(context, "check", view.name)} to see whether a good copy exists.`];
    case "NoGoodCopy":
      return [...keyLines(damage), ...restoreAdvice(context, view, damage)];
    case "Permanent":
      return view.members.length === 1
        ? ["No other member is known, so keep this volume, and restore the newest backup."]
        : [
            "The operator replaces this member once the others are a healthy majority and have passed a new scrub, unless the cluster is paused. The cluster's conditions say what it waits for. Delete no other volume meanwhile.",
          ];
    default:
      return assertNever(damage.kind);
  }
}

function keyLines({ keys, values }: DamageView): readonly string[] {
  const listed = keys.map(
    ({ keyBase64, modRevision }) =>
      `  ${quotedBytes(Buffer.from(keyBase64, "base64"))}, written at revision ${modRevision}`,
  );
  const more = values - keys.length;
  return keys.length === 0
    ? []
    : ["The damaged keys are:", ...listed, ...(more > 0 ? [`  and ${more} more`] : [])];
}

/**
 * Returns the advice to restore from a backup, for corrupted values of which no member has an
 * intact copy. It recommends the newest backup. That backup cannot contain the corruption, because
 * saving a backup fails if any value is unreadable.
 */
function restoreAdvice(
  context: Asking,
  { name }: ClusterView,
  { keys }: DamageView,
): readonly string[] {
  const revision = Math.max(0, ...keys.map(({ modRevision }) => modRevision));
  const list = isInKubernetes(context)
    ? commandFor(context, "backups", name)
    : `${context.invocation} backups FOLDER/`;
  const which =
    keys.length === 0
      ? ""
      : ` It has good copies for the listed keys if its revision is ${revision} or higher.`;
  return [
    `The backup to restore is the newest one.${which} To see the backups, run ${list}`,
    "Do not replace this member or delete its volume: that does not bring the values back.",
  ];
}
