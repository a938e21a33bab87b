import { HostError } from "../crd/host-error.ts";
import type { KubeClient } from "./kube-client.ts";
import { LEASES } from "./kube-kinds.ts";

/**
 * Extra time for which an expired Lease still counts as held, because clocks differ and the holder
 * may renew late.
 */
const PATIENCE_MS = 60_000;

/**
 * Whether somebody holds the Lease at `path` (`namespace/name`). A Lease that cannot be read counts
 * as held, so the caller has to rely on a timeout to tell that its holder is gone.
 */
export async function isLeaseHeld(
  client: KubeClient,
  lease: { readonly path: string; readonly nowMs: number },
  signal: AbortSignal,
): Promise<boolean> {
  const [namespace = "", name = ""] = lease.path.split("/");
  try {
    const found = await client.get({ kind: LEASES, namespace, name }, signal);
    const holder = found?.spec?.holderIdentity ?? "";
    const renewedMs = Date.parse(found?.spec?.renewTime ?? "") || 0;
    const durationMs = 1000 * (found?.spec?.leaseDurationSeconds ?? 0);
    return holder !== "" && lease.nowMs < renewedMs + durationMs + PATIENCE_MS;
  } catch (error) {
    if (error instanceof HostError) {
      return true;
    }
    throw error;
  }
}
