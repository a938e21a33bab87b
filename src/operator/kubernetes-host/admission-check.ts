import { HostError } from "../crd/host-error.ts";
import { CONTAINER_NAME, REQUESTED_ANNOTATION, TEMPLATE_HASH_ANNOTATION } from "../crd/names.ts";
import { describeRef, type ObjectRef } from "../kube-runtime/kube-object.ts";
import type { StatefulSet } from "../kube-runtime/kube-types.ts";
import { undoingPatch } from "./hand-changes.ts";
import type { StatefulSetManifest } from "./manifests/stateful-set.ts";
import { recordOf, requestOf, valuesOf } from "./request-record.ts";

/**
 * Compares an accepted write of the StatefulSet with what was stored.
 *
 * @throws HostError INVALID with the fields whose change the operator cannot work with.
 */
export function checkAdmitted(
  ref: ObjectRef,
  write: {
    readonly manifest: StatefulSetManifest;
    readonly stored: StatefulSet;
    /** Whether the claim template seems to differ from the spec, which a record must confirm. */
    readonly needsRecord: boolean;
  },
): void {
  const { manifest, stored, needsRecord } = write;
  const isChanged = {
    [`metadata.annotations[${REQUESTED_ANNOTATION}]`]:
      requestOf(stored).image !== valuesOf(manifest).image ||
      (needsRecord && recordOf(stored) === null),
    "spec.replicas": stored.spec?.replicas !== manifest.spec.replicas,
    [`spec.template.metadata.annotations[${TEMPLATE_HASH_ANNOTATION}]`]:
      stored.spec?.template.metadata?.annotations?.[TEMPLATE_HASH_ANNOTATION] !==
      manifest.spec.template.metadata.annotations[TEMPLATE_HASH_ANNOTATION],
    [`spec.template.spec.containers[${CONTAINER_NAME}]`]: valuesOf(stored).image === "",
  };
  const fields = [
    ...Object.entries(isChanged).flatMap(([field, changed]) => (changed ? [field] : [])),
    ...Object.keys(undoingPatch(stored) ?? {}).map((field) => `spec.${field}`),
  ].join(", ");
  if (fields !== "") {
    throw new HostError(
      `admission changes ${fields} of ${describeRef(ref)}, which the operator must control: exempt the StatefulSet from the webhook or policy that does this`,
      { code: "INVALID", what: fields },
    );
  }
}
