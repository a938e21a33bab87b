import { CLIENT_PORT, podName } from "../../../../src/operator/crd/names.ts";
import type { SecretTexts } from "../../../support/secret-client.ts";
import { raftCluster, waitReady } from "../clients.ts";
import { deleteSecrets, untilSecretsMissed } from "../deleted-secrets.ts";
import { type PodObject, waitFor } from "../kubernetes.ts";
import { connectToPod, loginOf } from "../logins.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { check, type Scenario } from "../scenario.ts";

const WAIT_MS = 300_000;

export const MISSING_SECRETS: Scenario = {
  name: "missing Secrets: nothing is replaced until the owner rotates everything",
  unable: ({ testCluster }) => (testCluster === null ? "this is not the test cluster" : null),
  run: async (context) => {
    const { kubernetes, step } = context;
    const namespace = await context.createNamespace("secrets");
    const cluster = { namespace, name: "demo" };
    const put = async (login: SecretTexts, key: string): Promise<string> => {
      const pod = await kubernetes.get<PodObject>("pod", { namespace, name: podName("demo", 0) });
      using client = connectToPod(`${pod?.status?.podIP}:${CLIENT_PORT}`, login);
      return await client.put(key);
    };
    await step("three members", async () => {
      await kubernetes.apply(raftCluster(cluster, { replicas: 3 }));
      await waitReady(context, cluster, WAIT_MS);
    });
    const old = await loginOf(context, cluster);
    await step("all Secrets are deleted, and the client keeps working", async () => {
      await deleteSecrets(context, cluster);
      await untilSecretsMissed(context, cluster);
      const left = await kubernetes.list("secrets", { namespace });
      check(left.length === 0, `the operator has written ${left.length} Secrets`);
      const answer = await put(old, "before");
      check(answer === "OK", answer);
    });
    await step("a member restarts, and the rotation brings everything back", async () => {
      await kubernetes.kubectl(["delete", "pod", podName("demo", 2), "--namespace", namespace]);
      const script = "kubectl raft rotate all --skip-client-wait --yes --cluster demo";
      await inManualFolder(context, (folder) => runManual(context, { script, folder, namespace }));
      await waitReady(context, cluster, WAIT_MS);
      await waitFor("a write with the new Secret", WAIT_MS, async () => {
        const login = await loginOf(context, cluster);
        return ("tls.key" in login && (await put(login, "after")) === "OK") || null;
      });
      const { "ca.crt": ca = "" } = await loginOf(context, cluster);
      check((await put({ ...old, "ca.crt": ca }, "late")) !== "OK", "the old certificate works");
    });
  },
};
