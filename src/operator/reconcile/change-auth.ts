import { type AdminApi, type AdminCallOptions, AdminError } from "../facts/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { planAuthMode, planDefaultLimits } from "../verdicts/auth-mode.ts";

export type AuthChange =
  | Extract<ReturnType<typeof planAuthMode>, { kind: "set" }>
  | NonNullable<ReturnType<typeof planDefaultLimits>>;

/**
 * Returns the next change of the cluster's authentication settings, or null if nothing can be
 * changed now. The mode is set before the default limits, because it protects the cluster.
 */
export function nextAuthChange(observation: ClusterObservation): AuthChange | null {
  const step = planAuthMode(observation);
  return step.kind === "set" ? step : planDefaultLimits(observation);
}

/**
 * Sends a change of the authentication settings to the leader. Returns why the change failed, or
 * null if the cluster has accepted it.
 */
export async function changeAuth(
  change: AuthChange,
  { authCommand: command, adminToken, pods }: ClusterObservation,
  {
    admin,
    ...options
  }: AdminCallOptions & { readonly admin: Pick<AdminApi, "setAuthMode" | "setDefaultLimits"> },
): Promise<string | null> {
  const { adminAddress: address, uid } = change.leader.pod;
  const security = pods.find(({ pod }) => pod.uid === uid)?.security ?? null;
  const target = { address, token: adminToken ?? "", security };
  try {
    await ("limits" in change
      ? admin.setDefaultLimits(target, change.limits, options)
      : admin.setAuthMode(target, { mode: change.mode, command }, options));
    return null;
  } catch (error) {
    options.signal.throwIfAborted();
    if (error instanceof AdminError) {
      return error.message;
    }
    throw error;
  }
}
