import { MEMBERS_MAX } from "../crd/api-types.ts";
import { podsToAsk } from "./look.ts";
import type { Look } from "./look.ts";
import { type Credentials, credentialsOf } from "../../tls/certificate-folder.ts";
import type { AdminApi } from "./admin-client.ts";
import type { RaftClusterStatus } from "../crd/api-types.ts";
import { askSecurely, notDialled, type PodAnswer, type PodRequest } from "./ask-pod.ts";
import { historyBoundsOf, isCompactionAsked } from "../crd/compaction.ts";
import type { CompleteBackup, HostObservation, PodObservation } from "./host.ts";
import type { CertificateState } from "../cluster-certificates/certificate-keeper.ts";

export type { NodeReport } from "./ask-pod.ts";

export interface ObservedPod extends PodAnswer {
  readonly pod: PodObservation;
}

/** All facts that a plan is based on. */
export interface ClusterObservation
  extends Pick<
    HostObservation,
    | "cluster"
    | "workload"
    | "volumes"
    | "orphaned"
    | "authCommand"
    | "encryptsByDefault"
    | "makesBackups"
    | "setsVolumesAside"
  > {
  /** By ordinal, ascending. */
  readonly pods: readonly ObservedPod[];
  /** The token with which the nodes were asked; null if none was asked. */
  readonly adminToken: string | null;
  /** The list of abandoned clusters that the host gives to the nodes. Default: empty. */
  readonly abandonedClusterIds?: readonly string[];
  /** What the nodes load; null if they have no certificates, or none that can be used. */
  readonly certificates?: Credentials | null;
  /** Only looked up while a member reports damage that a backup may have to repair. */
  readonly latestBackup?: CompleteBackup | null;
  /** The names of managed users that have no RaftUser; null or absent if that is not known. */
  readonly undeclaredUsers?: readonly string[] | null;
  /** Why the nodes do not adopt the mode of users that the spec asks for; absent if they do. */
  readonly authRefusal?: string;
  /** Of the last look at the certificates; absent if they were not looked at. */
  readonly certificateState?: CertificateState;
}

/** The names of a cluster's managed users, as its leader last listed them. */
export interface ListedUsers {
  /** The cluster's id and the leader's applied index. The list is valid until either changes. */
  readonly version: string;
  readonly names: readonly string[];
}

export interface UndeclaredUsersQuestion {
  readonly observation: ClusterObservation;
  /** Keeps the list from one reconcile of this cluster to the next. */
  readonly memory: { managedUsers: ListedUsers | null };
}

/** Nodes of one cluster that are asked concurrently: all of the largest cluster. */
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
  // Those that cannot be used are reported when the certificates are checked.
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

/** What all nodes of the cluster are told. They keep a setting that is undefined. */
function settingsOf(
  seen: Look,
): Omit<PodRequest, "token" | "deadlineMs" | "claimBytes" | "signal"> {
  const { cluster, scaleCommand } = seen;
  const { spec, status } = cluster;
  const peerPlaces = podsToAsk(seen).flatMap(({ peerAddress: address, peerFoundAt: foundAt }) =>
    foundAt === null ? [] : [{ address, foundAt }],
  );
  // The nodes of a paused cluster keep their settings. So do those of a cluster whose status was
  // lost, until their settings are recorded again.
  const hasNewSettings = !spec.paused && status?.clusterID !== undefined;
  return {
    peerPlaces,
    scaleCommand,
    tlsPolicy: spec.paused ? undefined : status?.tls?.policy,
    historyBounds: hasNewSettings ? historyBoundsOf(cluster) : undefined,
    historyBoundsAreDefault: !isCompactionAsked(spec),
    // The schedule is sent even without this field, so that removing the field restores the
    // defaults.
    checkSchedule: spec.paused
      ? undefined
      : {
          intervalSeconds: CHECK_INTERVAL_SECONDS_DEFAULT,
          bytesPerSecond: 0,
          ...spec.integrityChecks,
        },
    // Safety comes before a pause. If the status was lost, the nodes keep what they know.
    abandonedClusterIds: status?.clusterID === undefined ? undefined : abandonedClusters(status),
  };
}

/** Also of a recovery that may still be given up. */
function abandonedClusters({ abandoned, recovery }: RaftClusterStatus): readonly string[] {
  return [
    ...(abandoned?.clusterIDs ?? []),
    ...(recovery === undefined ? [] : [recovery.abandonedClusterID]),
  ];
}
