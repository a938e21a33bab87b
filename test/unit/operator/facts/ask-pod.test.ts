import { expect, it } from "vitest";
import { AdminError, type AdminApi } from "../../../../src/operator/admin/admin-client.ts";
import type { RaftClusterSpec, TlsRecord } from "../../../../src/operator/crd/api-types.ts";
import { askSecurely } from "../../../../src/operator/facts/ask-pod.ts";
import { credentialsOf } from "../../../../src/tls/certificate-folder.ts";
import { INITIAL_POLICY } from "../../../../src/tls/policy.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { sampleCluster } from "../crd/sample-cluster.ts";
import { PLAIN_POD } from "../../../support/plain-observation.ts";

const POD = {
  ...PLAIN_POD,
  ordinal: 0,
  name: "demo-0",
  uid: "u",
  running: true,
  terminating: false,
  ready: false,
  restarts: 0,
  problem: null,
  adminAddress: "127.0.0.1:1",
  peerAddress: "127.0.0.1:2",
  upToDate: true,
};
const REQUEST = {
  token: "secret",
  deadlineMs: 1,
  claimBytes: null,
  peerPlaces: [],
  scaleCommand: "",
  historyBounds: undefined,
  historyBoundsAreDefault: false,
  tlsPolicy: undefined,
  abandonedClusterIds: undefined,
  signal: new AbortController().signal,
};
const PLAINTEXT_PEERS = { peers: { enabled: false } };

it.each<[string, TlsRecord, RaftClusterSpec["tls"], readonly string[]]>([
  ["was created with TLS", { peersByDefault: true }, undefined, ["TLS"]],
  ["was created with TLS for clients", { peersByDefault: false }, {}, ["TLS"]],
  ["may not use it", { peersByDefault: true }, PLAINTEXT_PEERS, ["TLS", "plaintext"]],
  ["gets TLS later", {}, {}, ["TLS", "plaintext"]],
  ["requires TLS", { policy: { ...INITIAL_POLICY, peers: "Require" } }, {}, ["TLS"]],
  ["has no TLS", { policy: { ...INITIAL_POLICY, peers: "Off" } }, {}, ["plaintext"]],
])("sends the token of a cluster that %s only so", async (_what, record, tls, expected) => {
  const authority = await TestCa.create("test");
  const files = { ...(await authority.issue()), trusted: authority.certificate };
  const ways: string[] = [];
  const admin: Pick<AdminApi, "status"> = {
    status: ({ address, security = null }) => {
      ways.push(security === null ? "plaintext" : "TLS");
      return Promise.reject(new AdminError("reset", { code: "UNREACHABLE", address }));
    },
  };

  await askSecurely(admin, POD, {
    cluster: { ...sampleCluster(tls === undefined ? {} : { tls }), status: { tls: record } },
    certificates: credentialsOf({ ...files, clientAuthorities: null }),
    request: REQUEST,
  });

  expect(ways).toEqual(expected);
});
