import { credentialsOf } from "../../tls/certificate-folder.ts";
import type { CertificateStore } from "../cluster-certificates/certificate-store.ts";
import { HostError } from "../crd/host-error.ts";
import { type ClusterKey, keyText, usersSecretName } from "../crd/names.ts";
import type { AdminApi } from "../admin/admin-client.ts";
import { ask } from "../facts/ask.ts";
import type { ClusterOfUser, FoundCluster } from "./user-facts.ts";
import type { UserHost } from "./user-host.ts";

/**
 * How long the state read from a cluster's pods and nodes is cached for all of its RaftUsers,
 * unless the RaftCluster changes.
 */
const SHARED_MS = 10_000;
const STATUS_DEADLINE_MS = 2000;

export interface SharedClustersDependencies {
  readonly host: UserHost;
  readonly certificates: Pick<CertificateStore, "readOwn">;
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
    const { host, nowMs } = this.#dependencies;
    const version = await host.clusterVersion(key, signal);
    if (version === null) {
      return { kind: "missing" };
    }
    for (const [name, { atMs }] of this.#known) {
      if (Math.abs(nowMs() - atMs) >= SHARED_MS) {
        this.#known.delete(name);
      }
    }
    const known = this.#known.get(keyText(key))?.found;
    if (known?.observation.cluster.metadata.resourceVersion === version) {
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
    const { host, certificates, admin } = this.#dependencies;
    const look = await host.lookAtCluster(key, signal);
    if (look === null) {
      return null;
    }
    const { seen, clientAddress } = look;
    // These status requests ask the Raft nodes for their state on behalf of RaftUsers. A status
    // request can also carry new settings for the node, but none are sent here, because only the
    // RaftCluster's own reconcile knows the latest ones.
    const status: AdminApi["status"] = (target, { deadlineMs }) =>
      admin.status(target, { deadlineMs, signal });
    const [observation, files] = await Promise.all([
      ask(seen, { admin: { status }, deadlineMs: STATUS_DEADLINE_MS }, signal),
      certificates.readOwn(seen.cluster, usersSecretName(key.name), signal),
    ]);
    const usersCa = files && credentialsOf({ ...files, clientAuthorities: null });
    return { kind: "found", observation, clientAddress, usersCa };
  }
}
