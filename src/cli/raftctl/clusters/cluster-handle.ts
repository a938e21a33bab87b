import type { RaftBackup } from "../../../operator/backup/raft-backup.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import type { AdminEndpoint } from "./local-clusters.ts";

/**
 * Returns the next text of an annotation from the current resource, or null to remove it. It may be
 * called more than once, and nothing is written if it throws or returns the present text.
 */
export type ChooseRequest = (current: RaftCluster) => string | null;

/**
 * A cluster that an operator manages, on this machine or in Kubernetes. A command asks the operator
 * for something with `request`, and then watches the resource with `follow`.
 */
export interface ClusterHandle {
  readonly isLocal: boolean;
  /** @throws CliError if the cluster is gone; HostError. */
  read(): Promise<RaftCluster>;
  admins(): Promise<readonly AdminEndpoint[]>;
  /** The RaftBackups of the cluster's namespace. A local cluster has none. */
  backups(): Promise<readonly RaftBackup[]>;
  /**
   * Changes an annotation. A plain text is written whatever has happened to the resource since it
   * was read. With a signal of its own, a request can also be withdrawn after Ctrl-C.
   */
  request(annotation: string, next: string | ChooseRequest, signal?: AbortSignal): Promise<void>;
}
