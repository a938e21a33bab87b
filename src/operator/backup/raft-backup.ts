import type { RaftBackupSpec, RaftBackupStatus } from "../../gen/raftbackup.d.ts";
import { HostError } from "../crd/host-error.ts";
import { isRecord, textAt, valueAt } from "../../utils/json.ts";
import type { KubeObject } from "../kube-runtime/kube-object.ts";

export type { RaftBackupSpec, RaftBackupStatus };
export type Destination = RaftBackupSpec["destination"];

export interface RaftBackup extends KubeObject {
  readonly metadata: KubeObject["metadata"] & { readonly namespace: string };
  readonly spec: RaftBackupSpec;
  readonly status?: RaftBackupStatus;
}

/**
 * The API server has validated the resource and filled in defaults.
 *
 * @throws HostError INVALID if it did so with a CRD that this operator does not know.
 */
export function toRaftBackup(object: KubeObject): RaftBackup {
  if (!isRaftBackup(object)) {
    throw new HostError(
      `RaftBackup ${object.metadata.namespace ?? ""}/${object.metadata.name} is incomplete: apply the CRD that came with this operator`,
      { code: "INVALID", what: "spec" },
    );
  }
  return object;
}

function isRaftBackup(object: KubeObject): object is RaftBackup {
  const status = valueAt(object, "status");
  return (
    object.metadata.namespace !== undefined &&
    textAt(object, "spec", "clusterName") !== null &&
    isRecord(valueAt(object, "spec", "destination")) &&
    typeof valueAt(object, "spec", "timeoutSeconds") === "number" &&
    (status === undefined || isRecord(status))
  );
}

/** Whether it has ended, well or not. */
export function hasEnded({ status }: Pick<RaftBackup, "status">): boolean {
  return status?.phase === "Complete" || status?.phase === "Failed";
}

/** Ends with a slash. A new cluster of the same name has another id, and so another folder. */
export function folderOf(
  { s3, volume }: Destination,
  cluster: { readonly namespace: string; readonly name: string; readonly clusterID: string },
): string {
  const { namespace, name, clusterID } = cluster;
  const parts = [s3?.prefix ?? volume?.path ?? "", namespace, name, clusterID];
  const folder = parts.flatMap((part) => part.split("/")).filter((part) => part !== "");
  return `${folder.join("/")}/`;
}
