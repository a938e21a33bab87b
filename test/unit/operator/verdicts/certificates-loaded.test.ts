import { expect, it } from "vitest";
import { certificatesEveryMs } from "../../../../src/operator/cluster-certificates/certificate-keeper.ts";
import type { Condition } from "../../../../src/operator/crd/api-types.ts";
import type { NodeTls } from "../../../../src/operator/admin/admin-client.ts";
import type { ClusterObservation, ObservedPod } from "../../../../src/operator/facts/ask.ts";
import { certificatesLoadedVerdict } from "../../../../src/operator/verdicts/certificates-loaded.ts";
import { credentialsOf } from "../../../../src/tls/certificate-folder.ts";
import { INITIAL_POLICY } from "../../../../src/tls/policy.ts";
import { authority, leafOf } from "../cluster-certificates/pairs.ts";
import { sampleCluster } from "../crd/sample-cluster.ts";
import { observe, startCluster } from "../reconcile/scaling-world.ts";
import { PLAIN_NODE } from "../../../support/plain-observation.ts";

const ca = await authority();
const certificates = credentialsOf({
  ...(await leafOf(ca)),
  trusted: ca.certificate,
  clientAuthorities: (await authority()).certificate,
})!;
const LOADED: NodeTls = {
  policy: INITIAL_POLICY,
  certificate: certificates.fingerprint,
  trusted: certificates.trustedFingerprints,
  clientAuthorities: [...certificates.clientFingerprints],
  trustsIntermediates: true,
  problem: null,
};
const STATE = { problem: null, waitingFor: null, warning: null };
const OWN = sampleCluster({ tls: { secretName: "own" } });
const running = await startCluster(3);
const seen = await observe(running, running);

/** Judges a cluster whose last member reports `last`, or does not respond if that is null. */
function judge(
  last: Partial<NodeTls> | null,
  more: Partial<ClusterObservation> = {},
): ReturnType<typeof certificatesLoadedVerdict> {
  const pods = seen.pods.map(({ pod }): ObservedPod => {
    const own = pod.ordinal === 2 ? last : {};
    const status = {
      state: "Unassigned",
      storeId: "s",
      ...PLAIN_NODE,
      tls: { ...LOADED, ...own },
    } as const;
    return {
      pod,
      report: own === null ? { kind: "unreachable", reason: "away" } : { kind: "answered", status },
    };
  });
  return certificatesLoadedVerdict({
    ...seen,
    cluster: OWN,
    pods,
    certificates,
    certificateState: STATE,
    ...more,
  });
}

it("reports the fingerprints that all members have loaded", () => {
  expect(judge({})).toMatchObject({ status: "True", reason: "Loaded" });
  for (const fingerprint of [
    certificates.fingerprint,
    ...LOADED.trusted,
    ...LOADED.clientAuthorities,
  ]) {
    expect(judge({})?.message).toContain(fingerprint);
  }
});

it.each([
  { certificate: "old" },
  { trusted: [...LOADED.trusted, "removed"] },
  { clientAuthorities: [] },
  null,
])("waits for a member that reports %j", (last) => {
  expect(judge(last)).toMatchObject({
    status: "False",
    message: expect.stringContaining("waiting for demo-2 to load") as string,
  });
});

it("stays True while a member that had loaded the files restarts", () => {
  const conditions = [{ type: "CertificatesLoaded", ...judge({}) } as Condition];

  expect(judge(null, { cluster: { ...OWN, status: { conditions } } })).toEqual(judge({}));
});

it.each([
  [{ waitingFor: "members must trust the new CA" }, "Loading"],
  [{ problem: "it has no tls.key" }, "SecretUnusable"],
])("is False while the members' Secret lags behind the owner's: %j", (state, reason) => {
  expect(judge({}, { certificateState: { ...STATE, ...state } })).toMatchObject({
    status: "False",
    reason,
  });
});

it("reports and polls only for Secrets that the operator does not write", () => {
  const ofClients = sampleCluster({ tls: { client: { authoritySecretName: "cas" } } });

  expect(judge({}, { cluster: sampleCluster() })).toBeNull();
  expect([OWN, ofClients, sampleCluster()].map(certificatesEveryMs)).toEqual([
    60_000, 60_000, 600_000,
  ]);
});
