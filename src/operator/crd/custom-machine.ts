import { valueAt } from "../../utils/json.ts";
import type { RaftCluster, RaftClusterSpec } from "./api-types.ts";

/** With the value "true", the owner confirms that an open cluster may refuse anonymous clients. */
export const ENFORCE_AUTH_ANNOTATION = "raft.crabmq.io/enforce-auth";

export function isAuthConfirmed({ metadata }: RaftCluster): boolean {
  return metadata.annotations?.[ENFORCE_AUTH_ANNOTATION] === "true";
}

/** The fields of the spec that only the key-value store honours. None of them has a default. */
export const KEY_VALUE_FIELDS: readonly string[] = [
  "compaction.maxAgeSeconds",
  "compaction.maxRevisions",
  "compaction.maxReaderLagSeconds",
  "backup.continuous",
  "bootstrap.restore.toTime",
  "bootstrap.restore.toRevision",
  "bootstrap.restore.timeline",
  "options.audit-write-prefixes",
  "options.watch-progress-seconds",
  "auth.namespaceSelector",
  "auth.defaultLimits",
  "auth.maxLimits",
  "auth.tenants",
  "auth.maxCertificateDays",
  "auth.maxRetained",
];

/** Says which fields of the spec a custom state machine cannot honour, or returns null if none. */
export function whyUnsupported(spec: RaftClusterSpec): string | null {
  const fields = KEY_VALUE_FIELDS.filter((path) => valueAt(spec, ...path.split(".")) !== undefined);
  return fields.length === 0
    ? null
    : `these fields work only with the key-value store, and have no effect on a custom state machine: ${fields.map((path) => `spec.${path}`).join(", ")}`;
}

/**
 * Returns true if the status says that the members run a custom state machine. Only the members
 * know that, and the operator records it by giving such a cluster the condition SpecSupported.
 */
export function hasCustomMachine({ status }: Pick<RaftCluster, "status">): boolean {
  return status?.conditions?.some(({ type }) => type === "SpecSupported") === true;
}

/** Says why a cluster cannot have a feature, such as "mirrors". */
export function onlyForKeys({ metadata }: RaftCluster, feature: string): string {
  return `RaftCluster ${metadata.namespace}/${metadata.name} runs a custom state machine, and only the key-value store supports ${feature}`;
}
