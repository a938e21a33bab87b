import { hasCertificates } from "../../crd/api-types.ts";
import type { RaftCluster, RaftClusterSpec } from "../../crd/api-types.ts";
import { onlyWhereImageRuns } from "./architectures.ts";
import {
  ADMIN_PORT,
  CLIENT_PORT,
  CONTAINER_NAME,
  DATA_VOLUME_NAME,
  HTTP_PORT,
  objectLabels,
  PEER_PORT,
  peerServiceName,
  selectorLabels,
  serviceAccountName,
  TEMPLATE_HASH_ANNOTATION,
  TEMPLATE_INPUT_HASH_ANNOTATION,
  tlsSecretName,
  TOKEN_KEY,
  TOKEN_PATH,
  tokenSecretName,
  UNCOUNTED_LABEL,
} from "../../crd/names.ts";
import { nodeArguments, specArguments, STOP_DELAY_SECONDS } from "../../crd/node-arguments.ts";
import { hashOf } from "../../crd/template-hash.ts";
import { withSpecInForce } from "../../crd/rollout.ts";
import { templateInput } from "../../crd/template-input.ts";
import type {
  Affinity,
  Container,
  PodSpec,
  TopologySpreadConstraint,
} from "../../kube-runtime/kube-types.ts";

/**
 * The uid and gid of the image's user. The group also owns the volume's files, so that an image
 * with another uid can still read them.
 */
const USER_ID = 65532;
export const DATA_PATH = "/data";
export const TLS_PATH = "/etc/raft/tls";

const SPREAD_OVER_NODES: Affinity = {
  podAntiAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 100, podAffinityTerm: { topologyKey: "kubernetes.io/hostname" } },
    ],
  },
};

const SPREAD_OVER_ZONES: TopologySpreadConstraint = {
  maxSkew: 1,
  topologyKey: "topology.kubernetes.io/zone",
  whenUnsatisfiable: "ScheduleAnyway",
};

export interface PodTemplate {
  readonly metadata: {
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  };
  readonly spec: PodSpec;
}

/**
 * The template of all pods of the cluster. It depends only on the spec's pod fields and the image,
 * not on `replicas`, the members, the ordinal or the operator's version. So neither scaling nor an
 * upgrade of the operator restarts a member. While a rollout waits or has been taken back, the
 * proven fields take the place of the spec's.
 */
export function buildPodTemplate(resource: RaftCluster, image: string): PodTemplate {
  const cluster = withSpecInForce(resource);
  const { name } = cluster.metadata;
  const { spec } = cluster;
  const given = spec.podTemplate?.metadata;
  const template = {
    metadata: {
      labels: { ...objectLabels(name), ...given?.labels, ...selectorLabels(name) },
      annotations: { ...given?.annotations },
    },
    spec: podSpec(cluster, image),
  };
  return {
    ...template,
    metadata: {
      ...template.metadata,
      annotations: {
        ...template.metadata.annotations,
        [TEMPLATE_HASH_ANNOTATION]: hashOf(template),
        [TEMPLATE_INPUT_HASH_ANNOTATION]: hashOf(
          templateInput(spec, image, { hasCertificates: hasCertificates(cluster) }),
        ),
      },
    },
  };
}

function podSpec(cluster: RaftCluster, image: string): PodSpec {
  const { name } = cluster.metadata;
  const { spec } = cluster;
  const scheduling = spec.podTemplate?.spec;
  const nodes = onlyWhereImageRuns(
    {
      nodeSelector: scheduling?.nodeSelector ?? {},
      affinity: avoidingOwnPods(scheduling?.affinity ?? SPREAD_OVER_NODES, name),
    },
    { image, recorded: cluster.status?.nodeImages },
  );
  return {
    serviceAccountName: serviceAccountName(name),
    automountServiceAccountToken: false,
    // With service links, a Service named `raft-...` would add RAFT_* variables to the pod's
    // environment, where the Raft node looks for its own settings.
    enableServiceLinks: false,
    // Without a shared process namespace the Raft node's process is PID 1, for which the kernel
    // drops SIGTERM until Node.js has a listener. A pod that is deleted in its first second would
    // then stay for its whole grace period.
    shareProcessNamespace: true,
    terminationGracePeriodSeconds: spec.terminationGracePeriodSeconds,
    securityContext: {
      runAsNonRoot: true,
      ...userAndGroups(scheduling?.securityContext),
      // By default, Kubernetes changes the group and permissions of the volume's files only if
      // those of its root folder are wrong, because doing so on a large volume would take longer
      // than the node's start. If the spec sets its own user, this is done at every start, because
      // the group can read, but not write, the files that the previous user created.
      fsGroupChangePolicy: scheduling?.securityContext === undefined ? "OnRootMismatch" : "Always",
      seccompProfile: { type: "RuntimeDefault" },
    },
    ...filled({
      imagePullSecrets: spec.imagePullSecrets,
      nodeSelector: nodes.nodeSelector,
      tolerations: scheduling?.tolerations,
      priorityClassName: scheduling?.priorityClassName,
    }),
    ...(nodes.affinity && { affinity: nodes.affinity }),
    topologySpreadConstraints: (scheduling?.topologySpreadConstraints ?? [SPREAD_OVER_ZONES]).map(
      (constraint) => withoutUncountedPods(withSelector(constraint, name)),
    ),
    containers: [nodeContainer(cluster, image)],
    volumes: [
      {
        name: "admin-token",
        // The pod's fsGroup adds read permission for the group, so only the Raft node's process can
        // read the admin token.
        secret: { secretName: tokenSecretName(name), defaultMode: 0o400 },
      },
      ...(hasCertificates(cluster)
        ? [
            {
              name: "tls",
              // The Secret with the members' TLS certificates is mounted as optional, so that pods
              // can start even if the operator lacks the permission to write that Secret.
              secret: { secretName: tlsSecretName(name), defaultMode: 0o400, optional: true },
            },
          ]
        : []),
    ],
  };
}

type UserAndGroups = NonNullable<
  NonNullable<NonNullable<RaftClusterSpec["podTemplate"]>["spec"]>["securityContext"]
>;

/**
 * Returns the user and group ids of the pod. The user must be in the group that owns the volume, or
 * it could not write there. Ids that are not set stay unset, because OpenShift refuses ids outside
 * of the namespace's range and fills in its own.
 */
function userAndGroups(given: UserAndGroups = { runAsUser: USER_ID }): UserAndGroups {
  const { runAsUser, runAsGroup = runAsUser, fsGroup = runAsGroup } = given;
  return {
    ...(runAsUser === undefined ? {} : { runAsUser }),
    ...(runAsGroup === undefined ? {} : { runAsGroup }),
    ...(fsGroup === undefined ? {} : { fsGroup }),
  };
}

/**
 * Drops the fields that are undefined or empty. An empty list or mapping means the same as none, so
 * it must not change the pod template.
 */
function filled(
  fields: { readonly [Field in keyof PodSpec]?: (PodSpec[Field] & (object | string)) | undefined },
): Partial<PodSpec> {
  return Object.fromEntries(
    Object.entries(fields).filter(
      ([, value]) => value !== undefined && Object.keys(value).length > 0,
    ),
  );
}

function advertised({ clientService }: RaftClusterSpec): readonly string[] {
  const address = clientService?.advertisedAddress;
  return address === undefined ? [] : [`--advertise-client-address=${address}`];
}

function nodeContainer(cluster: RaftCluster, image: string): Container {
  const { spec } = cluster;
  return {
    name: CONTAINER_NAME,
    image,
    imagePullPolicy: spec.imagePullPolicy,
    // Set `args` but not `command`. The image's entrypoint is `raft-node`, to which an image built
    // FROM ours may add options (`--state-machine`).
    args: nodeArguments(
      {
        dataFolder: DATA_PATH,
        listenHost: "[::]",
        ports: { client: CLIENT_PORT, peer: PEER_PORT, http: HTTP_PORT, admin: ADMIN_PORT },
        // The kubelet expands `$(POD_NAME)` and `$(POD_NAMESPACE)`, so the pod template is the same
        // for every member.
        peerAddress: `$(POD_NAME).${peerServiceName(cluster.metadata.name)}.$(POD_NAMESPACE).svc:${PEER_PORT}`,
        tokenFile: `${TOKEN_PATH}/${TOKEN_KEY}`,
      },
      [...specArguments(spec), ...advertised(spec)],
    ),
    env: [
      { name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
      { name: "POD_NAMESPACE", valueFrom: { fieldRef: { fieldPath: "metadata.namespace" } } },
      // The TLS folder is passed as a variable, because releases without TLS refuse unknown
      // arguments.
      ...(hasCertificates(cluster) ? [{ name: "RAFT_TLS_DIR", value: TLS_PATH }] : []),
      ...(spec.env ?? []),
    ],
    ports: [
      { name: "client", containerPort: CLIENT_PORT, protocol: "TCP" },
      { name: "peer", containerPort: PEER_PORT, protocol: "TCP" },
      { name: "http", containerPort: HTTP_PORT, protocol: "TCP" },
      { name: "admin", containerPort: ADMIN_PORT, protocol: "TCP" },
    ],
    resources: spec.resources,
    // If the Raft node exits with an error and has written no termination message, Kubernetes uses
    // the end of its log. That explains failures that the node cannot report itself, such as
    // running out of heap or not starting at all.
    terminationMessagePolicy: "FallbackToLogsOnError",
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
    },
    ...probes(),
    // Delay the shutdown, because Kubernetes nodes route clients to the pod until they notice that
    // it is being deleted.
    lifecycle: { preStop: { exec: { command: ["sleep", String(STOP_DELAY_SECONDS)] } } },
    volumeMounts: [
      { name: DATA_VOLUME_NAME, mountPath: DATA_PATH },
      // Mounts the folder instead of one file by subPath, because only then does a changed Secret
      // reach a running pod.
      { name: "admin-token", mountPath: TOKEN_PATH, readOnly: true },
      ...(hasCertificates(cluster) ? [{ name: "tls", mountPath: TLS_PATH, readOnly: true }] : []),
    ],
  };
}

/**
 * Returns the probes of a member's container.
 * - The startup probe allows ten minutes for the recovery of a large database.
 * - The liveness probe only checks, with generous timeouts, that the event loop runs. Restarting a
 *   member because it lacks a leader or disk space would harm the other members.
 * - The readiness probe only decides which pods receive clients. It does not hold up the start of
 *   other pods, because the StatefulSet's `podManagementPolicy` is Parallel.
 */
function probes(): Partial<Container> {
  const livez = { httpGet: { path: "/livez", port: "http" } };
  const readyz = { httpGet: { path: "/readyz", port: "http" } };
  return {
    startupProbe: { ...livez, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300 },
    readinessProbe: { ...readyz, periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 3 },
    livenessProbe: { ...livez, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 },
  };
}

/**
 * Makes a rule without a selector apply to the cluster's own pods, so that a copy of the spec under
 * another name keeps its spread. Kubernetes would apply such a rule to no pod at all.
 */
function withSelector<Rule extends Pick<TopologySpreadConstraint, "topologyKey" | "labelSelector">>(
  rule: Rule,
  clusterName: string,
): Rule {
  const { labelSelector = { matchLabels: selectorLabels(clusterName) } } = rule;
  return { ...rule, labelSelector };
}

/** Gives a selector to each term of the pod anti-affinity that has none. */
function avoidingOwnPods(affinity: Affinity, clusterName: string): Affinity {
  if (affinity.podAntiAffinity === undefined) {
    return affinity;
  }
  const {
    requiredDuringSchedulingIgnoredDuringExecution: required,
    preferredDuringSchedulingIgnoredDuringExecution: preferred,
  } = affinity.podAntiAffinity;
  const podAntiAffinity = {
    ...(required && {
      requiredDuringSchedulingIgnoredDuringExecution: required.map((term) =>
        withSelector(term, clusterName),
      ),
    }),
    ...(preferred && {
      preferredDuringSchedulingIgnoredDuringExecution: preferred.map((one) => ({
        ...one,
        podAffinityTerm: withSelector(one.podAffinityTerm, clusterName),
      })),
    }),
  };
  return { ...affinity, podAntiAffinity };
}

/** Makes a constraint ignore the pods that the operator has marked because they will not stay. */
function withoutUncountedPods(constraint: TopologySpreadConstraint): TopologySpreadConstraint {
  const { labelSelector } = constraint;
  const matchExpressions = [
    ...(labelSelector?.matchExpressions ?? []),
    { key: UNCOUNTED_LABEL, operator: "DoesNotExist" },
  ];
  return { ...constraint, labelSelector: { ...labelSelector, matchExpressions } };
}
