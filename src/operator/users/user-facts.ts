import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import type { AdminTarget } from "../facts/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { StoredUser } from "../facts/user-admin.ts";
import type { UserObservation } from "./user-host.ts";

/** Everything that is read from the host and the Raft cluster to decide a RaftUser's next step. */
export interface UserFacts extends UserObservation {
  readonly cluster: ClusterOfUser;
  readonly leader: LeaderAnswer;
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
    }
  | { readonly kind: "unsupported" }
  | { readonly kind: "unavailable"; readonly why: string };
