import { spawn } from "node:child_process";
import { once } from "node:events";
import { findKubeApiServer, type KubeApiServer } from "../../support/kube-apiserver.ts";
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
