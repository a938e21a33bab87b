import { valueAt } from "../../utils/json.ts";
import type { RaftCluster, RaftClusterSpec } from "./api-types.ts";
import { closureVersion } from "./closed-cluster.ts";
import type { ClusterKey } from "./names.ts";
import type { SpecLimits } from "./user-limits.ts";

type OwnersEntry = NonNullable<NonNullable<RaftClusterSpec["auth"]>["tenants"]>[number];

/** What a cluster's owner has decided about one tenant. */
export interface TenantRule {
  readonly maxLimits: SpecLimits;
  readonly isSuspended: boolean;
}

/** A rule that the cluster has not accepted. */
export interface RuleFailure {
  readonly kind: "suspend" | "resume" | "cap";
  /** The tenant as `NAMESPACE/NAME`. */
  readonly tenant: string;
  /** Why the leader has refused it, or null if the leader gave no answer. */
  readonly refusal: string | null;
}

/** How far a cluster follows its owner's rules. */
export interface RulesOutcome {
  readonly failures: readonly RuleFailure[];
  /** The entries of `spec.auth.tenants` that name no tenant. */
  readonly unknown: readonly string[];
}

export function ownersEntry(tenant: ClusterKey, { spec }: RaftCluster): OwnersEntry | undefined {
  return spec.auth?.tenants?.find(
    ({ namespace, name }) => namespace === tenant.namespace && name === tenant.name,
  );
}

/** It needs only the tenant's name, so nothing that happens to a RaftUser can change the result. */
export function ruleFor(tenant: ClusterKey, cluster: RaftCluster): TenantRule {
  const entry = ownersEntry(tenant, cluster);
  const isGuest = tenant.namespace !== cluster.metadata.namespace;
  return {
    maxLimits: { ...(isGuest && cluster.spec.auth?.maxLimits), ...entry?.maxLimits },
    isSuspended: entry?.suspend === true,
  };
}

/** Returns the prefix under which the keys of a tenant are stored. */
export function tenantPrefix({ namespace, name }: ClusterKey): string {
  return `tenants/${namespace}/${name}/`;
}

export function suspendedPrefixes({ spec }: RaftCluster): string[] {
  return (spec.auth?.tenants ?? []).filter(({ suspend }) => suspend === true).map(tenantPrefix);
}

export function hasTenantRules({ spec: { auth } }: RaftCluster): boolean {
  return auth?.maxLimits !== undefined || (auth?.tenants ?? []).length > 0;
}

/** Returns a text that changes with the rules, and whenever the tenants may have been replaced. */
export function rulesVersion(cluster: unknown): string {
  return JSON.stringify([
    valueAt(cluster, "metadata", "uid"),
    valueAt(cluster, "metadata", "generation"),
    valueAt(cluster, "status", "clusterID"),
    closureVersion(cluster),
  ]);
}

export function describeFailure({ kind, tenant, refusal }: RuleFailure): string {
  const state = { suspend: "not suspended", resume: "still suspended", cap: "not capped" }[kind];
  return `${tenant} is ${state}: ${refusal ?? "the cluster's leader has not confirmed the change"}`;
}
