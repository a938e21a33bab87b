import { readFile } from "node:fs/promises";
import { join } from "node:path";
import {
  type ClusterRef,
  etcdctl,
  expectValue,
  put,
  replacePod,
  runInPod,
  waitReady,
} from "../clients.ts";
import { conditionOf } from "../kubernetes.ts";
import { ANONYMOUS, loginOf } from "../logins.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";

const PAIR = { key: "greeting", value: "hello from a pod" };

/**
 * The sample becomes Ready, a pod puts and gets a value, the node's pod is deleted, and the value
 * is still there. Nobody gets in without the generated user's certificate.
 */
export const SAMPLE: Scenario = {
  name: "the sample: Ready, put, delete the pod, get",
  run: async (context) => {
    const namespace = await context.createNamespace("sample");
    await applySample(context, namespace);
    await context.step("no plaintext, no anonymous client, and demo-app is not root", () =>
      checkSecured(context, { namespace, name: "demo" }),
    );
  },
};

async function checkSecured(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  const read = ["get", PAIR.key];
  const [plaintext, anonymous, asRoot] = await Promise.all([
    etcdctl(context, cluster, ["--command-timeout=3s", ...read], { ...ANONYMOUS, mayFail: true }),
    runInPod(context, {
      namespace: cluster.namespace,
      name: "etcdctl",
      image: context.images.etcdctl,
      secretName: "demo-app",
      command: [
        "etcdctl",
        "--endpoints=https://demo-client:2379",
        "--cacert=/secret/ca.crt",
        "--command-timeout=10s",
        ...read,
      ],
      mayFail: true,
    }),
    etcdctl(context, cluster, ["user", "add", "intruder", "--no-password"], { mayFail: true }),
  ]);
  // A port that accepts plaintext would respond, if only with a refusal of the anonymous call.
  check(plaintext.includes("deadline exceeded"), `a plaintext client got ${plaintext}`);
  check(anonymous.includes("user name is empty"), `an anonymous client got ${anonymous}`);
  check(asRoot.includes("permission denied"), `demo-app tried to add a user, and got ${asRoot}`);
}

/** Applies manifests/samples/raftcluster.yaml and uses it as the README does. */
export async function applySample(context: ScenarioContext, namespace: string): Promise<void> {
  const { kubernetes, step, root } = context;
  const sample = await readFile(join(root, "manifests/samples/raftcluster.yaml"), "utf8");
  const cluster = { namespace, name: "demo" };

  await step("kubectl apply -f raftcluster.yaml until Ready", async () => {
    await kubernetes.kubectl(["apply", "--namespace", namespace, "-f", "-"], sample);
    await kubernetes.kubectl([
      "wait",
      "raftcluster/demo",
      "--namespace",
      namespace,
      "--for=condition=Ready",
      "--timeout=120s",
    ]);
    const login = await loginOf(context, cluster, { secretName: "demo-app" });
    check("tls.crt" in login, "the cluster is Ready before the Secret demo-app has a certificate");
    const ready = await waitReady(context, cluster, 10_000);
    const { status } = ready;
    const authenticated = conditionOf(ready, "Authenticated");
    check(authenticated?.status === "True", `Authenticated is ${JSON.stringify(authenticated)}`);
    check(status?.members?.length === 3, "status.members does not hold three members");
    check(status.quorum?.healthyVoters === 3, "status.quorum does not count three healthy voters");
  });

  await step("etcdctl put and get through the client Service, as demo-app", async () => {
    await put(context, cluster, PAIR);
    await expectValue(context, cluster, PAIR);
  });

  await step("a pod deleted: a new one is ready", () => replacePod(context, cluster));

  await step("the value is there", async () => {
    await expectValue(context, cluster, PAIR);
    await waitReady(context, cluster, 30_000);
  });
}
