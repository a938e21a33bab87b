/**
 * One page of a key listing, as `raftctl ui` shows it. Bytes that are not printable text are
 * escaped.
 */
export interface KeyList {
  /** The revision at which the keys were read. */
  readonly revision: number;
  /**
   * True if the cluster has no leader, so that the keys come from a single member and may be
   * outdated.
   */
  readonly isOutdated: boolean;
  readonly keys: readonly KeyItem[];
  /**
   * The last listed key in base64url, from which the next page continues. Null if there are no more
   * keys.
   */
  readonly next: string | null;
}

export interface KeyItem {
  /** The key's bytes in base64url, or null if the key is too long for a URL. */
  readonly id: string | null;
  readonly name: string;
  /** How often the key was written since it was created. */
  readonly version: number;
  readonly modRevision: number;
}

export type KeyView =
  | { readonly kind: "missing"; readonly revision: number; readonly isOutdated: boolean }
  | {
      readonly kind: "found";
      readonly revision: number;
      readonly isOutdated: boolean;
      readonly text: string;
      /** True if `text` has escaped bytes: `\xNN`. */
      readonly isEscaped: boolean;
      readonly bytes: number;
      /** The number of bytes that `text` shows. It is less than `bytes` if the value was cut. */
      readonly shownBytes: number;
      readonly createRevision: number;
      readonly modRevision: number;
      readonly version: number;
      /** The id of the key's lease, or null if it has none. */
      readonly lease: string | null;
    };

/** Versions of a key since it was created, newest first. */
export interface KeyHistory {
  readonly versions: readonly { readonly revision: number; readonly version: number }[];
  /**
   * What precedes the oldest listed version: nothing, versions that compaction has removed, or more
   * versions that were not listed.
   */
  readonly before: "nothing" | "compacted" | "more";
}

/** One page of the rows of a custom state machine. */
export interface RowList {
  /** The member that the rows were read from. */
  readonly member: string;
  readonly rows: readonly {
    readonly key: string;
    /** The value as JSON. It is incomplete if `isCut` is true. */
    readonly value: string;
    readonly isCut: boolean;
  }[];
  /** The key at which the next page starts, or null on the last page. */
  readonly next: string | null;
}

export interface KeyProblem {
  readonly problem: string;
}
