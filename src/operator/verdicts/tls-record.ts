import { isDeepStrictEqual } from "node:util";
import {
  CLIENT_CERTIFICATES,
  CLIENT_MODES,
  INITIAL_POLICY,
  PEER_MODES,
  type TlsPolicy,
} from "../../tls/policy.ts";
import type { RaftCluster, TlsRecord } from "../crd/api-types.ts";
import { conditionOf } from "./verdict.ts";
import { assignedPods } from "../members/identity.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { type MemberTls, type NextPolicy, nextPolicy } from "./next-policy.ts";
import { foundingModes } from "../crd/access.ts";
import { activeRestore } from "../crd/restore.ts";
import { isFounding, retainedAccess } from "./founding.ts";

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
  securesByDefault,
}: ClusterObservation): TlsRecord | null {
  if (status?.tls !== undefined) {
    return null;
  }
  const isNew = workload === null && pods.length === 0 && status?.clusterID === undefined;
  if (isNew && (securesByDefault || spec.tls !== undefined)) {
    return { peersByDefault: securesByDefault || spec.tls?.peers?.enabled === true };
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
  const current = isFounding(observation)
    ? foundingPolicy(observation, members)
    : (record.policy ?? foundPolicy(observation, members));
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

/** Whether the first member of a new cluster would not yet refuse the connections that it must. */
export function lacksFirstPolicy(observation: ClusterObservation): boolean {
  if (observation.cluster.status?.tls === undefined || !isFounding(observation)) {
    return false;
  }
  const policy = planPolicy(observation)?.policy;
  return (
    policy === undefined ||
    membersOf(observation).some(
      (one) =>
        one.kind === "answered" &&
        (one.policy.client !== policy.client ||
          one.policy.clientCertificates !== policy.clientCertificates),
    )
  );
}

/** Returns the TLS policy that the spec asks for. What it leaves unset stays as it is. */
function wantedPolicy({ spec: { tls }, status }: RaftCluster, current: TlsPolicy): TlsPolicy {
  const isByDefault = status?.tls?.peersByDefault ?? current.peers !== "Off";
  const client = tls?.client?.mode ?? current.client;
  // Demanding certificates protects nothing while clients may use plaintext instead.
  const keptCertificates = client === "Require" ? current.clientCertificates : "None";
  return {
    client,
    clientCertificates: tls?.client?.certificates ?? keptCertificates,
    peers: (tls?.peers?.enabled ?? isByDefault) ? "Require" : "Off",
  };
}

/**
 * A new cluster has no client that a change could lock out, so its rules for clients apply at once.
 * It also skips the gradual change between members, so that none ever sends anything in plaintext.
 */
function foundingPolicy(
  observation: ClusterObservation,
  members: readonly MemberTls[],
): TlsPolicy | null {
  const { cluster } = observation;
  const recorded = cluster.status?.tls?.policy;
  if (recorded === undefined && members.some(({ kind }) => kind === "silent")) {
    return null;
  }
  const first = { ...INITIAL_POLICY, client: foundingModes(observation).client };
  const wanted = wantedPolicy(cluster, first);
  const areAllAble = members.every((one) => one.kind === "answered" && one.problem === null);
  const peers = recorded?.peers ?? (areAllAble ? wanted.peers : "Off");
  return { ...wanted, peers };
}

/**
 * Returns the strictest TLS policy that any member enforces, for an existing cluster whose status
 * records none. Returns null until a node has responded that can tell.
 */
function foundPolicy(
  observation: ClusterObservation,
  members: readonly MemberTls[],
): TlsPolicy | null {
  const { cluster } = observation;
  const isKnown =
    cluster.status?.clusterID !== undefined ||
    activeRestore(cluster) !== null ||
    assignedPods(observation).length > 0;
  const policies = members.flatMap((one) => (one.kind === "answered" ? [one.policy] : []));
  if (!isKnown || policies.length === 0) {
    return null;
  }
  // An empty volume has the initial policy, which says nothing about the cluster.
  const assigned = assignedPods(observation).map(({ node }) => (node.tls ?? NO_TLS).policy);
  const clients =
    assigned.length > 0 ? assigned : [retainedAccess(observation).tls ?? INITIAL_POLICY];
  return {
    client:
      strictest(
        CLIENT_MODES,
        clients.map(({ client }) => client),
      ) ?? "Allow",
    clientCertificates:
      strictest(
        CLIENT_CERTIFICATES,
        clients.map((one) => one.clientCertificates),
      ) ?? "None",
    peers:
      strictest(
        PEER_MODES,
        policies.map(({ peers }) => peers),
      ) ?? "Off",
  };
}

function strictest<Mode>(order: readonly Mode[], modes: readonly Mode[]): Mode | undefined {
  return order.findLast((mode) => modes.includes(mode));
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
