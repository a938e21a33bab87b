import { readCertificates } from "../../tls/pem.ts";
import { someNames } from "../../utils/some-names.ts";
import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import { keyText } from "../crd/names.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import { matchesLabels } from "../kube-runtime/selectors.ts";
import { assignedPods, leaderOf } from "../members/identity.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { CLOSED_TEXTS, type ClosedAs } from "../crd/closed-cluster.ts";
import { AdminError } from "../admin/admin-client.ts";
import { PASSWORD_BYTES_MAX, passwordIn } from "./credentials.ts";
import { clusterKeyOf, isGuest, keyPrefixOf, type RaftUser, secretNameOf } from "./raft-user.ts";
import type { FoundCluster, LeaderAnswer, UserFacts } from "./user-facts.ts";
import { trustedByClients } from "./user-secret.ts";
import { withoutRotatedCas } from "../cluster-certificates/user-certificates.ts";
import { whyTooOld } from "../facts/old-members.ts";
import { hasUsers, refusesClientTls } from "../crd/access.ts";

/**
 * The reason and message of a RaftUser's `Ready` status condition. All reasons but `Ready` make the
 * condition False.
 */
export interface UserVerdict {
  readonly reason:
    | "Ready"
    /** The user waits for something that resolves without human action. */
    | "Waiting"
    | "ClusterUnavailable"
    | "ClusterNotFound"
    | "ClusterPaused"
    | "ClusterClosed"
    | "Suspended"
    | "TenantClosed"
    | "PasswordOutdated"
    | "NotAllowed"
    | "TooManyRetained"
    | "NotSupported"
    | "NoCertificates"
    | "NoPassword"
    | "UsersNotRequired"
    | "NameTaken"
    | "SecretTaken"
    | "Refused";
  readonly message: string;
}

/**
 * What has been read about a RaftUser, once its cluster is known to exist and the cluster's leader
 * has responded.
 */
export interface ReachedFacts extends UserFacts {
  readonly cluster: FoundCluster;
  readonly leader: Extract<LeaderAnswer, { kind: "answered" }>;
}

/**
 * Says that a RaftUser cannot be reconciled further now. `verdict` gives the reason for its `Ready`
 * status condition.
 */
export interface Blocked {
  readonly kind: "blocked";
  readonly verdict: UserVerdict;
}

export type ReachResult = { readonly kind: "reached"; readonly facts: ReachedFacts } | Blocked;

export type SignerResult = { readonly kind: "found"; readonly ca: CertificateFiles } | Blocked;

/** The default of `spec.auth.maxRetained`. */
const RETAINED_MAX = 10;
const FAILED_PRECONDITION: number = RPC_CODE.FAILED_PRECONDITION;

function blocked(reason: UserVerdict["reason"], message: string): Blocked {
  return { kind: "blocked", verdict: { reason, message } };
}

function clusterText(user: RaftUser): string {
  return `RaftCluster ${keyText(clusterKeyOf(user))}`;
}

/**
 * Checks that the RaftUser's cluster can be changed now. Returns what is known about the user,
 * including the cluster and its leader, or else the reason why not.
 */
export function reach(facts: UserFacts): ReachResult {
  const { user, cluster, leader } = facts;
  const name = clusterText(user);
  if (cluster.kind === "missing") {
    return blocked("ClusterNotFound", `${name} does not exist, or is being deleted`);
  }
  if (cluster.kind === "unreadable") {
    return blocked("Refused", `${name} cannot be read: ${cluster.why}`);
  }
  if (cluster.observation.cluster.spec.paused) {
    return blocked(
      "ClusterPaused",
      `${name} is paused: its users are not changed until spec.paused is false`,
    );
  }
  if (lacksSecret(cluster.observation)) {
    return blocked("ClusterUnavailable", `waiting for ${name}: one of its Secrets is missing`);
  }
  if (leader.kind === "unsupported") {
    const message = `${name} has no users: ${whyTooOld(cluster.observation) ?? "it runs a custom state machine"}`;
    return blocked("NotSupported", message);
  }
  return leader.kind === "unavailable"
    ? blocked("ClusterUnavailable", `waiting for ${name}: ${leader.why}`)
    : { kind: "reached", facts: { ...facts, cluster, leader } };
}

/**
 * Whether a Secret of the cluster is missing, even if its status does not say so yet. The users'
 * Secrets may then have been deleted by the same accident, or hold the last copies of `ca.crt`.
 */
function lacksSecret({
  cluster: { status },
  adminToken,
  certificates,
}: ClusterObservation): boolean {
  const lacksLeaf = adminToken !== null && status?.certificatesIssued === true && !certificates;
  return lacksLeaf || status?.missingSecrets !== undefined;
}

/**
 * Returns why a RaftUser from another namespace may not use the cluster, or null if it may.
 * `spec.auth.namespaceSelector` is only checked until the user is first admitted, because a
 * mistyped label must not lock out a Kubernetes control plane that stores its data in the cluster,
 * or stop the renewal of its certificate.
 */
export function whyNotAllowed({
  user,
  cluster,
  namespaceLabels,
}: Omit<UserFacts, "leader">): UserVerdict | null {
  if (!isGuest(user) || cluster.kind !== "found") {
    return null;
  }
  const notAllowed = (message: string): UserVerdict => ({ reason: "NotAllowed", message });
  const { access } = user.spec;
  const { metadata, spec } = cluster.observation.cluster;
  if (access !== "Tenant") {
    return notAllowed(
      `spec.access ${access} is only for users in the namespace ${metadata.namespace}`,
    );
  }
  if (namespaceLabels === null || user.status?.clusterUID === metadata.uid) {
    return null;
  }
  if (typeof namespaceLabels === "string") {
    return notAllowed(
      `the operator cannot read this namespace or the cluster's: ${namespaceLabels}`,
    );
  }
  const selector = spec.auth?.namespaceSelector;
  return selector !== undefined && matchesLabels(namespaceLabels, selector)
    ? null
    : notAllowed(
        `spec.auth.namespaceSelector of ${clusterText(user)} does not select the namespace ${user.metadata.namespace}`,
      );
}

/**
 * Returns why a new tenant is not created while its namespace has left too much data behind, or
 * null. Without this limit, a namespace could fill the cluster by creating and deleting RaftUsers,
 * whatever its ResourceQuota. A tenant that takes over retained data always passes.
 */
export function whyTooManyRetained({ user, cluster, leader }: ReachedFacts): UserVerdict | null {
  const { retained } = leader;
  const max = cluster.observation.cluster.spec.auth?.maxRetained ?? RETAINED_MAX;
  if (retained === null || retained.length < max || retained.includes(keyPrefixOf(user) ?? "")) {
    return null;
  }
  const names = someNames(retained.map((prefix) => prefix.split("/")[2] ?? prefix));
  return {
    reason: "TooManyRetained",
    message: `${clusterText(user)} still has the data of deleted tenants of this namespace (${names}), and creates no new tenant while their number is ${max} or more (spec.auth.maxRetained): create a RaftUser with one of these names to take its data over, or ask the cluster's owner to run kubectl raft tenant list and kubectl raft tenant delete`,
  };
}

/**
 * Returns a reason to wait if a change of the user has failed because a mirror has closed the
 * cluster. The change is tried first, because a cluster that copies an etcd accepts it.
 */
export function whyClosed(
  error: Error,
  { user, cluster }: Pick<UserFacts, "user" | "cluster">,
): UserVerdict | null {
  const detail = error instanceof AdminError ? error.detail : null;
  if (
    cluster.kind !== "found" ||
    detail?.code !== "REFUSED" ||
    detail.grpcCode !== FAILED_PRECONDITION
  ) {
    return null;
  }
  const closedAs = leaderOf(assignedPods(cluster.observation))?.node.closedAs;
  return closedAs === undefined ? null : closedVerdict(user, closedAs);
}

export function closedVerdict(user: RaftUser, closedAs: ClosedAs): UserVerdict {
  return {
    reason: "ClusterClosed",
    message: `${clusterText(user)} is ${CLOSED_TEXTS[closedAs]}: its users are created, changed or deleted when it opens`,
  };
}

export function withNote({ reason, message }: UserVerdict, note: string): UserVerdict {
  return { reason, message: `${message}; ${note}` };
}

/** Returns why the leader has refused a call, or null if the call merely has to be repeated. */
export function refusalOf({ detail, message }: AdminError): string | null {
  return detail.code === "REFUSED" ? message : null;
}

export function whyUnreadable({ unreadable }: UserFacts): UserVerdict | null {
  return unreadable === undefined ? null : { reason: "Refused", message: unreadable };
}

export function whyNoPassword({ user, chosenPassword }: UserFacts): UserVerdict | null {
  const name = user.spec.authentication.passwordSecretName;
  if (name === undefined || passwordIn(chosenPassword) !== "") {
    return null;
  }
  const problem =
    chosenPassword === null
      ? "does not exist"
      : `must have the key password, with 1 to ${PASSWORD_BYTES_MAX} bytes`;
  const message = `the Secret ${name} of spec.authentication.passwordSecretName ${problem}`;
  return { reason: "NoPassword", message };
}

export function whySecretIsTaken({ user, secret }: UserFacts): UserVerdict | null {
  const owner = secret?.owner ?? "own";
  const name = secretNameOf(user);
  if (owner === "foreign") {
    // Never advise deleting the Secret: it may hold a cluster's CA or another user's credentials.
    const message = `the Secret ${name} exists and does not belong to this RaftUser: choose another name in spec.secret.name`;
    return { reason: "SecretTaken", message };
  }
  const message = `the Secret ${name} still belongs to a deleted RaftUser: waiting for the garbage collector`;
  return owner === "own" ? null : { reason: "Waiting", message };
}

/**
 * Returns a problem if the user is a tenant (confined to its own key prefix) but the cluster's
 * authentication mode is not `Require`. In other modes, any client that sends no credentials sees
 * the keys of all tenants.
 */
export function whyNotIsolated({ user, cluster }: ReachedFacts): UserVerdict | null {
  const { observation } = cluster;
  const mode = leaderOf(assignedPods(observation))?.node.auth?.mode;
  if (user.spec.access !== "Tenant" || mode === "Require") {
    return null;
  }
  const name = clusterText(user);
  return observation.cluster.spec.auth?.mode === "Require"
    ? {
        reason: "Waiting",
        message: `waiting until ${name} requires authentication: see its condition Authenticated`,
      }
    : {
        reason: "UsersNotRequired",
        message: `a tenant needs spec.auth.mode Require in ${name}: otherwise any client can read its keys`,
      };
}

/** Returns the CA that signs the user's client certificate, or the reason why there is none. */
export function signerOf({ user, cluster }: ReachedFacts): SignerResult {
  const { observation, usersCa } = cluster;
  const name = clusterText(user);
  if (refusesClientTls(observation.cluster)) {
    const message = `a certificate needs TLS, which ${name} refuses: change its spec.tls.client.mode, or replace this RaftUser with one whose spec.authentication.type is Password`;
    return blocked("NoCertificates", message);
  }
  if (!hasUsers(observation.cluster) || trustedByClients(observation) === null) {
    const message = `a certificate needs spec.auth in ${name}, and TLS for its clients (spec.tls)`;
    return observation.cluster.status?.operation?.type === "Bootstrap"
      ? blocked("Waiting", `waiting until ${name} has been created`)
      : blocked("NoCertificates", message);
  }
  return usersCa === null
    ? blocked("Waiting", `waiting until ${name} has a CA for user certificates`)
    : { kind: "found", ca: withoutRotatedCas(observation.cluster, usersCa) };
}

/**
 * Returns a reason to wait if a member has not yet loaded the CA that signs users' certificates,
 * because that member would refuse a new certificate.
 */
export function whyNotTrusted(
  observation: ClusterObservation,
  ca: CertificateFiles,
): UserVerdict | null {
  const fingerprint = readCertificates(ca.certificate)[0]?.fingerprint ?? "";
  const ignorant = assignedPods(observation).find(
    ({ node }) => node.tls?.clientAuthorities.includes(fingerprint) !== true,
  );
  return ignorant === undefined
    ? null
    : {
        reason: "Waiting",
        message: `${ignorant.pod.name} has not yet loaded the CA that signs user certificates`,
      };
}
