import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import type { RestoreFrom, RestoreRequest } from "../../../operator/crd/restore.ts";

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
  /** Sets or removes the request. It has its own signal, so that it also works after Ctrl-C. */
  request(request: RestoreRequest | null, signal: AbortSignal): Promise<void>;
}
