import { KIND, type RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { type Manifest, ownedMeta } from "./manifests/manifest.ts";
import { CLUSTER_LABEL } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { RAFT_CLUSTERS } from "../kube-runtime/kube-kinds.ts";
import {
  describeRef,
  type KubeObject,
  type ObjectRef,
  type ResourceKind,
} from "../kube-runtime/kube-object.ts";

/**
 * How often a write is attempted if it conflicts. Conflicts are normal, because other controllers
 * write these objects too, for example their status.
 */
const APPLY_ATTEMPTS_MAX = 3;

/**
 * The most objects for which the operator remembers that it was forbidden to set their owner
 * reference. At this limit, all are forgotten and tried again.
 */
const REFUSED_ADOPTIONS_MAX = 10_000;

/**
 * Writes the Kubernetes objects that belong to a cluster and sets their owner reference. It refuses
 * to touch objects that belong to somebody else.
 */
export class OwnedObjects {
  readonly #client: KubeClient;
  /**
   * The uids of the objects for which setting the owner reference was forbidden, so that this is
   * not tried again at every read.
   */
  readonly #refusedAdoptions = new Set<string>();

  constructor(dependencies: { readonly client: KubeClient }) {
    this.#client = dependencies.client;
  }

  /**
   * Creates the object, or updates it with server-side apply. The update only succeeds on the
   * resourceVersion that the `check` callback has seen. Returns the object as it was stored.
   *
   * @throws HostError CONFLICT if the cluster is being deleted.
   */
  async apply<Stored extends KubeObject>(
    cluster: RaftCluster,
    wanted: {
      readonly kind: ResourceKind<Stored>;
      readonly manifest: Manifest;
      /** Throws if the object must not be changed. */
      readonly check?: (found: Stored | null) => void;
      /**
       * If true, the write neither adds nor removes the RaftCluster's owner reference of an
       * existing object. That may be forbidden, so it is done in a separate request.
       */
      readonly keepsOwners?: boolean;
    },
    signal: AbortSignal,
  ): Promise<Stored> {
    const { kind, manifest, check = () => undefined } = wanted;
    const { namespace, name } = manifest.metadata;
    const ref = { kind, namespace, name };
    for (let attempt = 1; ; attempt += 1) {
      const found = await this.#client.get(ref, signal);
      if (found !== null) {
        checkUsable(cluster, ref, found);
      }
      check(found);
      await this.#beforeOwning(cluster, found, signal);
      const isLeft = wanted.keepsOwners === true && found !== null;
      const written = isLeft ? withOwnerOf(found, { cluster, manifest }) : manifest;
      try {
        return await this.#client.apply(kind, versioned(written, found), signal);
      } catch (error) {
        const isOld = error instanceof HostError && error.code === "CONFLICT";
        if (!isOld || attempt >= APPLY_ATTEMPTS_MAX) {
          throw error;
        }
      }
    }
  }

  /** @throws HostError CONFLICT if the cluster is being deleted, or the object exists. */
  async create(
    cluster: RaftCluster,
    wanted: { readonly kind: ResourceKind; readonly manifest: Manifest },
    signal: AbortSignal,
  ): Promise<void> {
    await this.#beforeOwning(cluster, null, signal);
    await this.#client.create(wanted.kind, wanted.manifest, signal);
  }

  /**
   * Restores the owner reference of an object that `checkUsable` has accepted, for example after
   * `kubectl delete --cascade=orphan`, and changes nothing else. The object works without an owner,
   * so it stays as it is if it has changed meanwhile, or if the write is forbidden. That happens to
   * Secrets under OwnerReferencesPermissionEnforcement, because the operator may not delete them.
   */
  async adopt(
    cluster: RaftCluster,
    { kind, found }: { readonly kind: ResourceKind; readonly found: KubeObject },
    signal: AbortSignal,
  ): Promise<void> {
    const { name, uid, resourceVersion } = found.metadata;
    const mayWrite = !cluster.spec.paused && cluster.metadata.deletionTimestamp === undefined;
    // An object with another owner, such as a tool that syncs Secrets, is left to that owner.
    const hasOwner = (found.metadata.ownerReferences ?? []).length > 0;
    if (!mayWrite || hasOwner || this.#refusedAdoptions.has(uid)) {
      return;
    }
    const { namespace, ownerReferences } = ownedMeta(cluster, name);
    try {
      await this.#beforeOwning(cluster, found, signal);
      const patch = { metadata: { uid, resourceVersion, ownerReferences } };
      await this.#client.mergePatch({ kind, namespace, name }, patch, signal);
    } catch (error) {
      const code = error instanceof HostError ? error.code : null;
      if (code === "FORBIDDEN") {
        if (this.#refusedAdoptions.size >= REFUSED_ADOPTIONS_MAX) {
          this.#refusedAdoptions.clear();
        }
        this.#refusedAdoptions.add(uid);
      } else if (code !== "CONFLICT" && code !== "NOT_FOUND") {
        throw error;
      }
    }
  }

  /**
   * Throws if the object `found` is about to get an owner reference to a RaftCluster that is being
   * deleted. `kubectl delete --cascade=orphan` removes that reference from every object in order to
   * keep the objects, and one that got it back would be garbage-collected with the cluster. If
   * Kubernetes removes the reference only after this check, the object gets a new resourceVersion,
   * so the operator's write fails with a conflict.
   */
  async #beforeOwning(
    cluster: RaftCluster,
    found: KubeObject | null,
    signal: AbortSignal,
  ): Promise<void> {
    if (found !== null && isOwned(cluster, found)) {
      return;
    }
    const { namespace, name, uid } = cluster.metadata;
    const now = await this.#client.get({ kind: RAFT_CLUSTERS, namespace, name }, signal);
    if (now?.metadata.uid !== uid || now.metadata.deletionTimestamp !== undefined) {
      throw new HostError(`${name} is being deleted: nothing more is created for it`, {
        code: "CONFLICT",
      });
    }
  }
}

/**
 * Whether the object has an owner reference to this RaftCluster, and so is deleted together with
 * it.
 */
export function isOwned(cluster: RaftCluster, object: KubeObject): boolean {
  return (object.metadata.ownerReferences ?? []).some(
    (owner) => owner.uid === cluster.metadata.uid,
  );
}

export function isOurs(cluster: RaftCluster, object: KubeObject): boolean {
  return object.metadata.labels?.[CLUSTER_LABEL] === cluster.metadata.name;
}

/**
 * Throws if an object with the expected name must not be touched, because somebody else created it
 * or because it still belongs to a deleted RaftCluster of the same name.
 */
export function checkUsable(cluster: RaftCluster, ref: ObjectRef, found: KubeObject): void {
  checkOurs(cluster, ref, found);
  const isAnothers = (found.metadata.ownerReferences ?? []).some(
    (owner) => (owner.kind ?? KIND) === KIND,
  );
  if (isAnothers && !isOwned(cluster, found)) {
    throw new HostError(
      `${describeRef(ref)} still belongs to a deleted RaftCluster of this name: waiting for the garbage collector to remove it`,
      { code: "UNAVAILABLE", retryAfterMs: 2000 },
    );
  }
}

export function checkOurs(cluster: RaftCluster, ref: ObjectRef, found: KubeObject): void {
  // An object belongs to the RaftCluster if it has either the cluster's label or an owner reference
  // to it. The reference alone is enough, because somebody may have removed the label, which the
  // next apply restores.
  if (!isOurs(cluster, found) && !isOwned(cluster, found)) {
    throw new HostError(
      `${describeRef(ref)} exists but does not belong to this RaftCluster (it has no label ${CLUSTER_LABEL}=${cluster.metadata.name}): delete or rename it, or give the RaftCluster another name`,
      { code: "INVALID", what: describeRef(ref) },
    );
  }
}

function withOwnerOf(
  found: KubeObject,
  { cluster, manifest }: { readonly cluster: RaftCluster; readonly manifest: Manifest },
): Manifest {
  const ownerReferences = isOwned(cluster, found)
    ? ownedMeta(cluster, found.metadata.name).ownerReferences
    : [];
  return { ...manifest, metadata: { ...manifest.metadata, ownerReferences } };
}

function versioned(manifest: Manifest, found: KubeObject | null): Manifest {
  if (found === null) {
    return manifest;
  }
  const metadata = { ...manifest.metadata, resourceVersion: found.metadata.resourceVersion };
  return { ...manifest, metadata };
}
