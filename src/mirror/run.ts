import type { KeyspaceFacts } from "../model/keyspaces.ts";
import type { MirrorClock, Source, Spool, Target } from "./ports.ts";
import type { TargetLog } from "./target-log.ts";

/**
 * One stretch of a mirror's work, with its own connections. A run ends at the first error or change
 * of the plan, and the next one starts from what the target has stored.
 */
export interface Run {
  readonly source: Source;
  readonly target: Target;
  /** The target as it was described when the run began. */
  readonly facts: KeyspaceFacts;
  readonly log: TargetLog;
  readonly clock: MirrorClock;
  /** Is aborted when the run ends. */
  readonly signal: AbortSignal;
  /** The limit on reading all keys of the source, which may be infinite. */
  readonly bytesPerSecond: number;
  /** Opens another connection to the source's address, which ends with the run. */
  readonly connectAgain: () => Promise<Source>;
  readonly newSpool: () => Spool;
  readonly observer: {
    sourceRevision(revision: number): void;
    /** Reports that a round of following has succeeded. */
    advanced(): void;
    copied(bytes: number): void;
    event(message: string): void;
  };
}
