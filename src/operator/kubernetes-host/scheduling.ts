/** The parts of the scheduler's rules that the operator needs to foresee where a pod can run. */
import { podOrdinal, UNCOUNTED_LABEL } from "../crd/names.ts";
import type { SpreadLimit } from "../facts/host.ts";
import type {
  KubeNode,
  NodeSelector,
  Pod,
  Taint,
  Toleration,
  TopologySpreadConstraint,
} from "../kube-runtime/kube-types.ts";
import { matchesLabels, matchesTerms } from "../kube-runtime/selectors.ts";
import { isReady, podProblem } from "./pod-problem.ts";

/** What a pod or its template says about where the pod may run. */
export interface PodPlacement {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
  readonly spec?: Pod["spec"];
}

export interface Restart {
  readonly pod: Pod;
  /** What the pod's successor is created from. */
  readonly template: PodPlacement;
  /** All pods of the Raft cluster. */
  readonly pods: readonly Pod[];
  /** The node affinity of each of the pod's volumes. */
  readonly terms: readonly (NodeSelector | undefined)[];
  /** All Kubernetes nodes, including those that take no pods now. */
  readonly nodes: readonly KubeNode[];
  /** True if nobody has asked for the restart, so that it must not need uncounted pods. */
  readonly isOptional?: boolean;
}

export interface Stranding {
  /** Why the pod's successor could not be scheduled, and what would let it. */
  readonly why: string;
  /** Whether a member with a new volume would find a place instead. */
  readonly isCuredByNewVolume: boolean;
}

/**
 * Finds out why a pod's successor could not be scheduled where its volumes are, or returns null.
 *
 * A lack of memory, or a selector for a pool that has no Kubernetes nodes there yet, is no such
 * reason, because an autoscaler may add a node as soon as a pod waits for it.
 */
export function whyStranded(restart: Restart): Stranding | null {
  const { pod, template, terms, nodes } = restart;
  const reachable = nodes.filter((node) => terms.every((one) => matchesTerms(node, one)));
  const own = reachable.find(({ metadata }) => metadata.name === pod.spec?.nodeName);
  if (own === undefined) {
    // The pod has no place yet, or its volumes are not known.
    return null;
  }
  const isOpen = (node: KubeNode): boolean => isUsable(node) && accepts(node, template);
  const selected = reachable.filter((node) => isSelectedBy(template, node));
  if (selected.length > 0 && !selected.some(isOpen)) {
    const why =
      "all Kubernetes nodes that can use its volume are cordoned, tainted or not ready; make one of them available";
    return { why, isCuredByNewVolume: false };
  }
  if (selected.length === 0 && excludesPlaceOf(own, restart)) {
    const why = "its nodeSelector or node affinity excludes the place of its volume; change that";
    return { why, isCuredByNewVolume: nodes.some(isOpen) };
  }
  // The operator gets the successor past its spread constraints, by marking pods as uncounted.
  if (restart.isOptional !== true && heedsUncounted(pod) && heedsUncounted(template)) {
    return null;
  }
  for (const constraint of template.spec?.topologySpreadConstraints ?? []) {
    const { topologyKey: key, whenUnsatisfiable, maxSkew } = constraint;
    const [domain, ...others] = new Set(reachable.map(({ metadata }) => metadata.labels?.[key]));
    const isTied = domain !== undefined && others.length === 0;
    const skew = isTied ? skewIn(domain, constraint, restart) : 0;
    if (whenUnsatisfiable === "DoNotSchedule" && skew > maxSkew) {
      const open = new Set(
        nodes.filter(isOpen).flatMap((node) => node.metadata.labels?.[key] ?? []),
      );
      return {
        why: `its volume ties it to ${key}=${domain}, where it would cause a skew of ${skew}, and the topology spread constraint allows ${maxSkew}; relax the constraint`,
        isCuredByNewVolume: [...open].some((one) => skewIn(one, constraint, restart) <= maxSkew),
      };
    }
  }
  return null;
}

/** Whether not even a new Kubernetes node could both be selected and use the pod's volumes. */
function excludesPlaceOf(own: KubeNode, { template, terms, nodes }: Restart): boolean {
  const keys = terms
    .flatMap((one) => one?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key));
  const place = Object.entries(own.metadata.labels ?? {}).filter(([key]) => keys.includes(key));
  const movedThere = (node: KubeNode): KubeNode => ({
    ...node,
    metadata: {
      ...node.metadata,
      labels: { ...node.metadata.labels, ...Object.fromEntries(place) },
    },
  });
  const elsewhere = nodes.filter((node) => isSelectedBy(template, node));
  return (
    keys.includes("kubernetes.io/hostname") ||
    (elsewhere.length > 0 && !elsewhere.some((node) => isSelectedBy(template, movedThere(node))))
  );
}

/** Returns by how many pods a domain would exceed the emptiest one, with the successor in it. */
function skewIn(
  domain: string,
  constraint: TopologySpreadConstraint,
  { pod, template, pods, nodes }: Restart,
): number {
  const { labelSelector, minDomains = 1, matchLabelKeys = [] } = constraint;
  // With matchLabelKeys, the count depends on labels that only the successor itself will have.
  if (labelSelector === undefined || matchLabelKeys.length > 0) {
    return 0;
  }
  const isSelected = ({ metadata }: PodPlacement): boolean =>
    matchesLabels(metadata?.labels ?? {}, labelSelector);
  const counted = pods.filter((one) => one !== pod && isSelected(one));
  const domains = podsByDomain(constraint, { template, pods: counted, nodes });
  const counts = [...domains.values()].map(({ length }) => length);
  const least = counts.length < minDomains ? 0 : Math.min(...counts);
  return (domains.get(domain)?.length ?? 0) + Number(isSelected(template)) - least;
}

/** Groups the placed pods by the domains that a constraint compares, including the empty ones. */
function podsByDomain(
  constraint: TopologySpreadConstraint,
  { template, pods, nodes }: Pick<Restart, "template" | "pods" | "nodes">,
): ReadonlyMap<string, readonly Pod[]> {
  const present = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const domains = new Map<string, readonly Pod[]>();
  for (const node of nodes) {
    const value = node.metadata.labels?.[constraint.topologyKey];
    const isEligible =
      (constraint.nodeAffinityPolicy === "Ignore" || isSelectedBy(template, node)) &&
      (constraint.nodeTaintsPolicy !== "Honor" || isToleratedBy(template, node));
    if (value !== undefined && isEligible) {
      const here = present.filter(({ spec }) => spec?.nodeName === node.metadata.name);
      domains.set(value, [...(domains.get(value) ?? []), ...here]);
    }
  }
  return domains;
}

/** Whether all constraints leave out uncounted pods, which one from an admission policy may not. */
function heedsUncounted({ spec }: PodPlacement): boolean {
  return (spec?.topologySpreadConstraints ?? []).every(
    (constraint) => constraint.labelSelector === undefined || excludesUncounted(constraint),
  );
}

function excludesUncounted({ labelSelector }: TopologySpreadConstraint): boolean {
  return labelSelector?.matchExpressions?.some(({ key }) => key === UNCOUNTED_LABEL) === true;
}

/** Returns the strict constraints that the operator can get a pod past, by marking pods. */
export function yieldingConstraints({ spec }: Pod): readonly TopologySpreadConstraint[] {
  return (spec?.topologySpreadConstraints ?? []).filter(
    (one) => one.whenUnsatisfiable === "DoNotSchedule" && excludesUncounted(one),
  );
}

/**
 * Whether the scheduler has refused a Kubernetes node for the skew that the pod would cause. It
 * checks cordons, taints, resources and volumes first, so that node has passed those checks.
 */
export function isRefusedForSpread(pod: Pod): boolean {
  return /topology spread constraints(?! \(missing required label)/.test(podProblem(pod) ?? "");
}

/** Describes what the strict constraints of a pod that waits for a place are counting. */
export function spreadLimitsOf(
  clusterName: string,
  { pod, pods, terms, nodes }: Pick<Restart, "pod" | "pods" | "terms" | "nodes">,
): readonly SpreadLimit[] {
  const reachable = nodes.filter((node) => terms.every((one) => matchesTerms(node, one)));
  const open = reachable.filter((node) => isUsable(node) && accepts(node, pod));
  const places = open.length > 0 ? open : reachable;
  const own = pod.metadata.labels ?? {};
  const ordinalsOf = (some: readonly Pod[]): readonly number[] =>
    some.flatMap(({ metadata }) => podOrdinal(clusterName, metadata.name) ?? []);
  return yieldingConstraints(pod).map((constraint) => {
    const { topologyKey, maxSkew, labelSelector, minDomains = 1, matchLabelKeys = [] } = constraint;
    const selected = pods.filter(({ metadata }) => {
      const { [UNCOUNTED_LABEL]: _mark, ...labels } = metadata.labels ?? {};
      const isAlike = matchLabelKeys.every((key) => !(key in own) || own[key] === labels[key]);
      return isAlike && matchesLabels(labels, labelSelector ?? {});
    });
    const found = [...podsByDomain(constraint, { template: pod, pods: selected, nodes })];
    const names = new Set(places.map(({ metadata }) => metadata.labels?.[topologyKey]));
    const domains = found.map(([, here]) => ordinalsOf(here));
    return {
      maxSkew,
      // The scheduler takes a domain that minDomains asks for in vain as an empty one.
      domains: domains.length < minDomains ? [...domains, []] : domains,
      reachable: found.filter(([name]) => names.has(name)).map(([, here]) => ordinalsOf(here)),
    };
  });
}

export function isUsable(node: KubeNode): boolean {
  return (
    node.metadata.deletionTimestamp === undefined &&
    node.spec?.unschedulable !== true &&
    isReady(node)
  );
}

/**
 * Whether the pod's node selector, node affinity and tolerations allow it to be scheduled on this
 * Kubernetes node.
 */
export function accepts(node: KubeNode, pod: PodPlacement): boolean {
  return isSelectedBy(pod, node) && isToleratedBy(pod, node);
}

/** Like `accepts`, but disregards the taints by which Kubernetes marks a cordon or an outage. */
export function usuallyAccepts(node: KubeNode, pod: PodPlacement): boolean {
  const taints = node.spec?.taints?.filter(({ key }) => !key.startsWith("node.kubernetes.io/"));
  return accepts({ ...node, spec: { taints: taints ?? [] } }, pod);
}

function isSelectedBy({ spec }: PodPlacement, node: KubeNode): boolean {
  const required = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return (
    matchesLabels(node.metadata.labels ?? {}, { matchLabels: spec?.nodeSelector ?? {} }) &&
    matchesTerms(node, required)
  );
}

function isToleratedBy({ spec }: PodPlacement, node: KubeNode): boolean {
  return (node.spec?.taints ?? []).every(
    (taint) =>
      taint.effect === "PreferNoSchedule" ||
      (spec?.tolerations ?? []).some((toleration) => tolerates(toleration, taint)),
  );
}

function tolerates(
  { key = "", effect = "", operator, value = "" }: Toleration,
  taint: Taint,
): boolean {
  const isAnyValue = operator === "Exists";
  return (
    (effect === "" || effect === taint.effect) &&
    (key === "" ? isAnyValue : key === taint.key) &&
    (isAnyValue || value === (taint.value ?? ""))
  );
}
