import type { RaftCluster } from "../crd/api-types.ts";
import { keyText } from "../crd/names.ts";
import { ruleFor } from "../crd/tenant-rules.ts";
import { exceedsLimits, toUserLimits } from "../crd/user-limits.ts";
import type { ListedTenant, UserRestriction } from "../admin/user-admin.ts";
import { tenantAt } from "./raft-user.ts";

export type RuleStep = { readonly tenant: string } & (
  | { readonly kind: "suspend" | "resume"; readonly keyPrefix: string }
  | { readonly kind: "cap"; readonly restriction: UserRestriction }
);

export interface RulesPlan {
  /** No step depends on another, so each is tried whatever happens to the others. */
  readonly steps: readonly RuleStep[];
  /** The entries of `spec.auth.tenants` that name no tenant. */
  readonly unknown: readonly string[];
}

/**
 * Decides how to make a cluster's tenants follow its owner's rules. It never raises a limit, and a
 * RaftUser's reconcile never exceeds a cap, so neither undoes the other's work. Retained data is
 * suspended too, so that a new RaftUser finds it closed.
 */
export function planRules(cluster: RaftCluster, tenants: readonly ListedTenant[]): RulesPlan {
  const unknown = new Set(cluster.spec.auth?.tenants?.map(keyText));
  const steps: RuleStep[] = [];
  for (const listed of tenants) {
    const { keyPrefix, user: name, limits } = listed;
    const key = tenantAt(keyPrefix);
    if (key === null) {
      continue;
    }
    const [tenant, rule] = [keyText(key), ruleFor(key, cluster)];
    unknown.delete(tenant);
    if (isSuspensionDue(rule.isSuspended, listed)) {
      steps.push({ kind: rule.isSuspended ? "suspend" : "resume", tenant, keyPrefix });
    }
    const maxLimits = toUserLimits(rule.maxLimits);
    if (name !== null && limits !== null && exceedsLimits(limits, maxLimits)) {
      steps.push({ kind: "cap", tenant, restriction: { name, maxLimits } });
    }
  }
  return { steps, unknown: [...unknown] };
}

/** Returns true if a suspension has to begin or end, or was interrupted before the gate closed. */
export function isSuspensionDue(
  isWanted: boolean,
  { closedAs, closedReasons = [] }: Pick<ListedTenant, "closedAs" | "closedReasons">,
): boolean {
  return closedReasons.includes("suspended") !== isWanted || (isWanted && closedAs === undefined);
}
