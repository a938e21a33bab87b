import { credentialsOf } from "../../tls/certificate-folder.ts";
import type { CertificateFiles } from "../cluster-certificates/inspect.ts";
import { HostError } from "../crd/host-error.ts";
import { type ClusterKey, keyText, usersSecretName } from "../crd/names.ts";
import type { AdminApi } from "../facts/admin-client.ts";
import { ask, type ClusterObservation } from "../facts/ask.ts";
import type { Host } from "../facts/host.ts";
import { look } from "../facts/look.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";

/**
 * How long the state read from a cluster's pods and nodes is cached for all of its RaftUsers,
 * unless the RaftCluster changes.
 */
const SHARED_MS = 10_000;
const STATUS_DEADLINE_MS = 2000;

export interface FoundCluster {
  readonly kind: "found";
  readonly observation: ClusterObservation;
  /** The CA that signs the certificates of users, or null if the cluster has none yet. */
  readonly usersCa: CertificateFiles | null;
}

export type ClusterOfUser =
  | FoundCluster
  /** The RaftCluster does not exist, or is being deleted. */
  | { readonly kind: "missing" }
  | { readonly kind: "unreadable"; readonly why: string };

export interface SharedClustersDependencies {
  readonly client: Pick<KubeClient, "get">;
  readonly host: Host;
  readonly admin: Pick<AdminApi, "status">;
  readonly nowMs: () => number;
}

/**
 * Reads the state of the clusters that RaftUsers refer to, and caches it, so that a cluster's nodes
 * are not queried once for each user.
 */
export class SharedClusters {
  readonly #dependencies: SharedClustersDependencies;
  readonly #known = new Map<string, { readonly atMs: number; readonly found: FoundCluster }>();

  constructor(dependencies: SharedClustersDependencies) {
    this.#dependencies = dependencies;
  }

  async read(key: ClusterKey, signal: AbortSignal): Promise<ClusterOfUser> {
    try {
      return await this.#read(key, signal);
    } catch (error) {
      if (error instanceof HostError && ["FORBIDDEN", "INVALID"].includes(error.code)) {
        return { kind: "unreadable", why: error.message };
      }
      throw error;
    }
  }

  /** Drops the cached state of a cluster, so that the next `read` asks its nodes again. */
  forget(key: ClusterKey): void {
    this.#known.delete(keyText(key));
  }

  async #read(key: ClusterKey, signal: AbortSignal): Promise<ClusterOfUser> {
    const { client, nowMs } = this.#dependencies;
    const live = await client.get({ kind: RAFT_CLUSTERS, ...key }, signal);
    if (live === null || live.metadata.deletionTimestamp !== undefined) {
      return { kind: "missing" };
    }
    for (const [name, { atMs }] of this.#known) {
      if (Math.abs(nowMs() - atMs) >= SHARED_MS) {
        this.#known.delete(name);
      }
    }
    const known = this.#known.get(keyText(key))?.found;
    if (known?.observation.cluster.metadata.resourceVersion === live.metadata.resourceVersion) {
      return known;
    }
    const found = await this.#observe(key, signal);
    if (found === null) {
      return { kind: "missing" };
    }
    this.#known.set(keyText(key), { atMs: nowMs(), found });
    return found;
  }

  async #observe(key: ClusterKey, signal: AbortSignal): Promise<FoundCluster | null> {
    const { host, admin } = this.#dependencies;
    const seen = await look(host, key, signal);
    if (seen === null) {
      return null;
    }
    // These status requests ask the Raft nodes for their state on behalf of RaftUsers. A status
    // request can also carry new settings for the node, but none are sent here, because only the
    // RaftCluster's own reconcile knows the latest ones.
    const status: AdminApi["status"] = (target, { deadlineMs }) =>
      admin.status(target, { deadlineMs, signal });
    const [observation, files] = await Promise.all([
      ask(seen, { admin: { status }, deadlineMs: STATUS_DEADLINE_MS }, signal),
      host.certificates.readOwn(seen.cluster, usersSecretName(key.name), signal),
    ]);
    const usersCa = files && credentialsOf({ ...files, clientAuthorities: null });
    return { kind: "found", observation, usersCa };
  }
}
