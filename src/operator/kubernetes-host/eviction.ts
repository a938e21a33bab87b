import type { ClusterEvent } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { listAt, textAt } from "../../utils/json.ts";
import { type Answer, isObjectNotFound, succeed } from "../kube-runtime/kube-answer.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { POD_DISRUPTION_BUDGETS } from "../kube-runtime/kube-kinds.ts";
import { describeRef, type ObjectRef } from "../kube-runtime/kube-object.ts";
import type { EventReason } from "../crd/reasons.ts";

/**
 * Says that a pod has to be deleted directly, because evicting it can never succeed. `event` is a
 * Kubernetes event that tells the user what to correct. It is null if there is nothing to correct,
 * because the PodDisruptionBudget is meant to allow no eviction.
 */
export interface EvictionObstacle {
  readonly event: ClusterEvent | null;
}

/**
 * Evicts a pod, so that the API server checks its disruption budget before deleting it. Returns
 * null if the pod is being deleted or is gone, and an obstacle if it has to be deleted directly.
 *
 * A budget that allows no eviction even when all pods are healthy also blocks every drain. Nobody
 * else can then remove a pod at the same time, so a direct deletion is safe.
 *
 * @throws HostError EVICTION_REFUSED if the budget is used up for now.
 */
export async function evict(
  client: KubeClient,
  pod: ObjectRef,
  options: {
    readonly uid: string;
    /**
     * The number of Raft members. When deciding whether the disruption budget would allow an
     * eviction if all pods were healthy, at least this many pods are assumed. The budget's own pod
     * count may be too low, if it was computed while a pod was missing.
     */
    readonly membersMin: number;
    readonly signal: AbortSignal;
  },
): Promise<EvictionObstacle | null> {
  const { uid, membersMin, signal } = options;
  const answer = await client.evict(pod, { uid }, signal);
  const message = textAt(answer.body, "message") ?? "";
  switch (answer.status) {
    case 404:
      return isObjectNotFound(answer.body)
        ? null
        : withoutRight(pod, "the API server does not support evictions");
    case 409:
      // Status 409 means that the pod with this name has another uid. The pod to evict is already
      // gone, and its replacement must stay.
      return null;
    case 429:
      if (await isForNone(client, pod, { answer, membersMin, signal })) {
        return { event: null };
      }
      throw new HostError(
        `${pod.name} stays until Kubernetes allows its eviction: ${causeOf(answer) ?? message}`,
        { code: "EVICTION_REFUSED", retryAfterMs: answer.retryAfterMs },
      );
    case 403:
      if (/\bcannot create resource "pods\/eviction"/.test(message)) {
        return withoutRight(pod, "its role does not allow that");
      }
      break;
    case 500:
      if (message.includes("more than one PodDisruptionBudget")) {
        return ofSeveralBudgets(pod);
      }
      break;
    default:
  }
  succeed(answer, `EVICT ${describeRef(pod)}`, describeRef(pod));
  return null;
}

/**
 * Returns the disruption budget's explanation of a refused eviction, such as how many healthy pods
 * it needs.
 */
function causeOf({ body }: Answer): string | null {
  const cause = listAt(body, "details", "causes").find(
    (one) => textAt(one, "reason") === "DisruptionBudget",
  );
  return textAt(cause, "message");
}

/**
 * Whether the disruption budget that refused the eviction would refuse it even if all of its pods
 * were healthy.
 */
async function isForNone(
  client: KubeClient,
  { namespace }: ObjectRef,
  refused: { readonly answer: Answer; readonly membersMin: number; readonly signal: AbortSignal },
): Promise<boolean> {
  const { answer, membersMin, signal } = refused;
  const [, name] = /disruption budget (\S+) needs /.exec(causeOf(answer) ?? "") ?? [];
  const budget =
    name === undefined
      ? null
      : await client.get({ kind: POD_DISRUPTION_BUDGETS, namespace, name }, signal);
  const needed = budget?.status?.desiredHealthy ?? null;
  const all = budget?.status?.expectedPods ?? null;
  return needed !== null && all !== null && needed >= Math.max(1, all, membersMin);
}

function withoutRight(pod: ObjectRef, why: string): EvictionObstacle {
  return warning(
    "EvictionNotPermitted",
    `${pod.name} is deleted, not evicted, so a drain at the same moment could stop a second member: the operator cannot create pods/eviction (${why}); the roles of this release, in its chart and its manifests/install.yaml, grant it`,
  );
}

function ofSeveralBudgets({ name, namespace }: ObjectRef): EvictionObstacle {
  return warning(
    "SeveralDisruptionBudgets",
    `several PodDisruptionBudgets select ${name}, so Kubernetes refuses every eviction, and a drain of its Kubernetes node never finishes: find them with kubectl get poddisruptionbudgets --namespace ${namespace}, and keep only one`,
  );
}

function warning(reason: EventReason, message: string): EvictionObstacle {
  return { event: { type: "Warning", reason, action: "DeletePod", message } };
}
