import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import type { AdminTarget } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { StoredUser } from "../admin/user-admin.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import type { UserObservation } from "./user-host.ts";

/** Everything that is read from the host and the Raft cluster to decide a RaftUser's next step. */
export interface UserFacts extends UserObservation {
  readonly cluster: ClusterOfUser;
  readonly leader: LeaderAnswer;
  /** Why the host refuses to read the user's Secrets. They then count as missing. */
  readonly unreadable?: string;
}

export interface FoundCluster {
  readonly kind: "found";
  readonly observation: ClusterObservation;
  /** The host and port to which the cluster's clients connect. */
  readonly clientAddress: string;
  /** The CA that signs the certificates of users, or null if the cluster has none yet. */
  readonly usersCa: CertificateFiles | null;
}

export type ClusterOfUser =
  | FoundCluster
  /** The RaftCluster does not exist, or is being deleted. */
  | { readonly kind: "missing" }
  | { readonly kind: "unreadable"; readonly why: string };

/** What the cluster's leader says about a user. */
export type LeaderAnswer =
  | {
      readonly kind: "answered";
      readonly target: AdminTarget;
      readonly stored: StoredUser;
      /**
       * The key prefixes under which deleted tenants of the user's namespace have left data. They
       * are only read for a new tenant that needs admission, and are null for any other user.
       */
      readonly retained: readonly string[] | null;
      /** True if a mirror has copied this tenant's keys without a user. */
      readonly wasDeleted?: boolean;
    }
  | { readonly kind: "unsupported" }
  | { readonly kind: "unavailable"; readonly why: string };

/** Whether a mirror copies the cluster's users. Without `login`, every mirror is taken to do so. */
export function isStandby(observation: ClusterObservation, { login }: StoredUser): boolean {
  return login?.isMirrored ?? leaderOf(assignedPods(observation))?.node.closedAs === "target";
}

/** Whether the cluster and its other site are meant to accept each other's certificates. */
export function sharesCertificates({ observation }: FoundCluster): boolean {
  return observation.cluster.spec.tls?.client?.otherSiteSecretName !== undefined;
}
