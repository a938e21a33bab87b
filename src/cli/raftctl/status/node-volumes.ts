import type { ClusterView } from "./cluster-view.ts";
import type { VolumeUse } from "./member-view.ts";
import { parseGauges, volumeUseOf } from "./node-gauges.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";
import { CallDeadline } from "../../../utils/call-deadline.ts";

/** How full the volumes of a local cluster are, by pod. Nodes that do not answer are left out. */
export async function askVolumes(
  endpoints: readonly AdminEndpoint[],
  options: { readonly deadlineMs: number; readonly signal: AbortSignal },
): Promise<ReadonlyMap<string, VolumeUse>> {
  const uses = await Promise.all(
    endpoints.map(async ({ name, local }) => {
      const use = local === undefined ? null : await volumeAt(local.metricsUrl, options);
      return use === null ? [] : [[name, use] as const];
    }),
  );
  return new Map(uses.flat());
}

export function withVolumes(
  view: ClusterView,
  volumes: ReadonlyMap<string, VolumeUse>,
): ClusterView {
  const members = view.members.map((member) => ({
    ...member,
    volume: volumes.get(member.pod) ?? null,
  }));
  return { ...view, members };
}

/**
 * Reads from a node's metrics how full its volume is. Returns null if the node does not respond;
 * the status request reports the reason.
 */
async function volumeAt(
  url: string,
  { deadlineMs, signal }: { readonly deadlineMs: number; readonly signal: AbortSignal },
): Promise<VolumeUse | null> {
  using deadline = new CallDeadline({ timeoutMs: deadlineMs }, { parent: signal });
  try {
    const response = await fetch(url, { signal: deadline.signal });
    return volumeUseOf(parseGauges(await response.text()));
  } catch {
    signal.throwIfAborted();
    return null;
  }
}
