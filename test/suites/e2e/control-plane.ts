import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { KubeApiServer } from "../../support/kube-apiserver.ts";
import { killedOnDispose } from "./command.ts";
import { check, type ScenarioContext } from "./scenario.ts";

/** Returns the path of one of the test cluster's programs, such as etcd. */
export function clusterProgram({ testCluster }: ScenarioContext, name: string): Promise<string> {
  check(testCluster !== null, `only the test cluster provides ${name}`);
  return testCluster.program(name);
}

export function apiServerProgram({ kubernetes }: ScenarioContext): string {
  const besideKubectl = join(dirname(kubernetes.command.program), "kube-apiserver");
  return process.env["KUBE_APISERVER_BIN"] ?? besideKubectl;
}

export function whyNoApiServer(context: ScenarioContext): string | null {
  return context.testCluster === null || !existsSync(apiServerProgram(context))
    ? "it needs a kube-apiserver, and a machine that reaches the pods"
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
