/** A put or deletion of one key. */
export interface Change {
  readonly revision: number;
  readonly key: Uint8Array;
  /** The key's new value and metadata, or null if the key was deleted. */
  readonly record: {
    readonly createRevision: number;
    readonly version: number;
    readonly lease: number | bigint;
    readonly value: Uint8Array;
  } | null;
}

/** What a client learns next from a watch. */
export type WatchStep =
  /**
   * All changes of one revision. No key has changed between the previous step and this revision. If
   * the cluster's revision has jumped, a step may have no changes at all.
   */
  | { readonly kind: "revision"; readonly revision: number; readonly changes: readonly Change[] }
  /** The watch cannot continue, for example because its revisions are compacted. */
  | { readonly kind: "lost"; readonly why: string };
