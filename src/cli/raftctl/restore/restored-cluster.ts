import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import type { RestoreFrom } from "../../../operator/crd/restore.ts";
import type { AdminEndpoint } from "../clusters/local-clusters.ts";

/** A backup that is ready for the operator. */
export interface ChosenBackup {
  /** The backup for the request, unless it has been written to the cluster's folder already. */
  readonly from?: RestoreFrom;
  /** Removes what was written for a restore that the operator has not taken over. */
  readonly discard?: () => Promise<void>;
}

/** The cluster that is restored in place, whether it is local or in Kubernetes. */
export interface RestoredCluster {
  readonly isLocal: boolean;
  read(): Promise<RaftCluster>;
  /** Finds the backup that the command line names. @throws CliError */
  choose(cluster: RaftCluster, requestId: string): Promise<ChosenBackup>;
  endpoints(): Promise<readonly AdminEndpoint[]>;
  /**
   * Sets the request to what `choose` returns for the current resource, or removes it for null. It
   * has its own signal, so that it also works after Ctrl-C.
   */
  changeRequest(
    choose: (current: RaftCluster) => string | null,
    signal: AbortSignal,
  ): Promise<void>;
}
