import { memberCertificates } from "../../../../src/operator/facts/member-certificates.ts";
import { createHash, X509Certificate } from "node:crypto";
import { beforeEach, describe, expect, it, vi } from "vitest";
import type { NodeTls } from "../../../../src/operator/admin/admin-client.ts";
import {
  createCa,
  issueLeaf,
  type KeyPair,
} from "../../../../src/operator/cluster-certificates/issue.ts";
import type { ClusterObservation } from "../../../../src/operator/facts/ask.ts";
import {
  type CertificateState,
  keepCertificates,
} from "../../../../src/operator/cluster-certificates/certificate-keeper.ts";
import { keepUsersCa } from "../../../../src/operator/cluster-certificates/user-certificates.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { findChainProblem } from "../../../../src/tls/chain.ts";
import { readCertificates } from "../../../../src/tls/pem.ts";
import { MemoryCertificates } from "../../../support/memory-certificates.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { existingCluster, sampleCluster } from "../crd/sample-cluster.ts";
import { PLAIN_HOST, PLAIN_POD, PLAIN_NODE } from "../../../support/plain-observation.ts";

const DAY_MS = 24 * 3600 * 1000;
const { signal } = new AbortController();

function fingerprints(text: string): readonly string[] {
  return (text.match(/-----BEGIN[^-]+-----[^-]+-----END[^-]+-----/g) ?? []).map((block) =>
    createHash("sha256").update(new X509Certificate(block).raw).digest("hex"),
  );
}

describe("the certificates of a cluster", () => {
  let store: MemoryCertificates;
  let nowMs: number;
  let tls: NonNullable<ReturnType<typeof sampleCluster>["spec"]["tls"]>;
  /** What each of three members has loaded. */
  let loaded: (MemoryCertificates["files"] | null)[];

  let trustsIntermediates: boolean;

  beforeEach(() => {
    trustsIntermediates = true;
    store = new MemoryCertificates();
    nowMs = Date.now();
    tls = {};
    loaded = [null, null, null];
  });

  const observation = (): ClusterObservation => ({
    ...PLAIN_HOST,
    cluster: existingCluster({ tls }),
    workload: null,
    volumes: [],
    adminToken: "token",
    pods: loaded.map((files, ordinal) => {
      const known: NodeTls = {
        policy: { client: "Allow", clientCertificates: "None", peers: "Require" },
        certificate: fingerprints(files?.certificate ?? "")[0] ?? null,
        trusted: fingerprints(files?.trusted ?? ""),
        clientAuthorities: [],
        trustsIntermediates,
        problem: null,
      };
      return {
        pod: {
          ...PLAIN_POD,
          ordinal,
          name: `demo-${ordinal}`,
          uid: `uid-${ordinal}`,
          running: true,
          terminating: false,
          ready: true,
          restarts: 0,
          problem: null,
          adminAddress: "",
          peerAddress: "",
          upToDate: true,
        },
        report: {
          kind: "answered",
          status: { state: "Unassigned", storeId: "s", ...PLAIN_NODE, tls: known },
        },
      };
    }),
  });
  const keep = async (): Promise<CertificateState> => {
    const { cluster } = observation();
    const request = { cluster, members: memberCertificates(observation()) };
    const { state, files } = await keepCertificates(request, { store, nowMs }, signal);
    expect(files).toEqual(store.files);
    return state;
  };
  /** All members load what is stored, until nothing more is due. */
  const settle = async (): Promise<CertificateState> => {
    for (let round = 0; round < 10; round += 1) {
      const state = await keep();
      const isSettled = loaded.every((files) => files === store.files);
      if (isSettled && state.waitingFor === null) {
        return state;
      }
      loaded = loaded.map(() => store.files);
    }
    throw new Error("the certificates do not settle");
  };

  it("come from an authority of its own, and are renewed in time", async () => {
    await settle();
    const first = store.files;

    nowMs += 40 * DAY_MS;
    await settle();
    expect(store.files).toBe(first);
    nowMs += 25 * DAY_MS;
    expect(await settle()).toEqual({ problem: null, waitingFor: null, warning: null });

    expect(store.files?.certificate).not.toBe(first?.certificate);
    expect(store.files?.trusted).toBe(first?.trusted);
  });

  describe("while an input is unusable", () => {
    const client = { authoritySecretName: "people", otherSiteSecretName: "other" };
    const newCa = async (commonName: string) => (await createCa({ commonName, nowMs })).certificate;
    const leafNow = () => readCertificates(store.files?.certificate ?? "")[0]!;
    const refusal = new HostError("it is refused", { code: "FORBIDDEN", what: "secrets" });
    const provide = async (ca: KeyPair): Promise<string> => {
      const names = { dns: [`*.demo-peers.${sampleCluster().metadata.namespace}.svc`], ips: [] };
      const { certificate, key } = await issueLeaf(ca, { commonName: "db", names, nowMs });
      store.userSecrets.set("mine", {
        "tls.crt": certificate,
        "tls.key": key,
        "ca.crt": ca.certificate,
      });
      tls = { client, secretName: "mine" };
      return certificate;
    };

    beforeEach(async () => {
      tls = { client, additionalNames: ["db.example.com", "fd00::7"] };
      store.userSecrets.set("people", { "ca.crt": await newCa("people") });
      store.userSecrets.set("other", {
        "ca.crt": await newCa("west"),
        "users-ca.crt": await newCa("users of west"),
      });
      await settle();
    });

    it.each<[string, () => unknown]>([
      ["the other site's Secret is missing", () => store.userSecrets.delete("other")],
      [
        "the other site's Secret is damaged",
        () => store.userSecrets.set("other", { "ca.crt": "?" }),
      ],
      ["the clients' CA is missing", () => store.userSecrets.delete("people")],
      [
        "no named Secret can be read",
        () => vi.spyOn(store, "readUserSecret").mockRejectedValue(refusal),
      ],
      ["the users' CA cannot be read", () => vi.spyOn(store, "readOwn").mockRejectedValue(refusal)],
      ["their future Secret is missing", () => (tls = { client, secretName: "mine" })],
      [
        "their future issuer is silent",
        () =>
          (tls = { client, issuerRef: { name: "i", kind: "Issuer", group: "cert-manager.io" } }),
      ],
      ["an additional name is invalid", () => (tls = { client, additionalNames: ["a b"] })],
    ])("are renewed with the same trust and names if %s", async (_what, damage) => {
      const { certificate: _certificate, key: _key, ...trust } = store.files!;
      const names = leafNow().x509.subjectAltName;
      damage();

      // The second renewal comes after the certificate has expired.
      for (const days of [65, 100]) {
        nowMs += days * DAY_MS;
        expect(await settle()).toMatchObject({ problem: expect.any(String), warning: null });
        expect(leafNow().notAfterMs).toBeGreaterThan(nowMs + 89 * DAY_MS);
        expect(leafNow().x509.subjectAltName).toBe(names);
        expect(store.files).toMatchObject(trust);
      }
    });

    it("are created without the other site's Secret", async () => {
      store.files = null;
      store.userSecrets.delete("other");

      expect((await settle()).problem).toContain("otherSiteSecretName");
      expect(await store.read()).toMatchObject({
        clientAuthorities: store.userSecrets.get("people")?.["ca.crt"],
      });
    });

    it("follow the owner's Secret without the clients' CA, but not to a new CA", async () => {
      const ca = await createCa({ commonName: "corporate", nowMs });
      await provide(ca);
      await settle();
      store.userSecrets.delete("people");

      const certificate = await provide(ca);
      await settle();
      await provide(await createCa({ commonName: "people and members", nowMs }));

      expect((await settle()).problem).toContain("authoritySecretName");
      expect(store.files).toMatchObject({ certificate, trusted: ca.certificate });
    });

    it("drop a CA for clients without the owner's Secret, and keep that certificate", async () => {
      const certificate = await provide(await createCa({ commonName: "corporate", nowMs }));
      await settle();
      store.userSecrets.delete("mine");
      tls = { secretName: "mine" };
      nowMs += 65 * DAY_MS;

      expect((await settle()).problem).toContain("does not exist");
      expect(store.files).toMatchObject({ certificate, clientAuthorities: null });
    });
  });

  const chainProblem = (certificate = "", trusted = ""): string | null =>
    findChainProblem(readCertificates(certificate), readCertificates(trusted), nowMs);

  it("are accepted for 730 days by a client that read ca.crt just before its renewal", async () => {
    await settle();
    nowMs += (8 * 365 - 1) * DAY_MS;
    await settle();
    const known = store.files?.trusted;

    for (const days of [2, 728]) {
      nowMs += days * DAY_MS;
      await settle();
      expect(store.files?.trusted).not.toContain(known);
      expect(chainProblem(store.files?.certificate, known)).toBeNull();
    }
  });

  it("admit a user for 730 days whose CA is renewed right after it has signed", async () => {
    const cluster = sampleCluster({ auth: {} });
    const caAfter = async (days: number) => {
      nowMs += days * DAY_MS;
      return (await keepUsersCa(cluster, { store, nowMs }, signal))!;
    };
    await caAfter(0);
    const ca = await caAfter(8 * 365 - 1);
    const lifeMs = 730 * DAY_MS;
    const user = await issueLeaf(ca, { commonName: "vc1", names: null, nowMs, lifeMs });

    expect((await caAfter(2)).key).not.toBe(ca.key);
    expect(chainProblem(user.certificate, (await caAfter(727)).trusted)).toBeNull();
    expect(readCertificates(user.certificate)[0]?.notAfterMs).toBeGreaterThan(nowMs);
  });

  it("wait for a member that has not loaded the last ones", async () => {
    await settle();
    nowMs += 65 * DAY_MS;
    loaded[1] = null;

    expect((await keep()).waitingFor).toContain("demo-1");
  });

  it("come from an issuer of cert-manager, once it has issued them", async () => {
    tls = { issuerRef: { name: "company", kind: "Issuer", group: "cert-manager.io" } };
    expect((await keep()).problem).toBe("nothing was issued yet");

    const authority = await createCa({ commonName: "company", nowMs });
    const names = { dns: [`*.demo-peers.${sampleCluster().metadata.namespace}.svc`], ips: [] };
    const leaf = await issueLeaf(authority, { commonName: "demo", names, nowMs });
    const data = { "tls.crt": leaf.certificate, "tls.key": leaf.key };
    // An ACME issuer may leave it empty.
    for (const missing of [data, { ...data, "ca.crt": "" }]) {
      store.issued = { kind: "issued", data: missing };
      expect((await keep()).problem).toBe(
        "the certificate of the issuer company has no ca.crt: members need the CA that signed it",
      );
    }
    store.issued = { kind: "issued", data: { ...data, "ca.crt": authority.certificate } };
    await settle();

    expect(store.files).toMatchObject({ ...leaf, trusted: authority.certificate });
    expect(store.authority).toBeNull();
  });

  it("may lack the root of their authority, unless a member's image needs it", async () => {
    tls = { issuerRef: { name: "vault", kind: "Issuer", group: "cert-manager.io" } };
    const authority = await TestCa.createIntermediate("vault");
    const leaf = await authority.issue({
      dns: [`*.demo-peers.${sampleCluster().metadata.namespace}.svc`],
    });
    const data = { "tls.crt": leaf.certificate, "tls.key": leaf.key };
    store.issued = { kind: "issued", data: { ...data, "ca.crt": authority.certificate } };

    trustsIntermediates = false;
    expect((await keep()).problem).toBe(
      "the certificate of the issuer vault cannot be used: ca.crt lacks the root certificate, which the image of demo-0 needs: add it, or use a newer image",
    );
    trustsIntermediates = true;
    await settle();

    expect(store.files).toMatchObject({ ...leaf, trusted: authority.certificate });
  });

  it("come from a Secret of the user, which is checked first", async () => {
    await settle();
    const own = store.files?.trusted ?? "";
    tls = { secretName: "mine" };
    expect((await keep()).problem).toBe(
      "the Secret mine of spec.tls.secretName does not exist: create it with tls.crt, tls.key and ca.crt",
    );
    const authority = await createCa({ commonName: "corporate", nowMs });
    const secretFor = async (name: string): Promise<Readonly<Record<string, string>>> => {
      const names = { dns: [name], ips: [] };
      const leaf = await issueLeaf(authority, { commonName: "db", names, nowMs });
      return {
        "tls.crt": leaf.certificate,
        "tls.key": leaf.key,
        "ca.crt": authority.certificate,
      };
    };
    store.userSecrets.set("mine", await secretFor("other.example.com"));
    expect((await keep()).problem).toContain("is not for demo-0.demo-peers");

    const { namespace } = sampleCluster().metadata;
    const secret = await secretFor(`*.demo-peers.${namespace}.svc`);
    store.userSecrets.set("mine", secret);
    expect((await keep()).waitingFor).toContain("must trust");
    expect(store.files?.trusted).toContain(own.trim());
    await settle();

    expect(store.files).toMatchObject({
      certificate: secret["tls.crt"],
      trusted: authority.certificate,
    });
  });
});
