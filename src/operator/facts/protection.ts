import type { RaftCluster } from "../crd/api-types.ts";

/** Whether the host refuses the deletions that `spec.deletionProtection` forbids. */
export type ProtectionCheck =
  | { readonly kind: "enforced" }
  | { readonly kind: "notEnforced" }
  | { readonly kind: "unknown"; readonly why: string };

export interface ProtectionMemory {
  /** The result of the last check, and the time at which the next one is due. */
  protection: { readonly check: ProtectionCheck; readonly dueMs: number } | null;
}

export interface ProtectionQuestion {
  readonly cluster: RaftCluster;
  readonly memory: ProtectionMemory;
}
