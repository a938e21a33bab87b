import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import type { WorkloadRequest } from "../facts/host.ts";
import { STATEFUL_SETS, VOLUME_CLAIMS } from "../kube-runtime/kube-kinds.ts";
import { claimOrdinal, REQUESTED_ANNOTATION, selectorText, statefulSetName } from "../crd/names.ts";
import type { Manifest } from "./manifests/manifest.ts";
import type { StatefulSetManifest } from "./manifests/stateful-set.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { describeRef, type ObjectRef } from "../kube-runtime/kube-object.ts";
import { whyNotMeetingPolicy } from "../crd/spec.ts";
import { isTemplateOutdated } from "../crd/claim-template.ts";
import { checkAdmitted } from "./admission-check.ts";
import { isUnused } from "./claims.ts";
import { takenOverFields, undoingPatch } from "./hand-changes.ts";
import { checkUsable, type OwnedObjects } from "./owned-objects.ts";
import { podRangeOf } from "./pod-range.ts";
import { claimTemplateOf, nextRecord, recordOf } from "./request-record.ts";
import { templateRefusal } from "./template-refusal.ts";
import type { Claim, StatefulSet } from "../kube-runtime/kube-types.ts";

/** How soon to retry while waiting for a StatefulSet or volume claims to be deleted. */
const GONE_RETRY_MS = 1000;

/**
 * Writes a cluster's StatefulSet. The API server may refuse a pod template that the CRD of
 * RaftCluster accepts. Then the last accepted template stays in use, and only the size changes.
 */
export class StatefulSetWriter {
  readonly #client: KubeClient;
  readonly #objects: OwnedObjects;

  constructor(dependencies: { readonly client: KubeClient; readonly objects: OwnedObjects }) {
    this.#client = dependencies.client;
    this.#objects = dependencies.objects;
  }

  /**
   * Creates or updates the StatefulSet.
   *
   * @throws HostError CONFLICT if the StatefulSet has neither the observed nor the requested size,
   * or would shrink although it has changed since it was observed.
   * @throws HostError INVALID with the field of the spec that the API server does not accept,
   * or with the field of the StatefulSet that admission must leave alone.
   */
  async write(
    cluster: RaftCluster,
    wanted: { readonly workload: WorkloadRequest; readonly manifest: StatefulSetManifest },
    signal: AbortSignal,
  ): Promise<void> {
    const { workload, manifest } = wanted;
    const { namespace, name } = cluster.metadata;
    const ref = { kind: STATEFUL_SETS, namespace, name: statefulSetName(name) };
    const check = (found: StatefulSet | null): void => checkSize(ref, found, workload);
    const found = await this.#client.get(ref, signal);
    if (found === null) {
      await this.#clearUnusedClaims(cluster, signal);
    } else {
      // Check first that the existing StatefulSet belongs to this RaftCluster, because the next
      // steps may scale or even delete it.
      checkUsable(cluster, ref, found);
      if (isTemplateOutdated(claimTemplateOf(found), cluster)) {
        await this.#deleteForOtherClaims(cluster, { ref, found, manifest, check }, signal);
      }
      await this.#undoHandChanges(cluster, { ref, found }, signal);
    }
    const why =
      (await this.#applyWhole(cluster, { ref, found, manifest, check }, signal)) ??
      (found && classRefusal(cluster, found));
    if (why === null) {
      return;
    }
    const also = found === null ? null : await this.#scale(cluster, { ref, workload }, signal);
    throw also === null
      ? why
      : new HostError(`${why.message}; it cannot be scaled either: ${also.message}`, why.detail, {
          cause: why,
        });
  }

  async #undoHandChanges(
    cluster: RaftCluster,
    { ref, found }: { readonly ref: ObjectRef; readonly found: StatefulSet },
    signal: AbortSignal,
  ): Promise<void> {
    const [spec, managedFields] = [undoingPatch(found), takenOverFields(cluster, found)];
    if (spec !== null || managedFields !== null) {
      const { resourceVersion, uid } = found.metadata;
      const metadata = { resourceVersion, uid, ...(managedFields && { managedFields }) };
      await this.#client.mergePatch(ref, { metadata, ...(spec && { spec }) }, signal);
    }
  }

  /**
   * Applies the whole manifest. Returns the error if the spec is invalid or the API server refuses
   * it, and null on success.
   *
   * @throws HostError INVALID if admission has made the stored StatefulSet unusable.
   */
  async #applyWhole(
    cluster: RaftCluster,
    wanted: {
      readonly ref: ObjectRef;
      readonly found: StatefulSet | null;
      readonly manifest: StatefulSetManifest;
      readonly check: (found: StatefulSet | null) => void;
    },
    signal: AbortSignal,
  ): Promise<HostError | null> {
    const { ref, found, manifest, check } = wanted;
    const [problem] = whyNotMeetingPolicy(cluster.spec);
    if (problem !== undefined) {
      return new HostError(problem.message, { code: "INVALID", what: problem.path });
    }
    let stored: StatefulSet;
    try {
      const write = { kind: STATEFUL_SETS, manifest: toWrite(manifest, found), check };
      stored = await this.#objects.apply(cluster, write, signal);
    } catch (error) {
      if (!(error instanceof HostError) || error.code === "CONFLICT") {
        throw error;
      }
      return templateRefusal(ref, error);
    }
    const needsRecord = isTemplateOutdated(claimTemplateOf(stored), cluster);
    checkAdmitted(ref, { manifest, stored, needsRecord });
    return null;
  }

  /**
   * Changes only the StatefulSet's number of replicas, after its whole manifest was refused.
   * Returns the error if the API server refuses that too.
   */
  async #scale(
    cluster: RaftCluster,
    { ref, workload }: { readonly ref: ObjectRef; readonly workload: WorkloadRequest },
    signal: AbortSignal,
  ): Promise<HostError | null> {
    try {
      const found = await this.#client.get(ref, signal);
      if (found !== null) {
        checkUsable(cluster, ref, found);
      }
      checkSize(ref, found, workload);
      if (found !== null && podRangeOf(found).size !== workload.size) {
        const { resourceVersion, uid } = found.metadata;
        const replicas = Math.max(0, workload.size - (podRangeOf(found).firstOrdinal ?? 0));
        await this.#client.mergePatch(
          ref,
          { metadata: { resourceVersion, uid }, spec: { replicas } },
          signal,
        );
      }
      return null;
    } catch (error) {
      if (!(error instanceof HostError) || error.code === "CONFLICT") {
        throw error;
      }
      return error;
    }
  }

  /**
   * Deletes the StatefulSet so that it is recreated with another claim template, which cannot be
   * changed in place, and then throws to make the caller retry. The pods of an existing cluster
   * keep running, and the next StatefulSet adopts them. Nothing is deleted while a cluster is being
   * created on volumes that already exist.
   */
  async #deleteForOtherClaims(
    cluster: RaftCluster,
    existing: {
      readonly ref: ObjectRef;
      readonly found: StatefulSet;
      readonly manifest: StatefulSetManifest;
      readonly check: (found: StatefulSet | null) => void;
    },
    signal: AbortSignal,
  ): Promise<void> {
    const { ref, found, check } = existing;
    const isCreated = cluster.status?.clusterID !== undefined;
    if (!isCreated && !(await this.#claimsOf(cluster, signal)).every(isUnused)) {
      return;
    }
    check(found);
    const { uid, deletionTimestamp } = found.metadata;
    if (deletionTimestamp === undefined) {
      // If the API server refused the next StatefulSet, nothing would restart the members' pods.
      // If admission dropped its record, it could be recreated forever. So the rest of the spec and
      // the record have to be accepted with the old claim template first.
      const needsTrial = isCreated || recordOf(found) === null;
      if (needsTrial && (await this.#applyWhole(cluster, existing, signal)) !== null) {
        return;
      }
      const propagation = isCreated ? "Orphan" : "Background";
      await this.#client.delete(ref, { uid, propagation }, signal);
    }
    throw new HostError(`${describeRef(ref)} is being recreated for the new spec.storage`, {
      code: "UNAVAILABLE",
      retryAfterMs: GONE_RETRY_MS,
    });
  }

  /**
   * Deletes the unbound volume claims that an earlier attempt to create the cluster has left,
   * because they would keep that attempt's storage class.
   */
  async #clearUnusedClaims(cluster: RaftCluster, signal: AbortSignal): Promise<void> {
    if (cluster.status?.clusterID !== undefined) {
      return;
    }
    const unused = (await this.#claimsOf(cluster, signal)).filter(isUnused);
    for (const { metadata } of unused) {
      const { namespace = "default", name, uid, resourceVersion } = metadata;
      await this.#client.delete(
        { kind: VOLUME_CLAIMS, namespace, name },
        // Delete the unbound volume claim only if it is unchanged since it was read, because it may
        // be bound to a volume at any moment and must then stay.
        { uid, resourceVersion, propagation: "Background" },
        signal,
      );
    }
    if (unused.length > 0) {
      throw new HostError(
        `waiting until ${unused.length} unbound volume claims of an earlier attempt are deleted`,
        {
          code: "UNAVAILABLE",
          retryAfterMs: GONE_RETRY_MS,
        },
      );
    }
  }

  async #claimsOf(cluster: RaftCluster, signal: AbortSignal): Promise<readonly Claim[]> {
    const { namespace, name } = cluster.metadata;
    const scope = { namespace, labelSelector: selectorText(name) };
    const { items } = await this.#client.list(VOLUME_CLAIMS, scope, signal);
    return items.filter(({ metadata }) => claimOrdinal(name, metadata.name) !== null);
  }
}

/**
 * Adds the record of the request to the manifest. An existing StatefulSet keeps its claim templates
 * as they were admitted, because they cannot be changed. New claims are resized once they are
 * bound.
 */
function toWrite(
  manifest: StatefulSetManifest,
  found: StatefulSet | null,
): Manifest & { readonly spec: object } {
  const { metadata, spec } = manifest;
  const record = JSON.stringify(nextRecord(manifest, found));
  const volumeClaimTemplates = found?.spec?.volumeClaimTemplates ?? spec.volumeClaimTemplates;
  return {
    ...manifest,
    metadata: {
      ...metadata,
      annotations: { ...metadata.annotations, [REQUESTED_ANNOTATION]: record },
    },
    spec: { ...spec, volumeClaimTemplates },
  };
}

/** Returns an error if an unfinished cluster keeps a StatefulSet of another StorageClass. */
function classRefusal({ spec, status }: RaftCluster, found: StatefulSet): HostError | null {
  const { storageClassName } = claimTemplateOf(found);
  const what = "spec.storage.storageClassName";
  const advice = storageClassName === null ? "remove it" : `set it to ${storageClassName}`;
  return status?.clusterID !== undefined ||
    storageClassName === (spec.storage.storageClassName ?? null)
    ? null
    : new HostError(
        `${what} cannot change while the cluster is being created on existing volumes: ${advice}`,
        { code: "INVALID", what },
      );
}

function checkSize(ref: ObjectRef, found: StatefulSet | null, workload: WorkloadRequest): void {
  const range = found === null ? null : podRangeOf(found);
  const size = range?.size ?? null;
  const { observedVersion: version } = workload;
  const isOld = version !== null && found?.metadata.generation !== version;
  const shrinks =
    (size ?? 0) > workload.size || (range?.firstOrdinal ?? 0) < (workload.firstOrdinal ?? 0);
  if (isOld && shrinks) {
    throw new HostError(`${describeRef(ref)} was changed meanwhile: its pods may be members now`, {
      code: "CONFLICT",
    });
  }
  if (size !== workload.observedSize && size !== workload.size) {
    throw new HostError(
      `${describeRef(ref)} was scaled meanwhile: ${size ?? 0} pods, ${workload.observedSize ?? 0} were expected`,
      { code: "CONFLICT" },
    );
  }
}
