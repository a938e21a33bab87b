import { type AdminApi, type AdminCallOptions, AdminError } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { planAuthMode, planDefaultLimits } from "../verdicts/auth-mode.ts";
import type { PodObservation } from "../facts/host.ts";
import { type MemberAuthPlan, planMemberAuth } from "../verdicts/member-auth.ts";

export type AuthChange =
  | MemberAuthPlan
  | Extract<ReturnType<typeof planAuthMode>, { kind: "set" }>
  | NonNullable<ReturnType<typeof planDefaultLimits>>;

/**
 * Returns the next change of the cluster's authentication settings, or null if nothing can be
 * changed now. The mode is set before the default limits, because it protects the cluster.
 */
export function nextAuthChange(observation: ClusterObservation): AuthChange | null {
  const own = planMemberAuth(observation);
  if (own !== null) {
    const { spec, metadata } = observation.cluster;
    const isLeftAlone = spec.paused || metadata.deletionTimestamp !== undefined;
    return own.pods.length === 0 || isLeftAlone ? null : own;
  }
  const step = planAuthMode(observation);
  return step.kind === "set" ? step : planDefaultLimits(observation);
}

/** Returns true if a node would be open to everybody if it bootstrapped or joined now. */
export function hasNodeWithoutItsMode(change: AuthChange, { pods }: ClusterObservation): boolean {
  return (
    "pods" in change &&
    change.mode !== "Off" &&
    pods.some(
      ({ pod, report }) =>
        report.kind === "answered" &&
        report.status.state === "Unassigned" &&
        change.pods.includes(pod),
    )
  );
}

/**
 * Sends a change of the authentication settings to the leader or, with a custom state machine, to
 * each node that lacks it. Returns why the change failed, or null if it was accepted.
 */
export async function changeAuth(
  change: AuthChange,
  { authCommand: command, adminToken, pods }: ClusterObservation,
  {
    admin,
    ...options
  }: AdminCallOptions & { readonly admin: Pick<AdminApi, "setAuthMode" | "setDefaultLimits"> },
): Promise<string | null> {
  const send = async ({ adminAddress: address, uid }: PodObservation): Promise<string | null> => {
    const security = pods.find(({ pod }) => pod.uid === uid)?.security ?? null;
    const target = { address, token: adminToken ?? "", security };
    const scope = "pods" in change ? ({ forMember: true } as const) : {};
    try {
      await ("limits" in change
        ? admin.setDefaultLimits(target, change.limits, options)
        : admin.setAuthMode(target, { mode: change.mode, command, ...scope }, options));
      return null;
    } catch (error) {
      options.signal.throwIfAborted();
      if (error instanceof AdminError) {
        return error.message;
      }
      throw error;
    }
  };
  const refusals = await Promise.all(
    ("pods" in change ? change.pods : [change.leader.pod]).map(send),
  );
  return refusals.find((refusal) => refusal !== null) ?? null;
}
