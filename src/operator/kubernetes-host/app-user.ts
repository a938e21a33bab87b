import { refusesClientTls } from "../crd/access.ts";
import { API_GROUP, API_VERSION, type RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { appUserName, CLUSTER_LABEL, keyText, OPERATOR_NAME } from "../crd/names.ts";
import type { AwaitedUser } from "../facts/host.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_USERS } from "../kube-runtime/kube-kinds.ts";
import { describeRef, type ObjectRef } from "../kube-runtime/kube-object.ts";
import { clusterKeyOf, type RaftUser, toRaftUser } from "../users/raft-user.ts";
import { isOurs } from "./owned-objects.ts";
import { setFinalizer } from "../kube-runtime/finalizer.ts";

/** The reasons of a RaftUser's condition Ready that do not end without its owner. */
const LASTING = new Set(["SecretTaken", "NameTaken", "NoCertificates", "NotSupported", "Refused"]);

/**
 * The RaftUser that a new cluster gets for its applications. It has no owner reference, because it
 * lives as long as the volumes. Once it exists, it belongs to the cluster's owner, who may change
 * or delete it.
 */
export class AppUser {
  readonly #client: KubeClient;

  constructor(dependencies: { readonly client: KubeClient }) {
    this.#client = dependencies.client;
  }

  /**
   * Creates the user, or keeps a RaftUser of its name that is meant for this cluster.
   *
   * @throws HostError INVALID if another cluster's user has the name, and UNAVAILABLE while the
   * user of an earlier cluster is being deleted.
   */
  async create(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    const ref = refOf(cluster);
    const found = await this.#client.get(ref, signal);
    if (found === null) {
      await this.#client.create(RAFT_USERS, manifestOf(cluster), signal);
      return;
    }
    const user = toRaftUser(found);
    const other = keyText(clusterKeyOf(user));
    if (other !== keyText(cluster.metadata)) {
      throw new HostError(
        `the RaftUser ${ref.name} belongs to RaftCluster ${other}, so this cluster cannot get its user for applications: give one of them another name, or set spec.auth and declare your own users`,
        { code: "INVALID", what: describeRef(ref) },
      );
    }
    const isOwn = isOurs(cluster, user);
    const isUnusable = user.spec.authentication.type === "Certificate" && refusesClientTls(cluster);
    if (user.metadata.deletionTimestamp !== undefined || (isOwn && isUnusable)) {
      // Its own reconcile would wait for a leader, which waits for this user.
      await this.#release(cluster, { user, isKept: false }, signal);
      const message = `replacing the RaftUser ${ref.name} of an earlier cluster`;
      throw new HostError(message, { code: "UNAVAILABLE", retryAfterMs: 1000 });
    }
    if (isOwn) {
      // The user has outlived its volumes, so its Secret does not open the new cluster yet.
      const { secretName: _outdated, ...status } = user.status ?? {};
      await this.#client.replaceStatus(ref, { metadata: user.metadata, status }, signal);
    }
  }

  /** Returns the user while it has never had a Secret. A ready cluster costs no request. */
  async awaited(cluster: RaftCluster, signal: AbortSignal): Promise<AwaitedUser | null> {
    const { conditions = [] } = cluster.status ?? {};
    const isReady = conditions.some(({ type, status }) => type === "Ready" && status === "True");
    const user = isReady ? null : await this.#read(cluster, signal);
    if (user === null || user.status?.secretName !== undefined) {
      return null;
    }
    const [ready] = user.status?.conditions ?? [];
    const problem = ready !== undefined && LASTING.has(ready.reason) ? ready.message : null;
    return { name: user.metadata.name, problem };
  }

  /**
   * Deletes the user with its cluster, unless the volumes stay. A user that stays loses its
   * finalizer, which would block the deletion of the namespace once the operator is uninstalled.
   */
  async release(
    cluster: RaftCluster,
    { isKept }: { readonly isKept: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const user = await this.#read(cluster, signal);
    if (user !== null) {
      await this.#release(cluster, { user, isKept }, signal);
    }
  }

  async #release(
    cluster: RaftCluster,
    { user, isKept }: { readonly user: RaftUser; readonly isKept: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    await setFinalizer(this.#client, { kind: RAFT_USERS, object: user, isHeld: false }, signal);
    const { uid, deletionTimestamp } = user.metadata;
    if (!isKept && deletionTimestamp === undefined) {
      await this.#client.delete(refOf(cluster), { uid, propagation: "Background" }, signal);
    }
  }

  /** An operator without the CRD or the right to read it has created no user, and keeps working. */
  async #read(cluster: RaftCluster, signal: AbortSignal): Promise<RaftUser | null> {
    try {
      const found = await this.#client.get(refOf(cluster), signal);
      const isLive = found !== null && found.metadata.deletionTimestamp === undefined;
      return isLive && isOurs(cluster, found) ? toRaftUser(found) : null;
    } catch (error) {
      if (error instanceof HostError && ["FORBIDDEN", "NOT_FOUND"].includes(error.code)) {
        return null;
      }
      throw error;
    }
  }
}

function refOf({ metadata }: RaftCluster): ObjectRef {
  return { kind: RAFT_USERS, namespace: metadata.namespace, name: appUserName(metadata.name) };
}

function manifestOf(cluster: RaftCluster) {
  const { namespace, name: clusterName } = cluster.metadata;
  return {
    apiVersion: `${API_GROUP}/${API_VERSION}`,
    kind: "RaftUser",
    metadata: {
      name: appUserName(clusterName),
      namespace,
      labels: { [CLUSTER_LABEL]: clusterName, "app.kubernetes.io/managed-by": OPERATOR_NAME },
    },
    spec: {
      clusterName,
      access: "Ranges",
      ranges: [{ prefix: "" }],
      authentication: { type: refusesClientTls(cluster) ? "Password" : "Certificate" },
    },
  };
}
