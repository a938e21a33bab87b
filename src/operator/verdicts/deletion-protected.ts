import { assertNever } from "../../utils/assert.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { no, unknown, yes, type VerdictOf } from "./verdict.ts";

/** Computes the condition DeletionProtected, which only a cluster that asks for protection has. */
export function deletionProtectedVerdict({
  protection = null,
}: ClusterObservation): VerdictOf<"DeletionProtected"> | null {
  if (protection === null) {
    return null;
  }
  switch (protection.kind) {
    case "enforced":
      return yes(
        "ProtectionEnforced",
        "Kubernetes refuses to delete this cluster, its namespace, its members' volume claims and the Secrets with its CAs and admin token",
      );
    case "notEnforced":
      return no(
        "ProtectionNotEnforced",
        "spec.deletionProtection is not enforced: it needs the ValidatingAdmissionPolicy deletion-protection.raft.crabmq.io with its binding, from crds/raftclusters-policy.yaml",
      );
    case "unknown":
      return unknown(
        "ProtectionNotChecked",
        `the operator cannot check whether spec.deletionProtection is enforced: ${protection.why}`,
      );
    default:
      return assertNever(protection);
  }
}
