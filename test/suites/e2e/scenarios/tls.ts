import {
  authoritySecretName,
  CLIENT_PORT,
  clientServiceName,
  podHost,
  selectorText,
  tlsSecretName,
} from "../../../../src/operator/crd/names.ts";
import { addressOf } from "../archives.ts";
import { type ClusterRef, patchSpec, raftCluster, runInPod, waitReady } from "../clients.ts";
import { conditionOf, type KubernetesObject, waitFor } from "../kubernetes.ts";
import { ANONYMOUS } from "../logins.ts";
import { inManualFolder, runManual } from "../manual-shell.ts";
import { podsOf } from "../membership-watch.ts";
import { refusesPlaintext } from "../pod-programs/plaintext-probe.ts";
import { check, type Scenario, type ScenarioContext } from "../scenario.ts";
import { longestPauseMs, Writer } from "../writer.ts";

const PAUSE_MAX_MS = 10_000;
/** The kubelet brings changed Secrets into pods within a minute or two. */
const IN_FORCE_MAX_MS = 300_000;

export async function untilEncrypted(
  context: ScenarioContext,
  cluster: ClusterRef,
  message: string,
): Promise<void> {
  await waitFor(`Encrypted: ${message}`, IN_FORCE_MAX_MS, async () => {
    const found = await context.kubernetes.raftCluster(cluster);
    const condition = found === null ? null : conditionOf(found, "Encrypted");
    return condition?.reason === "InForce" && condition.message.includes(message) ? true : null;
  });
}

/** Runs etcdctl by TLS, with the authority of the cluster's own Secret. */
function etcdctl(
  context: ScenarioContext,
  cluster: ClusterRef,
  { endpoint, args }: { readonly endpoint: string; readonly args: readonly string[] },
): Promise<string> {
  return runInPod(context, {
    namespace: cluster.namespace,
    name: "etcdctl",
    image: context.images.etcdctl,
    secretName: tlsSecretName(cluster.name),
    mayFail: true,
    command: ["etcdctl", `--endpoints=${endpoint}`, "--command-timeout=10s", ...args],
  });
}

interface SecretObject extends KubernetesObject {
  readonly data?: Readonly<Record<string, string>>;
}

/** What the nodes load, as texts. */
async function certificatesOf(
  { kubernetes }: ScenarioContext,
  { namespace, name }: ClusterRef,
): Promise<{ readonly leaf: string; readonly trusted: string }> {
  const where = { namespace, name: tlsSecretName(name) };
  const secret = await kubernetes.get<SecretObject>("secret", where);
  const textOf = (key: string): string =>
    Buffer.from(secret?.data?.[key] ?? "", "base64").toString();
  return { leaf: textOf("tls.crt"), trusted: textOf("ca.crt") };
}

/**
 * Waits for a state of the certificates. A kubelet updates the files of a Secret every minute or
 * two, and at once where something else of the pod changes.
 */
async function untilCertificates(
  context: ScenarioContext,
  cluster: ClusterRef,
  isThere: (files: { readonly leaf: string; readonly trusted: string }) => boolean,
): Promise<void> {
  const where = ["--namespace", cluster.namespace, "--selector", selectorText(cluster.name)];
  await waitFor("the next certificates", IN_FORCE_MAX_MS, async () => {
    if (isThere(await certificatesOf(context, cluster))) {
      return true;
    }
    const touched = `raft-e2e/touched=${Date.now()}`;
    await context.kubernetes.kubectl(["annotate", "pods", ...where, touched, "--overwrite"]);
    return null;
  });
}

/** An open cluster has TLS too, and changes everything about it under a plaintext writer. */
export const TLS: Scenario = {
  name: "TLS from the beginning, switched off and on, and renewed, under writes",
  run: async (context) => {
    const { step } = context;
    const cluster = { namespace: await context.createNamespace("tls"), name: "secured" };
    const service = `${clientServiceName(cluster.name)}:2379`;
    await step("three new members require TLS of each other", async () => {
      await context.kubernetes.apply(raftCluster(cluster, { replicas: 3, auth: { mode: "Off" } }));
      await waitReady(context, cluster);
      await untilEncrypted(context, cluster, "members require TLS of each other");
    });
    const writer = await Writer.start(context, cluster, ANONYMOUS);
    const pods = await podsOf(context, cluster);
    await step("the peer port refuses plaintext, and a client without a certificate", async () => {
      for (const scheme of ["http", "https"]) {
        const endpoint = `${scheme}://${podHost(cluster, 0)}:2380`;
        const args = ["--cacert=/secret/ca.crt", "endpoint", "health"];
        const answer = await etcdctl(context, cluster, { endpoint, args });
        check(!answer.includes("is healthy"), `${endpoint} answered ${answer}`);
      }
    });
    await step("etcdctl writes by TLS, and in plaintext too", async () => {
      const args = ["--cacert=/secret/ca.crt", "put", "secured", "yes"];
      const answer = await etcdctl(context, cluster, { endpoint: `https://${service}`, args });
      check(answer === "OK", `etcdctl put by TLS answered ${answer}`);
    });
    await step("members use plaintext, and TLS again", async () => {
      await patchSpec(context, cluster, { tls: { peers: { enabled: false } } });
      await untilEncrypted(context, cluster, "members use plaintext");
      await patchSpec(context, cluster, { tls: { peers: { enabled: true } } });
      await untilEncrypted(context, cluster, "members require TLS of each other");
    });
    await step("a new certificate, for another name", async () => {
      const before = await certificatesOf(context, cluster);
      await patchSpec(context, cluster, { tls: { additionalNames: ["db.example.com"] } });
      await untilCertificates(context, cluster, ({ leaf }) => leaf !== before.leaf);
    });
    await step("a new authority, in two steps", async () => {
      const before = await certificatesOf(context, cluster);
      const { namespace, name } = cluster;
      const secret = ["secret", authoritySecretName(name), "--namespace", namespace];
      await context.kubernetes.kubectl(["delete", ...secret]);
      // Otherwise the operator looks for it within ten minutes.
      await patchSpec(context, cluster, { tls: { additionalNames: null } });
      await untilCertificates(context, cluster, ({ trusted }) => {
        return trusted.includes(before.trusted.trim()) && trusted.length > before.trusted.length;
      });
      await waitFor("the rotation to wait for clients", IN_FORCE_MAX_MS, async () => {
        const found = await context.kubernetes.raftCluster(cluster);
        return found?.status?.rotation?.phase === "WaitingForClients" ? true : null;
      });
      const waiting = await certificatesOf(context, cluster);
      check(waiting.trusted.includes(before.trusted.trim()), "the old CA was dropped unasked");
      const script = `kubectl raft rotate --continue --cluster ${name}`;
      await inManualFolder(context, (folder) => runManual(context, { script, folder, namespace }));
      await untilCertificates(context, cluster, ({ trusted }) => {
        return trusted !== "" && !trusted.includes(before.trusted.trim());
      });
      await untilEncrypted(context, cluster, "members require TLS of each other");
    });
    await step("no write is lost, and no pause is long", async () => {
      const result = await writer.stop();
      check(result.refusals.length === 0, `the writer was refused: ${result.refusals.join("; ")}`);
      const longest = longestPauseMs(result);
      check(longest < PAUSE_MAX_MS, `writes stopped for ${Math.round(longest)} ms`);
    });
    await step("clients must use TLS, from one moment to the next", async () => {
      await patchSpec(context, cluster, { tls: { client: { mode: "Require" } } });
      await untilEncrypted(context, cluster, "TLS mode of clients: Require");
      const args = ["--cacert=/secret/ca.crt", "get", "--print-value-only", "secured"];
      const secured = await etcdctl(context, cluster, { endpoint: `https://${service}`, args });
      check(secured === "yes", `etcdctl get by TLS answered ${secured}`);
      const plain = await etcdctl(context, cluster, { endpoint: `http://${service}`, args });
      check(!plain.includes("yes"), "a client read in plaintext");
      if (context.testCluster !== null) {
        // The scenarios about upgrades rely on this probe to find a refusal.
        const { hostname } = new URL(`http://${await addressOf(context, cluster)}`);
        check(await refusesPlaintext(hostname, CLIENT_PORT), "the probe has missed the refusal");
      }
      const after = await podsOf(context, cluster);
      check(
        after.every(({ uid }) => pods.some((pod) => pod.uid === uid)),
        "a pod was replaced for a change of the TLS mode",
      );
    });
  },
};
