/** The figures that users and key prefixes have in common. Rates are the sums of all members. */
export interface UsageRow {
  /** The size of keys and values including their history, or null if it is not known. */
  readonly storedBytes: number | null;
  readonly keys: number | null;
  readonly callsPerSecond: number;
  readonly workPerSecond: number;
  readonly delayedPerSecond: number;
  readonly refusedPerSecond: number;
  readonly watches: number;
}

export interface UserRow extends UsageRow {
  /** `retained` is the data of a deleted tenant, and `others` are all clients without a user. */
  readonly kind: "tenant" | "user" | "retained" | "others";
  /** The escaped name of the user, or the key prefix of a deleted tenant. */
  readonly name: string;
  readonly storageLimitBytes: number | null;
  readonly connections: number;
}

export interface PrefixRow extends UsageRow {
  readonly tenant: string | null;
  /** The escaped prefix as its tenant sees it. */
  readonly prefix: string;
  /** True for the sum of everything below the prefix that has no row of its own. */
  readonly isRest: boolean;
  /** The prefix's part of all stored bytes in the table, from 0 to 1. */
  readonly storedShare: number | null;
}

/** Who uses a cluster, as `raftctl top` and the live page show it. */
export interface UsageView {
  readonly users: readonly UserRow[];
  readonly prefixes: readonly PrefixRow[];
  /** The age of the stored bytes and keys of the prefixes, or null until they are counted. */
  readonly countedSecondsAgo: number | null;
  /** One sentence for each member whose figures are missing. */
  readonly problems: readonly string[];
}
