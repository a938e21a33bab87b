import type { Stage } from "./stage.ts";

/**
 * One thing that users do to a cluster, or that happens to it. All features of a run work at the
 * same time. A method reports a fault of the product by throwing a ChaosViolation.
 */
export interface Feature {
  /**
   * True if the feature interrupts the others. If a run takes longer than planned, such a feature
   * stops once its own counters are above zero, so that the others can complete theirs.
   */
  readonly isDisruptive?: boolean;
  /** Runs before any fault, in the order of the list of features. */
  prepare?(): Promise<void>;
  /** Runs in the background, from when all features are prepared until all have finished. */
  serve?(signal: AbortSignal): Promise<void>;
  /** Writes, reads or causes faults until the signal is aborted. It leaves all nodes running. */
  run?(signal: AbortSignal): Promise<void>;
  /** Makes the last checks on a cluster that is whole again, in the order of the list. */
  finish?(): Promise<void>;
}

/** A feature declares its counters here, with `stage.tally.required`. */
export type CreateFeature = (stage: Stage) => Feature;
