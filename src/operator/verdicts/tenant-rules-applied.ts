import { someNames } from "../../utils/some-names.ts";
import { describeFailure } from "../crd/tenant-rules.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { conditionOf, kept, no, type VerdictOf, yes } from "./verdict.ts";

const FAILURES_MAX = 5;

/** A cluster has this condition only once a rule has been refused, or has named no tenant. */
export function tenantRulesVerdict({
  cluster,
  tenantRules = null,
}: ClusterObservation): VerdictOf<"TenantRulesApplied"> | null {
  const before = conditionOf(cluster, "TenantRulesApplied");
  const { failures = [], unknown = [] } = tenantRules ?? {};
  const refused = failures.filter(({ refusal }) => refusal !== null);
  const problems = refused.slice(0, FAILURES_MAX).map(describeFailure);
  if (refused.length > FAILURES_MAX) {
    problems.push(`${refused.length} rules were refused in all`);
  }
  if (unknown.length > 0) {
    problems.push(
      `these entries of spec.auth.tenants name no tenant of this cluster: ${someNames(unknown)}. Give each the namespace and name of a RaftUser with spec.access Tenant, or remove it`,
    );
  }
  if (problems.length > 0) {
    return no(refused.length > 0 ? "TenantRuleRefused" : "UnknownTenant", problems.join("; "));
  }
  if (before === undefined) {
    return null;
  }
  return tenantRules === null || failures.length > 0
    ? kept(before)
    : yes("AllRulesApplied", "every cap and suspension is in force");
}
