import { HostError } from "../crd/host-error.ts";
import type { ClusterKey } from "../crd/names.ts";
import { AdminError, type AdminTarget } from "../facts/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { StoredUser, UserAdmin } from "../facts/user-admin.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { NAMESPACES, RAFT_USERS, SECRETS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { whyNotAllowed } from "./judge-user.ts";
import {
  clusterKeyOf,
  isGuest,
  namespacePrefixOf,
  type RaftUser,
  secretNameOf,
  toRaftUser,
  userNameOf,
} from "./raft-user.ts";
import type { ClusterOfUser, SharedClusters } from "./shared-clusters.ts";

export const CALL_DEADLINE_MS = 10_000;

/** What the cluster's leader says about a user. */
export type LeaderAnswer =
  | {
      readonly kind: "answered";
      readonly target: AdminTarget;
      readonly stored: StoredUser;
      /**
       * The key prefixes under which deleted tenants of the user's namespace have left data. They
       * are only read for a new tenant from another namespace, and are null for any other user.
       */
      readonly retained: readonly string[] | null;
    }
  | { readonly kind: "unsupported" }
  | { readonly kind: "unavailable"; readonly why: string };

/**
 * Everything that is read from the API server and the Raft cluster to decide the next step for a
 * RaftUser.
 */
export interface UserFacts {
  readonly user: RaftUser;
  /**
   * The Secret with the name that the user's credentials are written to, whoever owns it. Null if
   * it does not exist.
   */
  readonly secret: KubeObject | null;
  /** The Secret named in `spec.authentication.passwordSecretName`, or null if there is none. */
  readonly passwordSecret: KubeObject | null;
  /**
   * The labels of the user's namespace, or a text that says why they cannot be read. They are only
   * read if the user is in another namespace than its cluster.
   */
  readonly namespaceLabels: Readonly<Record<string, string>> | string;
  readonly cluster: ClusterOfUser;
  readonly leader: LeaderAnswer;
}

export interface LookDependencies {
  readonly client: KubeClient;
  readonly clusters: Pick<SharedClusters, "read" | "forget">;
  readonly users: UserAdmin;
}

/**
 * Reads a RaftUser and its Secrets from the API server, and asks its cluster's leader about the
 * user. Returns null if the RaftUser does not exist.
 */
export async function lookAtUser(
  key: ClusterKey,
  dependencies: LookDependencies,
  signal: AbortSignal,
): Promise<UserFacts | null> {
  const { client, clusters } = dependencies;
  const found = await client.get({ kind: RAFT_USERS, ...key }, signal);
  if (found === null) {
    return null;
  }
  const user = toRaftUser(found);
  const readSecret = async (name: string | undefined): Promise<KubeObject | null> =>
    name === undefined ? null : await client.get({ kind: SECRETS, ...key, name }, signal);
  const [secret, passwordSecret, namespaceLabels, cluster] = await Promise.all([
    readSecret(secretNameOf(user)),
    readSecret(user.spec.authentication.passwordSecretName),
    isGuest(user) ? readLabels(client, key.namespace, signal) : {},
    clusters.read(clusterKeyOf(user), signal),
  ]);
  const facts = { user, secret, passwordSecret, namespaceLabels, cluster };
  if (cluster.kind !== "found") {
    return { ...facts, leader: { kind: "unavailable", why: "it was not found" } };
  }
  // Any namespace can create RaftUsers, so those that were never admitted must not cost the leader
  // a call. One that was admitted earlier may still have to be deleted from the cluster.
  if (user.status?.credentials === undefined && whyNotAllowed(facts) !== null) {
    return { ...facts, leader: { kind: "unavailable", why: "it was not asked" } };
  }
  return { ...facts, leader: await askLeader(user, cluster.observation, dependencies, signal) };
}

async function readLabels(
  client: KubeClient,
  name: string,
  signal: AbortSignal,
): Promise<UserFacts["namespaceLabels"]> {
  try {
    const found = await client.get({ kind: NAMESPACES, namespace: null, name }, signal);
    return found?.metadata.labels ?? {};
  } catch (error) {
    if (error instanceof HostError && error.code === "FORBIDDEN") {
      return error.message;
    }
    throw error;
  }
}

export type UsersLeader =
  | {
      readonly kind: "found";
      readonly target: AdminTarget;
      readonly podName: string;
      readonly appliedIndex: number;
    }
  | Exclude<LeaderAnswer, { readonly kind: "answered" }>;

/**
 * Finds the cluster's leader, which the operator asks about the users that it has created from
 * RaftUsers.
 */
export function usersLeader(observation: ClusterObservation): UsersLeader {
  const { cluster, adminToken, pods } = observation;
  const leader = leaderOf(
    assignedPods(observation).filter(({ node }) => node.clusterId === cluster.status?.clusterID),
  );
  if (leader === null || adminToken === null) {
    return { kind: "unavailable", why: "it has no leader" };
  }
  if (leader.node.auth?.defaultLimits === undefined) {
    return { kind: "unsupported" };
  }
  const security = pods.find(({ pod }) => pod.uid === leader.pod.uid)?.security ?? null;
  const target = { address: leader.pod.adminAddress, token: adminToken, security };
  return {
    kind: "found",
    target,
    podName: leader.pod.name,
    appliedIndex: leader.node.appliedIndex,
  };
}

async function askLeader(
  user: RaftUser,
  observation: ClusterObservation,
  { clusters, users }: LookDependencies,
  signal: AbortSignal,
): Promise<LeaderAnswer> {
  const leader = usersLeader(observation);
  if (leader.kind !== "found") {
    return leader;
  }
  const { target } = leader;
  try {
    const options = { deadlineMs: CALL_DEADLINE_MS, signal };
    const stored = await users.readUser(target, userNameOf(user), options);
    // A user with a record of credentials was admitted earlier, even if a restore has lost it.
    const isNew = !stored.exists && user.status?.credentials === undefined;
    const all = isNew && isGuest(user) ? await users.listRetained(target, options) : null;
    const own = namespacePrefixOf(user.metadata);
    const retained = all?.filter((prefix) => prefix.startsWith(own)) ?? null;
    return { kind: "answered", target, stored, retained };
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof AdminError)) {
      throw error;
    }
    clusters.forget(observation.cluster.metadata);
    return { kind: "unavailable", why: `${leader.podName} does not answer` };
  }
}
