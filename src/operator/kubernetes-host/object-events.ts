import { HostError } from "../crd/host-error.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { EVENTS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import type { KubeEvent } from "../kube-runtime/kube-types.ts";

export interface SeenEvent {
  readonly reason: string;
  readonly note: string;
}

/**
 * Returns the Kubernetes events about one object, oldest first. The list is empty if they cannot be
 * read, since events only serve as explanations, and the RBAC roles of an older release do not
 * allow reading them.
 */
export async function eventsOf(
  client: KubeClient,
  { metadata: { namespace = "default", uid } }: KubeObject,
  signal: AbortSignal,
): Promise<readonly SeenEvent[]> {
  try {
    const scope = { namespace, fieldSelector: `regarding.uid=${uid}` };
    const { items } = await client.list(EVENTS, scope, signal);
    return items
      .toSorted((one, other) => timeOf(one) - timeOf(other))
      .map((event) => ({
        reason: event.reason ?? "",
        note: event.note ?? "",
      }));
  } catch (error) {
    if (error instanceof HostError) {
      return [];
    }
    throw error;
  }
}

/**
 * Returns when an event last occurred. Most controllers still write the old event format, which
 * keeps that time in `deprecatedLastTimestamp`.
 */
function timeOf(event: KubeEvent): number {
  const text = event.deprecatedLastTimestamp ?? event.eventTime ?? "";
  return Date.parse(text) || 0;
}
