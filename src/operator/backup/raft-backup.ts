import type { RaftBackupSpec, RaftBackupStatus } from "../../gen/raftbackup.d.ts";
import { isRecord, textAt, valueAt } from "../../utils/json.ts";
import { type KubeObject, toResource } from "../kube-runtime/kube-object.ts";
import type { Job } from "../kube-runtime/kube-types.ts";
import { bucketOf, type Destination } from "./destination-bucket.ts";

export type { Destination, RaftBackupSpec, RaftBackupStatus };

export interface RaftBackup extends KubeObject {
  readonly metadata: KubeObject["metadata"] & { readonly namespace: string };
  readonly spec: RaftBackupSpec;
  readonly status?: RaftBackupStatus;
}

export function toRaftBackup(object: KubeObject): RaftBackup {
  return toResource(object, "RaftBackup", isRaftBackup);
}

function isRaftBackup(object: KubeObject): object is RaftBackup {
  const status = valueAt(object, "status");
  return (
    object.metadata.namespace !== undefined &&
    textAt(object, "spec", "clusterName") !== null &&
    typeof valueAt(object, "spec", "timeoutSeconds") === "number" &&
    (status === undefined || isRecord(status))
  );
}

/** Whether the backup has completed or failed. */
export function hasEnded({ status }: Pick<RaftBackup, "status">): boolean {
  return status?.phase === "Complete" || status?.phase === "Failed";
}

export function isOwnJob({ metadata }: RaftBackup, job: Job): boolean {
  return (job.metadata.ownerReferences ?? []).some((owner) => owner.uid === metadata.uid);
}

/**
 * Returns the cluster's folder in a backup destination, with a slash at the end. It contains the
 * cluster's id, so a new cluster of the same name gets another folder.
 */
export function folderOf(
  destination: Destination,
  cluster: { readonly namespace: string; readonly name: string; readonly clusterID: string },
): string {
  const { namespace, name, clusterID } = cluster;
  const prefix = bucketOf(destination)?.prefix ?? destination.volume?.path ?? "";
  const parts = [prefix, namespace, name, clusterID];
  const folder = parts.flatMap((part) => part.split("/")).filter((part) => part !== "");
  return `${folder.join("/")}/`;
}

/** Returns a text that is equal for destinations that give a cluster the same folder. */
export function placeOf(destination: Destination): string {
  const { provider, endpoint, bucket } = bucketOf(destination) ?? {};
  const folder = folderOf(destination, { namespace: "", name: "", clusterID: "" });
  return JSON.stringify([provider, endpoint, bucket, destination.volume?.claimName, folder]);
}
