import { spawn } from "node:child_process";
import { once } from "node:events";
import { listAt, textAt } from "../../../src/utils/json.ts";
import { findKubeApiServer, type KubeApiServer } from "../../support/kube-apiserver.ts";
import { AcknowledgedWrites } from "./acknowledged-writes.ts";
import { killedOnDispose } from "./command.ts";
import { check, type ScenarioContext } from "./scenario.ts";

/** Returns the path of one of the test cluster's programs, such as etcd. */
export function clusterProgram({ testCluster }: ScenarioContext, name: string): Promise<string> {
  check(testCluster !== null, `only the test cluster provides ${name}`);
  return testCluster.program(name);
}

export function apiServerProgram(): string {
  const program = findKubeApiServer();
  check(program !== null, "the test cluster has no kube-apiserver");
  return program;
}

export function whyNoApiServer({ testCluster }: ScenarioContext): string | null {
  return testCluster === null
    ? "its kube-apiserver must run on a machine that reaches the pods"
    : null;
}

/** Starts a controller manager. It exits if it cannot renew its Lease for ten seconds. */
export async function startControllers(
  context: ScenarioContext,
  server: KubeApiServer,
): Promise<AsyncDisposable> {
  const args = [
    `--kubeconfig=${await server.writeKubeconfig()}`,
    "--secure-port=0",
    "--controllers=deployment,replicaset,serviceaccount,garbagecollector,namespace",
  ];
  const child = spawn(await clusterProgram(context, "kube-controller-manager"), args, {
    stdio: "ignore",
  });
  await once(child, "spawn");
  return killedOnDispose(child);
}

export const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

export function createConfigMaps(server: KubeApiServer): AcknowledgedWrites {
  let lastVersion = 0;
  return new AcknowledgedWrites(async (name) => {
    const { status, body } = await server.call("POST", CONFIG_MAPS, { metadata: { name } });
    if (status === 201) {
      const version = Number(textAt(JSON.parse(body), "metadata", "resourceVersion"));
      check(version > lastVersion, `the resourceVersion went from ${lastVersion} to ${version}`);
      lastVersion = version;
    }
    return status === 201;
  });
}

export async function namesAt(server: KubeApiServer, path: string): Promise<readonly string[]> {
  const { body } = await server.call("GET", path);
  return listAt(JSON.parse(body), "items").flatMap(
    (item) => textAt(item, "metadata", "name") ?? [],
  );
}
