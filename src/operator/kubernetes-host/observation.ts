import type { RaftCluster } from "../crd/api-types.ts";
import type { PodObservation, VolumeObservation, WorkloadObservation } from "../facts/host.ts";
import {
  ADMIN_PORT,
  adminAddress,
  claimOrdinal,
  CLUSTER_LABEL,
  CONTAINER_NAME,
  NODE_IMAGES_ANNOTATION,
  PEER_PORT,
  peerAddress,
  podName,
  podOrdinal,
  TEMPLATE_HASH_ANNOTATION,
  TEMPLATE_INPUT_HASH_ANNOTATION,
  TOKEN_KEY,
  TOKEN_PATH,
  tlsSecretName,
  UNCOUNTED_LABEL,
} from "../crd/names.ts";
import { formatHostPort } from "../../utils/host-port.ts";
import { readImageRecord } from "../crd/node-images.ts";
import { buildPodTemplate } from "./manifests/pod-template.ts";
import { hasCertificates } from "../crd/api-types.ts";
import { quantityValue } from "../crd/schema.ts";
import { withSpecInForce } from "../crd/rollout.ts";
import { isHashOfInput, templateInput } from "../crd/template-input.ts";
import { conditionOf } from "../kube-runtime/kube-object.ts";
import { isFileSystemPending, requestedBytesOf } from "./claim-size.ts";
import { isUnused } from "./claims.ts";
import { isImageSetByHand, RESTARTED_AT } from "./hand-changes.ts";
import { claimTemplateOf, requestOf } from "./request-record.ts";
import { podRangeOf } from "./pod-range.ts";
import {
  isReady,
  isRunning,
  lastExitOf,
  podProblem,
  restartsOf,
  runsSince,
} from "./pod-problem.ts";
import { isForced, type KubernetesNodeState, whatKeeps, whatKeepsClaim } from "./stuck-pod.ts";
import type { Claim, Pod, StatefulSet } from "../kube-runtime/kube-types.ts";

/** The label in which Kubernetes names the revision of the StatefulSet that a pod comes from. */
const REVISION_LABEL = "controller-revision-hash";

/** How the operator reaches a node's admin port: by the pod's DNS name, or by its IP address. */
export type AdminDial = "podName" | "podAddress";

/**
 * Describes the cluster's StatefulSet. To tell whether it is up to date, this compares the hashes
 * stored with the pod templates and not the templates themselves, because the defaults that the API
 * server fills in, and whatever admission adds, would look like a change.
 */
export function observeWorkload(
  cluster: RaftCluster,
  statefulSet: StatefulSet,
): Omit<WorkloadObservation, "needsRepair" | "changedByHand" | "whyPodIsMissing"> {
  const { image } = requestOf(statefulSet);
  const built = buildPodTemplate(cluster, image).metadata.annotations;
  return {
    ...podRangeOf(statefulSet),
    version: statefulSet.metadata.generation ?? null,
    terminating: statefulSet.metadata.deletionTimestamp !== undefined,
    image,
    claimTemplate: claimTemplateOf(statefulSet),
    hasCertificates: mountsCertificates(statefulSet),
    nodeImages:
      readImageRecord(statefulSet.metadata.annotations?.[NODE_IMAGES_ANNOTATION] ?? null) ?? null,
    upToDate:
      !isImageSetByHand(statefulSet) &&
      templateAnnotation(statefulSet, TEMPLATE_HASH_ANNOTATION) === built[TEMPLATE_HASH_ANNOTATION],
    whereToAsk: `kubectl describe statefulset ${statefulSet.metadata.name} --namespace ${statefulSet.metadata.namespace ?? "default"}`,
  };
}

/** The image and the hash of the pod template that new pods should have. */
export interface WantedTemplate {
  readonly image: string;
  readonly hash: string | undefined;
}

/** Returns the image and template hash that pods should have, or null if no image is known yet. */
export function wantedTemplate(
  cluster: RaftCluster,
  workload: WorkloadObservation | null,
): WantedTemplate | null {
  const image = withSpecInForce(cluster).spec.image ?? cluster.status?.image ?? workload?.image;
  return image === undefined
    ? null
    : {
        image,
        hash: buildPodTemplate(cluster, image).metadata.annotations[TEMPLATE_HASH_ANNOTATION],
      };
}

/**
 * Describes a member's pod. The list is empty for a pod that has the cluster's label but does not
 * belong to the StatefulSet.
 */
export function observePod(facts: {
  readonly cluster: RaftCluster;
  readonly pod: Pod;
  readonly template: WantedTemplate | null;
  readonly statefulSet: StatefulSet | null;
  readonly dial: AdminDial;
  /**
   * The names of the pods that could move to a Kubernetes node with fewer members of this cluster,
   * or null if no search was made.
   */
  readonly withBetterNode: ReadonlySet<string> | null;
  /** Names of pods whose volume grows only while it is not mounted. */
  readonly mustRemount: ReadonlySet<string>;
  /**
   * The state of each Kubernetes node that has a pod whose deletion is overdue, keyed by the node's
   * name.
   */
  readonly nodeStates: ReadonlyMap<string, KubernetesNodeState>;
}): readonly PodObservation[] {
  const { cluster, pod } = facts;
  const { name, uid, deletionTimestamp } = pod.metadata;
  const createdAt = pod.metadata.creationTimestamp ?? null;
  const ordinal = podOrdinal(cluster.metadata.name, name);
  if (ordinal === null) {
    return [];
  }
  const machine = pod.spec?.nodeName ?? null;
  const nodeState = facts.nodeStates.get(machine ?? "") ?? "unknown";
  const ip = podIp(pod);
  const inputHash = annotationOf(facts, TEMPLATE_INPUT_HASH_ANNOTATION);
  const readyChangedAt = conditionOf(pod, "Ready")?.lastTransitionTime;
  return [
    {
      ordinal,
      name,
      uid,
      running: isRunning(pod),
      terminating: deletionTimestamp !== undefined,
      createdAt,
      termination:
        deletionTimestamp === undefined
          ? null
          : {
              dueAt: deletionTimestamp,
              ifOverdue: whatKeeps(pod, nodeState),
              isForced: isForced(pod),
            },
      ready: isReady(pod),
      ...(readyChangedAt && { readyChangedAt }),
      ...(inputHash && { inputHash }),
      restarts: restartsOf(pod),
      ...lastExitOf(pod),
      runsSince: runsSince(pod),
      machine,
      hasBetterMachine: facts.withBetterNode?.has(name) ?? null,
      isCounted: pod.metadata.labels?.[UNCOUNTED_LABEL] === undefined,
      problem: podProblem(pod),
      adminAddress: adminAddressOf(facts, ordinal),
      peerAddress: peerAddress(cluster.metadata, ordinal),
      peerFoundAt: ip === null ? null : formatHostPort({ host: ip, port: PEER_PORT }),
      ...(facts.mustRemount.has(name)
        ? { upToDate: false, outdatedBy: "spec" as const }
        : freshnessOf(facts)),
      rescue: rescueOf(cluster, ordinal),
    },
  ];
}

function rescueOf(
  { metadata: { name, namespace } }: RaftCluster,
  ordinal: number,
): PodObservation["rescue"] {
  const pod = podName(name, ordinal);
  return {
    read: `kubectl exec ${pod} --namespace ${namespace} --container ${CONTAINER_NAME} -- raftctl member read --admin-endpoint 127.0.0.1:${ADMIN_PORT} --admin-token-file ${TOKEN_PATH}/${TOKEN_KEY}`,
    replace: `kubectl raft member replace ${pod} --namespace ${namespace}`,
  };
}

function adminAddressOf(
  facts: { readonly cluster: RaftCluster; readonly pod: Pod; readonly dial: AdminDial },
  ordinal: number,
): string {
  const ip = podIp(facts.pod);
  return facts.dial === "podName" || ip === null
    ? adminAddress(facts.cluster.metadata, ordinal)
    : formatHostPort({ host: ip, port: ADMIN_PORT });
}

function podIp(pod: Pod): string | null {
  return pod.status?.podIP || null;
}

/**
 * Finds out whether a pod is outdated, and why. A pod carries two hashes: one of its template, and
 * one of the spec fields that the template was built from. If the hash of the spec fields differs,
 * the user has changed the spec. If only the template's hash differs, a new operator version has
 * other defaults. `kubectl rollout restart` also makes pods outdated, though their template is the
 * same.
 */
function freshnessOf(facts: {
  readonly cluster: RaftCluster;
  readonly pod: Pod;
  readonly template: WantedTemplate | null;
  readonly statefulSet: StatefulSet | null;
}): Pick<PodObservation, "upToDate" | "outdatedBy"> {
  const { cluster, template, statefulSet } = facts;
  // The cluster's image is not known yet, so there is no desired pod template to compare with. The
  // pod is then reported with `operatorDefaults`, the kind of difference that triggers no rolling
  // update, since there is no reason to replace it.
  if (template === null) {
    return { upToDate: false, outdatedBy: "operatorDefaults" };
  }
  const restart = templateAnnotation(statefulSet, RESTARTED_AT);
  if (restart !== null && annotationOf(facts, RESTARTED_AT) !== restart) {
    return { upToDate: false, outdatedBy: "spec" };
  }
  if (annotationOf(facts, TEMPLATE_HASH_ANNOTATION) === template.hash) {
    return { upToDate: true, outdatedBy: null };
  }
  const input = templateInput(withSpecInForce(cluster).spec, template.image, {
    hasCertificates: hasCertificates(cluster),
  });
  const isSameInput = isHashOfInput(annotationOf(facts, TEMPLATE_INPUT_HASH_ANNOTATION), input);
  return { upToDate: false, outdatedBy: isSameInput ? "operatorDefaults" : "spec" };
}

/**
 * Admission may drop a pod's annotations. If the pod comes from the present template, those of the
 * template count, or it would be restarted forever.
 */
function annotationOf(
  { pod, statefulSet }: { readonly pod: Pod; readonly statefulSet: StatefulSet | null },
  name: string,
): string | null {
  const revision = pod.metadata.labels?.[REVISION_LABEL];
  const lacksOwn =
    pod.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION] === undefined &&
    revision !== undefined &&
    revision === statefulSet?.status?.updateRevision;
  return lacksOwn
    ? templateAnnotation(statefulSet, name)
    : (pod.metadata.annotations?.[name] ?? null);
}

function templateAnnotation(statefulSet: StatefulSet | null, name: string): string | null {
  return statefulSet?.spec?.template.metadata?.annotations?.[name] ?? null;
}

function mountsCertificates(statefulSet: StatefulSet): boolean {
  const secretName = tlsSecretName(statefulSet.metadata.name);
  return (statefulSet.spec?.template?.spec?.volumes ?? []).some(
    (volume) => volume.secret?.secretName === secretName,
  );
}

/**
 * Describes a member's volume claim. The list is empty for a claim that has the cluster's label but
 * does not belong to the StatefulSet.
 */
export function observeVolume(
  clusterName: string,
  claim: Claim,
  statefulSet: StatefulSet | null,
): readonly Omit<VolumeObservation, "growthProblem">[] {
  const { name, uid, deletionTimestamp } = claim.metadata;
  const ordinal = claimOrdinal(clusterName, name);
  const bytes = quantityValue(claim.status?.capacity?.["storage"]);
  const isFromTemplate =
    Date.parse(claim.metadata.creationTimestamp ?? "") >
    Date.parse(statefulSet?.metadata.creationTimestamp ?? "");
  return ordinal === null
    ? []
    : [
        {
          ordinal,
          name,
          uid,
          terminating: deletionTimestamp !== undefined,
          bytes: bytes === null ? null : Math.floor(bytes),
          requestedBytes: requestedBytesOf(claim),
          growsWithNextPod: isFileSystemPending(claim),
          problem: claimProblem(claim),
          claim: {
            storageClassName: claim.spec?.storageClassName ?? null,
            isUnused: isUnused(claim),
            ...(isFromTemplate && { isFromTemplate }),
            ...((claim.spec?.dataSource ?? claim.spec?.dataSourceRef) && { hasDataSource: true }),
            ...(claim.metadata.labels?.[CLUSTER_LABEL] !== clusterName && { isUnlabelled: true }),
          },
        },
      ];
}

/**
 * Returns why a volume claim is not usable, or null. Its deletion may be waiting for another
 * program's finalizer, or it may be unbound. A claim is also Pending while its first pod waits to
 * be scheduled, so the text does not call that an error.
 */
function claimProblem(claim: Claim): string | null {
  const kept = whatKeepsClaim(claim);
  if (kept !== null) {
    return `its volume claim ${claim.metadata.name} is being deleted, and ${kept}`;
  }
  const phase = claim.status?.phase ?? null;
  const storageClass = claim.spec?.storageClassName ?? null;
  return phase === "Pending" || phase === "Lost"
    ? `its volume claim ${claim.metadata.name} is ${phase}${storageClass === null ? ", and the cluster has no default StorageClass" : ` (StorageClass ${storageClass})`}`
    : null;
}
