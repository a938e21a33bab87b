import { isJsonObject, within } from "../../../operator/crd/schema.ts";

/**
 * What `raftctl local up`, which runs a cluster without Kubernetes, does with a field of the
 * RaftCluster spec.
 */
export type LocalUse =
  | { readonly kind: "applies" }
  /**
   * The spec field has no effect on a cluster outside Kubernetes, and a printed message tells the
   * user so.
   */
  | { readonly kind: "noted"; readonly why: string }
  /**
   * The manifest is refused, because a local cluster cannot do what the field asks for. `why` is
   * the rest of a sentence that begins with the field's name.
   */
  | { readonly kind: "refused"; readonly why: string }
  /**
   * A local cluster does not always support this spec field. Depending on the cluster that already
   * exists, `raftctl local up` refuses the manifest or prints a warning (see `prepareCluster`).
   */
  | { readonly kind: "depends" };

const APPLIES: LocalUse = { kind: "applies" };
const NO_PODS = noted("it has processes and folders instead of pods and volume claims");
const NO_SERVICES = noted("its members listen only on 127.0.0.1");
const NO_DESTINATION = noted("it never looks for earlier backups");
const ALL_ADMITTED = noted("it admits every RaftUser of its manifest");

function noted(why: string): LocalUse {
  return { kind: "noted", why };
}

function applying(parent: string, names: string): readonly (readonly [string, LocalUse])[] {
  return names.split(" ").map((name) => [`${parent}.${name}`, APPLIES]);
}

/**
 * Says for every field of the RaftCluster spec how a cluster outside Kubernetes treats it. The
 * entry with the longest matching path counts. Supported fields (kind "applies") are listed one by
 * one rather than by their parent object, except `spec.options`, so that each new field needs an
 * explicit decision.
 */
export const LOCAL_USES: ReadonlyMap<string, LocalUse> = new Map([
  ...applying("spec", "replicas terminationGracePeriodSeconds logLevel connectionsMax"),
  ...applying("spec", "paused suspend options maxFormatVersion maxRulesVersion"),
  ...applying("spec.storage", "size retentionPolicy.whenDeleted retentionPolicy.whenScaled"),
  ...applying("spec.resources", "limits.memory"),
  ...applying("spec.raft", "tickMs electionTicks heartbeatTicks"),
  ...applying("spec.membership", "promotionMaxLagEntries joinTimeoutSeconds"),
  ...applying("spec.membership.autoReplace", "failingDisks unreachableAfterSeconds"),
  ...applying("spec.compaction", "maxAgeSeconds maxRevisions maxReaderLagSeconds"),
  ...applying("spec.metrics", "userLabels"),
  ...applying("spec.integrityChecks", "intervalSeconds bytesPerSecond"),
  ...applying("spec.tls", "secretName additionalNames peers.enabled"),
  ...applying("spec.tls.client", "mode certificates authoritySecretName otherSiteSecretName"),
  ...applying("spec.auth", "mode maxCertificateDays tenants"),
  ...applying("spec.auth.defaultLimits", "storage watches callsPerSecond"),
  ...applying("spec.auth.maxLimits", "storage watches callsPerSecond"),
  ["spec.image", { kind: "depends" }],
  ["spec.bootstrap.restore", { kind: "depends" }],
  ["spec.bootstrap.ifBackupsExist", NO_DESTINATION],
  ["spec.bootstrap.ignoreBackupsOf", NO_DESTINATION],
  ["spec.auth.certificates", { kind: "depends" }],
  ["spec.imagePullPolicy", NO_PODS],
  ["spec.imagePullSecrets", NO_PODS],
  ["spec.storage.storageClassName", NO_PODS],
  ["spec.storage.growUpTo", NO_PODS],
  ["spec.storage.resizePolicy", NO_PODS],
  ["spec.resources.requests", NO_PODS],
  ["spec.resources.limits", NO_PODS],
  ["spec.podTemplate", NO_PODS],
  ["spec.auxiliaryPods", NO_PODS],
  ["spec.podDisruptionBudget", NO_PODS],
  ["spec.env", NO_PODS],
  ["spec.clientService", NO_SERVICES],
  ["spec.networkPolicy", NO_SERVICES],
  ["spec.auth.namespaceSelector", ALL_ADMITTED],
  ["spec.auth.maxRetained", ALL_ADMITTED],
  ["spec.membership.runAbandonedMembers", noted("its abandoned members always run")],
  ["spec.rollout", noted("its members get a change without a canary")],
  ["spec.deletionProtection", noted("local delete is not refused, but keeps the volumes")],
  ["spec.backup", noted("use raftctl snapshot save or raftctl archive for its backups")],
  [
    "spec.tls.issuerRef",
    {
      kind: "refused",
      why: "needs cert-manager, which only runs on Kubernetes: leave it out, and the cluster creates its own certificates",
    },
  ],
]);

export interface FieldUse {
  readonly path: string;
  readonly use: LocalUse;
}

/**
 * Returns how a local cluster treats each field of a valid spec. The spec must be as the user wrote
 * it, without defaults.
 */
export function localUsesOf(spec: unknown): readonly FieldUse[] {
  return usesBelow(spec, "spec", undefined);
}

function usesBelow(value: unknown, path: string, outer: LocalUse | undefined): readonly FieldUse[] {
  if (value === null || value === undefined) {
    return [];
  }
  const use = LOCAL_USES.get(path) ?? outer;
  const hasInner = [...LOCAL_USES.keys()].some((known) => known.startsWith(`${path}.`));
  if (hasInner && isJsonObject(value)) {
    return Object.entries(value).flatMap(([name, inner]) =>
      usesBelow(inner, within(path, name), use),
    );
  }
  return [{ path, use: use ?? noted("this version does not support that locally") }];
}

/**
 * Returns the messages that tell the user which of the given RaftCluster spec fields a local
 * cluster ignores, one sentence for each reason.
 */
export function notesAbout(fields: readonly FieldUse[]): readonly string[] {
  const pathsByReason = new Map<string, readonly string[]>();
  for (const { path, use } of fields) {
    if (use.kind === "noted") {
      pathsByReason.set(use.why, [...(pathsByReason.get(use.why) ?? []), path]);
    }
  }
  return [...pathsByReason].map(
    ([why, paths]) => `a local cluster ignores ${paths.join(", ")}: ${why}`,
  );
}
