/** What has to change in a cluster's spec when it is copied under another name. */
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { selectorLabels } from "../../../operator/crd/names.ts";
import { isRecord, listAt, textAt, valueAt } from "../../../utils/json.ts";

/** The operator's labels whose value is the name of the cluster. */
const NAMING_LABELS = [...Object.keys(selectorLabels("")), "app.kubernetes.io/instance"];

/** Returns the fields that differ in the copy, and comments on what its owner has to change. */
export function forAnotherName({ metadata: { name }, spec }: RaftCluster): {
  readonly fields: object;
  readonly comments: readonly string[];
} {
  const pod = spec.podTemplate?.spec;
  const { affinity, topologySpreadConstraints } = pod ?? {};
  const podAntiAffinity = withoutOwnSelectors(valueAt(affinity, "podAntiAffinity"), name);
  const placement = {
    topologySpreadConstraints: withoutOwnSelectors(topologySpreadConstraints, name),
    affinity: affinity && { ...affinity, podAntiAffinity },
  };
  const secretName = spec.tls?.secretName;
  return {
    fields:
      pod === undefined
        ? {}
        : { podTemplate: { ...spec.podTemplate, spec: { ...pod, ...placement } } },
    comments:
      secretName === undefined
        ? []
        : [
            `The certificate in the Secret ${secretName} is for the pods of ${name}. Before you create this cluster, set tls.secretName to a Secret with a certificate for its own name, or remove that field.`,
          ],
  };
}

/**
 * Drops the selectors that choose the original's pods, by which the copy would be spread against
 * those pods instead of its own. Without a selector, the operator fills in the cluster's own.
 */
function withoutOwnSelectors(value: unknown, name: string): unknown {
  if (Array.isArray(value)) {
    return value.map((one) => withoutOwnSelectors(one, name));
  }
  if (!isRecord(value)) {
    return value;
  }
  const kept = Object.entries(value).filter(
    ([field, inner]) => !(field === "labelSelector" && namesCluster(inner, name)),
  );
  return Object.fromEntries(
    kept.map(([field, inner]) => [field, withoutOwnSelectors(inner, name)]),
  );
}

function namesCluster(selector: unknown, name: string): boolean {
  return NAMING_LABELS.some(
    (label) =>
      textAt(selector, "matchLabels", label) === name ||
      listAt(selector, "matchExpressions").some(
        (one) =>
          textAt(one, "key") === label &&
          textAt(one, "operator") === "In" &&
          listAt(one, "values").includes(name),
      ),
  );
}
