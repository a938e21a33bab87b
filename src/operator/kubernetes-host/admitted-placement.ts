/**
 * Foresees the placement rules that admission will add to a pod's successor. A dry run would show
 * them, but needs the permission to create pods. So the operator assumes that the successor gets
 * what the present pods have got beyond their own templates.
 */
import { valueAt } from "../../utils/json.ts";
import { TEMPLATE_HASH_ANNOTATION } from "../crd/names.ts";
import { hashOf } from "../crd/template-hash.ts";
import type {
  ManagedFieldsEntry,
  NodeAffinity,
  Pod,
  PodSpec,
  StatefulSetSpec,
  Toleration,
  TopologySpreadConstraint,
} from "../kube-runtime/kube-types.ts";

type Template = StatefulSetSpec["template"];
type Placement = Pick<
  PodSpec,
  "tolerations" | "nodeSelector" | "affinity" | "topologySpreadConstraints"
>;

/** A pod template's hash, and a hash of each of its tolerations, selectors and constraints. */
export interface TemplateRules {
  readonly hash: string;
  readonly rules: readonly string[];
}

export function placementRulesOf(template: {
  readonly metadata?: Template["metadata"];
  readonly spec?: Placement;
}): TemplateRules {
  const { metadata, spec = {} } = template;
  const rules = [
    ...(spec.tolerations ?? []),
    ...Object.entries(spec.nodeSelector ?? {}),
    ...(spec.affinity?.nodeAffinity === undefined ? [] : [spec.affinity.nodeAffinity]),
    ...(spec.topologySpreadConstraints ?? []),
  ];
  return {
    hash: metadata?.annotations?.[TEMPLATE_HASH_ANNOTATION] ?? "",
    rules: rules.map(hashOf),
  };
}

/** Returns the StatefulSet's template with the placement that the pod's successor will have. */
export function successorOf(
  pod: Pod,
  facts: {
    readonly template: Template;
    readonly earlier: readonly TemplateRules[];
    readonly pods: readonly Pod[];
  },
): Template {
  const { template, pods } = facts;
  const { spec } = template;
  if (spec === undefined) {
    return template;
  }
  const templates = [...facts.earlier, placementRulesOf(template)];
  const ownRules = rulesBehind(pod, templates);
  const admitted = admittedTo(pod, ownRules);
  // The newest pod shows best whether a policy for tolerations was installed or removed. Selectors
  // are taken from the pod itself, because a policy may send each ordinal to another zone.
  const newest = pods.reduce((one, other) => (isNewer(other, one) ? other : one), pod);
  const { tolerations } = admittedTo(newest, rulesBehind(newest, templates));
  // A rule that the user has set since the pod was created wins over the one from admission, which
  // may only have been a default.
  const isNew = (rule: unknown): boolean => rule !== undefined && !ownRules?.has(hashOf(rule));
  const newSelectors = Object.entries(spec.nodeSelector ?? {}).filter(isNew);
  const [nodeAffinity] = isNew(spec.affinity?.nodeAffinity) ? [] : admitted.nodeAffinities;
  return {
    ...template,
    spec: {
      ...spec,
      tolerations: [...(spec.tolerations ?? []), ...tolerations],
      nodeSelector: {
        ...spec.nodeSelector,
        ...Object.fromEntries([...admitted.selectors, ...newSelectors]),
      },
      affinity: { ...spec.affinity, ...(nodeAffinity && { nodeAffinity }) },
      topologySpreadConstraints: [
        ...(spec.topologySpreadConstraints ?? []),
        ...admitted.constraints,
      ],
    },
  };
}

function isNewer(pod: Pod, other: Pod): boolean {
  return (pod.metadata.creationTimestamp ?? "") > (other.metadata.creationTimestamp ?? "");
}

/** Returns the rules of the template that the pod was created from, or null if it is unknown. */
function rulesBehind(pod: Pod, templates: readonly TemplateRules[]): ReadonlySet<string> | null {
  const ownHash = pod.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION];
  const own = templates.filter(({ hash }) => hash === ownHash);
  return own.length === 0 ? null : new Set(own.flatMap(({ rules }) => rules));
}

interface AdmittedRules {
  readonly tolerations: readonly Toleration[];
  readonly selectors: readonly (readonly [string, string])[];
  readonly nodeAffinities: readonly NodeAffinity[];
  readonly constraints: readonly TopologySpreadConstraint[];
}

/** Returns those of the pod's rules that are known to come from admission. */
function admittedTo({ metadata, spec }: Pod, ownRules: ReadonlySet<string> | null): AdmittedRules {
  const managersOf = (...path: readonly string[]): readonly ManagedFieldsEntry[] =>
    (metadata.managedFields ?? []).filter(
      ({ fieldsV1 }) => valueAt(fieldsV1, "f:spec", ...path) !== undefined,
    );
  // Only a pod's creator can manage its restart policy, which never changes.
  const [creator] = managersOf("f:restartPolicy");
  const admitted = <Rule>(rules: readonly Rule[], ...path: readonly string[]): readonly Rule[] => {
    const managers = managersOf(...path);
    // The API server assigns managers before admission, so a field without one was not in the
    // template. A field with another manager than the creator was changed by hand.
    if (creator !== undefined && !managers.includes(creator)) {
      return managers.length === 0 ? rules : [];
    }
    return ownRules === null ? [] : rules.filter((rule) => !ownRules.has(hashOf(rule)));
  };
  const nodeAffinity = spec?.affinity?.nodeAffinity;
  return {
    tolerations: admitted(spec?.tolerations ?? [], "f:tolerations"),
    selectors: admitted(Object.entries(spec?.nodeSelector ?? {}), "f:nodeSelector"),
    nodeAffinities: admitted(nodeAffinity ? [nodeAffinity] : [], "f:affinity", "f:nodeAffinity"),
    constraints: admitted(spec?.topologySpreadConstraints ?? [], "f:topologySpreadConstraints"),
  };
}

/**
 * Names the fields in which a pod differs from the template, as an addition to the explanation why
 * its successor could not be scheduled. The text is empty if there are none.
 */
export function differenceClause({ spec }: Pod, template: Template): string {
  const { rules } = placementRulesOf(template);
  const fields = Object.entries({
    // Kubernetes gives every pod tolerations for its own taints.
    tolerations: (spec?.tolerations ?? []).filter(
      ({ key = "" }) => !key.startsWith("node.kubernetes.io/"),
    ),
    nodeSelector: Object.entries(spec?.nodeSelector ?? {}),
    affinity: spec?.affinity?.nodeAffinity === undefined ? [] : [spec.affinity.nodeAffinity],
  })
    .filter(([, own]) => own.some((rule) => !rules.includes(hashOf(rule))))
    .map(([field]) => `spec.podTemplate.spec.${field}`);
  return fields.length === 0
    ? ""
    : `; the pod has rules from admission or from an earlier spec, so check ${fields.join(" and ")}`;
}
