import { HostError } from "../crd/host-error.ts";
import { AdminError, type AdminTarget } from "../admin/admin-client.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { StoredUser, UserAdmin } from "../admin/user-admin.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { isKnownAsUnsettled, mayHaveCopiedPassword } from "./copied-password.ts";
import { passwordIn } from "./credentials.ts";
import { whyNotAllowed } from "./judge-user.ts";
import {
  clusterKeyOf,
  keyPrefixOf,
  namespacePrefixOf,
  type RaftUser,
  userNameOf,
} from "./raft-user.ts";
import type { SharedClusters } from "./shared-clusters.ts";
import { isStandby, type LeaderAnswer, type UserFacts } from "./user-facts.ts";
import type { UserHost, UserObservation } from "./user-host.ts";
import { storedName } from "./name-only.ts";
import { runsCustomMachine } from "../members/machine-kind.ts";

export const CALL_DEADLINE_MS = 10_000;

export interface LookDependencies {
  readonly host: UserHost;
  readonly clusters: Pick<SharedClusters, "read" | "forget">;
  readonly users: UserAdmin;
}

/** Reads a RaftUser's Secrets from the host, and asks its cluster's leader about the user. */
export async function lookAtUser(
  user: RaftUser,
  dependencies: LookDependencies,
  signal: AbortSignal,
): Promise<UserFacts> {
  const [seen, cluster] = await Promise.all([
    dependencies.host.observe(user, signal).catch((error: unknown) => withoutSecrets(user, error)),
    dependencies.clusters.read(clusterKeyOf(user), signal),
  ]);
  const facts = { ...seen, cluster };
  if (cluster.kind !== "found") {
    return { ...facts, leader: { kind: "unavailable", why: "it was not found" } };
  }
  // Any namespace can create RaftUsers, so those that were never admitted must not cost the leader
  // a call. One that was admitted earlier may still have to be deleted from the cluster.
  if (user.status?.credentials === undefined && whyNotAllowed(facts) !== null) {
    return { ...facts, leader: { kind: "unavailable", why: "it was not asked" } };
  }
  return { ...facts, leader: await askLeader(seen, cluster.observation, dependencies, signal) };
}

/** A Secret that cannot be read must not hold up a revocation or a deletion. */
function withoutSecrets(user: RaftUser, error: unknown): Omit<UserFacts, "cluster" | "leader"> {
  if (!(error instanceof HostError && ["FORBIDDEN", "INVALID"].includes(error.code))) {
    throw error;
  }
  const missing = { secret: null, chosenPassword: null, secretPlace: "", changeCommand: "" };
  return { user, ...missing, namespaceLabels: error.message, unreadable: error.message };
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
 * RaftUsers. `needed` is the part of its status without which it cannot answer.
 */
export function usersLeader(
  observation: ClusterObservation,
  needed: "auth" | "memberAuth" = "auth",
): UsersLeader {
  const { cluster, adminToken, pods } = observation;
  const leader = leaderOf(
    assignedPods(observation).filter(({ node }) => node.clusterId === cluster.status?.clusterID),
  );
  if (leader === null || adminToken === null) {
    return { kind: "unavailable", why: "it has no leader" };
  }
  if (leader.node[needed] === undefined) {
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
  { user, namespaceLabels, chosenPassword }: UserObservation,
  observation: ClusterObservation,
  { clusters, users }: LookDependencies,
  signal: AbortSignal,
): Promise<LeaderAnswer> {
  const isCustom = runsCustomMachine(observation);
  const leader = usersLeader(observation, isCustom ? "memberAuth" : "auth");
  if (leader.kind !== "found") {
    return leader;
  }
  const { target } = leader;
  if (isCustom) {
    return { kind: "answered", target, stored: storedName(user, observation), retained: null };
  }
  try {
    const options = { deadlineMs: CALL_DEADLINE_MS, signal };
    const read = (password: string): Promise<StoredUser> =>
      users.readUser(target, userNameOf(user), { ...options, password });
    // Comparing a password costs the leader a bcrypt hash, so it is only done where it is needed.
    const first = isKnownAsUnsettled(user) ? null : await read("");
    const stored =
      first === null || mayHaveCopiedPassword(user, observation, first)
        ? await read(passwordIn(chosenPassword))
        : first;
    // A RaftUser that is created after the promotion may take retained keys over, as anywhere else.
    const wasDeleted =
      !stored.exists &&
      mayHaveCopiedPassword(user, observation, stored) &&
      (isStandby(observation, stored) ||
        isKnownAsUnsettled(user) ||
        user.status?.credentials !== undefined) &&
      (await users.listRetained(target, options)).includes(keyPrefixOf(user) ?? "");
    // A user with a record of credentials was admitted earlier, even if a restore has lost it.
    const isNew = !stored.exists && user.status?.credentials === undefined;
    const all =
      isNew && namespaceLabels !== null ? await users.listRetained(target, options) : null;
    const own = namespacePrefixOf(user.metadata);
    const retained = all?.filter((prefix) => prefix.startsWith(own)) ?? null;
    return { kind: "answered", target, stored, retained, wasDeleted };
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof AdminError)) {
      throw error;
    }
    clusters.forget(observation.cluster.metadata);
    return { kind: "unavailable", why: `${leader.podName} does not answer` };
  }
}
