import { HTTP_PORT, TEMPLATE_HASH_ANNOTATION } from "../crd/names.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import type { Manifest } from "../kubernetes-host/manifests/manifest.ts";
import type {
  Container,
  Deployment,
  DeploymentSpec,
  PodSpec,
  Toleration,
} from "../kube-runtime/kube-types.ts";

/**
 * Tolerations that move a pod off a dead Kubernetes node after 20 seconds instead of the default
 * five minutes. History is often compacted after five minutes, so a replacement pod that started
 * that late could no longer read the changes made meanwhile.
 */
const LEAVES_DEAD_NODE: readonly Toleration[] = ["unreachable", "not-ready"].map((taint) => ({
  key: `node.kubernetes.io/${taint}`,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 20,
}));

export interface DeploymentManifest extends Manifest {
  readonly spec: DeploymentSpec & { readonly replicas: number };
}

/** Returns the command, port and probes of a container in which raftctl runs with `--listen`. */
export function servingContainer(options: {
  readonly startSecondsMax: number;
}): Partial<Container> {
  const alive = { httpGet: { path: "/healthz", port: "http" }, timeoutSeconds: 5 };
  return {
    command: ["raftctl"],
    ports: [{ name: "http", containerPort: HTTP_PORT, protocol: "TCP" }],
    startupProbe: { ...alive, periodSeconds: 2, failureThreshold: options.startSecondsMax / 2 },
    readinessProbe: { ...alive, periodSeconds: 5 },
    livenessProbe: { ...alive, periodSeconds: 20, failureThreshold: 6 },
  };
}

/** Adapts a pod's spec for a Deployment whose program follows the changes of a cluster. */
export function keptRunning(pod: PodSpec): PodSpec {
  const given = pod.tolerations ?? [];
  const tolerations = [
    ...given,
    ...LEAVES_DEAD_NODE.filter(({ key }) => !given.some((one) => one.key === key)),
  ];
  return { ...pod, restartPolicy: "Always", tolerations };
}

/** Whether an existing Deployment already has the manifest's pod template and replicas. */
export function isApplied(manifest: DeploymentManifest, found: Deployment): boolean {
  return found.spec?.replicas === manifest.spec.replicas && hasTemplateOf(manifest, found);
}

/** Whether a Deployment or pod is annotated with the hash of the manifest's pod template. */
export function hasTemplateOf(manifest: DeploymentManifest, { metadata }: KubeObject): boolean {
  return (
    metadata.annotations?.[TEMPLATE_HASH_ANNOTATION] ===
    manifest.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION]
  );
}
