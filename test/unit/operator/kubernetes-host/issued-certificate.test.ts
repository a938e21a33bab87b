import { expect, it } from "vitest";
import type {
  CertificateRequest,
  IssuedCertificate,
} from "../../../../src/operator/cluster-certificates/certificate-store.ts";
import { KEY, LABELS, SIGNAL, startWorld, type World } from "./kubernetes-world.ts";

const REQUEST: CertificateRequest = {
  issuer: { name: "company", kind: "ClusterIssuer", group: "cert-manager.io" },
  names: { dns: ["*.demo-peers.default.svc"], ips: ["127.0.0.1"] },
};

async function ask(world: World, request = REQUEST): Promise<IssuedCertificate> {
  const { cluster } = await world.observe();
  return world.host.certificates.readIssued(cluster, request, SIGNAL);
}

it("says that cert-manager is missing where its kinds are unknown", async () => {
  await using world = await startWorld();
  world.server.serve("certificates", false);

  expect(await ask(world)).toEqual({
    kind: "pending",
    why: "spec.tls.issuerRef needs cert-manager, which is not installed in this Kubernetes cluster",
  });
});

it("asks for a certificate once, and returns it when it is there", async () => {
  await using world = await startWorld();

  expect((await ask(world)).kind).toBe("pending");
  const asked = world.server.get("certificates", "demo-issued-tls");
  expect(asked).toMatchObject({
    metadata: { labels: LABELS, ownerReferences: [{ name: KEY.name }] },
    spec: { secretName: "demo-issued-tls", issuerRef: REQUEST.issuer, ...toSpec(REQUEST) },
  });
  const conditions = [{ type: "Ready", status: "False", message: "the issuer is not there" }];
  world.server.change("certificates", "demo-issued-tls", { status: { conditions } }, "status");
  expect(await ask(world)).toEqual({
    kind: "pending",
    why: "cert-manager has not issued the Certificate demo-issued-tls yet: the issuer is not there",
  });
  const version = world.server.get("certificates", "demo-issued-tls")?.metadata.resourceVersion;
  // The Secret is cert-manager's own, so it has none of the cluster's labels.
  const data = { "tls.crt": Buffer.from("leaf").toString("base64") };
  world.server.create("secrets", { metadata: { name: "demo-issued-tls" }, data });

  expect(await ask(world)).toEqual({ kind: "issued", data: { "tls.crt": "leaf" } });
  expect(world.server.get("certificates", "demo-issued-tls")?.metadata.resourceVersion).toBe(
    version,
  );
});

it("asks again if the names change", async () => {
  await using world = await startWorld();
  await ask(world);
  const names = { dns: [...REQUEST.names.dns, "db.example.com"], ips: REQUEST.names.ips };

  await ask(world, { ...REQUEST, names });

  expect(world.server.get("certificates", "demo-issued-tls")).toMatchObject({
    spec: toSpec({ names }),
  });
});

it("asks for a common name, which Vault demands, unless the issuer did without one", async () => {
  await using world = await startWorld();
  await ask(world);
  const spec = () => world.server.get("certificates", "demo-issued-tls")?.["spec"];
  const change = (part: "main" | "status", patch: object) =>
    world.server.change("certificates", "demo-issued-tls", { ...patch }, part);
  expect(spec()).toMatchObject({ commonName: "demo-client" });

  // As earlier releases asked.
  change("main", { spec: { commonName: null } });
  await ask(world);
  expect(spec()).toMatchObject({ commonName: "demo-client" });
  change("main", { spec: { commonName: null } });
  change("status", { status: { revision: 1 } });
  const names = { dns: ["db.example.com"], ips: [] };
  await ask(world, { ...REQUEST, names });
  expect(spec()).toMatchObject(toSpec({ names }));
  expect(spec()).not.toHaveProperty("commonName");
  await ask(world, { names, issuer: { ...REQUEST.issuer, name: "vault" } });
  expect(spec()).toMatchObject({ commonName: "demo-client" });
});

function toSpec({ names }: Pick<CertificateRequest, "names">): object {
  return { dnsNames: names.dns, ipAddresses: names.ips };
}
