import { HostError } from "../crd/host-error.ts";
import { describeRef, type ObjectRef } from "../kube-runtime/kube-object.ts";

/**
 * Finds the path of a pod template field in an error of the API server, such as
 * `spec.template.spec.tolerations[0].operator`.
 */
const TEMPLATE_FIELD = /\bspec\.template\.((?:metadata|spec)(?:\.\w+(?:\[[^\]]*\])*)+)/;
/**
 * Maps the pod template's fields to the RaftCluster's fields that set them, for those that are not
 * under `spec.podTemplate`.
 */
const OWN_FIELDS: readonly (readonly [RegExp, string])[] = [
  [/^spec\.containers\[\d+\]\.(image|imagePullPolicy|resources)\b/, "spec.$1"],
  [/^spec\.(imagePullSecrets|terminationGracePeriodSeconds)\b/, "spec.$1"],
];

/**
 * Rewrites the API server's refusal of a StatefulSet so that it names the responsible field of the
 * RaftCluster. The API server reports some refusals as an internal error, such as a duplicate key
 * in a list. These become INVALID too, because they need human action.
 */
export function templateRefusal(ref: ObjectRef, error: HostError): HostError {
  const [, found] = TEMPLATE_FIELD.exec(error.message) ?? [];
  if (found !== undefined) {
    const field = fieldOfSpec(found);
    return new HostError(
      `${describeRef(ref)} does not accept ${field} and keeps the last pod template that it accepted: ${error.message}`,
      { code: "INVALID", what: field },
      { cause: error },
    );
  }
  return error.code === "INVALID"
    ? new HostError(
        `${describeRef(ref)} does not accept the spec; spec.storage.storageClassName cannot change while the cluster is being created on existing volumes: ${error.message}`,
        error.detail,
        { cause: error },
      )
    : error;
}

function fieldOfSpec(templateField: string): string {
  const own = OWN_FIELDS.find(([pattern]) => pattern.test(templateField));
  return own === undefined
    ? `spec.podTemplate.${templateField}`
    : templateField.replace(own[0], own[1]);
}
