import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { freePort } from "../../support/free-port.ts";
import { killedOnDispose } from "./command.ts";
import type { ScenarioContext } from "./scenario.ts";

export const ARGO_NAMESPACE = "argocd";
const GROUP = "argoproj.io";
const KINDS = { applications: "Application", appprojects: "AppProject" };
const LOG_TAIL_LENGTH = 4000;

export function whyNoArgoCd(): string | null {
  const isMissing = (program: string): boolean =>
    spawnSync(program, ["--help"]).error !== undefined;
  return ["argocd", "redis-server"].some(isMissing)
    ? "it needs argocd and redis-server in PATH"
    : null;
}

/**
 * Runs Argo CD's controller and repository server on this machine during `work`. The program
 * `argocd` contains both, so no image is needed. `settings` are the entries of `argocd-cm`.
 */
export async function withArgoCd(
  context: ScenarioContext,
  { folder, settings }: { readonly folder: string; readonly settings: object },
  work: () => Promise<void>,
): Promise<void> {
  const { kubernetes } = context;
  const environment = {
    PATH: kubernetes.searchPath,
    HOME: folder,
    TMPDIR: folder,
    ...kubernetes.command.environment,
    // This makes the destination https://kubernetes.default.svc mean the cluster of KUBECONFIG.
    ARGOCD_FAKE_IN_CLUSTER: "true",
    ARGOCD_GPG_ENABLED: "false",
    ARGOCD_PLUGINSOCKFILEPATH: folder,
  };
  let log = "";
  const start = (program: string, name: string, args: readonly string[]): AsyncDisposable => {
    const child = spawn(program, args, {
      cwd: folder,
      env: { ...process.env, ...environment, ARGOCD_BINARY_NAME: name },
      stdio: ["ignore", "ignore", "pipe"],
    });
    child.stderr.on("data", (text) => (log = `${log}${text}`.slice(-LOG_TAIL_LENGTH)));
    return killedOnDispose(child);
  };
  try {
    await createObjects(context, settings);
    const [redisPort, repoPort] = [await freePort(), await freePort()];
    const common = [`--redis=127.0.0.1:${redisPort}`, "--metrics-port=0", "--loglevel=warn"];
    await using _redis = start("redis-server", "", [
      "--bind",
      "127.0.0.1",
      "--port",
      `${redisPort}`,
    ]);
    await using _repositories = start("argocd", "argocd-repo-server", [
      ...common,
      "--address=127.0.0.1",
      "--metrics-address=127.0.0.1",
      `--port=${repoPort}`,
      "--disable-tls",
    ]);
    await using _controller = start("argocd", "argocd-application-controller", [
      ...common,
      `--namespace=${ARGO_NAMESPACE}`,
      `--repo-server=127.0.0.1:${repoPort}`,
      "--repo-server-plaintext",
    ]);
    await work();
  } catch (error) {
    console.log(`The log of Argo CD ends with:\n${log}`);
    throw error;
  } finally {
    const definitions = Object.keys(KINDS).map((plural) => `crd/${plural}.${GROUP}`);
    await kubernetes.try(["delete", ...definitions, `namespace/${ARGO_NAMESPACE}`]);
  }
}

/** Creates what an installation of Argo CD has. Its CRDs are replaced by ones without a schema. */
async function createObjects({ kubernetes }: ScenarioContext, settings: object): Promise<void> {
  await kubernetes.kubectl(["create", "namespace", ARGO_NAMESPACE]);
  const openAPIV3Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const versions = [{ name: "v1alpha1", served: true, storage: true, schema: { openAPIV3Schema } }];
  for (const [plural, kind] of Object.entries(KINDS)) {
    await kubernetes.apply({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `${plural}.${GROUP}` },
      spec: { group: GROUP, names: { plural, kind }, scope: "Namespaced", versions },
    });
    await kubernetes.kubectl(["wait", "--for=condition=Established", `crd/${plural}.${GROUP}`]);
  }
  const labels = { "app.kubernetes.io/part-of": "argocd" };
  const named = (name: string) => ({ metadata: { name, namespace: ARGO_NAMESPACE, labels } });
  const stringData = { "server.secretkey": randomUUID() };
  await kubernetes.apply({
    apiVersion: "v1",
    kind: "ConfigMap",
    ...named("argocd-cm"),
    data: settings,
  });
  await kubernetes.apply({
    apiVersion: "v1",
    kind: "Secret",
    ...named("argocd-secret"),
    stringData,
  });
  await kubernetes.apply({
    apiVersion: `${GROUP}/v1alpha1`,
    kind: "AppProject",
    ...named("default"),
    spec: {
      sourceRepos: ["*"],
      destinations: [{ server: "*", namespace: "*" }],
      clusterResourceWhitelist: [{ group: "*", kind: "*" }],
    },
  });
}
