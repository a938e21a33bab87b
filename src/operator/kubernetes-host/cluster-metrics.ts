import type { Registry } from "prom-client";
import { MetricSet } from "../../utils/metric-set.ts";
import type { RaftClusterStatus } from "../crd/api-types.ts";
import { RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import { isOfKind, type KubeObject } from "../kube-runtime/kube-object.ts";
import { isArchiveStopped } from "../crd/archive-suspension.ts";
import { BACKUPS_WAIT, isGapOfMirror } from "../crd/closed-cluster.ts";
import type { StoredCluster } from "../kube-runtime/kube-types.ts";
import { claimOrdinal } from "../crd/names.ts";

const CLUSTER_LABELS = ["namespace", "raftcluster"] as const;
/**
 * The gauges that are derived from a RaftCluster's status. `read` returns the value, or null to
 * leave the series out for that cluster.
 */
const GAUGES: readonly {
  readonly name: string;
  readonly help: string;
  readonly read: (status: RaftClusterStatus) => number | null;
}[] = [
  {
    name: "raft_operator_backup_last_success_timestamp_seconds",
    help: "When a cluster's last backup to the destination of its schedule succeeded, in seconds since 1970; missing if none has",
    read: (status) => secondsOf(status.backup?.lastSuccessTime),
  },
  {
    name: "raft_operator_backup_last_failure_timestamp_seconds",
    help: "When a cluster's last scheduled backup failed, in seconds since 1970; missing if none has",
    read: (status) => secondsOf(status.backup?.lastFailureTime),
  },
  {
    name: "raft_operator_backup_next_timestamp_seconds",
    help: "When a cluster's next scheduled backup is due, in seconds since 1970; missing while backups wait for a promotion",
    read: (status) =>
      status.backup?.message === BACKUPS_WAIT ? null : secondsOf(status.backup?.nextTime),
  },
  {
    name: "raft_operator_archive_recoverable_until_timestamp_seconds",
    help: "The latest time that a continuous backup can restore, in seconds since 1970; 0 if none, missing while it is suspended or a mirror fills the cluster",
    read: (status) =>
      isArchiveStopped(status.archive?.reason ?? "Suspended")
        ? null
        : (secondsOf(status.archive?.recoverableUntil) ?? 0),
  },
  {
    name: "raft_operator_archive_last_gap_timestamp_seconds",
    help: "When the last gap of a continuous backup ended, in seconds since 1970; the current time while the gap is open, and missing if there is no gap",
    read: (status) => {
      const gap = (status.archive?.gaps ?? []).at(-1);
      return gap === undefined || isGapOfMirror({ status }, gap)
        ? null
        : (secondsOf(gap.until) ?? Date.now() / 1000);
    },
  },
  {
    name: "raft_operator_trial_restore_succeeded",
    help: "1 if a cluster's last trial restore succeeded, 0 if it failed",
    read: (status) => {
      const succeeded = status.archive?.lastTrialRestore?.succeeded;
      return typeof succeeded === "boolean" ? Number(succeeded) : null;
    },
  },
];

function secondsOf(time: string | undefined): number | null {
  const ms = Date.parse(time ?? "");
  return Number.isNaN(ms) ? null : ms / 1000;
}

/** Returns the parts of a RaftCluster's status that the metrics and the fleet's rollouts need. */
export function shownStatus({ status }: StoredCluster): Readonly<Record<string, unknown>> {
  const { conditions: all = [], backup, archive, rotation, missingSecrets } = status ?? {};
  const conditions = all.map(({ type, status, reason, lastTransitionTime }) => ({
    type,
    status,
    reason,
    lastTransitionTime,
  }));
  const members = status?.members?.map(({ ordinal }) => ({ ordinal }));
  const { proven: _large, ...rollout } = status?.rollout ?? {};
  return { status: { conditions, members, backup, archive, rotation, missingSecrets, rollout } };
}

/**
 * Registers metrics that expose the status of each RaftCluster, for alerts. Every replica of the
 * operator exports them, so that they are not missing during a failover.
 */
export function registerClusterMetrics(dependencies: {
  readonly registry: Registry;
  readonly clusters: () => readonly KubeObject[];
  readonly claims: () => readonly KubeObject[];
}): void {
  const clusters = (): readonly StoredCluster[] =>
    dependencies.clusters().filter((cluster) => isOfKind(cluster, RAFT_CLUSTERS));
  const metrics = new MetricSet(dependencies.registry);
  metrics.readGauge(
    "raft_operator_cluster_condition",
    "1 for each condition of each RaftCluster, with its present status (True, False or Unknown) and reason",
    {
      labels: [...CLUSTER_LABELS, "condition", "status", "reason"],
      read: () =>
        clusters().flatMap((cluster) =>
          (cluster.status?.conditions ?? []).map((condition) => {
            const labels = {
              ...labelsOf(cluster),
              condition: condition.type,
              status: condition.status,
              reason: condition.reason ?? "",
            };
            return [labels, 1] as const;
          }),
        ),
    },
  );
  metrics.readGauge(
    "raft_operator_claim_deleted",
    "1 for each member's PersistentVolumeClaim that is being deleted, and loses its data with its pod",
    {
      labels: [...CLUSTER_LABELS, "claim"],
      read: () =>
        dependencies
          .claims()
          .filter(({ metadata }) => metadata.deletionTimestamp !== undefined)
          .flatMap((claim) =>
            clusters()
              .filter((cluster) => needsClaim(cluster, claim))
              .map((cluster) => [{ ...labelsOf(cluster), claim: claim.metadata.name }, 1] as const),
          ),
    },
  );
  metrics.readGauge(
    "raft_operator_secret_missing",
    "1 for each missing Secret with a CA or the admin token of a cluster",
    {
      labels: [...CLUSTER_LABELS, "secret"],
      read: () =>
        clusters().flatMap((cluster) =>
          (cluster.status?.missingSecrets ?? []).map(
            (secret) => [{ ...labelsOf(cluster), secret }, 1] as const,
          ),
        ),
    },
  );
  for (const { name, help, read } of GAUGES) {
    metrics.readGauge(name, help, {
      labels: CLUSTER_LABELS,
      read: () => clusters().map((cluster) => [labelsOf(cluster), read(cluster.status ?? {})]),
    });
  }
}

function needsClaim({ metadata, status }: StoredCluster, claim: KubeObject): boolean {
  const ordinal = claimOrdinal(metadata.name, claim.metadata.name);
  return (
    metadata.deletionTimestamp === undefined &&
    metadata.namespace === claim.metadata.namespace &&
    (status?.members ?? []).some((member) => member.ordinal === ordinal)
  );
}

function labelsOf({ metadata }: KubeObject): Record<(typeof CLUSTER_LABELS)[number], string> {
  return { namespace: metadata.namespace ?? "", raftcluster: metadata.name };
}
