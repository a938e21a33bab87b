import { HostError } from "../crd/host-error.ts";
import { nodeContainer } from "../kubernetes-host/pod-problem.ts";
import { whyJobHasNoPod } from "../kubernetes-host/refused-pods.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { JOBS, PODS } from "../kube-runtime/kube-kinds.ts";
import { isHeld, isOver, type JobOutcome, outcomeOf, podsOf } from "./job-outcome.ts";
import type { Job, Pod } from "../kube-runtime/kube-types.ts";

/**
 * The operator stops a Job's pod without deleting its logs by setting the pod's
 * `activeDeadlineSeconds` to this value. That deadline counts from the pod's start, so a pod that
 * has already been running is stopped at once.
 */
const ENDS_AFTER_SECONDS = 1;
/**
 * The pod of a Job may wait this long for its volume or for a Kubernetes node before the operator
 * reports that as a problem.
 */
const START_MAX_MS = 120_000;
/** What Kubernetes says about a pod that starts normally, for example while it pulls an image. */
const STARTING = new Set(["Pending", "ContainerCreating", "PodInitializing"]);

/**
 * Returns the current outcome of a Job. If raftctl has failed but a sidecar container keeps its pod
 * running, this also stops the pod. The Job then retries or fails, and the pod's logs are kept.
 */
export async function followJob(
  client: KubeClient,
  {
    job,
    labelSelector,
    endsWithExit,
  }: { readonly job: Job; readonly labelSelector: string; readonly endsWithExit?: boolean },
  signal: AbortSignal,
): Promise<JobOutcome> {
  const { namespace = "default" } = job.metadata;
  const { items } = await client.list(PODS, { namespace, labelSelector }, signal);
  const pods = podsOf(job, items);
  const outcome = outcomeOf(job, pods, endsWithExit);
  if (outcome.kind !== "running") {
    return outcome;
  }
  if (pods.length === 0) {
    return { ...outcome, problem: await whyJobHasNoPod(client, job, signal) };
  }
  try {
    for (const pod of pods.filter((one) => isHeld(one) && !isEnding(one))) {
      const ref = { kind: PODS, namespace, name: pod.metadata.name };
      await client.mergePatch(ref, { spec: { activeDeadlineSeconds: ENDS_AFTER_SECONDS } }, signal);
    }
    return outcome;
  } catch (error) {
    if (!(error instanceof HostError)) {
      throw error;
    }
    const problem = `${outcome.problem ?? "it has failed"}; the operator cannot stop its pod: ${error.message}`;
    return { ...outcome, problem };
  }
}

/**
 * Deletes a Job that has done its work, but that a sidecar container keeps running. The caller must
 * record the Job's result first.
 */
export async function endJob(client: KubeClient, job: Job, signal: AbortSignal): Promise<void> {
  if (!isOver(job)) {
    const { namespace = "default", name, uid } = job.metadata;
    await client.delete(
      { kind: JOBS, namespace, name },
      { uid, propagation: "Background" },
      signal,
    );
  }
}

/** Whether the problem of a Job's pod has lasted too long to be part of a normal start. */
export function isStuck(
  job: Job,
  { problem, nowMs }: { readonly problem: string; readonly nowMs: number },
): boolean {
  const ageMs = nowMs - Date.parse(job.metadata.creationTimestamp ?? "");
  return !STARTING.has(problem) && ageMs >= START_MAX_MS;
}

function isEnding(pod: Pod): boolean {
  return (
    pod.metadata.deletionTimestamp !== undefined ||
    pod.spec?.activeDeadlineSeconds === ENDS_AFTER_SECONDS ||
    nodeContainer(pod)?.state?.terminated?.exitCode === 0
  );
}
