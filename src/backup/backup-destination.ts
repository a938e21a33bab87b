/**
 * Where backups are kept: objects under keys such as `clusters/demo/1.snapshot`, which are complete
 * or do not exist. All methods throw a BackupError.
 */
export interface BackupDestination extends Partial<Disposable> {
  /** The name of an object for people and for raftctl. */
  locationOf(key: string): string;
  /**
   * Writes a new object. If the pieces end with an error, or the writing fails, there is none.
   *
   * @throws BackupError EXISTS; an existing object stays as it is.
   */
  write(key: string, pieces: AsyncIterable<Uint8Array>): Promise<void>;
  /** @throws BackupError MISSING */
  read(key: string): AsyncIterable<Uint8Array>;
  /**
   * The keys that begin with a folder's, which ends with a slash or is empty; sorted. `onCold`
   * receives the keys that cannot be read now, because they are in a storage class such as Glacier.
   */
  list(folder: string, onCold?: (key: string) => void): Promise<readonly string[]>;
  /** Does nothing if the object does not exist. */
  delete(key: string): Promise<void>;
  /**
   * Checks, without writing, that the keys allow new backups here. Returns false if that cannot be
   * told, because the earlier backups may not be read.
   *
   * @throws BackupError REFUSED if a key is missing or unusable.
   */
  checkEncryption?(): Promise<boolean>;
}

/** The content of a small object, for `write`. */
export async function* onePiece(bytes: Uint8Array): AsyncGenerator<Uint8Array, void, void> {
  yield bytes;
}

/** The content of a small object, from `read`. */
export async function joinPieces(pieces: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const all: Uint8Array[] = [];
  for await (const piece of pieces) {
    all.push(piece);
  }
  return Buffer.concat(all);
}
