import type { KeyRange } from "../rocksdb/rocksdb-binding.ts";
import type { StorageErrorDetail } from "../types.ts";

/** The data that the writer thread starts with. */
export interface WriterThreadData {
  readonly handle: bigint;
  readonly synced: SharedArrayBuffer;
  readonly path: string;
}

/** A message to the writer thread. Each one except `stop` gets one response, in order. */
export type WriterRequest =
  | { readonly kind: "write"; readonly batch: Uint8Array; readonly sync: boolean }
  | { readonly kind: "deleteRange"; readonly range: KeyRange }
  /** Ends the thread, without a response. */
  | { readonly kind: "stop" };

/**
 * A message from the writer thread. Errors are sent as plain fields, because a cloned error would
 * lose its code.
 */
export type WriterResponse =
  | { readonly kind: "ready" }
  | { readonly kind: "done" }
  | { readonly kind: "failed"; readonly message: string; readonly detail: StorageErrorDetail };
