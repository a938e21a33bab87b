import { provenImage } from "../crd/rollout.ts";
import { isDeepStrictEqual } from "node:util";
import type { RaftCluster, ClusterEvent } from "../crd/api-types.ts";
import { isSuspensionInEffect } from "../crd/api-types.ts";
import type { ClusterKey } from "../crd/names.ts";
import { HostError } from "../crd/host-error.ts";
import { toRaftCluster } from "../kubernetes-host/raft-cluster.ts";
import { BACKUP_LABEL, backupJobName } from "../crd/names.ts";
import { originalOf } from "../crd/record.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import type { EventSubject } from "../kube-runtime/event-recorder.ts";
import { isKeptPath } from "../../utils/kept-backups.ts";
import { keepRecord } from "../kube-runtime/keep-record.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { JOBS, RAFT_BACKUPS, RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import { describeRef, type ObjectRef } from "../kube-runtime/kube-object.ts";
import type { Reconciler } from "../kube-runtime/main-loop.ts";
import { BACKUPS_WAIT, backupsWait } from "../crd/closed-cluster.ts";
import type { TokenHosts } from "./destination-pod.ts";
import { buildBackupJob } from "./backup-job.ts";
import { settingsOfJob, settingsToUse, usedSettings } from "./backup-settings.ts";
import { isStuck, messageOf, pendingStatus, statusOf, type StuckReason } from "./backup-status.ts";
import {
  hasUnknownResult,
  type OwnSchedules,
  statusOfCopy,
  unknownResult,
} from "./copied-backups.ts";
import { forgetDeletedBackups } from "./deleted-backups.ts";
import { whyNotUsableSecrets } from "./pod-secrets.ts";
import { endJob, followJob } from "./follow-job.ts";
import type { JobOutcome } from "./job-outcome.ts";
import { followKeepForever } from "./keep-forever.ts";
import {
  hasEnded,
  isOwnJob,
  type RaftBackup,
  type RaftBackupStatus,
  toRaftBackup,
} from "./raft-backup.ts";
import type { Job } from "../kube-runtime/kube-types.ts";

/**
 * How often an unfinished backup is polled. A watch reports when its Job ends, but only polling
 * shows why the pod does not start.
 */
const LOOK_EVERY_MS = 10_000;

export interface BackupReconcilerDependencies {
  readonly client: KubeClient;
  readonly events: { record(subject: EventSubject, event: ClusterEvent): void };
  /** Unix time in milliseconds. */
  readonly nowMs: () => number;
  /** The operator's own node image. */
  readonly defaultImage: string;
  readonly tokenHosts?: TokenHosts;
  readonly own: OwnSchedules;
}

interface Ready {
  readonly cluster: RaftCluster;
  readonly image: string;
  readonly clusterID: string;
}

/**
 * Runs exactly one Job for each RaftBackup, and reports how it ended. Apart from the start time,
 * the status is derived from the Job, so that no backup can appear to run forever.
 */
export class BackupReconciler implements Reconciler {
  readonly #client: KubeClient;
  readonly #events: BackupReconcilerDependencies["events"];
  readonly #nowMs: () => number;
  readonly #defaultImage: string;
  readonly #tokenHosts: TokenHosts;
  readonly #own: OwnSchedules;
  /** The namespaces in which a warning has said that backups cannot be marked. */
  readonly #warned = new Set<string>();

  constructor(dependencies: BackupReconcilerDependencies) {
    this.#client = dependencies.client;
    this.#events = dependencies.events;
    this.#nowMs = dependencies.nowMs;
    this.#defaultImage = dependencies.defaultImage;
    this.#tokenHosts = dependencies.tokenHosts;
    this.#own = dependencies.own;
  }

  async reconcile(
    key: ClusterKey,
    signal: AbortSignal,
  ): Promise<{ readonly requeueAfterMs: number | null }> {
    const found = await this.#client.get({ kind: RAFT_BACKUPS, ...key }, signal);
    const backup = found === null ? null : toRaftBackup(found);
    if (backup === null || backup.metadata.deletionTimestamp !== undefined) {
      this.#own.delete(key);
      return { requeueAfterMs: null };
    }
    const copied = this.#own.has(backup) ? null : statusOfCopy(backup, this.#nowMs());
    if (copied !== null) {
      await this.#removeCopiedJob(backup, signal);
      await this.#showResultOfCopy(backup, copied, signal);
      return { requeueAfterMs: null };
    }
    if (hasEnded(backup)) {
      if (originalOf(backup) !== null || hasUnknownResult(backup)) {
        await this.#removeCopiedJob(backup, signal);
      }
      const marked = await this.#record(backup, signal);
      await this.#endJob(marked, signal);
      return { requeueAfterMs: await this.#keepOrRelease(marked, signal) };
    }
    // The record comes before the Job, so that no copy is made of a backup that has run unmarked.
    const marked = await this.#record(backup, signal);
    const observedGeneration = marked.metadata.generation ?? 0;
    const status = { ...(await this.#nextStatus(marked, signal)), observedGeneration };
    const written = await this.#write(marked, status, signal);
    if (status.startedAt !== undefined) {
      this.#own.delete(key);
    }
    if (!hasEnded({ status })) {
      return { requeueAfterMs: LOOK_EVERY_MS };
    }
    await this.#endJob(await this.#record(written, signal), signal);
    return { requeueAfterMs: null };
  }

  /** Records the result for copies of the resource. A copy keeps the uid of its original. */
  async #record(backup: RaftBackup, signal: AbortSignal): Promise<RaftBackup> {
    const { namespace, uid: ownUid } = backup.metadata;
    const { observedGeneration: _ofOriginal, ...status } = backup.status ?? {};
    const fields = {
      uid: originalOf(backup)?.["uid"] ?? ownUid,
      ...(hasEnded(backup) && { status }),
    };
    try {
      const marked = await keepRecord(
        this.#client,
        { kind: RAFT_BACKUPS, object: backup, fields },
        signal,
      );
      return toRaftBackup(marked);
    } catch (error) {
      if (!(error instanceof HostError && ["FORBIDDEN", "INVALID"].includes(error.code))) {
        throw error;
      }
      // Each new backup gets a warning, but the finished ones of a namespace share one.
      if (backup.status?.phase === undefined || !this.#warned.has(namespace)) {
        this.#warned.add(namespace);
        const message = `the backup is not affected, but a restore of this namespace would lose its result, and might run it again: ${error.message}`;
        const event = { type: "Warning", reason: "BackupNotRecorded", action: "Backup" } as const;
        this.#events.record(backup, { ...event, message });
      }
      return backup;
    }
  }

  async #showResultOfCopy(
    backup: RaftBackup,
    recorded: RaftBackupStatus,
    signal: AbortSignal,
  ): Promise<void> {
    const { metadata } = backup;
    const ref = { kind: RAFT_BACKUPS, namespace: metadata.namespace, name: metadata.name };
    const write = (result: RaftBackupStatus): Promise<unknown> => {
      const status = { ...result, observedGeneration: metadata.generation ?? 0 };
      return this.#client.replaceStatus(ref, { metadata, status }, signal);
    };
    await write(recorded).catch((error: unknown) => {
      if (error instanceof HostError && error.code === "INVALID") {
        return write(unknownResult(backup, this.#nowMs()));
      }
      throw error;
    });
  }

  /** A Job that was restored along with its backup would run again, and prune. */
  async #removeCopiedJob(backup: RaftBackup, signal: AbortSignal): Promise<void> {
    const ref = jobOf(backup.metadata);
    const job = await this.#client.get(ref, signal);
    if (job?.metadata.labels?.[BACKUP_LABEL] === backup.metadata.name && !isOwnJob(backup, job)) {
      await endJob(this.#client, job, signal);
    }
  }

  /** Follows a change of `spec.keepForever`, and returns when to look again. */
  async #keepOrRelease(backup: RaftBackup, signal: AbortSignal): Promise<number | null> {
    const { metadata, spec, status: before } = backup;
    const isInPlace = isKeptPath(before?.location ?? "") === (spec.keepForever ?? false);
    // Most backups are never changed, and must not cost further requests.
    if (before?.phase !== "Complete" || (isInPlace && (metadata.generation ?? 1) <= 1)) {
      return null;
    }
    const dependencies = {
      client: this.#client,
      defaultImage: this.#defaultImage,
      tokenHosts: this.#tokenHosts,
    };
    const { state, status } = await followKeepForever(backup, dependencies, signal);
    if (!isDeepStrictEqual(status, before)) {
      const ref = { kind: RAFT_BACKUPS, namespace: metadata.namespace, name: metadata.name };
      const written = await this.#client.replaceStatus(ref, { metadata, status }, signal);
      await this.#record(toRaftBackup(written), signal);
    }
    if (state === "failed" && status.keptMessage !== before.keptMessage) {
      this.#events.record(backup, {
        type: "Warning",
        reason: "KeepForeverFailed",
        action: "Backup",
        message: status.keptMessage ?? "",
      });
    }
    return state === "changing" ? LOOK_EVERY_MS : null;
  }

  /**
   * Deletes the Job of a completed backup if a sidecar container keeps it running. Only recent
   * backups are checked, because the Job's own deadline ends older ones.
   */
  async #endJob(backup: RaftBackup, signal: AbortSignal): Promise<void> {
    const { metadata, spec, status } = backup;
    const endsMs = Date.parse(status?.startedAt ?? "") + spec.timeoutSeconds * 1000;
    if (status?.phase === "Complete" && this.#nowMs() < endsMs) {
      const job = await this.#client.get(jobOf(metadata), signal);
      if (job !== null && isOwnJob(backup, job)) {
        await endJob(this.#client, job, signal);
      }
    }
  }

  async #nextStatus(backup: RaftBackup, signal: AbortSignal): Promise<RaftBackupStatus> {
    const ref = jobOf(backup.metadata);
    const job = await this.#client.get(ref, signal);
    const startedAt = backup.status?.startedAt;
    if (job !== null) {
      return await this.#follow(backup, { ref, job }, signal);
    }
    if (startedAt === undefined) {
      return await this.#start(backup, ref, signal);
    }
    const message = `${describeRef(ref)} was deleted before it had ended`;
    const outcome = { kind: "failed", reason: "JobDeleted", message } as const;
    return { ...this.#statusAfter(backup, outcome, startedAt), ...usedSettings(backup) };
  }

  async #follow(
    backup: RaftBackup,
    { ref, job }: { readonly ref: ObjectRef; readonly job: Job },
    signal: AbortSignal,
  ): Promise<RaftBackupStatus> {
    const startedAt = backup.status?.startedAt ?? job.metadata.creationTimestamp ?? this.#now();
    if (!isOwnJob(backup, job)) {
      const message = `${describeRef(ref)} exists and does not belong to this backup: delete it, or give the backup another name`;
      return this.#statusAfter(backup, { kind: "failed", reason: "NameTaken", message }, startedAt);
    }
    const labelSelector = `${BACKUP_LABEL}=${backup.metadata.name}`;
    const outcome = await followJob(this.#client, { job, labelSelector }, signal);
    const { oldestKept = null, deleted = [] } =
      (outcome.kind === "complete" && outcome.saved) || {};
    if (oldestKept !== null) {
      const { namespace } = backup.metadata;
      await forgetDeletedBackups(this.#client, { namespace, oldestKept, deleted }, signal);
    }
    // When a backup Job exceeds its deadline, Kubernetes deletes its pod, and with it the reason
    // why that pod did not start. So the failure message includes the last message from the
    // RaftBackup's status.
    const isLate = outcome.kind === "failed" && outcome.reason === "DeadlineExceeded";
    const before = messageOf(backup);
    const status = this.#statusAfter(
      backup,
      isLate
        ? {
            ...outcome,
            message: `the backup did not finish within spec.timeoutSeconds (${backup.spec.timeoutSeconds} s)${before === "" ? "" : `; last seen: ${before}`}`,
          }
        : outcome,
      startedAt,
    );
    return { ...status, ...(settingsOfJob(job) ?? usedSettings(backup)) };
  }

  async #start(backup: RaftBackup, ref: ObjectRef, signal: AbortSignal): Promise<RaftBackupStatus> {
    const { clusterName } = backup.spec;
    const first = await this.#firstInLine(backup, signal);
    if (first !== null) {
      const message = `waiting until the backup ${first} has ended, because a cluster runs only one backup at a time`;
      return pendingStatus(backup, { reason: "Waiting", message }, this.#nowMs());
    }
    const ready = await this.#readCluster(backup, signal);
    if (ready === null) {
      const message = `RaftCluster ${clusterName} does not exist, was never ready, or is suspended`;
      return this.#statusWithoutJob(backup, { reason: "NoCluster", message });
    }
    // A standby stays closed for months, so this wait has no timeout.
    if (backupsWait(ready.cluster)) {
      return pendingStatus(
        backup,
        { reason: "ClusterClosed", message: BACKUPS_WAIT },
        this.#nowMs(),
      );
    }
    const settings = settingsToUse(backup, ready.cluster);
    if (settings === null) {
      const message = `the backup has no destination: set spec.backup in RaftCluster ${clusterName}, or create a RaftBackup with spec.destination`;
      return this.#statusWithoutJob(backup, { reason: "Refused", message });
    }
    const { destination, encryption } = settings;
    const keys = { ...backup.metadata, destination, encryption, use: "write" } as const;
    const problem = await whyNotUsableSecrets(this.#client, keys, signal);
    if (problem !== null) {
      return this.#statusWithoutJob(backup, { reason: "Refused", message: problem });
    }
    const prunes = this.#own.mayPrune(backup);
    const manifest = buildBackupJob(backup, ready.cluster, {
      ...ready,
      settings,
      prunes,
      tokenHosts: this.#tokenHosts,
    });
    try {
      await this.#client.create(ref.kind, manifest, signal);
    } catch (error) {
      // A conflict means that the Job already exists, and the next reconcile will find it.
      if (!(error instanceof HostError) || error.code === "CONFLICT") {
        throw error;
      }
      return this.#statusWithoutJob(backup, { reason: "Refused", message: error.message });
    }
    return { ...this.#statusAfter(backup, STARTING, this.#now()), ...settings };
  }

  /**
   * Returns the status of a backup whose Job cannot be created. The backup stays pending, because
   * the obstacle may go away, and fails once `spec.timeoutSeconds` has passed.
   */
  #statusWithoutJob(
    backup: RaftBackup,
    why: { readonly reason: StuckReason; readonly message: string },
  ): RaftBackupStatus {
    const createdAt = backup.metadata.creationTimestamp ?? this.#now();
    const waitedMs = this.#nowMs() - Date.parse(createdAt);
    return waitedMs > backup.spec.timeoutSeconds * 1000
      ? this.#statusAfter(backup, { kind: "failed", ...why }, createdAt)
      : pendingStatus(backup, why, this.#nowMs());
  }

  /**
   * Returns the name of the backup that must end before this one begins, or null if this one may
   * start. That is a running backup of the same cluster, or else the oldest waiting one.
   */
  async #firstInLine(backup: RaftBackup, signal: AbortSignal): Promise<string | null> {
    const { namespace, uid } = backup.metadata;
    const { items } = await this.#client.list(RAFT_BACKUPS, { namespace }, signal);
    const line = items
      .map(toRaftBackup)
      .filter(
        (other) =>
          other.spec.clusterName === backup.spec.clusterName &&
          !hasEnded(other) &&
          other.metadata.deletionTimestamp === undefined &&
          (other.metadata.uid === uid || !isStuck(other)),
      )
      .sort((left, right) => ageOrder(left).localeCompare(ageOrder(right)));
    const first = line.find(({ status }) => status?.phase === "Running") ?? line[0];
    return first === undefined || first.metadata.uid === uid ? null : first.metadata.name;
  }

  async #readCluster(backup: RaftBackup, signal: AbortSignal): Promise<Ready | null> {
    const { namespace } = backup.metadata;
    const ref = { kind: RAFT_CLUSTERS, namespace, name: backup.spec.clusterName };
    const found = await this.#client.get(ref, signal);
    const cluster = found === null ? null : toRaftCluster(found);
    const image = cluster === null ? undefined : provenImage(cluster);
    const clusterID = cluster?.status?.clusterID;
    return cluster === null ||
      image === undefined ||
      clusterID === undefined ||
      isSuspensionInEffect(cluster)
      ? null
      : { cluster, image, clusterID };
  }

  #statusAfter(backup: RaftBackup, outcome: JobOutcome, startedAt: string): RaftBackupStatus {
    return statusOf(backup, { outcome, startedAt }, this.#nowMs());
  }

  async #write(
    backup: RaftBackup,
    status: RaftBackupStatus,
    signal: AbortSignal,
  ): Promise<RaftBackup> {
    // An older CRD drops `observedGeneration`, so its absence alone must not cause a write.
    const { observedGeneration } = status;
    if (isDeepStrictEqual(status, { observedGeneration, ...backup.status })) {
      return backup;
    }
    const { namespace, name } = backup.metadata;
    const written = await this.#client.replaceStatus(
      { kind: RAFT_BACKUPS, namespace, name },
      { metadata: backup.metadata, status },
      signal,
    );
    if (isStuck({ status }) && !isStuck(backup)) {
      this.#events.record(backup, {
        type: "Warning",
        reason: "BackupDelayed",
        action: "Backup",
        message: messageOf({ status }),
      });
    }
    if (hasEnded({ status })) {
      const isComplete = status.phase === "Complete";
      this.#events.record(backup, {
        type: isComplete ? "Normal" : "Warning",
        reason: isComplete ? "BackupComplete" : "BackupFailed",
        action: "Backup",
        message: messageOf({ status }),
      });
    }
    return toRaftBackup(written);
  }

  #now(): string {
    return rfc3339(this.#nowMs());
  }
}

const STARTING: JobOutcome = { kind: "running", state: "starting", problem: null };

function jobOf({ namespace, name }: RaftBackup["metadata"]): ObjectRef {
  return { kind: JOBS, namespace, name: backupJobName(name) };
}

function ageOrder({ metadata }: RaftBackup): string {
  return `${metadata.creationTimestamp ?? ""} ${metadata.name}`;
}
