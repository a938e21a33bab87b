/**
 * A step of a reconcile that failed because the host or a node refused it. The conditions report it
 * until it succeeds.
 */
export interface StepFailure {
  readonly step: string;
  readonly message: string;
  /**
   * True if only the user can fix the failure, as with a missing permission or an object that the
   * host rejects as invalid.
   */
  readonly needsPerson: boolean;
  /**
   * True if the leader has refused a membership change twice in a row. Such a failure only blocks
   * scaling.
   */
  readonly blocksScaling: boolean;
  /**
   * If the step has not failed but only takes long, this is the reason that the conditions report
   * meanwhile.
   */
  readonly progress?: string;
  /** True if the failed step would only have written what already exists. The default is false. */
  readonly changesNothing?: boolean;
}
