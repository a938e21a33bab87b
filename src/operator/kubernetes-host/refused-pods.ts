import { podName, podOrdinal } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { eventsOf, type SeenEvent } from "./object-events.ts";
import { podRangeOf } from "./pod-range.ts";
import type { Job, Pod, StatefulSet } from "../kube-runtime/kube-types.ts";

/**
 * The event reasons with which a controller reports that it has created a pod, or has failed to.
 */
const MADE = "SuccessfulCreate";
const REFUSED = "FailedCreate";

/**
 * Returns why the API server refuses to create the StatefulSet's first missing pod, such as an
 * exceeded quota, in the words of the StatefulSet controller. Only Kubernetes events contain that
 * reason. Returns null if no pod is missing, or no reason is known.
 */
export async function whyPodIsMissing(
  client: KubeClient,
  facts: {
    readonly clusterName: string;
    readonly statefulSet: StatefulSet;
    readonly pods: readonly Pod[];
  },
  signal: AbortSignal,
): Promise<string | null> {
  const { clusterName, statefulSet, pods } = facts;
  const made = new Set(pods.map(({ metadata }) => podOrdinal(clusterName, metadata.name)));
  const { size, firstOrdinal } = podRangeOf(statefulSet);
  const missing = Array.from({ length: size }, (_, ordinal) => ordinal).find(
    (ordinal) => ordinal >= (firstOrdinal ?? 0) && !made.has(ordinal),
  );
  if (missing === undefined) {
    return null;
  }
  const events = await eventsOf(client, statefulSet, signal);
  const about = ` Pod ${podName(clusterName, missing)} in `;
  return lastRefusal(events.filter(({ note }) => note.includes(about)));
}

/**
 * Returns why the API server refuses to create a Job's pod, according to the Job's events, or null
 * if no reason is known.
 */
export async function whyJobHasNoPod(
  client: KubeClient,
  job: Job,
  signal: AbortSignal,
): Promise<string | null> {
  return lastRefusal(await eventsOf(client, job, signal));
}

/**
 * Returns the message of the last failure to create a pod, or null if there was none or a pod was
 * created afterwards.
 */
function lastRefusal(events: readonly SeenEvent[]): string | null {
  const last = events.findLast(({ reason }) => reason === MADE || reason === REFUSED);
  return last?.reason === REFUSED ? last.note : null;
}
