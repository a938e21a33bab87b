import type { RaftCluster, RaftClusterStatus, ClusterEvent } from "../crd/api-types.ts";
import { FINALIZER, RECOVER_FROM } from "../crd/api-types.ts";
import type { CertificateStore } from "../cluster-certificates/certificate-store.ts";
import type {
  CompleteBackup,
  Host,
  HostObservation,
  PodCounting,
  PodObservation,
  PodRemoval,
  SharedFiles,
  VolumeObservation,
  WorkloadObservation,
  WorkloadRequest,
} from "../facts/host.ts";
import type { ClusterKey } from "../crd/names.ts";
import { HostError } from "../crd/host-error.ts";
import { buildResources } from "./manifests/index.ts";
import type { Manifest } from "./manifests/manifest.ts";
import {
  claimName,
  peerServiceName,
  podDisruptionBudgetName,
  podName,
  podOrdinal,
  selectorText,
  statefulSetName,
  UNCOUNTED_AT_ANNOTATION,
  UNCOUNTED_LABEL,
} from "../crd/names.ts";
import { auxiliaryPolicyName, networkPolicyName } from "./manifests/network-policy.ts";
import type { PodDisruptionBudgetManifest } from "./manifests/pod-disruption-budget.ts";
import { buildTokenSecret } from "./manifests/token-secret.ts";
import type { EventRecorder } from "../kube-runtime/event-recorder.ts";
import type { Clock } from "../../utils/clock.ts";
import { KUBE_CLIENT_DEFAULTS, type KubeClient } from "../kube-runtime/kube-client.ts";
import {
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  RAFT_CLUSTERS,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  STATEFUL_SETS,
  VOLUME_CLAIMS,
} from "../kube-runtime/kube-kinds.ts";
import { describeRef, type ObjectRef, type ResourceKind } from "../kube-runtime/kube-object.ts";
import { differenceClause, successorOf } from "./admitted-placement.ts";
import { CertificateSecrets } from "./certificate-secrets.ts";
import { whyNotGrowing, podsToRemount, resizeClaim } from "./claim-size.ts";
import { listClaims } from "./claims.ts";
import { whyCopyWaits, withClusterRecord } from "./copied-cluster.ts";
import { allowDeletion } from "./deletion-protection.ts";
import { evict } from "./eviction.ts";
import { fieldsSetByHand, takenOverFields, undoingPatch } from "./hand-changes.ts";
import { KubernetesNodes, type BetterNodes } from "./kubernetes-nodes.ts";
import { findLatestBackup } from "./latest-backup.ts";
import {
  observePod,
  observeVolume,
  observeWorkload,
  wantedTemplate,
  type AdminDial,
} from "./observation.ts";
import { checkOurs, checkUsable, isOurs, isOwned, OwnedObjects } from "./owned-objects.ts";
import { toRaftCluster } from "./raft-cluster.ts";
import { whyPodIsMissing } from "./refused-pods.ts";
import { writeAll } from "./refused-writes.ts";
import { requestOf } from "./request-record.ts";
import { RetainedSecrets } from "./retained-secrets.ts";
import { SharedSecret, tokenRef } from "./shared-secret.ts";
import { StatefulSetWriter } from "./stateful-set-writer.ts";
import type { Claim, DisruptionBudget, Pod, StatefulSet } from "../kube-runtime/kube-types.ts";
import { AppUser } from "./app-user.ts";
import { retainsVolumes } from "../crd/retention.ts";

/** The finalizer that Kubernetes adds to an object that is deleted with `--cascade=orphan`. */
const ORPHAN_FINALIZER = "orphan";

export interface KubernetesHostOptions {
  /**
   * How the operator reaches the admin port of Raft nodes: by the pod's DNS name, which resolves
   * only inside the Kubernetes cluster, or by the pod's IP address, for an operator that runs
   * outside of it.
   */
  readonly adminDial: AdminDial;
  /** The namespace of the operator's own pods, or null if it runs outside of Kubernetes. */
  readonly operatorNamespace: string | null;
}

export interface KubernetesHostDependencies {
  readonly client: KubeClient;
  readonly events: Pick<EventRecorder, "record">;
  readonly clock: Pick<Clock, "now">;
  readonly unixMs: () => number;
  /**
   * Creates the random token with which the operator and the members of one cluster authenticate at
   * the admin and peer ports.
   */
  readonly newToken: () => string;
  /** Whether the operator's Kubernetes watches have reported this object. */
  readonly hasSeen: (ref: ObjectRef) => boolean;
  /** Restores a snapshot to the first member's volume of a new cluster, if its spec names one. */
  readonly restoreSnapshot: (
    cluster: RaftCluster,
    dependencies: {
      readonly client: KubeClient;
      readonly objects: OwnedObjects;
      readonly image: string;
      readonly nowMs: number;
      readonly event: (event: ClusterEvent) => void;
    },
    signal: AbortSignal,
  ) => Promise<void>;
}

/**
 * Runs Raft clusters as StatefulSets with volume claims. All reads go to the API server, because a
 * decision based on a cache could be made twice. All writes are server-side applies or are guarded
 * by a resourceVersion or uid, so an operator that was paused beyond its Lease cannot change
 * anything that it has not seen.
 */
export class KubernetesHost implements Host {
  readonly #options: KubernetesHostOptions;
  readonly #client: KubeClient;
  readonly #events: KubernetesHostDependencies["events"];
  readonly #unixMs: () => number;
  readonly #newToken: () => string;
  readonly #hasSeen: KubernetesHostDependencies["hasSeen"];
  readonly #restoreSnapshot: KubernetesHostDependencies["restoreSnapshot"];
  readonly #objects: OwnedObjects;
  readonly certificates: CertificateStore;
  readonly #statefulSets: StatefulSetWriter;
  readonly #kubernetesNodes: KubernetesNodes;
  readonly #sharedSecret: SharedSecret;
  readonly #retainedSecrets: RetainedSecrets;
  readonly #appUser: AppUser;

  constructor(options: KubernetesHostOptions, dependencies: KubernetesHostDependencies) {
    this.#options = options;
    this.#client = dependencies.client;
    this.#events = dependencies.events;
    this.#unixMs = dependencies.unixMs;
    this.#newToken = dependencies.newToken;
    this.#hasSeen = dependencies.hasSeen;
    this.#restoreSnapshot = dependencies.restoreSnapshot;
    this.#objects = new OwnedObjects({ client: this.#client });
    this.certificates = new CertificateSecrets({ client: this.#client, objects: this.#objects });
    this.#statefulSets = new StatefulSetWriter({ client: this.#client, objects: this.#objects });
    this.#sharedSecret = new SharedSecret({ client: this.#client });
    this.#appUser = new AppUser({ client: this.#client });
    this.#retainedSecrets = new RetainedSecrets({
      client: this.#client,
      objects: this.#objects,
      host: this,
      newToken: this.#newToken,
    });
    this.#kubernetesNodes = new KubernetesNodes({
      client: this.#client,
      nowMs: () => dependencies.clock.now(),
      unixMs: this.#unixMs,
    });
  }

  async observe(key: ClusterKey, signal: AbortSignal): Promise<HostObservation | null> {
    // Read the StatefulSet before the RaftCluster, so that the RaftCluster is at least as recent.
    // If another operator process resizes the StatefulSet after this read, this process notices
    // when it writes the StatefulSet, because the size is not the one it saw, and does not scale
    // it.
    const statefulSet = await this.#client.get(
      { kind: STATEFUL_SETS, namespace: key.namespace, name: statefulSetName(key.name) },
      signal,
    );
    const found = await this.#client.get({ kind: RAFT_CLUSTERS, ...key }, signal);
    if (found === null) {
      return null;
    }
    const cluster = toRaftCluster(found);
    const scope = { namespace: key.namespace, labelSelector: selectorText(key.name) };
    const [pods, claims] = await Promise.all([
      this.#client.list(PODS, scope, signal),
      listClaims(this.#client, cluster, signal),
    ]);
    const workload =
      statefulSet === null
        ? null
        : await this.#workloadOf(cluster, statefulSet, pods.items, signal);
    const better = await this.#findBetterNodes(cluster, pods.items, claims, signal);
    const dial = this.#options.adminDial;
    const withBetterNode = better?.podNames ?? null;
    const nodeStates = await this.#kubernetesNodes.statesOfTroubledPods(pods.items, signal);
    const mustRemount = podsToRemount(key.name, {
      pods: pods.items,
      claims,
      nowMs: this.#unixMs(),
    });
    const facts = {
      cluster,
      template: wantedTemplate(cluster, workload),
      statefulSet,
      dial,
      withBetterNode,
      nodeStates,
      mustRemount,
    };
    const observed = pods.items
      .flatMap((pod) => observePod({ ...facts, pod }))
      .sort((left, right) => left.ordinal - right.ordinal);
    return {
      cluster,
      orphaned: await this.#isOrphaned(cluster, signal),
      copyWaits: await whyCopyWaits(
        this.#client,
        { cluster, claims, nowMs: this.#unixMs() },
        signal,
      ),
      isCurrent: better?.isCurrent ?? null,
      workload,
      zones: await this.#kubernetesNodes.zonesOf(
        { pods: pods.items, status: cluster.status },
        signal,
      ),
      unplacedPods: await this.#kubernetesNodes.unplacedPods(
        { clusterName: key.name, pods: pods.items, claims },
        signal,
      ),
      silentMachines: new Set(
        [...nodeStates.keys()].filter((name) => nodeStates.get(name) === "silent"),
      ),
      securesByDefault: true,
      awaitedUser: await this.#appUser.awaited(cluster, signal),
      makesBackups: true,
      setsVolumesAside: false,
      usesSecrets: true,
      scaleCommand: `kubectl scale raft ${key.name} --namespace ${key.namespace} --replicas=N`,
      authCommand: `kubectl patch raft ${key.name} --namespace ${key.namespace} --type=merge --patch '{"spec": {"auth": {"mode": "MODE"}}}'`,
      pods: await this.#withStranding(observed, { pods: pods.items, claims, statefulSet }, signal),
      volumes: await this.#volumesOf(key.name, { claims, statefulSet }, signal),
    };
  }

  /** Adds to each pod that is due to be restarted why its successor could not be scheduled. */
  async #withStranding(
    observed: readonly PodObservation[],
    facts: {
      readonly pods: readonly Pod[];
      readonly claims: readonly Claim[];
      readonly statefulSet: StatefulSet | null;
    },
    signal: AbortSignal,
  ): Promise<readonly PodObservation[]> {
    const { pods, claims, statefulSet } = facts;
    const template = statefulSet?.spec?.template;
    if (statefulSet === null || template === undefined) {
      return observed;
    }
    const { earlier } = requestOf(statefulSet);
    const result: PodObservation[] = [];
    for (const one of observed) {
      const pod = pods.find(({ metadata }) => metadata.uid === one.uid);
      if (pod === undefined || one.outdatedBy !== "spec" || one.terminating) {
        result.push(one);
        continue;
      }
      const restart = {
        pod,
        template: successorOf(pod, { template, earlier, pods }),
        pods,
        claims,
      };
      const found = await this.#kubernetesNodes.whyStranded(restart, signal);
      if (found === null) {
        result.push(one);
        continue;
      }
      const replace = found.isCuredByNewVolume
        ? `, or give the member a new volume with ${one.rescue.replace}`
        : "";
      const advice = replace + differenceClause(pod, template);
      result.push({ ...one, whyStrandedByRestart: found.why + advice });
    }
    return result;
  }

  async #volumesOf(
    clusterName: string,
    {
      claims,
      statefulSet,
    }: { readonly claims: readonly Claim[]; readonly statefulSet: StatefulSet | null },
    signal: AbortSignal,
  ): Promise<readonly VolumeObservation[]> {
    const volumes = await Promise.all(
      claims.map(async (claim) => {
        const growthProblem = await whyNotGrowing(this.#client, claim, signal);
        return observeVolume(clusterName, claim, statefulSet).map((volume) => ({
          ...volume,
          growthProblem,
        }));
      }),
    );
    return volumes.flat().sort((left, right) => left.ordinal - right.ordinal);
  }

  /**
   * Finds the pods that could move to a Kubernetes node with fewer members. Returns null if the
   * user has set an affinity, or if the cluster is paused or being deleted, because no member is
   * moved then.
   */
  async #findBetterNodes(
    { metadata, spec, status }: RaftCluster,
    pods: readonly Pod[],
    claims: readonly Claim[],
    signal: AbortSignal,
  ): Promise<BetterNodes | null> {
    const isAsked = spec.podTemplate?.spec?.affinity !== undefined || spec.paused;
    return isAsked || metadata.deletionTimestamp !== undefined
      ? null
      : this.#kubernetesNodes.podsWithBetterNode({ pods, claims, status }, signal);
  }

  async #workloadOf(
    cluster: RaftCluster,
    statefulSet: StatefulSet,
    pods: readonly Pod[],
    signal: AbortSignal,
  ): Promise<WorkloadObservation> {
    const facts = { clusterName: cluster.metadata.name, statefulSet, pods };
    const why = await whyPodIsMissing(this.#client, facts, signal);
    const managedFields = takenOverFields(cluster, statefulSet);
    const owned = managedFields
      ? { ...statefulSet, metadata: { ...statefulSet.metadata, managedFields } }
      : statefulSet;
    const fields = fieldsSetByHand(owned, KUBE_CLIENT_DEFAULTS.fieldOwner);
    const { namespace, name } = cluster.metadata;
    const changedByHand = `somebody has set ${fields.join(", ")} of the StatefulSet, and every new pod gets it: use the fields of the RaftCluster instead, and let the operator recreate the StatefulSet, which restarts no pod: kubectl delete statefulset ${statefulSetName(name)} --namespace ${namespace} --cascade=orphan`;
    return {
      ...observeWorkload(cluster, statefulSet),
      needsRepair:
        undoingPatch(statefulSet) !== null || takenOverFields(cluster, statefulSet) !== null,
      changedByHand: fields.length === 0 ? null : changedByHand,
      whyPodIsMissing: why,
    };
  }

  async ensure(
    cluster: RaftCluster,
    workload: WorkloadRequest,
    signal: AbortSignal,
  ): Promise<void> {
    const resources = buildResources(cluster, workload, this.#options.operatorNamespace);
    const { podDisruptionBudget, statefulSet } = resources;
    const { namespace, name } = cluster.metadata;
    const budget = { kind: POD_DISRUPTION_BUDGETS, namespace, name: podDisruptionBudgetName(name) };
    const apply = (kind: ResourceKind, manifest: Manifest) => async (): Promise<void> => {
      await this.#objects.apply(cluster, { kind, manifest }, signal);
    };
    const keepPolicy =
      (policyName: string, manifest: Manifest | null) => async (): Promise<void> => {
        const policy = { kind: NETWORK_POLICIES, namespace, name: policyName };
        if (manifest !== null) {
          await apply(NETWORK_POLICIES, manifest)();
        } else if (this.#hasSeen(policy)) {
          // An unwanted NetworkPolicy is only deleted if a watch has seen it, because the RBAC
          // roles of an older release do not even allow reading this kind.
          await this.#deleteIfOurs(cluster, policy, signal);
        }
      };
    const writes: readonly (() => Promise<void>)[] = [
      apply(SERVICE_ACCOUNTS, resources.serviceAccount),
      () => this.#ensureToken(cluster, signal),
      apply(SERVICES, resources.peerService),
      apply(SERVICES, resources.clientService),
      podDisruptionBudget === null
        ? () => this.#deleteIfOurs(cluster, budget, signal)
        : () => this.#applyBudget(cluster, podDisruptionBudget, signal),
      keepPolicy(networkPolicyName(name), resources.networkPolicy),
      keepPolicy(auxiliaryPolicyName(name), resources.auxiliaryPolicy),
    ];
    const writeStatefulSet = (): Promise<void> =>
      this.#statefulSets.write(cluster, { workload, manifest: statefulSet }, signal);
    const keepSecrets = (): Promise<void> => this.#retainedSecrets.keep(cluster, signal);
    if (workload.observedSize !== null) {
      await writeAll([...writes, keepSecrets, writeStatefulSet]);
      return;
    }
    // The cluster has no StatefulSet yet, so its other objects are written first, and the first
    // failure stops the reconcile. Nothing is gained by continuing: there are no pods to repair
    // yet, and new pods need all those objects.
    for (const write of writes) {
      await write();
    }
    await this.#restoreSnapshot(
      cluster,
      {
        client: this.#client,
        objects: this.#objects,
        image: workload.image,
        nowMs: this.#unixMs(),
        event: (event) => this.#events.record(cluster, event),
      },
      signal,
    );
    await keepSecrets();
    await workload.beforeCreation?.();
    await writeStatefulSet();
  }

  async addFinalizer(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    const finalizers = cluster.metadata.finalizers ?? [];
    if (!finalizers.includes(FINALIZER)) {
      await this.#writeFinalizers(cluster, [...finalizers, FINALIZER], signal);
    }
  }

  async removeFinalizer(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    const finalizers = cluster.metadata.finalizers ?? [];
    if (!finalizers.includes(FINALIZER)) {
      return;
    }
    const isOrphaned = await this.#isOrphaned(cluster, signal);
    if (!isOrphaned) {
      await this.#retainedSecrets.beforeDeletion(cluster, signal);
    }
    await this.#appUser.release(cluster, { isKept: isOrphaned || retainsVolumes(cluster) }, signal);
    try {
      await this.#writeFinalizers(
        cluster,
        finalizers.filter((finalizer) => finalizer !== FINALIZER),
        signal,
      );
    } catch (error) {
      if (!(error instanceof HostError && error.code === "NOT_FOUND")) {
        throw error;
      }
    }
  }

  createAppUser(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    return this.#appUser.create(cluster, signal);
  }

  setAbandoned(...request: Parameters<Host["setAbandoned"]>): Promise<void> {
    return this.#sharedSecret.setAbandoned(...request);
  }

  clearWrongAbandonment(...request: Parameters<Host["clearWrongAbandonment"]>): Promise<boolean> {
    return this.#sharedSecret.clearWrongAbandonment(...request);
  }

  async forgetRecoveryRequest(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    const { resourceVersion, uid } = cluster.metadata;
    const annotations = { [RECOVER_FROM]: null };
    await this.#client.mergePatch(
      refOf(cluster),
      { metadata: { resourceVersion, uid, annotations } },
      signal,
    );
  }

  async deleteWorkload(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    const { namespace, name } = cluster.metadata;
    const ref = { kind: STATEFUL_SETS, namespace, name: statefulSetName(name) };
    const found = await this.#client.get(ref, signal);
    if (await this.#isOrphaned(cluster, signal)) {
      throw new HostError(`${describeRef(ref)} was orphaned meanwhile`, { code: "CONFLICT" });
    }
    if (found !== null && found.metadata.deletionTimestamp === undefined) {
      checkOurs(cluster, ref, found);
      await this.#deleteExactly(ref, found.metadata.uid, signal);
    }
    // After deleting the StatefulSet, delete its pods explicitly too. Kubernetes' garbage collector
    // would do that, but it may be slow, or down together with the Kubernetes node that it runs on.
    const pods = await this.#client.list(
      PODS,
      { namespace, labelSelector: selectorText(name) },
      signal,
    );
    for (const { metadata } of pods.items) {
      if (metadata.deletionTimestamp === undefined && podOrdinal(name, metadata.name) !== null) {
        await this.#deleteExactly(
          { kind: PODS, namespace, name: metadata.name },
          metadata.uid,
          signal,
        );
      }
    }
  }

  async deleteVolume(
    cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string },
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace, name } = cluster.metadata;
    const ref = { kind: VOLUME_CLAIMS, namespace, name: claimName(name, volume.ordinal) };
    if (cluster.spec.deletionProtection === true) {
      await allowDeletion(this.#client, { ref, uid: volume.uid }, signal);
    }
    await this.#deleteExactly(ref, volume.uid, signal);
  }

  /**
   * Deletes a member's volume claim and its pod. The claim goes first, because the next pod would
   * otherwise use it again.
   */
  async discardVolume(
    cluster: RaftCluster,
    { ordinal, uid, podUid, force = false }: Parameters<Host["discardVolume"]>[1],
    signal: AbortSignal,
  ): Promise<void> {
    await this.deleteVolume(cluster, { ordinal, uid }, signal);
    if (podUid !== null) {
      const { namespace, name } = cluster.metadata;
      const ref = { kind: PODS, namespace, name: podName(name, ordinal) };
      await this.#deleteExactly(ref, podUid, signal, force ? { gracePeriodSeconds: 0 } : {});
    }
  }

  latestBackup(cluster: RaftCluster, signal: AbortSignal): Promise<CompleteBackup | null> {
    return findLatestBackup(this.#client, cluster, signal);
  }

  async resizeVolume(
    cluster: RaftCluster,
    volume: { readonly ordinal: number; readonly uid: string; readonly size: string },
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace, name } = cluster.metadata;
    const ref = { kind: VOLUME_CLAIMS, namespace, name: claimName(name, volume.ordinal) };
    await resizeClaim(this.#client, ref, { ...volume, signal });
  }

  async deletePod(
    cluster: RaftCluster,
    { ordinal, uid, evict: isEvicted }: PodRemoval,
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace, name } = cluster.metadata;
    const ref = { kind: PODS, namespace, name: podName(name, ordinal) };
    if (isEvicted) {
      const membersMin = cluster.status?.members?.length ?? 0;
      const obstacle = await evict(this.#client, ref, { uid, membersMin, signal });
      if (obstacle === null) {
        return;
      }
      if (obstacle.event !== null) {
        this.#events.record(cluster, obstacle.event);
      }
    }
    await this.#deleteExactly(ref, uid, signal);
  }

  async setCounted(
    { metadata: { namespace, name } }: RaftCluster,
    { ordinal, isCounted }: PodCounting,
    signal: AbortSignal,
  ): Promise<void> {
    const ref = { kind: PODS, namespace, name: podName(name, ordinal) };
    const labels = { [UNCOUNTED_LABEL]: isCounted ? null : "true" };
    const now = new Date(this.#unixMs()).toISOString();
    const annotations = { [UNCOUNTED_AT_ANNOTATION]: isCounted ? null : now };
    try {
      await this.#client.mergePatch(ref, { metadata: { labels, annotations } }, signal);
    } catch (error) {
      if (!(error instanceof HostError && error.code === "NOT_FOUND")) {
        throw error;
      }
    }
  }

  async writeStatus(
    cluster: RaftCluster,
    status: RaftClusterStatus,
    signal: AbortSignal,
  ): Promise<RaftCluster> {
    await this.#retainedSecrets.beforeStatus(cluster, status, signal);
    const written = await this.#client.replaceStatus(
      refOf(cluster),
      { ...cluster, status },
      signal,
    );
    return await withClusterRecord(this.#client, written, signal);
  }

  recordEvent(cluster: RaftCluster, event: ClusterEvent): void {
    this.#events.record(cluster, event);
  }

  sharedFiles(cluster: RaftCluster, signal: AbortSignal): Promise<SharedFiles> {
    return this.#sharedSecret.read(cluster, signal);
  }

  /**
   * Whether the RaftCluster is being deleted with `--cascade=orphan`, which keeps its pods and
   * volumes. The garbage collector removes the owner reference from every object, and then its own
   * finalizer. After that, a missing owner reference is the evidence, since objects keep theirs
   * during any other deletion.
   */
  async #isOrphaned(cluster: RaftCluster, signal: AbortSignal): Promise<boolean> {
    const { namespace, name, deletionTimestamp, finalizers = [] } = cluster.metadata;
    if (deletionTimestamp === undefined) {
      return false;
    }
    if (finalizers.includes(ORPHAN_FINALIZER)) {
      return true;
    }
    // Read an object whose owner reference shows whether the RaftCluster was deleted with
    // `--cascade=orphan`: the StatefulSet, or the peer Service if the StatefulSet is gone. It must
    // be read after the RaftCluster, because the garbage collector removes owner references before
    // it removes the `orphan` finalizer.
    const witness =
      (await this.#client.get(
        { kind: STATEFUL_SETS, namespace, name: statefulSetName(name) },
        signal,
      )) ??
      (await this.#client.get({ kind: SERVICES, namespace, name: peerServiceName(name) }, signal));
    return witness !== null && !isOwned(cluster, witness);
  }

  /**
   * Creates the Secret with the first admin token. Once the cluster has an id, members and clients
   * rely on that token, so only a rotation changes it or replaces a missing one.
   */
  async #ensureToken(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    const ref = tokenRef(cluster);
    const found = await this.#client.get(ref, signal);
    if (found !== null) {
      checkUsable(cluster, ref, found);
    } else if (cluster.status?.clusterID === undefined) {
      const manifest = buildTokenSecret(cluster, this.#newToken());
      await this.#objects.create(cluster, { kind: SECRETS, manifest }, signal);
    }
  }

  async #applyBudget(
    cluster: RaftCluster,
    manifest: PodDisruptionBudgetManifest,
    signal: AbortSignal,
  ): Promise<void> {
    const { minAvailable, unhealthyPodEvictionPolicy } = manifest.spec;
    let isTight = false;
    const check = (found: DisruptionBudget | null): void => {
      isTight =
        Number(found?.spec?.minAvailable ?? 0) >= minAvailable &&
        found?.spec?.unhealthyPodEvictionPolicy === unhealthyPodEvictionPolicy;
    };
    try {
      await this.#objects.apply(cluster, { kind: POD_DISRUPTION_BUDGETS, manifest, check }, signal);
    } catch (error) {
      if (!(error instanceof HostError) || error.code === "CONFLICT" || isTight) {
        throw error;
      }
      throw new HostError(error.message, error.detail, { cause: error, budgetTooLoose: true });
    }
  }

  async #deleteIfOurs(cluster: RaftCluster, ref: ObjectRef, signal: AbortSignal): Promise<void> {
    const found = await this.#client.get(ref, signal);
    if (found !== null && isOurs(cluster, found)) {
      await this.#client.delete(
        ref,
        { uid: found.metadata.uid, propagation: "Background" },
        signal,
      );
    }
  }

  async #deleteExactly(
    ref: ObjectRef,
    uid: string,
    signal: AbortSignal,
    options: { readonly gracePeriodSeconds?: number } = {},
  ): Promise<void> {
    try {
      await this.#client.delete(ref, { uid, propagation: "Background", ...options }, signal);
    } catch (error) {
      // A conflict means that the object with this name has another uid. The object to delete is
      // then already gone, and its replacement must stay.
      if (!(error instanceof HostError && error.code === "CONFLICT")) {
        throw error;
      }
    }
  }

  async #writeFinalizers(
    cluster: RaftCluster,
    finalizers: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { resourceVersion, uid } = cluster.metadata;
    await this.#client.mergePatch(
      refOf(cluster),
      { metadata: { resourceVersion, uid, finalizers } },
      signal,
    );
  }
}

function refOf(cluster: RaftCluster): ObjectRef {
  const { namespace, name } = cluster.metadata;
  return { kind: RAFT_CLUSTERS, namespace, name };
}
