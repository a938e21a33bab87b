import { integerAt, textAt, valueAt } from "../../utils/json.ts";
import { FIRST_ORDINAL_ANNOTATION } from "../crd/names.ts";
import type { WorkloadObservation } from "../facts/host.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";

/**
 * The ordinals that a StatefulSet runs pods for. An API server whose feature
 * StatefulSetStartOrdinal is turned off drops `spec.ordinals`, and the first ordinal is then null.
 */
export function podRangeOf(
  statefulSet: KubeObject,
): Pick<WorkloadObservation, "size" | "firstOrdinal"> {
  const replicas = integerAt(statefulSet, "spec", "replicas") ?? 1;
  const first = requestedFirstOrdinal(statefulSet);
  const isSupported = (first ?? 0) > 0 || valueAt(statefulSet, "spec", "ordinals") !== undefined;
  return {
    size: replicas === 0 ? 0 : (first ?? 0) + replicas,
    firstOrdinal: isSupported ? first : null,
  };
}

/**
 * The first ordinal that the operator has asked for, or null if it has asked for none. It is kept
 * in an annotation, so that a change of `spec.ordinals` by hand can be noticed and undone.
 */
export function requestedFirstOrdinal(statefulSet: KubeObject): number | null {
  const text = textAt(statefulSet, "metadata", "annotations", FIRST_ORDINAL_ANNOTATION);
  return text !== null && /^\d{1,4}$/.test(text) ? Number(text) : null;
}
