import { type AccessModes, usedSettings } from "../../../operator/backup/backup-settings.ts";
import { messageOf } from "../../../operator/backup/backup-status.ts";
import type { TimelineText } from "../../../backup/archive/timeline.ts";
import { type RaftBackup, toRaftBackup } from "../../../operator/backup/raft-backup.ts";
import {
  type ArchiveStatus,
  IGNORE_BACKUPS_UNTIL,
  type RaftCluster,
} from "../../../operator/crd/api-types.ts";
import { rfc3339 } from "../../../operator/crd/rfc3339.ts";
import { recordedRevision } from "../../../operator/facts/passed-revision.ts";
import { textAt, valueAt } from "../../../utils/json.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import {
  currentFolder,
  type EarlierFolder,
  earlierFolders,
  type FolderAccess,
  folderOfBackup,
  nameOf,
} from "./backup-folders.ts";
import { forAnotherName } from "./copied-spec.ts";
import { CliError } from "../shell/cli-error.ts";
import { type CommandContext, kubectlLine } from "../shell/context.ts";
import { KubernetesClusters } from "../clusters/kubernetes-clusters.ts";
import { modesOfFolder, modesOfNewest, withModes } from "./restored-access.ts";
import { table } from "../shell/terminal.ts";
import { timelineLines, timelineNames } from "./timeline-lines.ts";

/** The CRD allows this many characters in the name of a RaftCluster. */
const NAME_LENGTH_MAX = 40;

/** What the RaftCluster and RaftBackup resources say about the backups of one cluster name. */
interface KnownBackups {
  readonly name: string;
  readonly namespace: string;
  /** The RaftCluster resource, or null if it was deleted and only its backups remain. */
  readonly cluster: RaftCluster | null;
  /** The cluster's RaftBackup resources, sorted by creation time with the oldest first. */
  readonly backups: readonly RaftBackup[];
  readonly timeline: TimelineText;
  readonly earlier: readonly EarlierFolder[];
}

/** A value for `spec.bootstrap.restore`. */
type Restore =
  | (FolderAccess & { readonly toTime: string })
  | FolderAccess
  | ({ readonly backupName: string } & Pick<FolderAccess, "encryption">);

/**
 * Shows the backups of a cluster in Kubernetes. It reads only Kubernetes resources, so it needs no
 * credentials for the bucket.
 */
export async function clusterBackups(
  context: CommandContext,
  name: string | null,
): Promise<ExitCode> {
  const { command, terminal } = context;
  const known = await findBackups(context, name);
  const { cluster, backups, timeline, earlier } = known;
  const archive = valueAt(cluster, "status", "archive");
  const restore = newestRestore(known);
  if (command.flags.has("json")) {
    const listed = backups.map(({ metadata, status }) => ({ name: metadata.name, ...status }));
    const more = { archive: archive ?? null, backups: listed, earlierFolders: earlier, restore };
    terminal.out(JSON.stringify({ ...timeline, ...more }));
  } else {
    const message = textAt(archive, "message") ?? "";
    const what =
      restore !== null && "toTime" in restore ? "one of these seconds" : "the newest one";
    const sections = [
      cluster === null ? [`There is no RaftCluster ${known.name}, but its backups remain.`] : [],
      timeline.periods.length === 0 ? [] : timelineLines(timeline),
      choiceLines(timeline),
      message === "" ? [] : [`${textAt(archive, "reason") ?? "archive"}: ${message}`],
      backups.length === 0 ? [] : backupLines(backups),
      restore === null
        ? [whyNoBackup(known)]
        : restoreLines(context, known, { what, restore, modes: modesOfNewest(known) }),
      ...earlierSections(context, known),
    ];
    const lines = sections
      .filter(({ length }) => length > 0)
      .flatMap((section) => ["", ...section]);
    for (const line of lines.slice(1)) {
      terminal.out(line);
    }
  }
  return restore === null && earlier.length === 0 ? EXIT_CODE.failure : EXIT_CODE.ok;
}

/** @throws CliError if there is neither a cluster nor a RaftBackup for this name. */
async function findBackups(
  { command, clock, signal }: CommandContext,
  given: string | null,
): Promise<KnownBackups> {
  const clusters = new KubernetesClusters(command, { clock });
  const all = await clusters.backups(signal);
  const backupsOf = (name: string | null): readonly RaftBackup[] =>
    all
      .filter((backup) => textAt(backup, "spec", "clusterName") === name)
      .map(toRaftBackup)
      .toSorted((left, right) => createdAt(left).localeCompare(createdAt(right)));
  const cluster = await clusters.read(given, signal).catch((error: unknown) => {
    if (error instanceof CliError && backupsOf(given).length > 0) {
      return null;
    }
    throw error;
  });
  const name = cluster?.metadata.name ?? given ?? "";
  const backups = backupsOf(name);
  const timeline = timelineIn(cluster?.status?.archive ?? {});
  const earlier = earlierFolders(cluster, backups);
  return { name, namespace: clusters.namespace, cluster, backups, timeline, earlier };
}

function createdAt({ metadata }: RaftBackup): string {
  return metadata.creationTimestamp ?? "";
}

function timelineIn({ periods = [], byRevisionOnly = [], gaps = [] }: ArchiveStatus): TimelineText {
  return {
    periods,
    byRevisionOnly,
    gaps: gaps.map(({ from, until = null }) => ({ from, until })),
  };
}

/**
 * Returns hints on how to restore the backup periods that `toTime` cannot select: those without
 * timestamps, and those of an older timeline (an earlier branch of the cluster's history).
 */
function choiceLines(timeline: TimelineText): readonly string[] {
  const names = timelineNames(timeline);
  return [
    (timeline.byRevisionOnly ?? []).length > 0 &&
      "For a period that restores only by revision, replace toTime with toRevision below.",
    names.length > 1 &&
      `To restore the end or a revision of an older timeline, replace toTime with timeline: "${names[0]}" below, and add toRevision if you need it.`,
  ].filter((line) => line !== false);
}

function backupLines(backups: readonly RaftBackup[]): readonly string[] {
  return table([
    ["BACKUP", "CREATED", "PHASE", "REVISION", "KEPT", "MESSAGE"],
    ...backups.map((backup) => [
      backup.metadata.name,
      createdAt(backup),
      backup.status?.phase ?? "Pending",
      String(backup.status?.revision ?? ""),
      backup.status?.kept === true ? "forever" : "",
      backup.status?.keptMessage ?? messageOf(backup),
    ]),
  ]);
}

/**
 * Returns the value of `spec.bootstrap.restore` that restores the current cluster's newest backup,
 * or null if it has no backup. Backup folders of earlier clusters with the same name are not
 * considered, because `raftctl backups` prints separate restore manifests for them.
 */
function newestRestore({ cluster, backups, timeline, earlier }: KnownBackups): Restore | null {
  const toTime = timeline.periods.at(-1)?.until;
  const current = cluster === null ? null : currentFolder(cluster);
  // Get the folder that the continuous backup's status refers to, in order to compare it with the
  // cluster's current backup folder. They differ for a moment after a recovery from quorum loss,
  // when the status still describes the old cluster that was replaced.
  const archived = cluster?.status?.archive?.folder;
  if (
    toTime !== undefined &&
    current !== null &&
    nameOf(current) === (archived ?? nameOf(current))
  ) {
    return { ...current, toTime };
  }
  const newest = backups.findLast((backup) => {
    const folder = folderOfBackup(backup);
    const isEarlier = folder !== null && earlier.some((one) => one.folder === nameOf(folder));
    return backup.status?.phase === "Complete" && !isEarlier;
  });
  if (newest === undefined) {
    return null;
  }
  const encryption = usedSettings(newest)?.encryption;
  return { backupName: newest.metadata.name, ...(encryption && { encryption }) };
}

function whyNoBackup({ name, cluster, earlier }: KnownBackups): string {
  if (cluster === null) {
    return earlier.length === 0 ? "None of them is complete." : "They are in the folders below.";
  }
  const { spec, status } = cluster;
  const none = `${name} has no complete backup${earlier.length === 0 ? "" : " of its own"}`;
  if (spec.backup === undefined) {
    return `${none}: set spec.backup`;
  }
  const { message, nextTime } = status?.backup ?? {};
  const due = nextTime === undefined ? "" : `: the next one is due at ${nextTime}`;
  return `${none} yet${message === undefined ? due : `: ${message}`}`;
}

/**
 * Returns the output about earlier backup folders: a table, and manifests that restore from them.
 * Folders that are read with the same settings share one manifest.
 */
function earlierSections(
  context: CommandContext,
  known: KnownBackups,
): readonly (readonly string[])[] {
  const { earlier } = known;
  const settingsOf = (one: EarlierFolder): string =>
    JSON.stringify([{ ...one.restore, path: "" }, modesOfFolder(known, one)]);
  const newest = new Map(earlier.map((one) => [settingsOf(one), one]));
  const rows = earlier.map(({ folder, until, knownFrom }) => [folder, until ?? "?", knownFrom]);
  return [
    rows.length === 0 ? [] : table([["EARLIER FOLDER", "REACHES AT LEAST", "KNOWN FROM"], ...rows]),
    unknownFoldersLines(known),
    ...[...newest.values()].map((one) =>
      restoreLines(context, known, {
        what: `the newest state in ${one.folder}`,
        restore: one.restore,
        modes: modesOfFolder(known, one),
      }),
    ),
    newest.size < earlier.length ? ["For another of these folders, change the path."] : [],
  ];
}

/**
 * Returns a hint about where to look for more backups, because a cluster that was deleted and
 * created again may have left folders that no resource mentions.
 */
function unknownFoldersLines(known: KnownBackups): readonly string[] {
  const current = known.cluster === null ? null : currentFolder(known.cluster);
  if (current === null || (known.earlier.length === 0 && newestRestore(known) !== null)) {
    return [];
  }
  const parent = nameOf(current).replace(/[^/]+\/$/, "");
  return [`Deleted clusters of this name may have left other folders in ${parent}`];
}

/**
 * Returns true for a field that a restored copy must not inherit. The copy must not compete for the
 * original's address, must be easy to delete, and must run even if the original is stopped.
 */
function isLeftOut(field: string, value: unknown): boolean {
  return (
    ["clientService", "deletionProtection"].includes(field) ||
    (["suspend", "paused"].includes(field) && value === true) ||
    (field === "replicas" && value === 0)
  );
}

function highestRevision({ backups, timeline, cluster }: KnownBackups): number {
  const periods = [...timeline.periods, ...(timeline.byRevisionOnly ?? [])];
  return Math.max(
    cluster === null ? 0 : recordedRevision(cluster),
    ...periods.map(({ untilRevision }) => untilRevision),
    ...backups.map(({ status }) => status?.revision ?? 0),
  );
}

function restoreLines(
  context: CommandContext,
  known: KnownBackups,
  {
    what,
    restore,
    modes,
  }: { readonly what: string; readonly restore: Restore; readonly modes: AccessModes },
): readonly string[] {
  const { name, namespace, cluster } = known;
  const spec: readonly (readonly [string, unknown])[] = Object.entries(cluster?.spec ?? {});
  const leftOut = spec.filter(([field, value]) => isLeftOut(field, value)).map(([field]) => field);
  const kept = Object.fromEntries(
    spec.filter(([field]) => field !== "bootstrap" && !leftOut.includes(field)),
  );
  const fields = (values: object, indent: string): string[] =>
    Object.entries(values)
      .filter(([, value]) => value !== undefined)
      .map(([field, value]) => `${indent}${field}: ${JSON.stringify(value)}`);
  const suffix = "-back";
  const newName = `${name.slice(0, NAME_LENGTH_MAX - suffix.length)}${suffix}`;
  const access = withModes(cluster, { modes, newName });
  const renamed = cluster === null ? { fields: {}, comments: [] } : forAnotherName(cluster);
  // An earlier copy may have left backups under the new name. They must not hold this one up, but
  // those that this one will make must, in case its manifest is applied again after an accident.
  const annotations =
    cluster?.spec.backup === undefined
      ? ""
      : `, annotations: { ${IGNORE_BACKUPS_UNTIL}: "${rfc3339(Date.now())}" }`;
  return [
    `To restore ${what} as a new cluster${leftOut.length === 0 ? "" : `, with the same spec except for ${leftOut.join(", ")}`}:`,
    `${kubectlLine(context, { words: "create -f -", namespace })} <<'END'`,
    "apiVersion: raft.crabmq.io/v1alpha1",
    "kind: RaftCluster",
    `metadata: { name: ${newName}${annotations} }`,
    "spec:",
    ...[...access.comments, ...renamed.comments].map((comment) => `  # ${comment}`),
    ...fields({ ...kept, ...access.fields, ...renamed.fields }, "  "),
    "  bootstrap:",
    "    restore:",
    ...fields({ ...restore, raiseRevisionAbove: highestRevision(known) }, "      "),
    "END",
  ];
}
