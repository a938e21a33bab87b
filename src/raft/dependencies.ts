import type { RaftStorage } from "./storage.ts";
import type { Term } from "./types.ts";

/**
 * Log output of the algorithm. The lines are exactly etcd's, so that test scripts for etcd can
 * compare them.
 */
export interface RaftLogger {
  debug(line: string): void;
  info(line: string): void;
  warning(line: string): void;
  error(line: string): void;
}

/** What the Raft algorithm needs from outside. */
export interface RaftDependencies {
  readonly storage: RaftStorage;
  /** Returns a uniformly random integer in [0, bound). */
  readonly random: (bound: number) => number;
  /**
   * Returns a term that is derived from the wall clock, and so grows faster than elections raise
   * terms. The first election after a start uses it if it is above the terms that the node knows,
   * so that a node restored from an old copy of its volume does not reuse terms that it has
   * forgotten. By default, no such term is used.
   */
  readonly calendarTerm?: () => Term;
  readonly logger: RaftLogger;
}
