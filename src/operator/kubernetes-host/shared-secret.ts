import { isDeepStrictEqual } from "node:util";
import { ACCEPTED_SUFFIX, parseTokens } from "../../utils/accepted-tokens.ts";
import { formatAdmission, parseAdmission } from "../crd/admission.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import {
  ABANDONED_AT_ANNOTATION,
  ABANDONED_KEY,
  ADMISSION_KEY,
  TOKEN_KEY,
  tokenSecretName,
} from "../crd/names.ts";
import {
  changeAbandoned,
  isWronglyAbandoned,
  parseAbandoned,
} from "../facts/abandoned-clusters.ts";
import type { AdmissionChange } from "../facts/admission-host.ts";
import type { SharedFiles } from "../facts/host.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_CLUSTERS, SECRETS } from "../kube-runtime/kube-kinds.ts";
import { describeRef, type KubeObject, type ObjectRef } from "../kube-runtime/kube-object.ts";
import { textIn } from "../kube-runtime/secret-text.ts";
import type { StoredTokens } from "../rotation/rotation-host.ts";
import { checkUsable } from "./owned-objects.ts";
import { toRaftCluster } from "./raft-cluster.ts";
import { recordOn } from "./secret-record.ts";
import type { Secret } from "../kube-runtime/kube-types.ts";

const ACCEPTED_KEY = `${TOKEN_KEY}${ACCEPTED_SUFFIX}`;

interface ListChange {
  readonly clusterId: string;
  readonly isOver: boolean;
}

/**
 * The Secret that every pod of a cluster mounts. It has the admin token and the ids of abandoned
 * clusters, which are Raft clusters that a recovery from lost quorum has replaced. That list is
 * kept here because no pod starts without the Secret's latest version.
 */
export class SharedSecret {
  readonly #client: KubeClient;

  constructor(dependencies: { readonly client: KubeClient }) {
    this.#client = dependencies.client;
  }

  async read(cluster: RaftCluster, signal: AbortSignal): Promise<SharedFiles> {
    const ref = tokenRef(cluster);
    const secret = await this.#client.get(ref, signal);
    if (secret === null) {
      return { adminToken: null, abandonedClusterIds: [] };
    }
    const adminToken = textIn(secret, TOKEN_KEY).trim();
    if (adminToken === "" && cluster.status?.clusterID === undefined) {
      throw new HostError(
        `${describeRef(ref)} has no "${TOKEN_KEY}": set it, or delete the Secret so that a new one is created`,
        { code: "INVALID", what: ref.name },
      );
    }
    const abandonedClusterIds = parseAbandoned(textIn(secret, ABANDONED_KEY));
    const retained = recordOn(secret)?.retained;
    const admission = parseAdmission(textIn(secret, ADMISSION_KEY));
    return {
      adminToken: adminToken || null,
      abandonedClusterIds,
      ...(retained && { retained }),
      ...(admission && { admission }),
    };
  }

  async changeAdmission(
    cluster: RaftCluster,
    change: AdmissionChange,
    signal: AbortSignal,
  ): Promise<void> {
    const ref = tokenRef(cluster);
    const secret = await this.#client.get(ref, signal);
    if (secret === null) {
      return;
    }
    const before = parseAdmission(textIn(secret, ADMISSION_KEY));
    const after = change(before);
    if (after !== undefined && !isDeepStrictEqual(before, after)) {
      checkUsable(cluster, ref, secret);
      const { resourceVersion, uid } = secret.metadata;
      const data = { [ADMISSION_KEY]: Buffer.from(formatAdmission(after)).toString("base64") };
      await this.#client.mergePatch(ref, { metadata: { resourceVersion, uid }, data }, signal);
    }
  }

  async changeTokens(
    cluster: RaftCluster,
    change: (tokens: StoredTokens) => StoredTokens,
    signal: AbortSignal,
  ): Promise<void> {
    const secret = await this.#get(cluster, signal);
    const before = {
      current: textIn(secret, TOKEN_KEY).trim(),
      accepted: parseTokens(textIn(secret, ACCEPTED_KEY)),
    };
    const after = change(before);
    if (!isDeepStrictEqual(before, after)) {
      const { resourceVersion, uid } = secret.metadata;
      const data = {
        [TOKEN_KEY]: Buffer.from(after.current).toString("base64"),
        [ACCEPTED_KEY]: Buffer.from(after.accepted.join("\n")).toString("base64") || null,
      };
      await this.#client.mergePatch(
        tokenRef(cluster),
        { metadata: { resourceVersion, uid }, data },
        signal,
      );
    }
  }

  async setAbandoned(cluster: RaftCluster, change: ListChange, signal: AbortSignal): Promise<void> {
    await this.#changeList(cluster, { secret: await this.#get(cluster, signal), change }, signal);
  }

  /**
   * Removes a cluster id that was wrongly listed as abandoned (replaced by a recovery from lost
   * quorum), and returns whether it did.
   *
   * The Secret with that list is read before the RaftCluster's status. A recovery is recorded in
   * the status before it writes its entry to the Secret. So a recovery that is missing from the
   * status has not written the Secret yet, and if it does so before this write, this write fails
   * with a conflict.
   */
  async clearWrongAbandonment(
    cluster: RaftCluster,
    clusterId: string,
    signal: AbortSignal,
  ): Promise<boolean> {
    const secret = await this.#get(cluster, signal);
    const { namespace, name, uid } = cluster.metadata;
    const fresh = await this.#client.get({ kind: RAFT_CLUSTERS, namespace, name }, signal);
    return (
      fresh?.metadata.uid === uid &&
      isWronglyAbandoned(toRaftCluster(fresh), clusterId) &&
      this.#changeList(cluster, { secret, change: { clusterId, isOver: true } }, signal)
    );
  }

  async #get(cluster: RaftCluster, signal: AbortSignal): Promise<KubeObject> {
    const ref = tokenRef(cluster);
    const found = await this.#client.get(ref, signal);
    if (found === null) {
      throw new HostError(`${describeRef(ref)} does not exist`, {
        code: "NOT_FOUND",
        what: ref.name,
      });
    }
    checkUsable(cluster, ref, found);
    return found;
  }

  /**
   * Adds or removes an id in the Secret's list of abandoned clusters (those that a recovery from
   * lost quorum has replaced), provided that the Secret has not changed since it was read. Returns
   * whether anything had to be written.
   */
  async #changeList(
    cluster: RaftCluster,
    { secret, change }: { readonly secret: Secret; readonly change: ListChange },
    signal: AbortSignal,
  ): Promise<boolean> {
    const before = textIn(secret, ABANDONED_KEY);
    if (change.isOver && !parseAbandoned(before).includes(change.clusterId)) {
      return false;
    }
    const { resourceVersion, uid } = secret.metadata;
    // When a cluster id is added to the Secret's list of abandoned clusters, this annotation gives
    // the Secret a new resourceVersion even if the id is already listed. Another operator process
    // may be about to remove the id because it was listed by mistake. The new version makes that
    // write fail with a conflict, now that the cluster has really been abandoned.
    const mark = change.isOver
      ? {}
      : { annotations: { [ABANDONED_AT_ANNOTATION]: resourceVersion } };
    const data = {
      [ABANDONED_KEY]: Buffer.from(changeAbandoned(before, change)).toString("base64"),
    };
    const patch = { metadata: { resourceVersion, uid, ...mark }, data };
    await this.#client.mergePatch(tokenRef(cluster), patch, signal);
    return true;
  }
}

export function tokenRef(cluster: RaftCluster): ObjectRef {
  const { namespace, name } = cluster.metadata;
  return { kind: SECRETS, namespace, name: tokenSecretName(name) };
}
