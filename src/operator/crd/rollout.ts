/**
 * The record of a rollout in `status.rollout`, and what follows from it. The record has the part of
 * the spec from which the proven pod template was built. While a rollout waits or has been taken
 * back, the template is built from that part instead of from the spec.
 */
import { parseJson } from "../../utils/json.ts";
import { hasCertificates, type RaftCluster, type RaftClusterSpec } from "./api-types.ts";
import type { ProvenTemplate, Rollout, RolloutPhase } from "./rollout-status.ts";
import { parseManifest } from "./spec.ts";
import { hashOf } from "./template-hash.ts";
import { podFieldsOf, templateInput, withPodFields } from "./template-input.ts";
import type { JsonObject } from "./schema.ts";

/** The annotation that names a generation of the spec whose rollout waits for nothing. */
export const ROLLOUT_NOW = "raft.crabmq.io/rollout-now";

/** Everything that a pod template is built from, apart from the operator's own defaults. */
export interface PodSettings {
  readonly image: string;
  readonly hasCertificates: boolean;
  readonly spec: RaftClusterSpec;
}

export function inputOf({ spec, image, hasCertificates }: PodSettings): JsonObject {
  return templateInput(spec, image, { hasCertificates });
}

/** Returns the settings that the spec asks for, or null while the cluster has no image. */
export function askedSettings(
  cluster: RaftCluster,
  image: string | undefined = cluster.spec.image ?? cluster.status?.image,
): PodSettings | null {
  return image === undefined
    ? null
    : { image, hasCertificates: hasCertificates(cluster), spec: cluster.spec };
}

export function asProven(settings: PodSettings): ProvenTemplate {
  return {
    templateHash: hashOf(inputOf(settings)),
    image: settings.image,
    hasCertificates: settings.hasCertificates,
    fields: JSON.stringify(podFieldsOf(settings.spec)),
  };
}

/** Returns the proven settings, or null if none are recorded or the present CRD refuses them. */
export function provenSettings(cluster: RaftCluster): PodSettings | null {
  const proven = cluster.status?.rollout?.proven;
  if (proven === undefined) {
    return null;
  }
  // Parsing also fills in the defaults of fields that the CRD has gained since.
  const { apiVersion, kind, metadata } = cluster;
  const spec = parseJson(proven.fields);
  const parsed = parseManifest({ apiVersion, kind, metadata: { name: metadata.name }, spec });
  return parsed.kind === "invalid"
    ? null
    : { ...proven, spec: withPodFields(cluster.spec, parsed.manifest.spec) };
}

/** Returns the recorded rollout if it is about the template that the spec asks for now. */
export function currentRollout(cluster: RaftCluster): Rollout | null {
  const rollout = cluster.status?.rollout;
  if (rollout?.phase === undefined || rollout.phase === "Complete") {
    return null;
  }
  const asked = askedSettings(cluster);
  return asked !== null && hashOf(inputOf(asked)) === rollout.templateHash ? rollout : null;
}

/** Returns the resource with the spec that its pods are to follow now. */
export function withSpecInForce(cluster: RaftCluster): RaftCluster {
  const phase = currentRollout(cluster)?.phase;
  const proven = phase === "Queued" || phase === "TakenBack" ? provenSettings(cluster) : null;
  return proven === null ? cluster : { ...cluster, spec: { ...proven.spec, image: proven.image } };
}

/** Returns the image for the pods of backups, restores and mirrors, if the cluster has one yet. */
export function provenImage({ spec, status }: RaftCluster): string | undefined {
  return status?.image ?? spec.image;
}

export function hasFailed({ phase }: { readonly phase?: RolloutPhase | undefined }): boolean {
  return phase === "TakenBack" || phase === "Held";
}
