import { once } from "node:events";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { V1PersistentVolumeClaim, V1Pod, V1StatefulSet } from "@kubernetes/client-node";
import { expect } from "vitest";
import type { KubeApiServer } from "../../support/kube-apiserver.ts";
import { poll } from "../../support/poll.ts";
import { TestCa } from "../../support/test-certificates.ts";

/** Functions that change an object of their kind in place, whenever it is created or updated. */
export interface Policy {
  readonly StatefulSet?: (object: V1StatefulSet) => void;
  readonly Pod?: (object: V1Pod) => void;
  readonly PersistentVolumeClaim?: (object: V1PersistentVolumeClaim) => void;
}

interface Review {
  readonly request: {
    readonly uid: string;
    readonly kind: { readonly kind: keyof Policy };
    readonly object: V1StatefulSet & V1Pod & V1PersistentVolumeClaim;
  };
}

/** A mutating webhook on loopback, whose policy a test can replace at any moment. */
export class AdmissionWebhook {
  policy: Policy = {};
  #listener: Server | null = null;
  #wasCalled = false;

  async install(server: KubeApiServer): Promise<void> {
    const authority = await TestCa.create("webhook");
    const { certificate: cert, key } = await authority.issue();
    this.#listener = createServer({ cert, key }, (request, response) => {
      response.setHeader("content-type", "application/json");
      void json(request).then((review) => response.end(this.#answer(review as Review)));
    }).listen(0, "127.0.0.1");
    await once(this.#listener, "listening");
    const { port } = this.#listener.address() as AddressInfo;
    const resources = ["statefulsets", "pods", "persistentvolumeclaims"];
    const webhook = {
      name: "policy.example.com",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      timeoutSeconds: 30,
      clientConfig: { url: `https://127.0.0.1:${port}/`, caBundle: btoa(authority.certificate) },
      rules: [
        { apiGroups: ["*"], apiVersions: ["v1"], operations: ["CREATE", "UPDATE"], resources },
      ],
    };
    const path = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations";
    const metadata = { name: "policy" };
    const created = await server.call("POST", path, { metadata, webhooks: [webhook] });
    expect(created).toMatchObject({ status: 201 });
    await poll("the API server calls the webhook", async () => {
      await server.call("POST", "/api/v1/namespaces/default/pods?dryRun=All", { metadata });
      return this.#wasCalled;
    });
  }

  close(): void {
    this.#listener?.close().closeAllConnections();
  }

  #answer({ request: { uid, kind, object }, ...type }: Review): string {
    this.#wasCalled = true;
    this.policy[kind.kind]?.(object);
    const patch = JSON.stringify([
      { op: "add", path: "/metadata", value: object.metadata },
      { op: "add", path: "/spec", value: object.spec },
    ]);
    const response = { uid, allowed: true, patchType: "JSONPatch", patch: btoa(patch) };
    return JSON.stringify({ ...type, response });
  }
}
