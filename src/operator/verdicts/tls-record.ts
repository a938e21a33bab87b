import { isDeepStrictEqual } from "node:util";
import { INITIAL_POLICY, type TlsPolicy } from "../../tls/policy.ts";
import type { RaftCluster, TlsRecord } from "../crd/api-types.ts";
import { conditionOf } from "./verdict.ts";
import { assignedPods } from "../members/identity.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { type MemberTls, type NextPolicy, nextPolicy } from "./next-policy.ts";

/**
 * The reason of the status condition Encrypted once every member enforces the wanted TLS policy.
 */
export const IN_FORCE = "InForce";

/** A member that reports nothing about TLS counts as one without a certificate. */
const NO_TLS = {
  policy: INITIAL_POLICY,
  certificate: null,
  problem: null,
  clientAuthorities: [] as readonly string[],
};

/**
 * Returns the initial `status.tls`, whose presence gives the cluster's nodes certificates. Returns
 * null if the status already has it, or if the nodes need no certificates. Once nodes have
 * certificates they keep them, because a node that requires TLS could reach nobody without them.
 */
export function firstRecord({
  cluster: { spec, status },
  workload,
  pods,
  encryptsByDefault,
}: ClusterObservation): TlsRecord | null {
  if (status?.tls !== undefined) {
    return null;
  }
  const isNew = workload === null && pods.length === 0 && status?.clusterID === undefined;
  if (isNew && (encryptsByDefault || spec.tls !== undefined)) {
    return { peersByDefault: encryptsByDefault || spec.tls?.peers?.enabled === true };
  }
  // The resource's status does not say that the nodes have certificates, but the status may have
  // been lost. The StatefulSet shows whether its pods already mount certificates, in which case
  // they keep them.
  const isUsed = workload?.hasCertificates ?? false;
  return spec.tls !== undefined || isUsed ? {} : null;
}

/**
 * Returns the TLS policy to send to the members from now on. Returns null if that is not known yet,
 * or if the cluster has no certificates.
 */
export function planPolicy(observation: ClusterObservation): NextPolicy | null {
  const { cluster } = observation;
  const record = cluster.status?.tls;
  if (record === undefined) {
    return null;
  }
  const members = membersOf(observation);
  const current = record.policy ?? policyToBeginWith(observation, members);
  if (current === null) {
    return null;
  }
  const wanted = wantedPolicy(cluster, current);
  const isSettled =
    conditionOf(cluster, "Encrypted")?.reason === IN_FORCE && isDeepStrictEqual(wanted, current);
  return nextPolicy(current, wanted, isSettled ? membersOf(settledPart(observation)) : members);
}

/**
 * Returns the observation with only the pods whose nodes respond as cluster members. It is used
 * once all members enforce the wanted TLS policy, so that the remaining pods do not make the
 * rollout of that policy look unfinished. Leaving them out is safe: a restarting node has the
 * policy stored on disk, and a new node gets no data before it has been sent the policy.
 */
function settledPart(observation: ClusterObservation): ClusterObservation {
  const pods = observation.pods.filter(
    ({ report }) => report.kind === "answered" && report.status.state === "Assigned",
  );
  return { ...observation, pods };
}

export function nextRecord(observation: ClusterObservation): TlsRecord | undefined {
  const before = observation.cluster.status?.tls;
  const policy = planPolicy(observation)?.policy;
  if (policy === undefined || isDeepStrictEqual(policy, before?.policy)) {
    return before;
  }
  return { policy, peersByDefault: before?.peersByDefault ?? policy.peers !== "Off" };
}

/**
 * Returns the TLS policy that the spec asks for. If the spec does not say whether members use TLS
 * with each other, and the status records no default, that setting stays as it is.
 */
function wantedPolicy({ spec: { tls }, status }: RaftCluster, current: TlsPolicy): TlsPolicy {
  const isByDefault = status?.tls?.peersByDefault ?? current.peers !== "Off";
  return {
    client: tls?.client?.mode ?? "Allow",
    clientCertificates: tls?.client?.certificates ?? "None",
    peers: (tls?.peers?.enabled ?? isByDefault) ? "Require" : "Off",
  };
}

/**
 * Returns the TLS policy to start from when the status has none, or null until the nodes that
 * determine it have responded.
 */
function policyToBeginWith(
  observation: ClusterObservation,
  members: readonly MemberTls[],
): TlsPolicy | null {
  const { cluster } = observation;
  const isFounded = cluster.status?.clusterID !== undefined || assignedPods(observation).length > 0;
  if (isFounded) {
    return found(members);
  }
  if (members.length === 0 || members.some(({ kind }) => kind === "silent")) {
    return null;
  }
  // A new cluster needs no gradual change from plaintext to TLS. It starts with the wanted mode, so
  // no member ever sends anything in plaintext.
  const areAllAble = members.every((one) => one.kind === "answered" && one.problem === null);
  return areAllAble
    ? { ...INITIAL_POLICY, peers: wantedPolicy(cluster, INITIAL_POLICY).peers }
    : INITIAL_POLICY;
}

/**
 * Returns the strictest TLS policy that any member enforces, for a cluster whose status records
 * none. Returns null if no member responds.
 */
function found(members: readonly MemberTls[]): TlsPolicy | null {
  const policies = members.flatMap((one) => (one.kind === "answered" ? [one.policy] : []));
  const isAnswered = members.some(({ kind }) => kind !== "silent");
  return (
    policies.find(({ peers }) => peers === "Require") ??
    policies.find(({ peers }) => peers === "Prefer") ??
    policies[0] ??
    (isAnswered ? INITIAL_POLICY : null)
  );
}

function membersOf({ pods, certificates }: ClusterObservation): readonly MemberTls[] {
  const authorities = [...(certificates?.clientFingerprints ?? [])];
  return pods
    .filter(({ pod }) => !pod.terminating)
    .map(({ pod, report }) => {
      const podName = pod.name;
      if (report.kind === "unreachable") {
        return { podName, kind: "silent" };
      }
      const { tls = NO_TLS } = report.status;
      return {
        podName,
        kind: "answered",
        policy: tls.policy,
        problem: tls.certificate === null ? (tls.problem ?? "it has no certificate yet") : null,
        knowsClientAuthorities:
          authorities.length > 0 && authorities.every((one) => tls.clientAuthorities.includes(one)),
      };
    });
}
