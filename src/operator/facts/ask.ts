import { MEMBERS_MAX } from "../crd/api-types.ts";
import { type Admission, keepsClientsOut } from "../crd/admission.ts";
import { podsToAsk } from "./look.ts";
import type { Look } from "./look.ts";
import { type Credentials, credentialsOf } from "../../tls/certificate-folder.ts";
import type { AdminApi } from "../admin/admin-client.ts";
import type { Credential } from "../crd/api-types.ts";
import { askSecurely, notDialled, type PodAnswer } from "./ask-pod.ts";
import { historyBoundsOf, holdPolicyOf, isCompactionAsked } from "../crd/compaction.ts";
import { userLabelsOf } from "../crd/metrics-key.ts";
import type { CompleteBackup, HostObservation, PodObservation } from "./host.ts";
import type { MemberSettings } from "../admin/member-settings.ts";
import type { RestoreObservation } from "./restore-host.ts";
import { activeRestore, isIrreversible } from "../crd/restore.ts";
import type { RetainedStatus } from "../crd/retention.ts";
import { type RulesOutcome, suspendedPrefixes } from "../crd/tenant-rules.ts";
import type { ProtectionCheck } from "./protection.ts";
import type { CertificateState } from "../cluster-certificates/certificate-keeper.ts";
import { formatLimitOf } from "../crd/format-limit.ts";
import { abandonedClusters } from "./abandoned-clusters.ts";
import { rulesLimitOf } from "./rules-limit.ts";

export type { NodeReport } from "./ask-pod.ts";

export interface ObservedPod extends PodAnswer {
  readonly pod: PodObservation;
}

/**
 * Everything that the operator has observed about one cluster, from Kubernetes (or the local
 * machine) and from the Raft nodes. The operator's next action is planned from it.
 */
export interface ClusterObservation
  extends Pick<
    HostObservation,
    | "cluster"
    | "workload"
    | "volumes"
    | "orphaned"
    | "copyWaits"
    | "silentMachines"
    | "zones"
    | "unplacedPods"
    | "authCommand"
    | "securesByDefault"
    | "awaitedUser"
    | "makesBackups"
    | "setsVolumesAside"
    | "usesSecrets"
  > {
  /** The cluster's pods with the responses of their nodes, sorted by ordinal. */
  readonly pods: readonly ObservedPod[];
  /** The admin token with which the nodes were called, or null if no node was called. */
  readonly adminToken: string | null;
  /**
   * The ids of the clusters that were replaced after losing their quorum, as listed in a file that
   * every node reads. The default is an empty list.
   */
  readonly abandonedClusterIds?: readonly string[];
  /** What was kept of the status of the last cluster with this name, if anything. */
  readonly retained?: RetainedStatus;
  /** The record of the latest admission of clients. It is only read while a pod runs. */
  readonly admission?: Admission;
  /** What that admission is waiting for. It is absent while the cluster has no working leader. */
  readonly admissionWait?: string;
  /** Whether `spec.deletionProtection` is enforced. It is null or absent if that is not set. */
  readonly protection?: ProtectionCheck | null;
  /** The certificates that the nodes load, or null if they have none that can be used. */
  readonly certificates?: Credentials | null;
  /**
   * The cluster's latest complete backup. It is only looked up while a member reports damage that
   * may need a restore.
   */
  readonly latestBackup?: CompleteBackup | null;
  /**
   * The operator-managed users in the cluster that have no RaftUser resource; null or absent if
   * that is not known.
   */
  readonly undeclaredUsers?: readonly UndeclaredUser[] | null;
  /**
   * How far the tenants follow the owner's present rules, or null if that is not known yet. It is
   * absent where nothing applies those rules.
   */
  readonly tenantRules?: RulesOutcome | null | undefined;
  /**
   * Why the nodes refused the authentication settings that the spec asks for. It is absent if they
   * did not refuse.
   */
  readonly authRefusal?: string;
  /**
   * The state of the restore in place that is in progress, or null if there is none. It is absent
   * where restores are not looked at.
   */
  readonly restore?: RestoreObservation | null;
  /** The result of the last check of the certificates. It is absent if they were not checked. */
  readonly certificateState?: CertificateState;
  /** The credentials whose Secrets are gone, and that only their owner may replace. */
  readonly missingCredentials?: readonly Credential[];
  /** The missing credentials whose Secrets have come back, but from before the last rotation. */
  readonly outdatedCopies?: readonly Credential[];
}

/**
 * The names of the users that the operator manages in a cluster, as its leader last listed them.
 */
export interface ListedUsers {
  /**
   * The cluster's id and the leader's applied index at the time when the users were listed. The
   * cached list of users is valid until either changes.
   */
  readonly version: string;
  readonly names: readonly string[];
}

export interface UndeclaredUser {
  readonly name: string;
  /** Whether the user has no credentials. It is absent if the leader was not asked. */
  readonly isLocked?: boolean;
}

export interface UndeclaredUsersQuestion {
  readonly observation: ClusterObservation;
  /** Caches the list of operator-managed users from one reconcile of this cluster to the next. */
  readonly memory: { managedUsers: ListedUsers | null };
}

/**
 * How many nodes of one cluster are asked concurrently. It is enough to ask all members of the
 * largest cluster at once.
 */
const CONCURRENCY_MAX = MEMBERS_MAX;
const CHECK_INTERVAL_SECONDS_DEFAULT = 86_400;

/**
 * Asks every running node for its status, which also gives it its current settings. A node that
 * does not answer is part of the result, not an error.
 */
export async function ask(
  seen: Look,
  { admin, deadlineMs }: { readonly admin: Pick<AdminApi, "status">; readonly deadlineMs: number },
  signal: AbortSignal,
): Promise<ClusterObservation> {
  const { cluster, volumes, adminToken } = seen;
  // If the stored TLS certificates are unusable, the nodes are called as if there were none. A
  // separate step of the reconcile checks the certificates and reports the problem.
  const certificates = seen.certificates === null ? null : credentialsOf(seen.certificates);
  const settings = settingsOf(seen);
  const answers = new Map<string, PodAnswer>();
  const waiting = [...podsToAsk(seen)];
  const askNext = async (): Promise<void> => {
    for (let pod = waiting.shift(); pod !== undefined; pod = waiting.shift()) {
      const claimBytes = volumes.find(({ ordinal }) => ordinal === pod.ordinal)?.bytes ?? null;
      const request = { token: adminToken, deadlineMs, ...settings, claimBytes, signal };
      answers.set(pod.uid, await askSecurely(admin, pod, { cluster, certificates, request }));
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY_MAX }, askNext));
  const pods = seen.pods.map((pod) => ({
    pod,
    ...(answers.get(pod.uid) ?? { report: notDialled(pod) }),
  }));
  return { ...seen, pods, certificates };
}

/**
 * Returns the settings that are sent to every node with the status request. If a setting is
 * undefined, the nodes keep its current value.
 */
function settingsOf(seen: Look): MemberSettings {
  const { cluster, scaleCommand, admission } = seen;
  const { spec, status } = cluster;
  const peerPlaces = podsToAsk(seen).flatMap(({ peerAddress: address, peerFoundAt: foundAt }) =>
    foundAt === null ? [] : [{ address, foundAt }],
  );
  // The operator sends no new limits on key history while the cluster is paused, so the nodes keep
  // their current ones. It also sends none if the resource's status was lost (it has no cluster
  // id), until the status records those limits again.
  const hasNewSettings = !spec.paused && status?.clusterID !== undefined;
  const restore = activeRestore(cluster);
  return {
    replacedClusterId: restore && isIrreversible(restore) ? restore.replacedClusterID : undefined,
    admittedClusterId: restore === null ? status?.clusterID : undefined,
    admission: admission && {
      id: admission.id,
      isComplete: !keepsClientsOut(admission),
      // Members that have kept running while their resource was created again lack no writes.
      closesPort: admission.isFromSnapshots === true,
    },
    peerPlaces,
    scaleCommand,
    tlsPolicy: spec.paused ? undefined : status?.tls?.policy,
    historyBounds: hasNewSettings ? historyBoundsOf(cluster) : undefined,
    formatLimit: spec.paused ? undefined : { version: formatLimitOf(spec) ?? 0 },
    rulesLimit: spec.paused ? undefined : rulesLimitOf(cluster, seen.pods),
    userLabels: spec.paused ? undefined : userLabelsOf(cluster),
    holdPolicy: spec.paused ? undefined : holdPolicyOf(cluster),
    suspendedTenants: spec.paused ? undefined : { keyPrefixes: suspendedPrefixes(cluster) },
    historyBoundsAreDefault: hasNewSettings ? !isCompactionAsked(spec) : undefined,
    // The schedule of data integrity checks is sent to the nodes even if `spec.integrityChecks` is
    // unset, so that removing the field restores the defaults.
    checkSchedule: spec.paused
      ? undefined
      : {
          intervalSeconds: CHECK_INTERVAL_SECONDS_DEFAULT,
          bytesPerSecond: 0,
          ...spec.integrityChecks,
        },
    // The list of clusters that were replaced after losing their quorum is sent even while this
    // cluster is paused, because safety depends on it. If the status was lost, the nodes keep the
    // list that they have.
    abandonedClusterIds: status?.clusterID === undefined ? undefined : abandonedClusters(status),
  };
}
