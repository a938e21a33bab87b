import { provenImage } from "../crd/rollout.ts";
import { isDeepStrictEqual } from "node:util";
import {
  type ArchiveStatus,
  type ClusterEvent,
  type EarlierArchive,
  isSuspensionInEffect,
  type RaftCluster,
  TRIAL_REQUEST,
} from "../crd/api-types.ts";
import { isArchiveStopped, suspensionStage } from "../crd/archive-suspension.ts";
import type { Schedule } from "../crd/backup-schedule.ts";
import { hasCustomMachine } from "../crd/custom-machine.ts";
import { withRecoverableTime } from "../crd/recoverable-time.ts";
import type { ClusterKey } from "../crd/names.ts";
import type { EventSubject } from "../kube-runtime/event-recorder.ts";
import { JOBS, RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import type { Reconciler } from "../kube-runtime/main-loop.ts";
import { OwnedObjects } from "../kubernetes-host/owned-objects.ts";
import { toRaftCluster } from "../kubernetes-host/raft-cluster.ts";
import { closedAs } from "../crd/closed-cluster.ts";
import type { ArchiveReport } from "./archive-report.ts";
import { locationIn, type TokenHosts } from "./destination-pod.ts";
import {
  type ArchiveDependencies,
  archiveEvents,
  deleteArchive,
  keepArchive,
  whyNotSupported,
  whyStopped,
} from "./keep-archive.ts";
import { judgeLastUploads } from "./last-uploads.ts";
import { folderOf } from "./raft-backup.ts";
import { keepTrial, trialJobOf, type TrialStatus, trialStatusOf } from "./trial-restore.ts";

/**
 * How often a healthy continuous backup is polled. The interval is long, because each poll updates
 * the RaftCluster's status.
 */
const STEADY_MS = 60_000;
const CHANGING_MS = 5000;
const TROUBLED_MS = 15_000;
/**
 * How often the continuous backup is polled while its cluster is being suspended (scaled to zero
 * pods) or restored in place. The interval is short, because both wait for the last changes.
 */
const SUSPENDING_MS = 1000;
/** The most entries that the CRD allows in `status.earlierArchives`. */
const EARLIER_ARCHIVES_MAX = 20;

export interface ArchiveReconcilerDependencies extends Omit<ArchiveDependencies, "objects"> {
  readonly events: { record(subject: EventSubject, event: ClusterEvent): void };
  /** Unix time in milliseconds. */
  readonly nowMs: () => number;
  readonly tokenHosts?: TokenHosts;
}

/** Where a cluster's backups are stored, and the schedule and image that are used to make them. */
interface BackupTarget {
  readonly schedule: Schedule;
  readonly folder: string;
  readonly image: string;
  readonly isSuspended: boolean;
}

/**
 * Runs a cluster's continuous backup (the archive) and its trial restores (scheduled tests that the
 * newest backup can be restored), and reports them in `status.archive`.
 */
export class ArchiveReconciler implements Reconciler {
  readonly #dependencies: ArchiveReconcilerDependencies & ArchiveDependencies;

  constructor(dependencies: ArchiveReconcilerDependencies) {
    this.#dependencies = { ...dependencies, objects: new OwnedObjects(dependencies) };
  }

  async reconcile(
    key: ClusterKey,
    signal: AbortSignal,
  ): Promise<{ readonly requeueAfterMs: number | null }> {
    const { client } = this.#dependencies;
    const found = await client.get({ kind: RAFT_CLUSTERS, ...key }, signal);
    if (found === null || found.metadata.deletionTimestamp !== undefined) {
      return { requeueAfterMs: null };
    }
    const cluster = toRaftCluster(found);
    const { backup, paused } = cluster.spec;
    const isAsked =
      backup !== undefined && (backup.continuous !== undefined || wantsTrials(cluster));
    const target = isAsked ? targetOf(cluster, backup) : null;
    if (isAsked && target === null) {
      return { requeueAfterMs: CHANGING_MS };
    }
    const {
      trialRestore,
      requestedTrial,
      lastTrialRestore,
      targetRevision: _onlyWhileCatchingUp,
      ...before
    } = cluster.status?.archive ?? {};
    const seen = await this.#keepArchive(cluster, { target, before }, signal);
    const { report, events } = this.#judge(cluster, { before, seen });
    const kept = trialStatusOf({ trialRestore, requestedTrial, lastTrialRestore });
    const trial = paused ? kept : await this.#keepTrial(cluster, { target, report }, signal);
    await this.#write(cluster, { ...report, ...trial }, signal);
    for (const event of events) {
      this.#dependencies.events.record(cluster, event);
    }
    await this.#endTrial(cluster, trial, signal);
    if (isSuspensionInEffect(cluster) && suspensionStage(cluster) !== null) {
      // While the cluster is being suspended (scaled to zero pods), reconcile again soon. This
      // includes the last stage, because only the next reconcile stops the continuous backup's pod.
      return { requeueAfterMs: SUSPENDING_MS };
    }
    if (cluster.status?.restore?.phase === "Archiving") {
      return { requeueAfterMs: SUSPENDING_MS };
    }
    return { requeueAfterMs: isAsked ? nextLookMs({ ...report, ...trial }) : null };
  }

  /**
   * Computes the next `status.archive` (the state of the continuous backup) and the Kubernetes
   * events to record, from the report of the continuous backup's pod.
   */
  #judge(
    cluster: RaftCluster,
    { before, seen }: { readonly before: ArchiveReport; readonly seen: ArchiveReport },
  ): { readonly report: ArchiveReport; readonly events: readonly ClusterEvent[] } {
    const stage = isSuspensionInEffect(cluster) ? suspensionStage(cluster) : null;
    if (stage !== null && seen.folder === before.folder) {
      const last = judgeLastUploads(cluster, { stage, seen, nowMs: this.#dependencies.nowMs() });
      // While the members are being stopped, the backup pod is expected to lose its connection to
      // them. So only a new gap (a period that cannot be restored) causes a warning.
      const gaps = archiveEvents(cluster, before, { ...seen, reason: "Archiving" });
      return { report: last.report, events: [...gaps, ...last.events] };
    }
    const { progress: _notInStatus, ...report } = seen;
    // If the continuous backup was already suspended and still has the same backup folder, keep the
    // stored `status.archive` instead of the new report. The stored message tells whether the last
    // changes before the suspension were uploaded.
    const stays = before.reason === "Suspended" && report.reason === "Suspended";
    const isSame = stays && before.folder === report.folder;
    return { report: isSame ? before : report, events: archiveEvents(cluster, before, report) };
  }

  async #keepArchive(
    cluster: RaftCluster,
    { target, before }: { readonly target: BackupTarget | null; readonly before: ArchiveReport },
    signal: AbortSignal,
  ): Promise<ArchiveReport> {
    const days = target?.schedule.continuous?.days;
    if (target === null || days === undefined) {
      if (cluster.spec.paused || before.folder === undefined) {
        return before;
      }
      await deleteArchive(cluster, this.#dependencies.client, signal);
      return {};
    }
    if (hasCustomMachine(cluster) && !cluster.spec.paused) {
      if (before.folder !== undefined) {
        await deleteArchive(cluster, this.#dependencies.client, signal);
      }
      return whyNotSupported(cluster);
    }
    // If the backup folder is new, only record it in `status.archive` now, and create the
    // continuous backup's Deployment in a later reconcile. That status is the operator's only sign
    // that a Deployment may exist and may have to be deleted, so it must be written first.
    if (before.folder !== target.folder) {
      const state = target.isSuspended
        ? whyStopped(cluster)
        : { reason: "Starting", message: "its pod is starting" };
      return cluster.spec.paused ? before : { folder: target.folder, ...state };
    }
    const isStopped = target.isSuspended && suspensionStage(cluster) === null;
    const { destination, encryption } = target.schedule;
    const { tokenHosts } = this.#dependencies;
    const wanted = { ...target, isSuspended: isStopped, destination, encryption, days, tokenHosts };
    return await keepArchive(cluster, { wanted, before }, this.#dependencies, signal);
  }

  async #keepTrial(
    cluster: RaftCluster,
    { target, report }: { readonly target: BackupTarget | null; readonly report: ArchiveReport },
    signal: AbortSignal,
  ): Promise<TrialStatus> {
    if (target === null || !wantsTrials(cluster)) {
      return {};
    }
    const hasBackup =
      (report.recoverableUntil ?? cluster.status?.backup?.lastSuccessTime) !== undefined;
    const mayStart = hasBackup && !target.isSuspended;
    const { tokenHosts, nowMs } = this.#dependencies;
    const facts = { ...target, cluster, mayStart, tokenHosts, nowMs: nowMs() };
    return await keepTrial(facts, this.#dependencies, signal);
  }

  /**
   * Records an event for a trial restore (a test that the newest backup can be restored) whose
   * result has just been written to the status. The Job of a successful trial is deleted, because
   * it would only occupy a volume.
   */
  async #endTrial(cluster: RaftCluster, now: TrialStatus, signal: AbortSignal): Promise<void> {
    const { client, events } = this.#dependencies;
    const earlier = cluster.status?.archive?.lastTrialRestore;
    const name = trialJobOf(cluster.status?.archive ?? {});
    const result = now.lastTrialRestore;
    if (result === undefined || isDeepStrictEqual(result, earlier)) {
      return;
    }
    events.record(cluster, {
      type: result.succeeded ? "Normal" : "Warning",
      reason: result.succeeded ? "TrialRestoreComplete" : "TrialRestoreFailed",
      action: "TrialRestore",
      message: result.message,
    });
    if (result.succeeded && name !== undefined) {
      const ref = { kind: JOBS, namespace: cluster.metadata.namespace, name };
      const uid = (await client.get(ref, signal))?.metadata.uid;
      if (uid !== undefined) {
        await client.delete(ref, { uid, propagation: "Background" }, signal);
      }
    }
  }

  async #write(
    { metadata, status }: RaftCluster,
    archive: ArchiveStatus,
    signal: AbortSignal,
  ): Promise<void> {
    const { archive: before = {}, ...rest } = status ?? {};
    if (isDeepStrictEqual(archive, before)) {
      return;
    }
    const next = {
      ...rest,
      ...(Object.keys(archive).length === 0 ? {} : { archive }),
      ...(before.folder !== archive.folder && withEarlier(rest.earlierArchives, before, archive)),
    };
    const ref = { kind: RAFT_CLUSTERS, namespace: metadata.namespace, name: metadata.name };
    await this.#dependencies.client.replaceStatus(
      ref,
      { metadata, status: withRecoverableTime(next) },
      signal,
    );
  }
}

/**
 * When the continuous backup moves to another folder, this adds its previous folder to
 * `status.earlierArchives`, provided that anything in that folder can be restored.
 */
function withEarlier(
  known: readonly EarlierArchive[] | undefined,
  { folder, recoverableFrom, recoverableUntil }: ArchiveStatus,
  now: ArchiveStatus,
): { readonly earlierArchives?: readonly EarlierArchive[] } {
  if (folder === undefined || recoverableFrom === undefined || recoverableUntil === undefined) {
    return {};
  }
  const others = (known ?? []).filter((one) => ![folder, now.folder].includes(one.folder));
  const all = [...others, { folder, recoverableFrom, recoverableUntil }];
  return { earlierArchives: all.slice(-EARLIER_ARCHIVES_MAX) };
}

/**
 * Returns where and how the cluster is backed up, or null until the cluster has an id and an image.
 */
function targetOf(cluster: RaftCluster, schedule: Schedule): BackupTarget | null {
  const { metadata, status } = cluster;
  const image = provenImage(cluster);
  const clusterID = status?.clusterID;
  if (image === undefined || clusterID === undefined) {
    return null;
  }
  const { destination } = schedule;
  return {
    schedule,
    folder: locationIn(destination, folderOf(destination, { ...metadata, clusterID })),
    image,
    isSuspended:
      schedule.suspend || isSuspensionInEffect(cluster) || closedAs({ status }) === "target",
  };
}

function wantsTrials({ metadata, spec }: RaftCluster): boolean {
  return (spec.backup?.trialRestore ?? metadata.annotations?.[TRIAL_REQUEST]) !== undefined;
}

function nextLookMs({ reason = "Archiving", ...trials }: ArchiveStatus): number {
  if (["Starting", "SavingSnapshot"].includes(reason) || trialJobOf(trials) !== undefined) {
    return CHANGING_MS;
  }
  return reason === "Archiving" || isArchiveStopped(reason) ? STEADY_MS : TROUBLED_MS;
}
