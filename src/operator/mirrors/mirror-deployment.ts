import type { RaftCluster } from "../crd/api-types.ts";
import {
  CLIENT_OF_LABEL,
  HTTP_PORT,
  MIRROR_LABEL,
  mirrorDeploymentName,
  TEMPLATE_HASH_ANNOTATION,
} from "../crd/names.ts";
import { hashOf } from "../crd/template-hash.ts";
import { dataClaim } from "../kubernetes-host/manifests/stateful-set.ts";
import { clusterAccess, voterEndpoints } from "../raftctl-pods/cluster-access.ts";
import {
  type DeploymentManifest,
  keptRunning,
  servingContainer,
} from "../raftctl-pods/deployment.ts";
import type { Resources } from "../raftctl-pods/pod-resources.ts";
import { buildRaftctlPod, jobLabels, podMetadata } from "../raftctl-pods/raftctl-pod.ts";
import { guardIdOf, isPromotedCopy, type RaftMirror } from "./raft-mirror.ts";
import type { PodSpec, Volume } from "../kube-runtime/kube-types.ts";

const SCRATCH_PATH = "/scratch";
/**
 * The initial copy needs twice the source's data, whose size is unknown beforehand. The pod
 * requests twice etcd's default quota, and has no limit, so that a larger source can be copied too.
 */
const SCRATCH_RESOURCES = { requests: { "ephemeral-storage": "4Gi" } };
const SOURCE_PATH = "/etc/raft/source";
/** A pod that is stopped during a promotion needs up to 30 seconds to lift its fence. */
const STOP_SECONDS_MAX = 40;

/** The cluster that receives a mirror's copy, and the image of its members. */
export interface MirrorTarget {
  readonly cluster: RaftCluster;
  readonly image: string;
}

/** Builds the Deployment that runs `raftctl mirror`. It is harmless if two pods run at once. */
export function buildMirrorDeployment(
  mirror: RaftMirror,
  target: MirrorTarget,
): DeploymentManifest {
  const { apiVersion, kind, metadata, spec } = mirror;
  const { name, namespace, uid } = metadata;
  const selector = { [MIRROR_LABEL]: name };
  // The cluster's NetworkPolicy admits pods by the label that marks them as its clients.
  const labels = {
    ...jobLabels(spec.clusterName, "mirror"),
    [CLIENT_OF_LABEL]: spec.clusterName,
    ...selector,
  };
  // The hash leaves the voters out, so that scaling the cluster does not interrupt a copy or a
  // promotion. The pod reaches later members through the client Service. It also leaves out the
  // default for ephemeral storage, so that upgrading an operator that had none restarts nothing.
  const hashed = {
    ...buildPod(mirror, target, { voters: [], defaults: [] }),
    labels: target.cluster.spec.auxiliaryPods?.labels,
    annotations: target.cluster.spec.auxiliaryPods?.annotations,
  };
  const annotations = { [TEMPLATE_HASH_ANNOTATION]: hashOf(hashed) };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: {
      name: mirrorDeploymentName(name),
      namespace,
      labels,
      annotations,
      ownerReferences: [
        { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: false },
      ],
    },
    spec: {
      replicas: 1,
      revisionHistoryLimit: 1,
      // A pod with an outdated source must stop even if its replacement cannot start. Unlike the
      // strategy Recreate, this one does not wait for a pod on a dead Kubernetes node.
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
      selector: { matchLabels: selector },
      template: {
        metadata: podMetadata(target.cluster, { labels, annotations }),
        spec: buildPod(mirror, target, {
          voters: voterEndpoints(target.cluster),
          defaults: spec.scratch === undefined ? [SCRATCH_RESOURCES] : [],
        }),
      },
    },
  };
}

function buildPod(
  mirror: RaftMirror,
  { cluster, image }: MirrorTarget,
  {
    voters,
    defaults,
  }: { readonly voters: readonly string[]; readonly defaults: readonly Resources[] },
): PodSpec {
  const {
    source: { secretName },
    resources,
  } = mirror.spec;
  const { endpoint, env, mounts, volumes } = clusterAccess(cluster);
  const hasSecret = secretName !== undefined;
  const pod = buildRaftctlPod(cluster, {
    image,
    // The client Service still routes to a dead member for a while, so the voters are listed too.
    args: argumentsOf(mirror, [endpoint, ...voters]),
    env,
    mounts: [
      ...mounts,
      { name: "scratch", mountPath: SCRATCH_PATH },
      ...(hasSecret ? [{ name: "source", mountPath: SOURCE_PATH, readOnly: true }] : []),
    ],
    volumes: [
      ...volumes,
      { name: "scratch", ...scratchVolume(mirror, cluster) },
      // The Secret is optional, because the pod is needed for a promotion even if the source and
      // its credentials are gone.
      ...(hasSecret
        ? [{ name: "source", secret: { secretName, defaultMode: 0o400, optional: true } }]
        : []),
    ],
    resources: { defaults, own: resources },
    container: servingContainer({ startSecondsMax: 120 }),
  });
  return { ...keptRunning(pod), terminationGracePeriodSeconds: STOP_SECONDS_MAX };
}

function argumentsOf(mirror: RaftMirror, endpoints: readonly string[]): readonly string[] {
  const { metadata, spec } = mirror;
  const { source } = spec;
  const options = {
    id: guardIdOf(mirror),
    from: source.endpoints.join(","),
    "from-prefix": source.prefix,
    "from-tenant": source.tenant,
    "from-secret": source.secretName === undefined ? undefined : SOURCE_PATH,
    endpoint: endpoints.join(","),
    tenant: spec.tenant,
    "copy-rate-mib": spec.copyRateMiB,
    "data-dir": SCRATCH_PATH,
    listen: `:${HTTP_PORT}`,
  };
  // Each value is joined to its option, so that a value that begins with a dash stays a value.
  const given = Object.entries(options).flatMap(([option, value]) =>
    value === undefined ? [] : [`--${option}=${value}`],
  );
  return [
    "mirror",
    metadata.name,
    ...given,
    ...(isPromotedCopy(mirror) ? ["--promoted"] : []),
    "--json",
  ];
}

function scratchVolume(
  { spec: { scratch } }: RaftMirror,
  cluster: RaftCluster,
): Omit<Volume, "name"> {
  if (scratch === undefined) {
    return { emptyDir: {} };
  }
  const storage = { ...cluster.spec.storage, ...scratch };
  const { spec } = dataClaim({ ...cluster, status: {}, spec: { ...cluster.spec, storage } });
  return { ephemeral: { volumeClaimTemplate: { spec } } };
}
