import { expect, it } from "vitest";
import { buildCertificate } from "../../../../src/operator/kubernetes-host/manifests/cert-manager.ts";
import { sampleCluster } from "../crd/sample-cluster.ts";
import { namesOf } from "../cluster-certificates/pairs.ts";

it("asks cert-manager for a certificate for servers and clients, owned by the cluster", () => {
  const issuer = { name: "corporate", kind: "ClusterIssuer", group: "cert-manager.io" };
  const manifest = buildCertificate(sampleCluster(), {
    issuer,
    names: namesOf(["10.0.0.9"]),
    hasCommonName: true,
  });

  expect(manifest).toMatchObject({
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    metadata: {
      name: "demo-issued-tls",
      namespace: "team-a",
      ownerReferences: [{ kind: "RaftCluster", name: "demo", controller: true }],
    },
    spec: {
      secretName: "demo-issued-tls",
      issuerRef: issuer,
      commonName: "demo-client",
      dnsNames: expect.arrayContaining(["*.demo-peers.team-a.svc"]),
      ipAddresses: ["127.0.0.1", "::1", "10.0.0.9"],
      usages: ["digital signature", "server auth", "client auth"],
      privateKey: { algorithm: "ECDSA", size: 256 },
      duration: "2160h0m0s",
      renewBefore: "720h0m0s",
    },
  });
});
