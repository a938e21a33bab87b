import { rm } from "node:fs/promises";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { servingSentence } from "../../../../../src/cli/raftctl/local/local-ready.ts";
import { readLocalTls } from "../../../../../src/cli/raftctl/clusters/local-tls.ts";
import { LocalCertificates } from "../../../../../src/operator/local-host/local-certificates.ts";
import type { PodRecord } from "../../../../../src/operator/local-host/local-store.ts";
import type { TlsPolicy } from "../../../../../src/tls/policy.ts";
import { TestCa } from "../../../../support/test-certificates.ts";
import { sampleCluster } from "../../../operator/crd/sample-cluster.ts";
import { createTempFolder } from "../../../../support/temp-folder.ts";

const POLICY: TlsPolicy = { client: "Allow", clientCertificates: "None", peers: "Require" };
const [OLD, NEW] = [false, true].map(
  (hasCertificates): PodRecord => ({
    ordinal: 0,
    uid: "",
    template: { args: [], inputHash: "", hash: "", hasCertificates },
    volumeUid: "",
    process: null,
    restarts: 0,
  }),
) as [PodRecord, PodRecord];

let folder: string;

beforeEach(async () => {
  folder = await createTempFolder("local-tls-");
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const authority = await TestCa.create("cluster");
  const files = { ...(await authority.issue()), trusted: authority.certificate };
  const store = new LocalCertificates({ folder });
  await store.write(sampleCluster(), { ...files, clientAuthorities: null });
});

it.each([
  { told: "TLS", policy: POLICY, client: true, admin: true },
  {
    told: "plaintext of clients",
    policy: { ...POLICY, client: "Off" },
    client: false,
    admin: true,
  },
  { told: "plaintext of members", policy: { ...POLICY, peers: "Off" }, client: true, admin: false },
] as const)("members that were told $told are reached so", async ({ policy, client, admin }) => {
  const resource = { ...sampleCluster(), status: { tls: { policy } } };

  const tls = await readLocalTls(folder, { resource, pods: [NEW] });

  expect([tls?.client !== null, tls?.admin !== null]).toEqual([client, admin]);
});

it.each([
  ["before they are told anything", { tls: {} }, [NEW]],
  ["while one has no certificate", { tls: { policy: POLICY } }, [NEW, OLD]],
])("members are reached in plaintext %s", async (_when, status, pods) => {
  const resource = { ...sampleCluster(), status };

  expect(await readLocalTls(folder, { resource, pods })).toBeNull();
});

it.each([
  ["InForce", "ready"],
  ["Changing", null],
  ["CertificateProblem", "serving, but not as spec.tls asks (why)"],
])("a cluster whose encryption is %s counts as %s", (reason, sentence) => {
  const common = { message: "why", observedGeneration: 1, lastTransitionTime: "" };
  const conditions = [
    { ...common, type: "Ready", status: "True", reason: "MembersReady" },
    { ...common, type: "Encrypted", status: "False", reason },
  ] as const;

  expect(servingSentence({ ...sampleCluster(), status: { conditions } })).toBe(sentence);
});
