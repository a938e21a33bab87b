/**
 * A store for backups, such as a folder or a bucket. It holds objects under keys such as
 * `clusters/demo/1.snapshot`. An object is either complete or does not exist. All methods report
 * failures by throwing a BackupError.
 */
export interface BackupDestination extends Partial<Disposable> {
  /** True if new objects are encrypted, so that only their names can be read without a key. */
  readonly encrypts?: boolean;
  /** Returns the path or URL of an object, for messages and for the arguments of raftctl. */
  locationOf(key: string): string;
  /**
   * Writes a new object. If `pieces` throws, or the write fails, no object is created.
   *
   * @throws BackupError EXISTS if the key is taken. The existing object stays as it is.
   */
  write(key: string, pieces: AsyncIterable<Uint8Array>): Promise<void>;
  /** Streams the content of an object. @throws BackupError MISSING */
  read(key: string): AsyncIterable<Uint8Array>;
  /**
   * Streams the objects whose keys begin with `prefix`, which may end within a name. The stream
   * ends only if it is complete, and its memory does not grow with its length. Keys ascend within
   * each folder, except on the few S3 servers that do not sort.
   */
  listing(prefix: string, options?: ListingOptions): AsyncIterable<ListedObject>;
  /** Deletes an object. It does nothing if the object does not exist. */
  delete(key: string): Promise<void>;
  /**
   * Checks, without writing, that new backups may be written to this destination with the
   * configured encryption settings. For example, plaintext must not be added to a folder of
   * encrypted backups. Returns false if that cannot be decided, because permission to read the
   * earlier backups is missing.
   *
   * @throws BackupError NO_KEY if a key is missing or unusable.
   */
  checkEncryption?(): Promise<boolean>;
}

export interface ListedObject {
  readonly key: string;
  /**
   * When the object was stored, in Unix milliseconds by the destination's own clock. Use it to
   * check the time in a file's name, which comes from the clock of whoever wrote the file.
   */
  readonly storedMs: number | null;
  /** True if the object cannot be read now, because it is in a storage class such as Glacier. */
  readonly isCold: boolean;
}

export interface ListingOptions {
  /** Only the keys that sort after this one are listed. It need not exist. */
  readonly after?: string;
  /** True if `isCold` must be exact, which can take a further request. */
  readonly wantsCold?: boolean;
  /** True to fail at an unreadable subfolder, such as lost+found, instead of leaving it out. */
  readonly wantsAllFolders?: boolean;
}

/** Returns the sorted keys that begin with `prefix`. Use it only if they are known to be few. */
export async function keysIn(
  destination: Pick<BackupDestination, "listing">,
  prefix: string,
): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of destination.listing(prefix)) {
    keys.push(key);
  }
  return keys.sort();
}

/** Wraps the content of a small object as the stream that `write` takes. */
export async function* onePiece(bytes: Uint8Array): AsyncGenerator<Uint8Array, void, void> {
  yield bytes;
}

/** Collects the stream that `read` returns into one buffer. Use it only for small objects. */
export async function joinPieces(pieces: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const all: Uint8Array[] = [];
  for await (const piece of pieces) {
    all.push(piece);
  }
  return Buffer.concat(all);
}
