import type { StateStage } from "../state-machine/types.ts";
import type { CheckedBytes } from "./snapshot-check.ts";

/** What is known of a snapshot once its whole file is checked. */
export interface SnapshotFacts extends CheckedBytes {
  readonly revision: number;
  /** What a program must know to read the state (model/format-versions.ts). */
  readonly formatVersion: number;
  /** Whose state it is, for people. */
  readonly origin: string;
  /** The user name or prefix with which `tenant save` wrote the file. Other files have none. */
  readonly tenant?: string;
  /** True if no digest was checked, so damage inside a value would go unnoticed. */
  readonly isUnchecked?: boolean;
}

/** A file from which a new cluster can be made. */
export interface Snapshot extends SnapshotFacts {
  /**
   * Writes the rows of the state. May be called again, for another stage.
   *
   * @returns sentences about what a new cluster will not have.
   * @throws ConfigurationError or StateMachineError if the file cannot be read.
   */
  stageTo(stage: StateStage): Promise<readonly string[]>;
}

/** A snapshot of an etcd that was only checked as a stream does not show its revision. */
export type SavedFacts = Omit<SnapshotFacts, "revision" | "formatVersion"> & Partial<SnapshotFacts>;
