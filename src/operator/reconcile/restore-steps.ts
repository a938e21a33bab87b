import { assert, assertNever } from "../../utils/assert.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { activeRestore } from "../crd/restore.ts";
import type { AdminApi, AdminCallOptions, AdminTarget } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { RestoreHost } from "../facts/restore-host.ts";
import type { CarryAccessStep, RestoreHostStep } from "../plan/step.ts";

/** Adds what a restore in place needs to the observation. Without one, this costs no request. */
export async function withRestore(
  observation: ClusterObservation,
  restores: RestoreHost | undefined,
  signal: AbortSignal,
): Promise<ClusterObservation> {
  if (restores === undefined) {
    return observation;
  }
  const { cluster } = observation;
  const active = cluster.metadata.deletionTimestamp === undefined ? activeRestore(cluster) : null;
  return { ...observation, restore: active && (await restores.observe(cluster, active, signal)) };
}

export function actOnRestore(
  step: RestoreHostStep,
  restores: RestoreHost | undefined,
  { cluster, signal }: { readonly cluster: RaftCluster; readonly signal: AbortSignal },
): Promise<void> {
  assert(restores !== undefined, "a restore is only planned from what its host has observed");
  switch (step.kind) {
    case "fillRestoreVolume":
      return restores.fill(cluster, step.order, signal);
    case "clearRestore":
      return restores.clear(cluster, step.restore, signal);
    case "moveRestoredVolume":
      return restores.moveToFront(cluster, step.restore, signal);
    default:
      return assertNever(step);
  }
}

/** Passes one page at a time, so that the number of users does not matter to the operator. */
export async function relayAccess(
  { storeId, choices, pageBytesMax: bytesMax }: CarryAccessStep,
  {
    admin,
    from,
    to,
  }: { readonly admin: AdminApi; readonly from: AdminTarget; readonly to: AdminTarget },
  options: AdminCallOptions,
): Promise<void> {
  for (let next = { digest: "", offset: 0 }; ;) {
    const page = await admin.readAccess(from, { ...next, bytesMax }, options);
    await admin.carryAccess(to, { storeId, page, choices }, options);
    if (page.isLast) {
      return;
    }
    next = { digest: page.digest, offset: page.offset + page.content.length };
  }
}
