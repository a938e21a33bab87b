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
   * Returns the sorted keys that begin with `folder`, which ends with a slash or is empty. `onCold`
   * receives the keys that cannot be read now, because they are in a storage class such as Glacier.
   */
  list(folder: string, onCold?: (key: string) => void): Promise<readonly string[]>;
  /**
   * Returns when the objects in `folder` that `isWanted` accepts were stored, in Unix milliseconds
   * by the destination's own clock. An object is left out if its time is unknown. Use these times
   * to check the times in file names, which come from the clock of whoever wrote the file.
   */
  storedTimes?(
    folder: string,
    isWanted: (key: string) => boolean,
  ): Promise<ReadonlyMap<string, number>>;
  /**
   * Visits the keys that begin with `folder` in any order, without holding them all in memory.
   * Unlike `list`, it fails if a subfolder cannot be read. Wrappers of a destination lack it.
   */
  scan?(folder: string, visit: (key: string, storedMs: number | null) => void): Promise<void>;
  /** Deletes an object. It does nothing if the object does not exist. */
  delete(key: string): Promise<void>;
  /**
   * Checks, without writing, that new backups may be written to this destination with the
   * configured encryption settings. For example, plaintext must not be added to a folder of
   * encrypted backups. Returns false if that cannot be decided, because permission to read the
   * earlier backups is missing.
   *
   * @throws BackupError REFUSED if a key is missing or unusable.
   */
  checkEncryption?(): Promise<boolean>;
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
