import { FIRST_ORDINAL_ANNOTATION } from "../crd/names.ts";
import type { WorkloadObservation } from "../facts/host.ts";
import type { StatefulSet } from "../kube-runtime/kube-types.ts";

/**
 * The ordinals that a StatefulSet runs pods for. An API server whose feature
 * StatefulSetStartOrdinal is turned off drops `spec.ordinals`, and the first ordinal is then null.
 */
export function podRangeOf(
  statefulSet: StatefulSet,
): Pick<WorkloadObservation, "size" | "firstOrdinal"> {
  const replicas = statefulSet.spec?.replicas ?? 1;
  const first = requestedFirstOrdinal(statefulSet);
  const isSupported = (first ?? 0) > 0 || statefulSet.spec?.ordinals !== undefined;
  return {
    size: replicas === 0 ? 0 : (first ?? 0) + replicas,
    firstOrdinal: isSupported ? first : null,
  };
}

/**
 * The first ordinal that the operator has asked for, or null if it has asked for none. It is kept
 * in an annotation, so that a change of `spec.ordinals` by hand can be noticed and undone.
 */
export function requestedFirstOrdinal(statefulSet: StatefulSet): number | null {
  const text = statefulSet.metadata.annotations?.[FIRST_ORDINAL_ANNOTATION] ?? null;
  return text !== null && /^\d{1,4}$/.test(text) ? Number(text) : null;
}
