import {
  type ClusterConfig,
  loadClusterConfig,
} from "../../../operator/kube-runtime/cluster-config.ts";
import type { Command } from "../shell/command-line.ts";
import { KUBECTL_OPTIONS } from "../shell/options.ts";

/**
 * Returns the settings for connecting to Kubernetes, from the same options that kubectl has. For an
 * option that is not given, kubectl's default applies.
 *
 * @throws ClusterConfigError if the options or the kubeconfig name no cluster.
 */
export function kubernetesAccess({ values }: Pick<Command, "values">): ClusterConfig {
  const choice = Object.fromEntries(KUBECTL_OPTIONS.map((name) => [name, values.get(name)]));
  const access = loadClusterConfig(choice);
  return { ...access, namespace: values.get("namespace") ?? access.namespace };
}
