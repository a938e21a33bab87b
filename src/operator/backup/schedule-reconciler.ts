import { isDeepStrictEqual } from "node:util";
import type { BackupScheduleStatus, RaftCluster } from "../crd/api-types.ts";
import { isSuspensionInEffect } from "../crd/api-types.ts";
import type { ClusterKey } from "../crd/names.ts";
import { HostError } from "../crd/host-error.ts";
import { toRaftCluster } from "../kubernetes-host/raft-cluster.ts";
import { SCHEDULED_LABEL } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_BACKUPS, RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import { apiVersionOf } from "../kube-runtime/kube-object.ts";
import type { Reconciler } from "../kube-runtime/main-loop.ts";
import { hasCustomMachine } from "../crd/custom-machine.ts";
import { backupsWait, closedAs } from "../crd/closed-cluster.ts";
import { RECORD_ANNOTATION } from "../crd/record.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import { usedSettings } from "./backup-settings.ts";
import { hasUnknownResult, type OwnSchedules } from "./copied-backups.ts";
import { placeOf, toRaftBackup } from "./raft-backup.ts";
import { isKeptPath } from "../../utils/kept-backups.ts";
import { withRecoverableTime } from "../crd/recoverable-time.ts";
import { isReady, presentFolder } from "./present-folder.ts";
import { nameEndAt, planSchedule } from "./schedule.ts";
import type { Schedule } from "../crd/backup-schedule.ts";

/** How often to check a cluster whose first backup cannot start yet. */
const NOT_MADE_EVERY_MS = 60_000;
/**
 * The longest wait between two reconciles of a cluster's backup schedule. The operator does not
 * simply sleep until the next backup is due, because the system clock may be changed meanwhile.
 */
const SLEEP_MAX_MS = 3_600_000;

/** Creates a RaftBackup whenever `spec.backup` of a cluster asks for one. */
export class ScheduleReconciler implements Reconciler {
  readonly #client: KubeClient;
  /** Unix time in milliseconds. */
  readonly #nowMs: () => number;
  readonly #own: OwnSchedules;

  constructor(dependencies: {
    readonly client: KubeClient;
    readonly nowMs: () => number;
    readonly own: OwnSchedules;
  }) {
    this.#own = dependencies.own;
    this.#client = dependencies.client;
    this.#nowMs = dependencies.nowMs;
  }

  async reconcile(
    key: ClusterKey,
    signal: AbortSignal,
  ): Promise<{ readonly requeueAfterMs: number | null }> {
    const found = await this.#client.get({ kind: RAFT_CLUSTERS, ...key }, signal);
    if (found === null || found.metadata.deletionTimestamp !== undefined) {
      return { requeueAfterMs: null };
    }
    const cluster = toRaftCluster(found);
    const { backup: schedule, paused } = cluster.spec;
    if (schedule === undefined || paused) {
      await this.#write(cluster, paused ? cluster.status?.backup : undefined, signal);
      return { requeueAfterMs: null };
    }
    if (cluster.status?.clusterID === undefined) {
      return { requeueAfterMs: NOT_MADE_EVERY_MS };
    }
    const { items } = await this.#client.list(RAFT_BACKUPS, { namespace: key.namespace }, signal);
    const all = items.map(toRaftBackup);
    const backups = all.filter(
      (one) => one.metadata.labels?.[SCHEDULED_LABEL] === key.name && !hasUnknownResult(one),
    );
    // A backup to another destination does not show that the schedule's destination works again.
    // Nor does one of an earlier cluster, or a kept one, which a trial restore may not find.
    const { clusterID } = cluster.status;
    const isFound = (location = `/${clusterID}/`): boolean =>
      location.includes(`/${clusterID}/`) && !isKeptPath(location);
    const others = all.filter((backup) => {
      const used = usedSettings(backup);
      return (
        isFound(backup.status?.location) &&
        backup.spec.clusterName === key.name &&
        used !== null &&
        placeOf(used.destination) === placeOf(schedule.destination)
      );
    });
    const nowMs = this.#nowMs();
    const exists = (end: string): boolean =>
      all.some(({ metadata }) => metadata.name === `${key.name}-${end}`);
    const hasNoPod = hasCustomMachine(cluster) || closedAs(cluster) === "target";
    const folder = presentFolder(cluster, { schedule, clusterID, others, hasNoPod });
    const wantsFirst = folder.needsBackup && isReady(cluster);
    const plan = planSchedule(schedule, {
      before: cluster.status.backup,
      backups,
      others,
      isSuspended: isSuspensionInEffect(cluster),
      isMirrorTarget: backupsWait(cluster),
      wantsFirst: wantsFirst && !exists(nameEndAt(nowMs)),
      nowMs,
    });
    const { due, outdated } = plan;
    const status = { ...plan.status, ...(folder.needsBackup && due === null ? {} : folder.record) };
    if (due !== null && !exists(due)) {
      // Without a pod for the continuous backup, nothing else would delete the old snapshots.
      const days = hasNoPod ? schedule.continuous?.days : undefined;
      const kept = days === undefined ? schedule : { ...schedule, keepDays: days };
      await this.#create(key, { schedule: kept, due }, signal);
    }
    for (const { metadata } of outdated) {
      const ref = { kind: RAFT_BACKUPS, namespace: key.namespace, name: metadata.name };
      await this.#client.delete(ref, { uid: metadata.uid, propagation: "Background" }, signal);
    }
    await this.#write(cluster, status, signal);
    // A first backup whose name is taken gets that of the next minute.
    if (wantsFirst && due === null && status.nextTime !== undefined) {
      return { requeueAfterMs: NOT_MADE_EVERY_MS };
    }
    const nextMs = Date.parse(status.retryTime ?? status.nextTime ?? "") - nowMs;
    // Reconcile again when the next scheduled backup is due. If that time has already passed, no
    // timer is needed: the backup is waiting for an earlier RaftBackup to end or for a mirror to be
    // promoted, and a watch triggers a reconcile when that happens.
    return { requeueAfterMs: nextMs > 0 ? Math.min(nextMs, SLEEP_MAX_MS) : null };
  }

  /** Creates the RaftBackup whose name ends with `due`, unless it exists. */
  async #create(
    { namespace, name }: ClusterKey,
    { schedule, due }: { readonly schedule: Schedule; readonly due: string },
    signal: AbortSignal,
  ): Promise<void> {
    const { destination, encryption, keep, keepDays, timeoutSeconds, continuous } = schedule;
    const key = { name: `${name}-${due}`, namespace };
    const record = JSON.stringify({ name: key.name, scheduledAt: rfc3339(this.#nowMs()) });
    const manifest = {
      apiVersion: apiVersionOf(RAFT_BACKUPS),
      kind: RAFT_BACKUPS.kind,
      metadata: {
        ...key,
        labels: { [SCHEDULED_LABEL]: name },
        annotations: { [RECORD_ANNOTATION]: record },
      },
      spec: {
        clusterName: name,
        destination,
        ...(encryption === undefined ? {} : { encryption }),
        // `keep` makes a backup Job delete all but that many snapshots. It is left out if the
        // cluster has a continuous backup, whose pod deletes old snapshots itself, together with
        // the archived changes that depend on them.
        ...(continuous === undefined ? { keep } : {}),
        ...(keepDays === undefined ? {} : { keepDays }),
        ...(timeoutSeconds === undefined ? {} : { timeoutSeconds }),
      },
    };
    // The backup's own reconcile may begin before the response arrives.
    this.#own.add(key);
    try {
      await this.#client.create(RAFT_BACKUPS, manifest, signal);
    } catch (error) {
      this.#own.delete(key);
      if (!(error instanceof HostError) || error.code !== "CONFLICT") {
        throw error;
      }
    }
  }

  async #write(
    { metadata, status }: RaftCluster,
    backup: BackupScheduleStatus | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { backup: before, ...rest } = status ?? {};
    const next = withRecoverableTime({ ...rest, ...(backup === undefined ? {} : { backup }) });
    if (isDeepStrictEqual(next.backup, before)) {
      return;
    }
    const { namespace, name } = metadata;
    const ref = { kind: RAFT_CLUSTERS, namespace, name };
    await this.#client.replaceStatus(ref, { metadata, status: next }, signal);
  }
}
