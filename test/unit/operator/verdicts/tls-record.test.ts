import { describe, expect, it } from "vitest";
import type { NodeTls } from "../../../../src/operator/admin/admin-client.ts";
import type { RaftClusterSpec, TlsRecord } from "../../../../src/operator/crd/api-types.ts";
import type { ClusterObservation, ObservedPod } from "../../../../src/operator/facts/ask.ts";
import {
  firstRecord,
  nextRecord,
  planPolicy,
} from "../../../../src/operator/verdicts/tls-record.ts";
import { INITIAL_POLICY, type PeerMode } from "../../../../src/tls/policy.ts";
import { sampleCluster } from "../crd/sample-cluster.ts";
import {
  PLAIN_HOST,
  PLAIN_POD,
  PLAIN_WORKLOAD,
  PLAIN_NODE,
} from "../../../support/plain-observation.ts";

const WORKLOAD = { ...PLAIN_WORKLOAD, size: 3, image: "x", upToDate: true };

/** What a node says: its mode, that it has no certificate or knows no TLS, or nothing. */
type Says = PeerMode | "no certificate" | "no TLS" | "nothing";

function podOf(says: Says, ordinal: number): ObservedPod {
  const pod = {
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
  };
  if (says === "nothing") {
    return { pod, report: { kind: "unreachable", reason: "it starts" } };
  }
  const hasNone = says === "no certificate";
  const tls: NodeTls = {
    policy: { ...INITIAL_POLICY, peers: hasNone || says === "no TLS" ? "Off" : says },
    certificate: hasNone ? null : "fingerprint",
    trusted: [],
    clientAuthorities: [],
    trustsIntermediates: true,
    problem: null,
  };
  const status = { state: "Unassigned", storeId: "s", ...PLAIN_NODE } as const;
  return {
    pod,
    report: { kind: "answered", status: says === "no TLS" ? status : { ...status, tls } },
  };
}

function observed(facts: {
  readonly says?: readonly Says[];
  readonly record?: TlsRecord;
  readonly clusterID?: string;
  readonly tls?: RaftClusterSpec["tls"];
  readonly workload?: ClusterObservation["workload"];
}): ClusterObservation {
  const { says = [], record, clusterID, tls, workload = null } = facts;
  return {
    ...PLAIN_HOST,
    cluster: {
      ...sampleCluster(tls === undefined ? {} : { tls }),
      status: {
        ...(record === undefined ? {} : { tls: record }),
        ...(clusterID === undefined ? {} : { clusterID }),
      },
    },
    workload,
    volumes: [],
    adminToken: "token",
    securesByDefault: true,
    pods: says.map(podOf),
  };
}

describe("whether a cluster's nodes get certificates", () => {
  it("is the default for new clusters, where the host encrypts", () => {
    expect(firstRecord(observed({}))).toEqual({ peersByDefault: true });
    const local = { ...observed({}), securesByDefault: false };
    expect(firstRecord(local)).toBeNull();
    const asked = { ...observed({ tls: {} }), securesByDefault: false };
    expect(firstRecord(asked)).toEqual({ peersByDefault: false });
  });

  it.each([
    ["that runs", { workload: WORKLOAD, clusterID: "c" }],
    ["that runs, with its status lost", { workload: WORKLOAD }],
    ["whose StatefulSet was deleted", { clusterID: "c" }],
    ["of which only the pods are left", { says: ["no TLS"] as const }],
  ])("stays as it is for an older cluster %s, until its owner asks", (_what, facts) => {
    expect(firstRecord(observed(facts))).toBeNull();
    expect(firstRecord(observed({ ...facts, tls: {} }))).toEqual({});
  });

  it("is known from the workload if the status was lost", () => {
    const workload = { ...WORKLOAD, hasCertificates: true };

    expect(firstRecord(observed({ workload }))).toEqual({});
  });
});

describe("the TLS mode of a new cluster", () => {
  const record = { peersByDefault: true };
  const first = { ...INITIAL_POLICY, client: "Require" } as const;

  it("is not decided before every pod has answered", () => {
    expect(planPolicy(observed({ record, says: ["Off", "nothing", "Off"] }))).toBeNull();
  });

  it("requires certificates from the beginning", () => {
    const observation = observed({ record, says: ["Off", "Off", "Off"] });

    expect(nextRecord(observation)?.policy).toEqual({ ...first, peers: "Require" });
  });

  it.each(["no TLS", "no certificate"] as const)(
    "is plaintext between members first where a pod has %s, and says what it waits for",
    (says) => {
      const plan = planPolicy(observed({ record, says: ["Off", says, "Off"] }));

      expect(plan?.policy).toEqual(first);
      expect(plan?.waitingFor).toContain("demo-1");
    },
  );

  it("is plaintext if the spec says so", () => {
    const tls = { peers: { enabled: false }, client: { mode: "Allow" } } as const;
    const plan = planPolicy(observed({ record, tls, says: ["Off", "Off", "Off"] }));

    expect(plan).toEqual({ policy: INITIAL_POLICY, waitingFor: null });
  });
});

describe("the TLS mode of a settled cluster", () => {
  const policy = { ...INITIAL_POLICY, peers: "Require" } as const;
  const observe = (says: readonly Says[], reason: string): ClusterObservation => {
    const seen = observed({ record: { policy, peersByDefault: true }, clusterID: "c", says });
    const encrypted = {
      type: "Encrypted",
      status: "True",
      reason,
      message: "",
      observedGeneration: 1,
      lastTransitionTime: "",
    } as const;
    const status = { ...seen.cluster.status, conditions: [encrypted] };
    return { ...seen, cluster: { ...seen.cluster, status } };
  };

  it("is not in doubt while a member restarts or another is added", () => {
    const says = ["Require", "nothing", "Off"] as const;

    expect(planPolicy(observe(says, "InForce"))).toEqual({ policy, waitingFor: null });
    expect(planPolicy(observe(says, "Changing"))?.waitingFor).toContain("demo-1");
  });
});

describe("the TLS mode of members whose spec does not say", () => {
  const founded = { clusterID: "c", workload: WORKLOAD };

  it("stays as it is if the status was lost", () => {
    const lost = observed({ ...founded, record: {}, says: ["Require", "Require", "nothing"] });
    const policy = { ...INITIAL_POLICY, peers: "Require" } as const;

    expect(nextRecord(lost)).toEqual({ policy, peersByDefault: true });
  });

  it("goes back to plaintext in an older cluster whose owner no longer asks for TLS", () => {
    const asked = observed({ ...founded, record: {}, tls: {}, says: ["Off", "Off", "Off"] });
    const recorded = nextRecord(asked);
    expect(recorded).toEqual({ policy: INITIAL_POLICY, peersByDefault: false });
    const policy = { ...INITIAL_POLICY, peers: "Require" } as const;
    const unset = observed({
      ...founded,
      record: { ...recorded, policy },
      says: ["Require", "Require", "Require"],
    });

    expect(planPolicy(unset)?.policy.peers).toBe("Prefer");
  });
});
