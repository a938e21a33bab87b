import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Pod, StatefulSet } from "../../../../src/operator/kube-runtime/kube-types.ts";
import { waitFor } from "../kubernetes.ts";
import { MACHINE_ADDRESS } from "../test-cluster.ts";
import { certify } from "../webhooks.ts";
import type { Stage } from "./events.ts";

const POOL = "example.com/pool";
const SIDECAR = {
  name: "sidecar",
  image: "localhost/pause:1",
  imagePullPolicy: "Never",
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
};

interface Review {
  readonly request: { readonly uid: string; readonly object: Pod | StatefulSet };
}

/** Returns the values that the policy sets, by their JSON pointers. */
function changesOf(object: Pod | StatefulSet): Readonly<Record<string, unknown>> {
  const { spec } = object;
  if (spec === undefined || !("template" in spec)) {
    return {
      "/spec/tolerations/-": { key: POOL, operator: "Exists" },
      "/spec/nodeSelector": { ...spec?.nodeSelector, "kubernetes.io/os": "linux" },
      "/spec/containers/0/resources/requests/cpu": "123m",
      "/spec/containers/0": SIDECAR,
    };
  }
  const image = spec.template.spec?.containers[0]?.image ?? "";
  return {
    // The test cluster has no registry, so this is another spelling of the same image.
    "/spec/template/spec/containers/0/image": image.replace(/^docker\.io\//, ""),
    "/spec/volumeClaimTemplates/0/spec/storageClassName": "standard",
  };
}

/**
 * Puts the cluster's namespace behind a mutating webhook, as a platform's policy engine would. All
 * Kubernetes nodes get a taint that only the webhook makes the members tolerate. The webhook runs
 * on this machine, so that no event stops it.
 */
export async function startAdmission({ kubernetes, cluster }: Stage): Promise<AsyncDisposable> {
  const { namespace } = cluster;
  const { certificate, key } = await certify(MACHINE_ADDRESS);
  const server = createServer({ cert: certificate, key }, (question, answer) => {
    const chunks: Buffer[] = [];
    question.on("data", (chunk: Buffer) => chunks.push(chunk));
    question.on("end", () => {
      const { request, ...review } = JSON.parse(Buffer.concat(chunks).toString()) as Review;
      const steps = Object.entries(changesOf(request.object)).map(([path, value]) => ({
        op: "add",
        path,
        value,
      }));
      const patch = Buffer.from(JSON.stringify(steps)).toString("base64");
      const response = { uid: request.uid, allowed: true, patchType: "JSONPatch", patch };
      answer.writeHead(200, { "content-type": "application/json", connection: "close" });
      answer.end(JSON.stringify({ ...review, response }));
    });
  });
  await once(server.listen(0, MACHINE_ADDRESS).unref(), "listening");
  await kubernetes.apply({
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    metadata: { name: namespace },
    webhooks: [
      {
        name: "policy.example.com",
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        clientConfig: {
          url: `https://${MACHINE_ADDRESS}:${(server.address() as AddressInfo).port}/`,
          caBundle: Buffer.from(certificate).toString("base64"),
        },
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
        rules: [
          { apiGroups: [""], apiVersions: ["v1"], resources: ["pods"], operations: ["CREATE"] },
          {
            apiGroups: ["apps"],
            apiVersions: ["v1"],
            resources: ["statefulsets"],
            operations: ["CREATE", "UPDATE"],
          },
        ],
      },
    ],
  });
  // The API server takes a moment to load a webhook.
  let isAsked = false;
  server.once("request", () => (isAsked = true));
  await waitFor("the API server to ask the webhook", 60_000, async () => {
    await kubernetes.try([
      "run",
      "probe",
      `--image=${SIDECAR.image}`,
      "--dry-run=server",
      `--namespace=${namespace}`,
    ]);
    return isAsked ? true : null;
  });
  await kubernetes.kubectl(["taint", "nodes", "--all", `${POOL}:NoSchedule`]);
  return {
    [Symbol.asyncDispose]: async () => {
      await kubernetes.kubectl(["taint", "nodes", "--all", `${POOL}-`]);
      await kubernetes.kubectl(["delete", "mutatingwebhookconfiguration", namespace]);
      server.close();
    },
  };
}
