import type { RaftCluster } from "../crd/api-types.ts";
import { literalText } from "../kubernetes-host/manifests/literal-text.ts";
import { CLUSTER_LABEL, CONTAINER_NAME, objectLabels } from "../crd/names.ts";
import { withSpecInForce } from "../crd/rollout.ts";
import { buildPodTemplate } from "../kubernetes-host/manifests/pod-template.ts";
import { combineResources, type Resources } from "./pod-resources.ts";
import type {
  Container,
  EnvVar,
  PodSpec,
  Volume,
  VolumeMount,
} from "../kube-runtime/kube-types.ts";

const SAME_AS_MEMBERS = [
  "serviceAccountName",
  "automountServiceAccountToken",
  "enableServiceLinks",
  // The pods of raftctl share their process namespace, like the members' pods, so that raftctl
  // is not PID 1. Otherwise a pod that is stopped just after its start would miss SIGTERM and run
  // until its grace period ends.
  "shareProcessNamespace",
  "securityContext",
  "imagePullSecrets",
  "nodeSelector",
  "tolerations",
  "priorityClassName",
] as const;

/**
 * Returns the labels of a pod that runs raftctl for a cluster. The label with the cluster's name
 * (`CLUSTER_LABEL`) is left out, because it would make the pod count as a Raft member.
 */
export function jobLabels(
  clusterName: string,
  component: string,
): Readonly<Record<string, string>> {
  const { [CLUSTER_LABEL]: _ofMembers, ...labels } = objectLabels(clusterName);
  return { ...labels, "app.kubernetes.io/component": component };
}

type TextMap = Readonly<Record<string, string>>;

/** Returns the metadata of a pod template: the operator's own, added to `spec.auxiliaryPods`. */
export function podMetadata(
  { spec: { auxiliaryPods: given } }: RaftCluster,
  own: { readonly labels: TextMap; readonly annotations?: TextMap },
): { readonly labels: TextMap; readonly annotations?: TextMap } {
  const annotations = { ...given?.annotations, ...own.annotations };
  return {
    labels: { ...given?.labels, ...own.labels },
    ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
  };
}

export const JOB_RESOURCES: Resources = {
  requests: { cpu: "100m", memory: "256Mi" },
  limits: { memory: "512Mi" },
};

export interface Program {
  readonly image: string;
  /** The pod's container runs `raftctl` with these command-line arguments. */
  readonly args: readonly string[];
  readonly env?: readonly EnvVar[];
  readonly mounts: readonly VolumeMount[];
  readonly volumes: readonly Volume[];
  /**
   * The requests and limits of the container, from the lowest precedence to the highest. The
   * cluster's `spec.auxiliaryPods.resources` ranks between the two.
   */
  readonly resources?: { readonly defaults: readonly Resources[]; readonly own?: Resources };
  /** Fields that are added to the container's spec, or that replace its defaults. */
  readonly container?: Partial<Container>;
}

/**
 * Runs raftctl so that its standard output, the result in JSON, becomes the pod's termination
 * message. The operator may read that message, but not the logs. After a failure the output is
 * empty, and Kubernetes uses the end of the log instead.
 */
const SHELL_LINE = 'exec raftctl "$@" > /dev/termination-log';

/**
 * Builds the spec of a pod that runs raftctl for a cluster. The pod may be scheduled on the same
 * Kubernetes nodes as the cluster's members.
 */
export function buildRaftctlPod(
  cluster: RaftCluster,
  { image, args, env = [], mounts, volumes, resources, container }: Program,
): PodSpec {
  const { defaults, own } = resources ?? { defaults: [JOB_RESOURCES] };
  const members = buildPodTemplate(cluster, image).spec;
  // The pod copies only the node affinity from the Raft members' pods. Copying their pod
  // anti-affinity too would keep it off all Kubernetes nodes that run a member.
  const nodeAffinity = members.affinity?.nodeAffinity;
  return {
    ...Object.fromEntries(
      SAME_AS_MEMBERS.flatMap((field) =>
        members[field] === undefined ? [] : [[field, members[field]]],
      ),
    ),
    ...(nodeAffinity === undefined ? {} : { affinity: { nodeAffinity } }),
    restartPolicy: "Never",
    containers: [
      {
        name: CONTAINER_NAME,
        image,
        imagePullPolicy: withSpecInForce(cluster).spec.imagePullPolicy,
        command: ["sh", "-c", SHELL_LINE, "raftctl"],
        args: args.map(literalText),
        env,
        resources: combineResources([...defaults, cluster.spec.auxiliaryPods?.resources, own]),
        terminationMessagePolicy: "FallbackToLogsOnError",
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ["ALL"] },
        },
        volumeMounts: mounts,
        ...container,
      },
    ],
    volumes,
  };
}
