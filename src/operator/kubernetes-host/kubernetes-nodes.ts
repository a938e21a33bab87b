import type { RaftClusterStatus } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { claimName, podOrdinal, UNCOUNTED_AT_ANNOTATION } from "../crd/names.ts";
import type { UnplacedPod, Zones } from "../facts/host.ts";
import { countByMachine, isUnschedulable, machineFaultTolerance } from "../facts/placement.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { NODES, PERSISTENT_VOLUMES } from "../kube-runtime/kube-kinds.ts";
import {
  type KubeObject,
  type ResourceKind,
  trueConditionOf,
} from "../kube-runtime/kube-object.ts";
import { matchesTerms } from "../kube-runtime/selectors.ts";
import { isReady, isRunning, podProblem } from "./pod-problem.ts";
import type { KubernetesNodeState } from "./stuck-pod.ts";
import {
  accepts,
  isRefusedForSpread,
  isUsable,
  type PodPlacement,
  spreadLimitsOf,
  type Stranding,
  usuallyAccepts,
  whyStranded,
  yieldingConstraints,
} from "./scheduling.ts";
import type { Claim, KubeNode, NodeSelector, Pod } from "../kube-runtime/kube-types.ts";

/** How long the list of Kubernetes nodes is cached. All clusters share the cache. */
const NODES_MS = 60_000;
/**
 * How long the list of Kubernetes nodes is cached while a member's pod is being moved to another
 * Kubernetes node, has just been scheduled, or is about to get a new volume. These decisions depend
 * on whether a Kubernetes node was cordoned or uncordoned a moment ago.
 */
const NODES_OF_MOVE_MS = 1000;
/** How long the list is cached during a rolling update, which may run in hundreds of clusters. */
const NODES_OF_ROLL_MS = 5000;
/**
 * For this long after a member's pod was scheduled, it counts as just placed. During that time the
 * operator refreshes its list of Kubernetes nodes more often, and does not wait for a pod that it
 * has moved to become ready before it checks the new placement.
 */
const JUST_PLACED_MS = 60_000;
/**
 * The operator lists only this many Kubernetes nodes (one page). A pod that fits on none of them is
 * not moved, and nothing is refused because of a list that may be incomplete.
 */
const NODES_MAX = 500;
const VOLUMES_MAX = 10_000;
const ZONE_LABEL = "topology.kubernetes.io/zone";
/** How long zones are cached. They rarely change. */
const ZONES_MS = 600_000;
/**
 * For this long, a failed read fails the reconcile, so that one lost request cannot switch off the
 * care for zones. Afterwards the reconcile goes on, because it may have to repair the cluster.
 */
const RETRY_MS = 30_000;

interface KubernetesNodeList {
  readonly readMs: number;
  /** The Kubernetes nodes that take new pods. */
  readonly items: readonly KubeNode[];
  /** Every Kubernetes node, or null if there are too many or they cannot be read. */
  readonly all: readonly KubeNode[] | null;
  /**
   * The names, labels and taints of the Kubernetes nodes, which decide where a pod may run, as a
   * string for comparison.
   */
  readonly text: string;
}

export interface BetterNodes {
  /**
   * The pods that could move to a Kubernetes node with fewer members of their cluster. Null if no
   * search was made, for example because the members are already spread well enough.
   */
  readonly podNames: ReadonlySet<string> | null;
  /**
   * Checks whether the Kubernetes nodes still have the same names, labels and taints, so that the
   * result of the search for pods that could move to another Kubernetes node is still valid. Absent
   * if the Kubernetes nodes were not listed.
   */
  readonly isCurrent?: (signal: AbortSignal) => Promise<boolean>;
}

/**
 * Finds out where a member's pod could run. It only lists all Kubernetes nodes if a Raft cluster
 * has several pods on one of them or in one zone, and while its members change or restart.
 */
export class KubernetesNodes {
  readonly #client: KubeClient;
  readonly #nowMs: () => number;
  readonly #unixMs: () => number;
  #kubernetesNodes: KubernetesNodeList | null = null;
  /**
   * Caches the node affinity of each PersistentVolume, which says where it can be attached and
   * never changes.
   */
  readonly #volumeTerms = new Map<string, NodeSelector | undefined>();
  /** The zone of each Kubernetes node that was read since `sinceMs`, or null if it is unknown. */
  #zones = { sinceMs: -Infinity, byName: new Map<string, string | null>() };
  /** Since when all reads have failed, or null if the last one has succeeded. */
  #failingSinceMs: number | null = null;

  constructor(dependencies: {
    readonly client: KubeClient;
    readonly nowMs: () => number;
    readonly unixMs: () => number;
  }) {
    this.#client = dependencies.client;
    this.#nowMs = dependencies.nowMs;
    this.#unixMs = dependencies.unixMs;
  }

  /**
   * Finds the pods that could move, with their volumes, to a Kubernetes node that has fewer pods of
   * this cluster. Free memory and CPU are not checked, so only an attempt shows whether a pod fits
   * there.
   *
   * The search only runs while the pod of every member is ready. The exception is a pod that the
   * operator has just moved: it only has to be scheduled, because its placement already shows
   * whether a better Kubernetes node was available. Pods that are not Raft members never become
   * ready, so they are ignored.
   */
  async podsWithBetterNode(
    facts: {
      readonly pods: readonly Pod[];
      readonly claims: readonly Claim[];
      readonly status: Pick<RaftClusterStatus, "members" | "move" | "abandoned"> | undefined;
    },
    signal: AbortSignal,
  ): Promise<BetterNodes> {
    const { claims, status: { members, move, abandoned } = {} } = facts;
    const pods = facts.pods.filter(
      ({ metadata }) => members?.some(({ podName }) => podName === metadata.name) ?? true,
    );
    const places = pods.map((pod) => pod.spec?.nodeName);
    const isCalm = pods.every(
      (pod) =>
        pod.metadata.deletionTimestamp === undefined &&
        (isReady(pod) || (pod.metadata.name === move?.podName && this.#isJustPlaced(pod))),
    );
    const majority = Math.floor(pods.length / 2) + 1;
    const counts = countByMachine(places);
    const isCrowded =
      machineFaultTolerance(places, majority) === 0 ||
      (abandoned !== undefined && counts.size < pods.length);
    if (!isCalm || pods.length < 3 || !isCrowded) {
      return { podNames: null };
    }
    const found = new Set<string>();
    const isSteady = move === undefined && !pods.some((pod) => this.#isJustPlaced(pod));
    const ageMsMax = isSteady ? NODES_MS : NODES_OF_MOVE_MS;
    const { items, all, text } = await this.#list(ageMsMax, signal);
    for (const pod of pods) {
      const here = counts.get(pod.spec?.nodeName) ?? 0;
      const nodes = items.filter(
        (node) => (counts.get(node.metadata.name) ?? 0) + 1 < here && accepts(node, pod),
      );
      if (nodes.length > 0) {
        const terms = await this.#termsOfVolumes(pod, claims, signal);
        const restart = { pod, template: pod, pods: facts.pods, terms, nodes: all ?? [] };
        const canFollow = nodes.some((node) => terms.every((one) => matchesTerms(node, one)));
        if (canFollow && whyStranded({ ...restart, isOptional: true }) === null) {
          found.add(pod.metadata.name);
        }
      }
    }
    return {
      podNames: found,
      isCurrent: async (later) => (await this.#list(NODES_MS, later)).text === text,
    };
  }

  /**
   * Returns the state of each Kubernetes node that has a pod whose deletion is overdue, or a pod
   * that seems to run but is not ready, keyed by the node's name. Kubernetes marks the pods of a
   * silent node as not ready, and leaves the rest of their status as it was.
   */
  async statesOfTroubledPods(
    pods: readonly Pod[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, KubernetesNodeState>> {
    const states = new Map<string, KubernetesNodeState>();
    for (const pod of pods) {
      const name = pod.spec?.nodeName ?? null;
      const dueMs = Date.parse(pod.metadata.deletionTimestamp ?? "");
      // The pods of a silent node are deleted after five minutes, and are unready by then.
      const isDown = !isReady(pod) && (isRunning(pod) || !Number.isNaN(dueMs));
      if (name !== null && !states.has(name) && (isDown || dueMs <= this.#unixMs())) {
        const found = await this.#read(NODES, { fieldSelector: `metadata.name=${name}` }, signal);
        states.set(name, found === null ? "unknown" : stateOf(found[0]));
      }
    }
    return states;
  }

  /** Explains why the pod's successor could not be scheduled. Returns null if nothing says so. */
  async whyStranded(
    facts: {
      readonly pod: Pod;
      readonly template: PodPlacement;
      readonly pods: readonly Pod[];
      readonly claims: readonly Claim[];
    },
    signal: AbortSignal,
  ): Promise<Stranding | null> {
    const terms = await this.#termsOfVolumes(facts.pod, facts.claims, signal);
    if (terms.every((one) => one === undefined) || terms.includes(NOWHERE)) {
      return null;
    }
    const { all } = await this.#list(NODES_OF_ROLL_MS, signal);
    return whyStranded({ ...facts, terms, nodes: all ?? [] });
  }

  async unplacedPods(
    facts: {
      readonly clusterName: string;
      readonly pods: readonly Pod[];
      readonly claims: readonly Claim[];
    },
    signal: AbortSignal,
  ): Promise<readonly UnplacedPod[]> {
    const { clusterName, pods, claims } = facts;
    const bound = claims
      .filter(({ metadata, spec }) => spec?.volumeName && metadata.deletionTimestamp === undefined)
      .map(({ metadata }) => metadata.name);
    const refused = pods.filter(
      (pod) => isUnschedulable({ problem: podProblem(pod) }) && yieldingConstraints(pod).length > 0,
    );
    const found: UnplacedPod[] = [];
    for (const pod of refused) {
      const ordinal = podOrdinal(clusterName, pod.metadata.name);
      if (ordinal !== null && bound.includes(claimName(clusterName, ordinal))) {
        const isForSpread = isRefusedForSpread(pod);
        const terms = await this.#termsOfVolumes(pod, claims, signal);
        const { all } = await this.#list(isForSpread ? NODES_OF_ROLL_MS : NODES_MS, signal);
        const markedMs = Date.parse(pod.metadata.annotations?.[UNCOUNTED_AT_ANNOTATION] ?? "");
        found.push({
          ordinal,
          isRefusedForSpread: isForSpread,
          uncountedAtMs: Number.isNaN(markedMs) ? null : markedMs,
          limits: all === null ? [] : spreadLimitsOf(clusterName, { pod, pods, terms, nodes: all }),
        });
      }
    }
    return found;
  }

  /** Returns undefined for fewer than three scheduled pods, or if the zone of one is unknown. */
  async zonesOf(
    {
      pods,
      status,
    }: { readonly pods: readonly Pod[]; readonly status: RaftClusterStatus | undefined },
    signal: AbortSignal,
  ): Promise<Zones | undefined> {
    const machines = pods.flatMap((pod) => pod.spec?.nodeName ?? []);
    if (machines.length < 3) {
      return undefined;
    }
    const ofMachine = new Map<string, string>();
    for (const machine of machines) {
      const zone = await this.#zoneOf(machine, signal);
      if (zone === null) {
        return undefined;
      }
      ofMachine.set(machine, zone);
    }
    const used = new Set(ofMachine.values());
    const { operation, replacements } = status ?? {};
    const isChanging = (operation ?? replacements?.volumeChange) !== undefined;
    // Three zones are enough to survive the loss of one, except for four members.
    const enough = (status?.members ?? machines).length === 4 ? 4 : 3;
    if (used.size >= enough && !isChanging) {
      return { ofMachine, usable: used };
    }
    // A member's volume is about to be deleted, on the assumption that its zone takes a new one.
    const isRemoving = operation?.type === "RemoveMember" && operation.cause === "VolumeChange";
    const ageMsMax = isRemoving ? NODES_OF_MOVE_MS : isChanging ? NODES_MS : ZONES_MS;
    const { items, all } = await this.#list(ageMsMax, signal);
    const zonesWith = (nodes: readonly KubeNode[], fits: typeof accepts): readonly string[] =>
      nodes
        .filter((node) => pods.some((pod) => fits(node, pod)))
        .flatMap(({ metadata }) => metadata.labels?.[ZONE_LABEL] ?? []);
    const usable = new Set([...used, ...zonesWith(all ?? items, usuallyAccepts)]);
    return isChanging && all !== null
      ? { ofMachine, usable, open: new Set(zonesWith(items, accepts)) }
      : { ofMachine, usable };
  }

  async #zoneOf(name: string, signal: AbortSignal): Promise<string | null> {
    if (this.#nowMs() - this.#zones.sinceMs >= ZONES_MS) {
      this.#zones = { sinceMs: this.#nowMs(), byName: new Map() };
    }
    const { byName } = this.#zones;
    if (!byName.has(name)) {
      const found = await this.#read(NODES, { fieldSelector: `metadata.name=${name}` }, signal);
      byName.set(name, found?.[0]?.metadata.labels?.[ZONE_LABEL] ?? null);
    }
    return byName.get(name) ?? null;
  }

  #isJustPlaced(pod: Pod): boolean {
    const placed = trueConditionOf(pod, "PodScheduled");
    const placedMs = Date.parse(placed?.lastTransitionTime ?? "");
    return this.#unixMs() - placedMs < JUST_PLACED_MS;
  }

  async #list(ageMsMax: number, signal: AbortSignal): Promise<KubernetesNodeList> {
    if (
      this.#kubernetesNodes === null ||
      this.#nowMs() - this.#kubernetesNodes.readMs >= ageMsMax
    ) {
      const found = await this.#read(NODES, { itemsMax: NODES_MAX }, signal);
      const items = found?.filter(isUsable) ?? [];
      const all = found !== null && found.length < NODES_MAX ? found : null;
      const text = JSON.stringify(
        items.map((node) => [node.metadata.name, node.metadata.labels, node.spec?.taints ?? []]),
      );
      this.#kubernetesNodes = { readMs: this.#nowMs(), items, all, text };
    }
    return this.#kubernetesNodes;
  }

  /**
   * Returns the node affinity of each PersistentVolume that the pod uses. A Kubernetes node must
   * match all of them to run the pod.
   */
  async #termsOfVolumes(
    pod: Pod,
    claims: readonly Claim[],
    signal: AbortSignal,
  ): Promise<readonly (NodeSelector | undefined)[]> {
    const names = (pod.spec?.volumes ?? []).flatMap((volume) => {
      const claim = volume.persistentVolumeClaim?.claimName ?? null;
      return claim === null ? [] : [claim];
    });
    const terms: (NodeSelector | undefined)[] = [];
    for (const name of names) {
      const claim = claims.find(({ metadata }) => metadata.name === name);
      terms.push(await this.#termsOfVolume(claim?.spec?.volumeName ?? null, signal));
    }
    // A pod without a persistent volume would lose its data if it were moved, so it matches no
    // other Kubernetes node.
    return terms.length === 0 ? [NOWHERE] : terms;
  }

  async #termsOfVolume(
    name: string | null,
    signal: AbortSignal,
  ): Promise<NodeSelector | undefined> {
    if (name === null) {
      return NOWHERE;
    }
    if (!this.#volumeTerms.has(name)) {
      const scope = { fieldSelector: `metadata.name=${name}` };
      const [volume] = (await this.#read(PERSISTENT_VOLUMES, scope, signal)) ?? [];
      if (volume === undefined) {
        return NOWHERE;
      }
      if (this.#volumeTerms.size >= VOLUMES_MAX) {
        this.#volumeTerms.clear();
      }
      const required = volume.spec?.nodeAffinity?.required;
      this.#volumeTerms.set(name, required);
    }
    return this.#volumeTerms.get(name);
  }

  /**
   * Lists cluster-scoped objects. Returns null if that keeps failing, or if the operator only has
   * roles in some namespaces.
   */
  async #read<Stored extends KubeObject>(
    kind: ResourceKind<Stored>,
    scope: { readonly fieldSelector?: string; readonly itemsMax?: number },
    signal: AbortSignal,
  ): Promise<readonly Stored[] | null> {
    try {
      const { items } = await this.#client.list(kind, { namespace: null, ...scope }, signal);
      this.#failingSinceMs = null;
      return items;
    } catch (error) {
      if (!(error instanceof HostError)) {
        throw error;
      }
      if (error.code === "UNAVAILABLE") {
        this.#failingSinceMs ??= this.#nowMs();
        if (this.#nowMs() - this.#failingSinceMs < RETRY_MS) {
          throw error;
        }
      }
      return null;
    }
  }
}

/** A node selector that matches no Kubernetes node. */
const NOWHERE = { nodeSelectorTerms: [] };

function stateOf(node: KubeNode | undefined): KubernetesNodeState {
  return node === undefined ? "gone" : isReady(node) ? "working" : "silent";
}
