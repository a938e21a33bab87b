import { MIRROR_PROBLEMS } from "../../src/mirror/problems.ts";
import type { ConditionType } from "../../src/operator/crd/api-types.ts";
import { ARCHIVE_REASONS } from "./archive-reasons.ts";
import { BACKUP_REASONS, JOB_REASONS } from "./backup-reasons.ts";
import { CLUSTER_CONDITIONS, type ConditionText } from "./cluster-conditions.ts";
import { EVENTS } from "./events.ts";
import { code, linkTo, table } from "./markdown.ts";
import { MIRROR_OBSTACLES, MIRROR_PHASES, PROMOTION_REASONS } from "./mirror-reasons.ts";
import type { ReasonText, ReasonTexts } from "./reason-text.ts";
import { USER_REASONS } from "./user-reasons.ts";

type AnyCondition = Omit<ConditionText<unknown>, "reasons"> & {
  readonly reasons: Readonly<Record<string, ReasonTexts<string>>>;
};

/** What the reader has to do about a reason. */
type Group = "act" | "wait" | "nothing";

interface Entry {
  readonly reason: string;
  /** The status of the condition that has this reason, or null if the page shows none. */
  readonly status: string | null;
  readonly text: ReasonText;
}

const COLUMNS = ["reason", "meaning", "what to do"];
const CONDITIONS: Readonly<Record<ConditionType, AnyCondition>> = CLUSTER_CONDITIONS;

/** Returns the paragraphs of docs/reference/conditions.md. */
export function conditionsPage(): readonly string[] {
  const conditions = Object.entries(CONDITIONS);
  return [
    "# Conditions, reasons and events",
    "This page explains the status conditions of [RaftCluster](#raftcluster), [RaftUser](#raftuser), [RaftBackup](#raftbackup) and [RaftMirror](#raftmirror), and the operator's [events](#events). `kubectl describe` shows both. If you only have a symptom, start with [troubleshooting](../operating/troubleshooting.md).",
    "Each condition has a *reason*, which is a stable word that scripts can compare, and a *message* with the details. The tables have the reasons that may need your attention. The reasons for which you only wait or do nothing are listed below each table, with the status of the condition in parentheses. `NAME` below stands for the name of the resource.",
    "## RaftCluster",
    conditions.map(([type]) => linkTo(type)).join(" · "),
    "`Ready`, `Available`, `Stalled`, `Degraded` and `ScaleBlocked` report a problem only after it has lasted for six seconds, and stop reporting it six seconds after it has ended. A normal election therefore does not show. Changes of the spec, orderly restarts, and lost, damaged or diverged volumes are reported at once.",
    ...conditions.flatMap(([type, text]) => conditionSection(type, text)),
    "### The continuous backup",
    "A [continuous backup](../operating/point-in-time-recovery.md) has no condition. It reports its state in `status.archive.reason`, with the details in `status.archive.message`.",
    reasonPart(ARCHIVE_REASONS),
    "## RaftUser",
    "A `RaftUser` has one condition, `Ready`, which is True only with the reason `Ready`. A user that is ready stays so while its cluster is unavailable or paused, unless its spec changes, its Secret is deleted or its certificate is about to expire.",
    reasonPart(USER_REASONS),
    "## RaftBackup",
    "A `RaftBackup` has the conditions `Complete` and `Failed`, which always share their reason. Both are False until the backup ends, and then one of them becomes True for good.",
    reasonPart({ ...BACKUP_REASONS, ...JOB_REASONS }),
    "## RaftMirror",
    "A `RaftMirror` has the conditions `Ready` and `Promoted`. While the mirror has no problem, the reason of `Ready` is its phase. `Ready` is False in the phases `Pending` and `Copying`, and True in the others:",
    reasonPart(MIRROR_PHASES),
    "`Ready` is False with one of these reasons if the operator cannot run or reach the mirror's pod:",
    reasonPart(MIRROR_OBSTACLES),
    "`Ready` is False with one of these reasons if the pod reports a problem. The mirror keeps retrying, so it continues once you have removed the cause. `raftctl mirror` reports the same reasons.",
    table(
      ["reason", "meaning, and what to do"],
      Object.entries(MIRROR_PROBLEMS).map(([reason, text]) => [code(reason), text]),
    ),
    "The condition `Promoted` becomes True with the promotion, and stays True even if the mirror has a problem later:",
    reasonPart(PROMOTION_REASONS),
    "## Events",
    "Many changes of a condition are also recorded as an event with the same reason, which you can look up above. The following sections list all other events. The events whose names begin with `Backup` belong to a `RaftBackup`, the events about users to a `RaftUser`, and the rest to the `RaftCluster`.",
    ...Object.values(EVENTS).flatMap(({ heading, reasons }) => [
      `### ${heading}`,
      reasonPart(reasons),
    ]),
  ];
}

function conditionSection(
  type: string,
  { whenTrue, notes = "", refersTo = [], reasons }: AnyCondition,
): readonly string[] {
  const all = Object.entries(reasons).flatMap(([status, texts]) => entriesOf(texts, status));
  const homeOf = ({ reason, text }: Entry): ConditionType | undefined =>
    refersTo.find(
      (other) =>
        groupOf(text) === "act" &&
        Object.values(CONDITIONS[other].reasons).some((texts) => texts[reason] === text),
    );
  const references = refersTo.flatMap((other) => {
    const shared = all.filter((entry) => homeOf(entry) === other);
    return shared.length === 0 ? [] : [`See ${linkTo(other)} for ${namesOf(shared)}.`];
  });
  const meaning = whenTrue.replace(/^./, (first) => first.toLowerCase());
  return [
    `### ${type}`,
    `True means that ${meaning} ${notes}`.trimEnd(),
    ...explain(all.filter((entry) => homeOf(entry) === undefined)),
    ...(references.length === 0 ? [] : [references.join(" ")]),
  ];
}

function reasonPart(texts: ReasonTexts<string>): string {
  return explain(entriesOf(texts, null)).join("\n\n");
}

function entriesOf(texts: ReasonTexts<string>, status: string | null): readonly Entry[] {
  return Object.entries(texts).map(([reason, text]) => ({ reason, status, text }));
}

function groupOf(text: ReasonText): Group {
  if (typeof text === "string") {
    return text;
  }
  const [, advice] = text;
  if (advice === undefined) {
    return "nothing";
  }
  return advice === "Wait." ? "wait" : "act";
}

/** Returns a table of the reasons that have advice, followed by lists of the other reasons. */
function explain(entries: readonly Entry[]): readonly string[] {
  const inGroup = (group: Group): readonly Entry[] =>
    entries.filter(({ text }) => groupOf(text) === group);
  const rows = inGroup("act").flatMap(({ reason, status, text }) =>
    typeof text === "string"
      ? []
      : [[...(status === null ? [] : [status]), code(reason), text[0], text[1] ?? ""]],
  );
  const hasStatus = entries.some(({ status }) => status !== null);
  return [
    ...(rows.length === 0 ? [] : [table(hasStatus ? ["status", ...COLUMNS] : COLUMNS, rows)]),
    ...list("Just wait", inGroup("wait")),
    ...list("No action is needed", inGroup("nothing")),
  ];
}

/** Returns a list with one item for all bare names, and one item for each explained reason. */
function list(title: string, entries: readonly Entry[]): readonly string[] {
  const bare = entries.filter(({ text }) => typeof text === "string");
  const explained = entries.flatMap((entry) =>
    typeof entry.text === "string" ? [] : [`- ${namesOf([entry])}: ${entry.text[0]}`],
  );
  if (explained.length === 0) {
    return bare.length === 0 ? [] : [`**${title}:** ${namesOf(bare)}.`];
  }
  const items = bare.length === 0 ? explained : [`- ${namesOf(bare)}`, ...explained];
  return [`**${title}:**`, items.join("\n")];
}

/** Returns the names of the reasons, with each status once behind the names that have it. */
function namesOf(entries: readonly Entry[]): string {
  return [...new Set(entries.map(({ status }) => status))]
    .map((status) => {
      const names = entries.filter((entry) => entry.status === status);
      const text = names.map(({ reason }) => code(reason)).join(", ");
      return status === null ? text : `${text} (${status})`;
    })
    .join("; ");
}
