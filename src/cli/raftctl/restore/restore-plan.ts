import type { RaftCluster, RestoreReport, RestoreStatus } from "../../../operator/crd/api-types.ts";
import { podName } from "../../../operator/crd/names.ts";
import { isBackupOf, type RestoreFrom } from "../../../operator/crd/restore.ts";
import { rangeOf } from "../../../operator/members/ordinals.ts";
import { bytesText } from "../../../utils/bytes-text.ts";
import { nameOf } from "../backups/backup-folders.ts";

/** Describes a backup in Kubernetes, and the state in it that was chosen. */
export function backupText({ source = {}, path = "", toTime, toRevision }: RestoreFrom): string {
  const place = nameOf({ source, path });
  if (toTime !== undefined) {
    return `the state of ${toTime} in ${place}`;
  }
  if (toRevision !== undefined) {
    return `revision ${toRevision} in ${place}`;
  }
  return path.endsWith("/") ? `the newest state in ${place}` : place;
}

/** Returns the names that the members' pods have after the restore. */
export function newPodNames(
  { metadata, spec: { replicas } }: RaftCluster,
  { ordinal, firstOrdinal }: RestoreStatus,
  { isLocal }: { readonly isLocal: boolean },
): readonly string[] {
  const first = ordinal < firstOrdinal ? Math.max(0, ordinal + 1 - replicas) : ordinal;
  return rangeOf(isLocal ? 0 : first, replicas).map((at) => podName(metadata.name, at));
}

type Row = readonly [name: string, text: string];

function originText({ status }: RaftCluster, restore: RestoreStatus, origin: string): string {
  if (isBackupOf(restore, restore.replacedClusterID)) {
    return `this cluster (${origin})`;
  }
  return status?.abandoned?.clusterIDs.some((id) => isBackupOf(restore, id)) === true
    ? `this cluster, before a restore or recovery gave it a new id (${origin})`
    : `${origin}, which is NOT the present cluster ${restore.replacedClusterID}, nor an earlier one that it knows of`;
}

function savedText({ savedAt, fileTime, bytes }: RestoreReport): string {
  const unknown = fileTime === undefined ? "" : `, but its file was last written at ${fileTime}`;
  const time = savedAt === undefined ? `at an unknown time${unknown}` : `at ${savedAt}`;
  return bytes === undefined ? time : `${time}; its snapshot has ${bytesText(bytes)}`;
}

function accessRows({ access, report }: RestoreStatus): readonly Row[] {
  if (report?.stateMachine !== undefined) {
    return [];
  }
  if (access?.state !== "Carried") {
    const why = {
      NotRead: "no old member responds with its data",
      NotSupported: "an image before 0.6.0 cannot carry them over, so upgrade first if you can",
      Unknown: "the operator or its CRDs are older than this program",
    }[access?.state ?? "Unknown"];
    return [
      ["Access", `the present users and fences were NOT checked: ${why}`],
      ["", "users without a RaftUser get the passwords and roles of the backup again"],
      ["", "a tenant that has moved away is fenced again if its RaftUser has a status.fence"],
    ];
  }
  const { podName: pod, differences = [] } = access;
  const outdated = `${pod} has no leader and may have missed changes, so users without a RaftUser and fences may be outdated`;
  return [
    [
      "Access",
      `the present users and fences were read from ${pod}, and are checked again at the switch`,
    ],
    ...(access.isCurrent === true ? [] : [["", outdated] as const]),
    ...(differences.length === 0 ? ["they are the same in the backup"] : differences).map(
      (sentence) => ["", sentence] as const,
    ),
  ];
}

/** Says what a prepared restore brings back and what it loses, for the owner to confirm. */
export function planLines(
  cluster: RaftCluster,
  restore: RestoreStatus,
  { backup, isLocal }: { readonly backup: string; readonly isLocal: boolean },
): readonly string[] {
  const { report, replacedRevision = 0, unreachable = [] } = restore;
  const {
    backupRevision = 0,
    revision = 0,
    disabledUsers = [],
    missingTenants = [],
  } = report ?? {};
  const before = (cluster.status?.members ?? []).map((member) => member.podName).toSorted();
  const after = newPodNames(cluster, restore, { isLocal });
  const machine = report?.stateMachine;
  const unit = machine === undefined ? "revision" : "log index";
  const isComparable =
    report?.origin === undefined || isBackupOf(restore, restore.replacedClusterID);
  const present =
    replacedRevision === 0
      ? `the present ${unit} is not known`
      : `the cluster has reached ${unit} ${replacedRevision}${isComparable ? "" : ", which cannot be compared with the backup's"}`;
  const lost = machine === undefined ? "writes" : "commands";
  const rows: readonly (Row | false)[] = [
    ["Restored", `${backup}, with ${unit} ${backupRevision}; a member can run on it`],
    report?.origin !== undefined && ["Comes from", originText(cluster, restore, report.origin)],
    report !== undefined && ["Saved", savedText(report)],
    machine !== undefined && ["Saved by", machine],
    ["Lost", `all ${lost} that this backup lacks, including those from now on; ${present}`],
    machine !== undefined && [
      "Log index",
      `continues at ${revision}, so that no id is handed out twice; live queries start over, and timers that are due in the backup fire again`,
    ],
    machine === undefined && [
      "Revision",
      revision === backupRevision
        ? `stays ${revision} and is used again, so restart all clients that watch or cache keys`
        : `continues at ${revision}, and clients that watch keys are told to start over`,
    ],
    [
      "Pods",
      before.join() === after.toSorted().join()
        ? "keep their names and addresses"
        : `change their names to ${after.join(", ")}${isLocal ? "" : "; the Service keeps its address"}`,
    ],
    ["Old volumes", "are kept until you delete them"],
    ...accessRows(restore),
    disabledUsers.length > 0 && [
      "Disabled users",
      `${disabledUsers.join(", ")}: they have no RaftUser, and keep their keys`,
    ],
    missingTenants.length > 0 && [
      "Empty tenants",
      `${missingTenants.join(", ")}: the backup does not have them`,
    ],
    unreachable.length > 0 && [
      "Unreachable",
      `${unreachable.join(", ")}: if they still run, they may accept writes beside the new cluster`,
    ],
    ...(report?.warnings ?? []).map((warning) => ["Warning", warning] as const),
  ];
  return rows
    .filter((row) => row !== false)
    .map(([name, text]) => `${(name && `${name}:`).padEnd(16)}${text}`);
}
