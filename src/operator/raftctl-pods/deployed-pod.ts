import { formatHostPort } from "../../utils/host-port.ts";
import { HTTP_PORT } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { PODS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { isRunning, podProblem } from "../kubernetes-host/pod-problem.ts";
import type { Deployment, Pod } from "../kube-runtime/kube-types.ts";

/** The reason why no pod of a Deployment has reported its status. */
export interface Silence {
  readonly reason: "Refused" | "Starting" | "NoAnswer" | "PodNotRunning";
  readonly message: string;
}

/** Lists the selected pods that are not being deleted, with the newest first. */
export async function newestPods(
  client: KubeClient,
  scope: { readonly namespace: string; readonly labelSelector: string },
  signal: AbortSignal,
): Promise<readonly Pod[]> {
  const { items } = await client.list(PODS, scope, signal);
  return items
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .sort((left, right) => createdAt(right).localeCompare(createdAt(left)));
}

/** Returns the `host:port` at which a pod serves `/status`, or null if it is not running. */
export function statusAddress(pod: Pod): string | null {
  const host = pod.status?.podIP ?? null;
  return host && isRunning(pod) ? formatHostPort({ host, port: HTTP_PORT }) : null;
}

/** Explains why no pod has reported. `deployment` is null if it has only just been written. */
export function whySilent(newest: Pod | undefined, deployment: Deployment | null): Silence {
  const failure = (deployment?.status?.conditions ?? []).find(
    (condition) => condition.type === "ReplicaFailure",
  );
  if (failure !== undefined) {
    return {
      reason: "Refused",
      message: failure.message ?? "the API server refuses to create its pod",
    };
  }
  const problem = newest === undefined ? null : podProblem(newest);
  const isNew = deployment === null || newest === undefined;
  if (isNew || problem === "Pending" || problem === "ContainerCreating") {
    return { reason: "Starting", message: "its pod is starting" };
  }
  const { name } = newest.metadata;
  return problem === null
    ? { reason: "NoAnswer", message: `the pod ${name} does not answer at port ${HTTP_PORT}` }
    : {
        reason: "PodNotRunning",
        message: `the pod ${name} does not run: ${problem}`,
      };
}

function createdAt({ metadata }: KubeObject): string {
  return metadata.creationTimestamp ?? "";
}
