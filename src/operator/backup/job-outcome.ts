import { nodeContainer, podProblem } from "../kubernetes-host/pod-problem.ts";
import { CONTAINER_NAME } from "../crd/names.ts";
import { integerAt, listAt, textAt } from "../../utils/json.ts";
import { type KubeObject, trueConditionOf } from "../kube-runtime/kube-object.ts";
import { type BackupReason, copied, type CopiedReason } from "../crd/reasons.ts";
import { VOLUME_PATH, withImageAdvice } from "./destination-pod.ts";
import type { RaftBackupStatus } from "./raft-backup.ts";
import type {
  ContainerStateTerminated,
  Job,
  JobCondition,
  Pod,
} from "../kube-runtime/kube-types.ts";

/** What `raftctl snapshot save --json` reports. */
export interface SavedFile {
  readonly file: Required<
    Pick<RaftBackupStatus, "location" | "sizeBytes" | "revision" | "checksum">
  >;
  /**
   * The oldest backup that pruning left in the folder, or null if no backups were to be deleted.
   */
  readonly oldestKept: string | null;
  /** Why outdated backups could not be deleted, or null if there was no such problem. */
  readonly notPruned: string | null;
  readonly deletedCount: number;
  /** The file names of the deleted backups, or only the last ones if there are many. */
  readonly deleted: readonly string[];
  readonly warnings: readonly string[];
}

export type JobOutcome =
  | {
      readonly kind: "running";
      /**
       * The progress of a Job that has not ended. It is `retrying` once one of the Job's pods has
       * failed.
       */
      readonly state: "starting" | "working" | "retrying";
      /** Why the Job's pod is not running, or null if no reason is known. */
      readonly problem: string | null;
    }
  /**
   * The backup Job has succeeded. `saved` describes the snapshot file. It is null if the Job's pod,
   * whose termination message holds that description, was deleted; then only the backup folder is
   * known.
   */
  | {
      readonly kind: "complete";
      readonly saved: SavedFile | null;
      readonly folder: string;
      /** What raftctl has printed. It is empty if the Job's pod was deleted. */
      readonly output: string;
    }
  | {
      readonly kind: "failed";
      readonly reason: BackupReason | CopiedReason;
      readonly message: string;
    };

/**
 * Derives the outcome of a Job from its conditions and the termination messages of its pods. Has no
 * side effects. With `endsWithExit`, the Job is complete as soon as raftctl has succeeded, which
 * Kubernetes records on the Job only some seconds later.
 */
export function outcomeOf(job: Job, pods: readonly Pod[], endsWithExit = false): JobOutcome {
  const own = podsOf(job, pods);
  const ends = own.map(endOf).filter((end) => end !== undefined);
  const isDone = own.some((pod) => (endsWithExit || isHeld(pod)) && endOf(pod)?.exitCode === 0);
  if (isDone || trueConditionOf(job, "Complete") !== undefined) {
    const result = ends.find((end) => end.exitCode === 0);
    const output = result?.message ?? "";
    return { kind: "complete", saved: savedFile(output), folder: folderIn(job), output };
  }
  const failures = ends.filter((end) => end.exitCode !== 0);
  const why = own.map(whyFailed).find((words) => words !== "");
  const failure = failureOf(job);
  if (failure !== undefined) {
    const reason = failure.reason ?? null;
    return {
      kind: "failed",
      reason: reason === null ? "JobFailed" : copied(reason),
      message: why ?? failure.message ?? "the Job failed",
    };
  }
  const [newest] = own;
  // A Job whose pod has exited successfully is still reported as "working", until the Job's own
  // status says that it is complete.
  const isWorking = nodeContainer(newest)?.state?.running !== undefined || ends.length > 0;
  const state = failures.length > 0 ? "retrying" : isWorking ? "working" : "starting";
  const problem = newest === undefined || ends.length > 0 ? null : podProblem(newest);
  return { kind: "running", state, problem: why ?? problem };
}

/** Returns the pods that belong to the Job, newest first. */
export function podsOf(job: Job, pods: readonly Pod[]): readonly Pod[] {
  return pods
    .filter((pod) =>
      (pod.metadata.ownerReferences ?? []).some((owner) => owner.uid === job.metadata.uid),
    )
    .sort((left, right) => createdAt(right).localeCompare(createdAt(left)));
}

/**
 * Whether raftctl has exited, but the pod cannot finish because an injected sidecar container, such
 * as a service mesh's proxy, is still running.
 */
export function isHeld(pod: Pod): boolean {
  return (
    endOf(pod) !== undefined &&
    (pod.status?.containerStatuses ?? []).some(
      (container) => container.name !== CONTAINER_NAME && container.state?.running !== undefined,
    )
  );
}

export function isOver(job: Job): boolean {
  return trueConditionOf(job, "Complete") !== undefined || failureOf(job) !== undefined;
}

/**
 * Returns the condition that says that the Job has failed, or undefined. A Job that is out of time
 * or attempts gets `FailureTarget` at once, and `Failed` only when its pods are gone.
 */
function failureOf(job: Job): JobCondition | undefined {
  return trueConditionOf(job, "FailureTarget") ?? trueConditionOf(job, "Failed");
}

/**
 * Returns the `terminated` state of the pod's main container, or undefined if it has not exited.
 */
function endOf(pod: Pod): ContainerStateTerminated | undefined {
  return nodeContainer(pod)?.state?.terminated;
}

/** Returns the destination folder of a backup Job, which is the argument after `snapshot save`. */
function folderIn(job: Job): string {
  const container = (job.spec?.template?.spec?.containers ?? []).find(
    (one) => one.name === CONTAINER_NAME,
  );
  const folder = container?.args?.[2];
  return withoutMount(folder ?? "");
}

export function withoutMount(path: string): string {
  return path.startsWith(`${VOLUME_PATH}/`) ? path.slice(VOLUME_PATH.length + 1) : path;
}

function createdAt(object: KubeObject): string {
  return object.metadata.creationTimestamp ?? "";
}

/** Returns why a pod has failed, or an empty string if it has not failed or gave no reason. */
function whyFailed(pod: Pod): string {
  // If the kubelet evicts a pod, as for exceeding its ephemeral storage, only the pod says why.
  if (pod.status?.reason === "Evicted") {
    return podProblem(pod) ?? "";
  }
  const end = endOf(pod);
  return end === undefined || end.exitCode === 0 ? "" : lastWords(end);
}

/**
 * Returns why a container failed: the last line that raftctl logged, without the prefix `raftctl:`.
 */
function lastWords(terminated: ContainerStateTerminated): string {
  if (terminated.reason === "OOMKilled") {
    return "the Job needed more memory than its limit, which spec.auxiliaryPods.resources can raise";
  }
  const lines = (terminated.message ?? "").trim().split("\n");
  return withImageAdvice((lines.at(-1) ?? "").replace(/^raftctl: /, ""));
}

/** Parses the JSON that raftctl has printed. Returns null if it was cut off or is missing. */
export function resultIn(output: string): unknown {
  try {
    return JSON.parse(output);
  } catch (error) {
    if (error instanceof SyntaxError) {
      return null;
    }
    throw error;
  }
}

function savedFile(message: string): SavedFile | null {
  const result = resultIn(message);
  const [path, sha256] = [textAt(result, "path"), textAt(result, "sha256")];
  const [bytes, revision] = [integerAt(result, "bytes"), integerAt(result, "revision")];
  if (path === null || sha256 === null || bytes === null || revision === null) {
    return null;
  }
  const oldestKept = textAt(result, "oldestKept");
  const texts = (field: string): readonly string[] =>
    listAt(result, field).filter((text) => typeof text === "string");
  return {
    file: {
      location: withoutMount(path),
      sizeBytes: bytes,
      revision,
      checksum: `sha256:${sha256}`,
    },
    oldestKept: oldestKept === null ? null : withoutMount(oldestKept),
    notPruned: textAt(result, "notPruned"),
    deletedCount: integerAt(result, "deletedCount") ?? 0,
    deleted: texts("deleted"),
    warnings: texts("warnings"),
  };
}
