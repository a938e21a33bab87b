import { type AdminApi, type AdminCallOptions, AdminError } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { planAuthMode, planDefaultLimits } from "../verdicts/auth-mode.ts";
import type { PodObservation } from "../facts/host.ts";
import { type MemberAuthPlan, planMemberAuth } from "../verdicts/member-auth.ts";
import { planRevocations, type RevocationPlan } from "../verdicts/revocations.ts";

export type AuthChange =
  | RevocationPlan
  | MemberAuthPlan
  | Extract<ReturnType<typeof planAuthMode>, { kind: "set" }>
  | NonNullable<ReturnType<typeof planDefaultLimits>>;

/**
 * Returns the next change of the cluster's authentication settings, or null if nothing can be
 * changed now. Revocations and the mode come before the default limits, because they protect the
 * cluster.
 */
export function nextAuthChange(observation: ClusterObservation): AuthChange | null {
  const { spec, metadata } = observation.cluster;
  const isLeftAlone = spec.paused || metadata.deletionTimestamp !== undefined;
  const revocations = planRevocations(observation);
  if (revocations.pods.length > 0 && !isLeftAlone) {
    return revocations;
  }
  const own = planMemberAuth(observation);
  if (own !== null) {
    return own.pods.length === 0 || isLeftAlone ? null : own;
  }
  const step = planAuthMode(observation);
  return step.kind === "set" ? step : planDefaultLimits(observation);
}

/**
 * Returns true if a node would serve clients that it must refuse if it bootstrapped or joined now,
 * because it lacks its mode or a revocation.
 */
export function hasUnprotectedNode(observation: ClusterObservation): boolean {
  const own = planMemberAuth(observation);
  const lacking = [
    ...planRevocations(observation).pods,
    ...(own === null || own.mode === "Off" ? [] : own.pods),
  ];
  return observation.pods.some(
    ({ pod, report }) =>
      report.kind === "answered" && report.status.state === "Unassigned" && lacking.includes(pod),
  );
}

/**
 * Sends a change of the authentication settings to the leader or, if each node keeps its own copy,
 * to each node that lacks it. Returns why the change failed, or null if it was accepted.
 */
export async function changeAuth(
  change: AuthChange,
  { authCommand: command, adminToken, pods }: ClusterObservation,
  {
    admin,
    ...options
  }: AdminCallOptions & {
    readonly admin: Pick<AdminApi, "setAuthMode" | "setDefaultLimits" | "status">;
  },
): Promise<string | null> {
  const send = async ({ adminAddress: address, uid }: PodObservation): Promise<string | null> => {
    const security = pods.find(({ pod }) => pod.uid === uid)?.security ?? null;
    const target = { address, token: adminToken ?? "", security };
    const scope = "pods" in change ? ({ forMember: true } as const) : {};
    try {
      if ("revoked" in change) {
        await admin.status(target, { ...options, revokedNames: { names: [...change.revoked] } });
      } else if ("limits" in change) {
        await admin.setDefaultLimits(target, change.limits, options);
      } else {
        await admin.setAuthMode(target, { mode: change.mode, command, ...scope }, options);
      }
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
