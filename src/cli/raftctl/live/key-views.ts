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
  /** The id of the key at which the next page starts, or null on the last page. */
  readonly next: string | null;
}

export interface KeyItem {
  /** The key as it is written in a URL, or null if it is too long for that. */
  readonly id: string | null;
  readonly name: string;
  /** How often the key was written since it was created. */
  readonly version: number;
  readonly modRevision: number;
}

/** The keys with a prefix that were deleted, beginning with the latest deletion. */
export interface DeletedKeys {
  readonly keys: readonly (Pick<KeyItem, "id" | "name"> & { readonly revision: number })[];
  /** True if the history has further deleted keys. */
  readonly hasMore: boolean;
}

export type KeyView =
  | {
      readonly kind: "missing";
      readonly name: string;
      readonly revision: number;
      readonly isOutdated: boolean;
    }
  | {
      readonly kind: "found";
      readonly name: string;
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

export type HistoryEntry =
  | {
      readonly kind: "version";
      /** The revision at which the version was written. */
      readonly revision: number;
      readonly version: number;
      /** A revision at which it can be read, even if `revision` itself has been compacted. */
      readonly readAt: number;
    }
  | { readonly kind: "deletion"; readonly revision: number };

/** One page of the versions and deletions of a key, newest first. */
export interface KeyHistory {
  readonly entries: readonly HistoryEntry[];
  /** What precedes the oldest entry. */
  readonly before:
    | { readonly kind: "nothing" | "compacted" | "searching" }
    | { readonly kind: "more"; readonly revision: number }
    | { readonly kind: "problem"; readonly sentence: string };
}

/** One page of the rows of a custom state machine. */
export interface RowList {
  /** The member that the rows were read from. */
  readonly member: string;
  /** True if the cluster has no leader, so that the member may be behind. */
  readonly isOutdated: boolean;
  readonly rows: readonly {
    readonly key: string;
    /** The value as JSON. It is incomplete if `isCut` is true. */
    readonly value: string;
    readonly isCut: boolean;
  }[];
  /** The key at which the next page starts, or null on the last page. */
  readonly next: string | null;
}
