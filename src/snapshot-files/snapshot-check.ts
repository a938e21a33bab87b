import { createHash } from "node:crypto";
import { SNAPSHOT_BLOCK_BYTES, SNAPSHOT_DIGEST_BYTES } from "../api/maintenance/snapshot-file.ts";
import { ConfigurationError } from "../process/process-outcome.ts";

export interface CheckedBytes {
  /** The size of the file, including the digest at its end if there is one. */
  readonly bytes: number;
  /** The SHA-256 of the whole file, as sha256sum prints it. */
  readonly sha256: string;
}

/**
 * Verifies the digest of a snapshot while it is streamed, without keeping its content. Every
 * snapshot that an etcd client saves ends with a SHA-256 digest of that content.
 */
export class SnapshotCheck {
  readonly #name: string;
  readonly #digest = createHash("sha256");
  /**
   * The last bytes of the snapshot received so far. They are not hashed yet, because if the stream
   * ends here, they are its trailing SHA-256 digest and not content.
   */
  #end: Buffer = Buffer.alloc(0);
  #bytes = 0;

  constructor(name: string) {
    this.#name = name;
  }

  add(piece: Uint8Array): void {
    this.#bytes += piece.length;
    if (piece.length >= SNAPSHOT_DIGEST_BYTES) {
      this.#digest.update(this.#end);
      this.#digest.update(piece.subarray(0, -SNAPSHOT_DIGEST_BYTES));
      this.#end = Buffer.from(piece.subarray(-SNAPSHOT_DIGEST_BYTES));
      return;
    }
    const joined = Buffer.concat([this.#end, piece]);
    const rest = Math.max(0, joined.length - SNAPSHOT_DIGEST_BYTES);
    this.#digest.update(joined.subarray(0, rest));
    this.#end = joined.subarray(rest);
  }

  /**
   * Verifies the digest at the end of the streamed snapshot, and returns the file's size and hash.
   * `mayBeDatabase` is true if the file could be a copy of etcd's database, which has no digest,
   * and only changes the advice in the error.
   *
   * @throws ConfigurationError if the digest does not fit the content, or is missing.
   */
  finish({ mayBeDatabase = false }: { readonly mayBeDatabase?: boolean } = {}): CheckedBytes {
    const bytes = this.#bytes;
    if (bytes < SNAPSHOT_BLOCK_BYTES || bytes % SNAPSHOT_BLOCK_BYTES !== SNAPSHOT_DIGEST_BYTES) {
      const problem = `its length must be a multiple of ${SNAPSHOT_BLOCK_BYTES} and ${SNAPSHOT_DIGEST_BYTES} bytes of digest, found ${bytes}; save the snapshot again`;
      throw new ConfigurationError(
        mayBeDatabase
          ? `${this.#name} is cut off, or was not saved by etcdctl snapshot save: ${problem}, or restore a copy of an etcd's member/snap/db with --skip-hash-check (in Kubernetes, skipHashCheck)`
          : `${this.#name} is cut off, or other output was mixed into it: ${problem}, or take another copy`,
      );
    }
    if (!this.#digest.copy().digest().equals(this.#end)) {
      throw new ConfigurationError(
        `${this.#name} is damaged or cut off: its content does not have the digest at its end; save the snapshot again, or take another copy`,
      );
    }
    return this.unchecked();
  }

  /** Returns the size and hash without verifying the digest, for a file that may have none. */
  unchecked(): CheckedBytes {
    return { bytes: this.#bytes, sha256: this.#digest.update(this.#end).digest("hex") };
  }
}
