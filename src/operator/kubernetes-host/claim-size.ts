import type { GrowthProblem } from "../facts/host.ts";
import { HostError } from "../crd/host-error.ts";
import { claimOrdinal, podName, REQUESTED_ANNOTATION } from "../crd/names.ts";
import type { KubeClient } from "../kube-runtime/kube-client.ts";
import { describeRef, type ObjectRef, trueConditionOf } from "../kube-runtime/kube-object.ts";
import { quantityValue } from "../crd/schema.ts";
import { bytesOf } from "../crd/volume-size.ts";
import { parseJson, textAt } from "../../utils/json.ts";
import { eventsOf } from "./object-events.ts";
import type { Claim, Pod } from "../kube-runtime/kube-types.ts";

/**
 * After a volume has been expanded, how long the operator waits for the kubelet to grow the mounted
 * file system before it restarts the pod instead. Growing it normally takes about a minute.
 */
const GROWS_IN_USE_MS = 300_000;

/** Matches the API server's messages for a volume claim that cannot be expanded. */
const CANNOT_EXPAND = /must support resize|only dynamically provisioned/;

/** @throws HostError INVALID, with what the user can do, if the claim cannot have this size. */
export async function resizeClaim(
  client: KubeClient,
  ref: ObjectRef<Claim>,
  { uid, size, signal }: { readonly uid: string; readonly size: string; signal: AbortSignal },
): Promise<void> {
  try {
    const spec = { resources: { requests: { storage: size } } };
    const stored = await client.mergePatch(ref, { metadata: { uid }, spec }, signal);
    const admitted = stored.spec?.resources?.requests?.["storage"];
    // The API server rounds fractions up, so whole bytes are compared.
    const surplus = Math.ceil(bytesOf(admitted)) - Math.ceil(bytesOf(size));
    if (surplus < 0) {
      throw new HostError(
        `admission lowers spec.resources.requests.storage of ${describeRef(ref)} from ${size} to ${admitted}: change the webhook or policy that does this, or lower spec.storage.size`,
        { code: "INVALID", what: "spec.storage.size" },
      );
    }
    if (surplus > 0) {
      const annotations = { [REQUESTED_ANNOTATION]: JSON.stringify({ size, admitted }) };
      await client.mergePatch(ref, { metadata: { uid, annotations } }, signal);
    }
  } catch (error) {
    if (error instanceof HostError && CANNOT_EXPAND.test(error.message)) {
      throw new HostError(
        `${describeRef(ref)} cannot be resized to ${size}: set allowVolumeExpansion: true in its StorageClass if the driver supports that; otherwise set spec.storage.resizePolicy to Replace, without spec.storage.growUpTo, which moves the members to volumes of spec.storage.size`,
        { code: "INVALID", what: "spec.storage.size" },
        { cause: error },
      );
    }
    throw error;
  }
}

/**
 * Returns the size that a claim requests. If admission has raised the operator's request, the
 * original counts, or the operator would try to lower it again and again.
 */
export function requestedBytesOf({ metadata, spec }: Claim): number | null {
  const stored = spec?.resources?.requests?.["storage"];
  const record = parseJson(metadata.annotations?.[REQUESTED_ANNOTATION] ?? "null");
  return quantityValue(textAt(record, "admitted") === stored ? textAt(record, "size") : stored);
}

/**
 * Returns the pods that must be recreated so that the file system on their expanded volume grows,
 * because the resize has been pending for longer than an online resize takes. A pod that was
 * created after the resize became pending is left out, because it has already mounted the volume
 * anew.
 */
export function podsToRemount(
  clusterName: string,
  facts: {
    readonly pods: readonly Pod[];
    readonly claims: readonly Claim[];
    readonly nowMs: number;
  },
): ReadonlySet<string> {
  const { pods, claims, nowMs } = facts;
  return new Set(
    claims.flatMap((claim) => {
      const ordinal = claimOrdinal(clusterName, claim.metadata.name);
      const waits = trueConditionOf(claim, "FileSystemResizePending");
      const sinceMs = Date.parse(waits?.lastTransitionTime ?? "");
      const name = ordinal === null ? "" : podName(clusterName, ordinal);
      const pod = pods.find(({ metadata }) => metadata.name === name);
      const createdMs = Date.parse(pod?.metadata.creationTimestamp ?? "");
      return createdMs < sinceMs && nowMs - sinceMs > GROWS_IN_USE_MS ? [name] : [];
    }),
  );
}

/**
 * Matches the messages of storage drivers that can only grow volumes that are not in use, and of
 * the resizer that calls them.
 */
const IN_USE = /FailedPrecondition|offline|in[- ]use|attached|detach|published/i;
/**
 * A storage driver's message is truncated to this length, because the messages for up to nine
 * volumes have to fit into one status condition.
 */
const MESSAGE_LENGTH_MAX = 1000;
/** The reasons of the events that report the progress of a volume claim's resize. */
const GROWTH_EVENTS: ReadonlySet<string> = new Set([
  "VolumeResizeFailed",
  "VolumeResizeSuccessful",
  "FileSystemResizeRequired",
  "FileSystemResizeSuccessful",
]);

/**
 * Returns why a volume does not grow, in the words of its storage driver, or null. The reason is in
 * a status condition of the volume claim or, before Kubernetes 1.32, only in an event.
 */
export async function whyNotGrowing(
  client: KubeClient,
  claim: Claim,
  signal: AbortSignal,
): Promise<GrowthProblem | null> {
  if (!isBelowRequest(claim)) {
    return null;
  }
  const message = isFileSystemPending(claim)
    ? messageOf(claim, "NodeResizeError")
    : (messageOf(claim, "ControllerResizeError") ?? (await lastFailure(client, claim, signal)));
  const state = claim.status?.allocatedResourceStatuses?.["storage"] ?? "";
  return message === null
    ? null
    : {
        message: message.slice(0, MESSAGE_LENGTH_MAX),
        needsPerson: state.endsWith("Infeasible") || IN_USE.test(message),
      };
}

/** Whether a claim has a volume that is smaller than it requests. */
export function isBelowRequest({ spec, status }: Claim): boolean {
  return (
    status?.phase === "Bound" &&
    bytesOf(status.capacity?.["storage"]) < bytesOf(spec?.resources?.requests?.["storage"])
  );
}

function messageOf(claim: Claim, type: string): string | null {
  return trueConditionOf(claim, type)?.message ?? null;
}

async function lastFailure(
  client: KubeClient,
  claim: Claim,
  signal: AbortSignal,
): Promise<string | null> {
  const events = await eventsOf(client, claim, signal);
  const last = events.findLast(({ reason }) => GROWTH_EVENTS.has(reason));
  return last?.reason === "VolumeResizeFailed" ? last.note : null;
}

/**
 * Whether the volume itself has grown, and its file system still has to be resized on the
 * Kubernetes node that mounts it.
 */
export function isFileSystemPending(claim: Claim): boolean {
  return trueConditionOf(claim, "FileSystemResizePending") !== undefined;
}
