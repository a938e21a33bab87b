/**
 * A keyspace is the whole cluster or one tenant. It can be closed to its clients, filled with a
 * copy of other data, and opened again. Mirrors and the restore of a tenant are built on these
 * three steps.
 */

/** The name of the keyspace that covers all keys. A tenant's is named by its key prefix. */
export const WHOLE_KEYSPACE = "";

/** The highest revision that a copy may bring along. It leaves room for centuries of writes. */
export const COPIED_REVISION_MAX: number = 2 ** 48;

/** The gRPC header that lets a call read a closed keyspace. Its value is a `ClosedState`. */
export const CLOSED_KEYSPACE_HEADER = "raft-closed-space";

/**
 * Why a keyspace is closed. A "target" is receiving a copy, so its data may be incomplete. A
 * "fenced" keyspace has complete data, which must not change any more.
 */
export type ClosedState = "target" | "fenced";

/** Returns the sentence that tells a client why its keyspace is closed. */
export function closedText(state: string): string {
  const reason = state === "fenced" ? "a mirror has fenced it" : "it is receiving a copy";
  return `the key space is closed, because ${reason}`;
}

export const GATE_STATES = ["open", "target", "fenced"] as const;

/** Says whether the clients of a keyspace are served. */
export interface Gate {
  readonly state: "open" | ClosedState;
  /** Counts how often the keyspace was closed or opened. Entries for older attempts are refused. */
  readonly attempt: number;
  /** The cluster's revision when the keyspace last stopped being open. */
  readonly closedAt: number;
  /** The first revision at which a watch of the keyspace may start. */
  readonly historyFrom: number;
  /** True if the copy includes the users, so that nobody else may change them. */
  readonly copiesUsers: boolean;
  /** The reasons for the state, and a note by a program. `closureOf` tells them apart. */
  readonly plan: string;
}

export const NEVER_CLOSED: Gate = {
  state: "open",
  attempt: 0,
  closedAt: 0,
  historyFrom: 0,
  copiesUsers: false,
  plan: "",
};

/** How far the copy into a keyspace has come. It starts over when a keyspace becomes a target. */
export interface CopyProgress {
  /** Counts the applied copy entries, so that none is applied twice or out of order. */
  readonly step: number;
  /** True once a change has got another revision than it had at its source. */
  readonly isShifted: boolean;
  /** A note by the program that sent the last copy entry. See `isCompleteCopy`. */
  readonly note: string;
}

/**
 * Returns true if a mirror's note says that its target has a state that the source once had. That
 * is not so during a copy of all keys, or between the entries of one large revision.
 */
export function isCompleteCopy({ note }: Pick<CopyProgress, "note">): boolean {
  // The note is JSON, in whose strings all quotes are escaped, so only the field itself can match.
  return note.includes('"isComplete":true');
}

export const INCOMPLETE_COPY =
  "the mirror is in the middle of a copy, so this state never existed at its source: try again when the mirror reports Following";

/** A key's value and metadata. Keys and lease ids are those that the keyspace's clients see. */
export interface CopiedRecord {
  /** With 0, the record gets its create revision and version as in an ordinary put. */
  readonly createRevision: number;
  readonly version: number;
  readonly lease: number | bigint;
  readonly value: Uint8Array;
}

export interface CopiedChange {
  /** The change gets this revision, or the cluster's next one if that is higher. */
  readonly revision: number;
  readonly key: Uint8Array;
  /** The key's new record, or null if the key is deleted. */
  readonly record: CopiedRecord | null;
}

export interface CopiedLease {
  readonly id: number | bigint;
  /** The time to live in seconds. With 0, the lease is removed unless it still has keys. */
  readonly ttl: number;
  /** In a copy of a whole cluster, the secret number of the tenant that owns the lease, or 0. */
  readonly owner: number;
}

/** Identifies a keyspace, and the attempt that the sender of an entry saw last. */
interface KeyspaceEntry {
  readonly space: string;
  readonly attempt: number;
}

/** Closes a keyspace, or replaces the plan of a closed keyspace. Its leases stop expiring. */
export interface CloseKeyspace extends KeyspaceEntry {
  readonly type: "closeSpace";
  readonly state: ClosedState;
  readonly copiesUsers: boolean;
  readonly plan: string;
}

/** What one copy entry writes. The parts are applied in the order of these fields. */
export interface CopyContents {
  /** Stored rows of users, roles and tenants. An empty value deletes its row. */
  readonly users: readonly { readonly key: Uint8Array; readonly value: Uint8Array }[];
  readonly leases: readonly CopiedLease[];
  /** The changes in the order of their revisions, with at most one for each key and revision. */
  readonly changes: readonly CopiedChange[];
  /**
   * A change that is too large for one entry is sent in two. An entry marked "head" only stores
   * the key and value of its one change. The entry marked "tail" appends its own to them.
   */
  readonly part: "whole" | "head" | "tail";
  /**
   * If this is not 0, the last revision is complete, and the cluster's revision rises to at least
   * this one. Until then, a later entry may add changes to the last revision of a whole cluster.
   */
  readonly through: number;
  /** Marks the history of a whole cluster as compacted, because the copy skipped some of it. */
  readonly compacts: boolean;
}

export const NO_CONTENTS: CopyContents = {
  users: [],
  leases: [],
  changes: [],
  part: "whole",
  through: 0,
  compacts: false,
};

/** The most changes, leases and rows of users that one copy entry may have together. */
export const COPY_ITEMS_MAX = 2000;

export interface CopyToKeyspace extends KeyspaceEntry, CopyContents {
  readonly type: "copyToSpace";
  readonly step: number;
  readonly note: string;
}

/** Opens a keyspace. Its leases start again with their full time to live. */
export interface OpenKeyspace extends KeyspaceEntry {
  readonly type: "openSpace";
  readonly step: number;
  /** The cluster's revision rises to at least this one. */
  readonly revision: number;
  /**
   * Raises the revision further, and makes the keyspace's earlier history count as compacted, so
   * that clients read everything again.
   */
  readonly hidesHistory: boolean;
  readonly plan: string;
}

export type KeyspaceCommand = CloseKeyspace | CopyToKeyspace | OpenKeyspace;

/** A member closes or opens only the tenant with this identity, which is not written to the log. */
export type KeyspaceRequest = KeyspaceCommand & { readonly identity?: string | undefined };

/** What a server requires of its clients, in the words of the spec. Unknown settings are absent. */
export interface ClientAccess {
  readonly authMode?: string;
  readonly clientTls?: string;
  readonly clientCertificates?: string;
}

/** What a member reports about a keyspace after a linearizable read. */
export interface KeyspaceFacts extends ClientAccess {
  readonly space: string;
  /** The cluster's id, as in the headers of etcd's responses. */
  readonly clusterId: number;
  /** The ids of the clusters from which this one was restored or recovered, oldest first. */
  readonly earlierClusterIds?: readonly number[];
  /** Tells a tenant from others that have had its name. The whole cluster has none. */
  readonly identity?: string | undefined;
  readonly revision: number;
  readonly gate: Gate;
  readonly progress: CopyProgress;
  /** True if the whole cluster is closed, which also keeps the clients of its tenants out. */
  readonly isClusterClosed: boolean;
  /** A member of 0.7.0 reports false while another is down, until the cluster uses format 15. */
  readonly isSupported: boolean;
  readonly authMode: string;
  readonly requestBytesMax: number;
  /** The tenant's storage limit, or 0 if there is none. */
  readonly limitBytes: number;
  /** The bytes that the member's volume can take before it is nearly full, or null if unknown. */
  readonly spareBytes: number | null;
}
