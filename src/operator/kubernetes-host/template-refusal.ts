import { HostError } from "../crd/host-error.ts";
import { describeRef, type ObjectRef } from "../kube-runtime/kube-object.ts";

/**
 * Finds the path of a pod template field in an error of the API server, such as
 * `spec.template.spec.tolerations[0].operator`.
 */
const TEMPLATE_FIELD = /\bspec\.template\.((?:metadata|spec)(?:\.\w+(?:\[[^\]]*\])*)+)/;
/** Recognizes the API server's refusal to update an immutable field. */
const IMMUTABLE_FIELD = /updates to statefulset spec for fields other than|field is immutable/;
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
  // The operator sends the stored claim templates back, so only admission can have changed them.
  const cause = IMMUTABLE_FIELD.test(error.message)
    ? ", because admission changes spec.volumeClaimTemplates or another immutable field; let the webhook or policy change such fields only on CREATE"
    : "";
  return error.code === "INVALID"
    ? new HostError(
        `${describeRef(ref)} does not accept the spec${cause}: ${error.message}`,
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
