import { isDeepStrictEqual } from "node:util";
import {
  CERTIFICATE_FILE,
  CLIENT_AUTHORITIES_FILE,
  KEY_FILE,
  TRUSTED_FILE,
} from "../../tls/certificate-folder.ts";
import { ACCEPTED_SUFFIX } from "../../utils/accepted-tokens.ts";
import { ISSUED_NAMES_KEY } from "../cluster-certificates/certificate-store.ts";
import { KIND, type RaftCluster, type RaftClusterStatus } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import {
  keptSecretNames,
  PENDING_KEY,
  retainedSecretNames,
  rotationSecretName,
  tlsSecretName,
  TOKEN_KEY,
  tokenSecretName,
} from "../crd/names.ts";
import { clusterIdsIn, retainedOf, retainsVolumes } from "../crd/retention.ts";
import type { Host } from "../facts/host.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_CLUSTERS, SECRETS } from "../kube-runtime/kube-kinds.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";
import { listClaims } from "./claims.ts";
import { INSTANCE_LABEL, ownedMeta } from "./manifests/manifest.ts";
import { isOurs, isOwned, type OwnedObjects } from "./owned-objects.ts";
import { toRaftCluster } from "./raft-cluster.ts";
import { annotationsOf, recordOn, rotationOn } from "./secret-record.ts";
import { inheritedBy, useOf } from "./secret-reuse.ts";
import type { Secret } from "../kube-runtime/kube-types.ts";

/**
 * The operator may not delete Secrets, so it empties a certificate that must be made anew. A Secret
 * of the type `kubernetes.io/tls` has to keep these two keys.
 */
const NO_CERTIFICATE = {
  [CERTIFICATE_FILE]: "",
  [KEY_FILE]: "",
  [TRUSTED_FILE]: null,
  [CLIENT_AUTHORITIES_FILE]: null,
  [ISSUED_NAMES_KEY]: null,
};

interface Dependencies {
  readonly client: KubeClient;
  readonly objects: OwnedObjects;
  readonly host: Pick<Host, "deleteWorkload" | "recordEvent">;
  readonly newToken: () => string;
}

/**
 * Keeps the Secrets with a cluster's CAs and admin token for as long as its volumes. They have no
 * owner while the volumes are retained, because a deletion in the foreground would remove them
 * before the operator could act.
 */
export class RetainedSecrets {
  readonly #dependencies: Dependencies;
  /** The Secrets whose owner reference the operator may not remove, which is reported once. */
  readonly #stuck = new Set<string>();

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Records the cluster on its Secrets, and gives them the owner that the spec asks for.
   *
   * @throws HostError CONFLICT after it has replaced the Secrets of another cluster, because the
   * certificates must then be issued again before any pod starts.
   */
  async keep(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    const own = await this.#record(cluster, cluster.status, signal);
    const pending =
      cluster.status?.rotation === undefined
        ? []
        : await this.#read(cluster, (name) => [rotationSecretName(name)], signal);
    for (const found of [...own, ...pending]) {
      await (retainsVolumes(cluster)
        ? this.#disown(cluster, found, signal)
        : this.#dependencies.objects.adopt(cluster, { kind: SECRETS, found }, signal));
    }
  }

  /**
   * Records a new cluster id, mode or phase of a rotation before the status does, so that the
   * Secrets know every id that the volumes can have, and never an outdated mode or rotation.
   *
   * @throws HostError as `keep` does.
   */
  async beforeStatus(
    cluster: RaftCluster,
    status: RaftClusterStatus,
    signal: AbortSignal,
  ): Promise<void> {
    const [before, after] = [retainedOf(cluster.status), retainedOf(status)];
    const isNews = (["clusterIDs", "access", "rotation"] as const).some(
      (field) => !isDeepStrictEqual(before[field], after[field]),
    );
    const areBack = cluster.status?.missingSecrets !== undefined && !status.missingSecrets;
    if ((isNews || areBack) && after.clusterIDs.length > 0) {
      await this.#record(cluster, status, signal);
    }
  }

  /** Corrects the Secrets' owners, because the spec may have changed just before the deletion. */
  async beforeDeletion(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    const names = cluster.status?.rotation === undefined ? retainedSecretNames : keptSecretNames;
    for (const secret of await this.#read(cluster, names, signal)) {
      const { resourceUid = cluster.metadata.uid } = recordOn(secret) ?? {};
      if (retainsVolumes(cluster)) {
        await this.#disown(cluster, secret, signal);
      } else if (ownersOf(secret).length === 0 && resourceUid === cluster.metadata.uid) {
        const { ownerReferences } = ownedMeta(cluster, secret.metadata.name);
        await this.#setOwners(secret, { ownerReferences }, signal);
      }
    }
  }

  /** Returns the Secrets that are known to be this cluster's, as they are stored afterwards. */
  async #record(
    cluster: RaftCluster,
    status: RaftClusterStatus | undefined,
    signal: AbortSignal,
  ): Promise<readonly KubeObject[]> {
    const secrets = await this.#read(cluster, retainedSecretNames, signal);
    const claims = secrets.some((secret) => inheritedBy(cluster, secret) !== null)
      ? await listClaims(this.#dependencies.client, cluster, signal)
      : [];
    const uses = secrets.map((secret) => useOf(secret, { cluster, status, claims }));
    const foreign = secrets.filter((_secret, at) => uses[at] === "replace");
    if (foreign.length > 0) {
      await this.#replace(cluster, foreign, signal);
    }
    if (uses.includes("unproven") && clusterIdsIn(status).length > 0) {
      this.#warnOfUnproven(cluster);
    }
    const rotation = rotationOn(secrets);
    const own: KubeObject[] = [];
    for (const secret of secrets.filter((_secret, at) => uses[at] !== "undecided")) {
      const before = recordOn(secret);
      const retained = retainedOf(status, {
        clusterIDs: [],
        ...before?.retained,
        ...(rotation && { rotation }),
      });
      const record = { resourceUid: cluster.metadata.uid, retained };
      // A Secret that was put back keeps its own record until that has shown how old it is.
      const isUnchecked = status?.missingSecrets?.includes(secret.metadata.name) === true;
      if (isUnchecked || clusterIdsIn(status).length === 0 || isDeepStrictEqual(record, before)) {
        own.push(secret);
        continue;
      }
      await this.#readAgain(cluster, signal);
      own.push(await this.#patch(secret, { annotations: annotationsOf(record) }, signal));
    }
    return own;
  }

  #warnOfUnproven(cluster: RaftCluster): void {
    this.#dependencies.host.recordEvent(cluster, {
      type: "Warning",
      reason: "SecretsReused",
      action: "Reconcile",
      message:
        "the restore did not tell which cluster the backup is from, so the CAs and the admin token of the deleted cluster stay in use: if its clients must have no access, replace them with kubectl raft rotate",
    });
  }

  /**
   * Replaces the credentials of another cluster. Pods that have loaded them are deleted first, and
   * each Secret loses its record together with its content, so an interrupted call is repeated.
   */
  async #replace(
    cluster: RaftCluster,
    secrets: readonly KubeObject[],
    signal: AbortSignal,
  ): Promise<never> {
    const { host, newToken } = this.#dependencies;
    const derivedNames = (name: string): string[] => [
      tlsSecretName(name),
      rotationSecretName(name),
    ];
    const derived = await this.#read(cluster, derivedNames, signal);
    if (clusterIdsIn((await this.#readAgain(cluster, signal)).status).length > 0) {
      throw new HostError(`${cluster.metadata.name} has started meanwhile`, { code: "CONFLICT" });
    }
    await host.deleteWorkload(cluster, signal);
    for (const secret of [...derived, ...secrets]) {
      const data = emptied(cluster, secret, newToken);
      await this.#patch(secret, { annotations: annotationsOf(null), data }, signal);
    }
    const names = secrets.map(({ metadata }) => metadata.name).join(", ");
    const message = `the Secrets ${names} were retained from another cluster, whose data this one does not continue: their credentials are generated anew`;
    const event = { type: "Normal", reason: "SecretsReplaced", action: "Reconcile" } as const;
    host.recordEvent(cluster, { ...event, message });
    throw new HostError(message, { code: "CONFLICT" });
  }

  async #disown(cluster: RaftCluster, secret: Secret, signal: AbortSignal): Promise<void> {
    const { name, namespace, uid } = secret.metadata;
    if (!isOwned(cluster, secret) || this.#stuck.has(uid)) {
      return;
    }
    const others = ownersOf(secret).filter((one) => one.uid !== cluster.metadata.uid);
    const change = { ownerReferences: others, labels: { [INSTANCE_LABEL]: null } };
    if (!(await this.#setOwners(secret, change, signal))) {
      this.#stuck.add(uid);
      this.#dependencies.host.recordEvent(cluster, {
        type: "Warning",
        reason: "SecretNotRetained",
        action: "Reconcile",
        message: `the Secret ${name} would be deleted with this cluster, because the operator may not remove its owner: run kubectl patch secret ${name} --namespace ${namespace} --type=merge --patch '{"metadata": {"ownerReferences": null}}'`,
      });
    }
  }

  /**
   * Returns false if the change is forbidden. OwnerReferencesPermissionEnforcement allows it only
   * to those who may delete the Secret.
   */
  async #setOwners(
    secret: Secret,
    change: { readonly ownerReferences: readonly unknown[]; readonly labels?: object },
    signal: AbortSignal,
  ): Promise<boolean> {
    try {
      await this.#patch(secret, change, signal);
      return true;
    } catch (error) {
      if (error instanceof HostError && error.code === "FORBIDDEN") {
        return false;
      }
      throw error;
    }
  }

  /** Leaves out Secrets of others, and those that are about to go with an earlier RaftCluster. */
  async #read(
    cluster: RaftCluster,
    namesOf: (clusterName: string) => readonly string[],
    signal: AbortSignal,
  ): Promise<readonly KubeObject[]> {
    const { namespace } = cluster.metadata;
    const found = await Promise.all(
      namesOf(cluster.metadata.name).map((name) =>
        this.#dependencies.client.get({ kind: SECRETS, namespace, name }, signal),
      ),
    );
    const isFree = (secret: Secret): boolean =>
      isOurs(cluster, secret) && ownersOf(secret).every((one) => one.kind !== KIND);
    return found
      .filter((secret) => secret !== null)
      .filter((secret) => isOwned(cluster, secret) || isFree(secret));
  }

  /**
   * Keeps an operator that was frozen from changing the Secrets of a later RaftCluster. The Secrets
   * are read before this call, and written only in that version.
   */
  async #readAgain({ metadata }: RaftCluster, signal: AbortSignal): Promise<RaftCluster> {
    const { namespace, name, uid } = metadata;
    const ref = { kind: RAFT_CLUSTERS, namespace, name };
    const found = await this.#dependencies.client.get(ref, signal);
    if (found?.metadata.uid !== uid || found.metadata.deletionTimestamp !== undefined) {
      throw new HostError(`${name} was deleted meanwhile`, { code: "CONFLICT" });
    }
    return toRaftCluster(found);
  }

  #patch(
    { metadata: { namespace = "default", name, uid, resourceVersion } }: KubeObject,
    { data, ...metadata }: Readonly<Record<string, unknown>>,
    signal: AbortSignal,
  ): Promise<KubeObject> {
    const patch = { metadata: { uid, resourceVersion, ...metadata }, data };
    return this.#dependencies.client.mergePatch({ kind: SECRETS, namespace, name }, patch, signal);
  }
}

function ownersOf(secret: Secret) {
  return secret.metadata.ownerReferences ?? [];
}

/** Returns the patch of a Secret's data that removes the credentials of another cluster. */
function emptied({ metadata }: RaftCluster, secret: Secret, newToken: () => string): object {
  switch (secret.metadata.name) {
    case tokenSecretName(metadata.name):
      return {
        [TOKEN_KEY]: Buffer.from(newToken()).toString("base64"),
        [`${TOKEN_KEY}${ACCEPTED_SUFFIX}`]: null,
      };
    case rotationSecretName(metadata.name):
      return { [PENDING_KEY]: "" };
    default:
      return NO_CERTIFICATE;
  }
}
