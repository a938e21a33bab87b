import { existsSync } from "node:fs";
import type { KubeConfig } from "./client-node.ts";
import type { JsonRecord } from "../../utils/json.ts";
import { proxyFromEnvironment } from "../../utils/environment-proxy.ts";
import { readPluginPolicy } from "./kubeconfig/kuberc.ts";
import {
  defaultKubeconfigFiles,
  type MergedKubeconfig,
  mergeKubeconfigFiles,
  textField,
} from "./kubeconfig/merged-files.ts";
import { startsProgram } from "./kubeconfig/plugin-policy.ts";
import { UserConfig } from "./kubeconfig/user-config.ts";
import { errorText } from "../../utils/thrown.ts";
import { TrustingConfig } from "./trusting-config.ts";

/** Thrown if there is no usable configuration for reaching a Kubernetes cluster. */
export class ClusterConfigError extends Error {
  override readonly name = "ClusterConfigError";
}

export interface ClusterConfig {
  readonly config: KubeConfig;
  /**
   * The default namespace, taken from the pod's ServiceAccount or the current context. It is
   * `default` if neither names one.
   */
  readonly namespace: string;
}

/** The command-line options that override the kubeconfig, with the same meaning as in kubectl. */
export interface ClusterChoice {
  readonly kubeconfig?: string | undefined;
  readonly kuberc?: string | undefined;
  readonly context?: string | undefined;
  readonly user?: string | undefined;
  readonly as?: string | undefined;
  readonly server?: string | undefined;
}

const ACCOUNT_TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount/token";

/**
 * Finds the API server and the credentials as kubectl does: in the given file, or else in the files
 * of KUBECONFIG, or in ~/.kube/config. If these select no context and the process runs in a pod,
 * the pod's own cluster is used.
 *
 * @throws ClusterConfigError if no cluster is found, or if a file or an option cannot be used.
 */
export function loadClusterConfig(
  choice: ClusterChoice = {},
  environment: NodeJS.ProcessEnv = process.env,
): ClusterConfig {
  try {
    return findCluster(choice, environment);
  } catch (error) {
    throw error instanceof ClusterConfigError
      ? error
      : new ClusterConfigError(errorText(error), { cause: error });
  }
}

/** The namespace of the pod whose ServiceAccount is used; null for a configuration from a file. */
export function podNamespaceOf(config: KubeConfig): string | null {
  // `inClusterContext` is client-node's name for the context that it builds from a ServiceAccount.
  return config instanceof UserConfig
    ? null
    : config.getContextObject("inClusterContext")?.namespace?.trim() || null;
}

function findCluster(choice: ClusterChoice, environment: NodeJS.ProcessEnv): ClusterConfig {
  const { kubeconfig } = choice;
  const files = kubeconfig === undefined ? defaultKubeconfigFiles(environment) : [kubeconfig];
  const merged = mergeKubeconfigFiles(files, { mustExist: kubeconfig !== undefined });
  const contextName = choice.context ?? merged.currentContext;
  const isPod = Boolean(environment["KUBERNETES_SERVICE_HOST"]) && existsSync(ACCOUNT_TOKEN);
  if (contextName === null && isPod) {
    return podConfig(choice);
  }
  const context =
    contextName === null ? {} : requireEntry(merged, "context", { name: contextName });
  const clusterName = textField(context, "cluster");
  const found = clusterName === undefined ? {} : (merged.clusters.get(clusterName) ?? {});
  const cluster =
    choice.server === undefined
      ? found
      : { ...found, server: choice.server, "tls-server-name": undefined };
  const server = textField(cluster, "server");
  if (server === undefined) {
    throw new ClusterConfigError(
      contextName === null
        ? `no Kubernetes cluster to work on: ${whyNoContext(files)}; give --kubeconfig or KUBECONFIG`
        : `the context ${JSON.stringify(contextName)} names no cluster of the kubeconfig that has a server`,
    );
  }
  const userName = choice.user ?? textField(context, "user");
  // If `--user` was meant as etcdctl's login, a message must not repeat the password.
  const shown = choice.user?.replace(/:.*/s, ":...");
  const user =
    userName === undefined ? {} : requireEntry(merged, "user", { name: userName, shown });
  const namespace = textField(context, "namespace");
  const url = withScheme(server);
  // Only the policy of a kuberc applies here, so a broken file need not stop users without plugins.
  const needsKuberc = choice.kuberc !== undefined || startsProgram(user);
  const config = new UserConfig({
    context: contextName ?? "",
    namespace,
    cluster: { ...cluster, server: url },
    user: choice.as === undefined ? user : { ...user, as: choice.as },
    proxy: proxyFromEnvironment(url, environment),
    policy: needsKuberc ? readPluginPolicy(choice.kuberc, environment) : null,
  });
  return { config, namespace: namespace ?? "default" };
}

function whyNoContext(files: readonly string[]): string {
  const there = files.filter((file) => existsSync(file));
  return there.length === 0
    ? `there is no ${files.join(" and no ") || "file"}`
    : `no current-context is set in ${there.join(", ")}`;
}

/**
 * Builds the configuration from the pod's ServiceAccount. Proxy variables are ignored, because in a
 * pod they are often meant for other destinations and have no exception for the API server.
 */
function podConfig({ as, server }: ClusterChoice): ClusterConfig {
  const config = new TrustingConfig();
  config.loadFromCluster();
  if (as !== undefined) {
    config.users = config.users.map((user) => ({ ...user, impersonateUser: as }));
  }
  if (server !== undefined) {
    const skipTLSVerify = /^http:/i.test(server);
    config.clusters = config.clusters.map((cluster) => ({ ...cluster, server, skipTLSVerify }));
  }
  const context = config.getContextObject(config.getCurrentContext());
  return { config, namespace: context?.namespace?.trim() || "default" };
}

function requireEntry(
  merged: MergedKubeconfig,
  kind: "context" | "user",
  { name, shown = name }: { readonly name: string; readonly shown?: string | undefined },
): JsonRecord {
  const entries = merged[`${kind}s`];
  const entry = entries.get(name);
  if (entry === undefined) {
    const names = [...entries.keys()].join(", ");
    throw new ClusterConfigError(
      `the kubeconfig has no ${kind} ${JSON.stringify(shown)}${names === "" ? "" : `: choose from ${names}`}`,
    );
  }
  return entry;
}

/** Adds `http://` to a server that is given as `host:port`, as kubectl does. */
function withScheme(server: string): string {
  const url = /^https?:\/\//i.test(server) ? server : `http://${server}`;
  if (!URL.canParse(url)) {
    throw new ClusterConfigError(
      `the server of a kubeconfig's cluster must be a URL such as https://host:6443, found ${JSON.stringify(server)}`,
    );
  }
  return url;
}
