/**
 * An action of the operator that failed because Kubernetes (or the local machine) or a Raft node
 * refused it. The resource's status conditions report it until it succeeds.
 */
export interface StepFailure {
  readonly step: string;
  readonly message: string;
  /**
   * True if only the user can fix the failure, as with a missing permission or an object that the
   * Kubernetes API server rejects as invalid.
   */
  readonly needsPerson: boolean;
  /**
   * True if the failure is that the Raft leader has refused a membership change twice in a row.
   * Such a failure only blocks scaling and does not make the cluster degraded.
   */
  readonly blocksScaling: boolean;
  /**
   * If the operator's action has not failed but only takes long, this is the reason that the status
   * conditions report meanwhile.
   */
  readonly progress?: string;
  /**
   * True if the operator's failed action would only have written what already exists. The default
   * is false.
   */
  readonly changesNothing?: boolean;
}
