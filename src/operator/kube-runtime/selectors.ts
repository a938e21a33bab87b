import type { KubeNode, NodeSelector, NodeSelectorRequirement } from "./kube-types.ts";

/**
 * Whether a Kubernetes node matches a `NodeSelector`, as pods and volumes have it: any of its
 * terms, and all expressions of that term. An absent one matches every Kubernetes node.
 */
export function matchesTerms(node: KubeNode, selector: NodeSelector | undefined): boolean {
  if (selector === undefined) {
    return true;
  }
  const { labels = {}, name } = node.metadata;
  return selector.nodeSelectorTerms.some((term) => {
    const expressions = term.matchExpressions ?? [];
    const fields = term.matchFields ?? [];
    return (
      expressions.length + fields.length > 0 &&
      expressions.every((one) => matches(one, labels[one.key])) &&
      fields.every((one) => matches(one, one.key === "metadata.name" ? name : undefined))
    );
  });
}

/** Whether the labels match a `LabelSelector`. An empty one matches all. */
export function matchesLabels(
  labels: Readonly<Record<string, string>>,
  selector: {
    readonly matchLabels?: Readonly<Record<string, string>>;
    readonly matchExpressions?: readonly NodeSelectorRequirement[];
  },
): boolean {
  const { matchLabels = {}, matchExpressions = [] } = selector;
  const valueOf = (key: string): string | undefined =>
    Object.hasOwn(labels, key) ? labels[key] : undefined;
  return (
    Object.entries(matchLabels).every(([key, value]) => valueOf(key) === value) &&
    matchExpressions.every((one) => matches(one, valueOf(one.key)))
  );
}

function matches(
  { operator, values = [] }: NodeSelectorRequirement,
  value: string | undefined,
): boolean {
  switch (operator) {
    case "In":
      return value !== undefined && values.includes(value);
    case "NotIn":
      return value === undefined || !values.includes(value);
    case "Exists":
      return value !== undefined;
    case "DoesNotExist":
      return value === undefined;
    case "Gt":
      return Number(value) > Number(values[0]);
    case "Lt":
      return Number(value) < Number(values[0]);
    default:
      // An unknown selector operator (other than `In`, `Exists` and so on) from a newer Kubernetes
      // version counts as no match, because not moving a pod is better than moving it in vain.
      return false;
  }
}
