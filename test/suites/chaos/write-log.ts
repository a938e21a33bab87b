/** A key's new value; null: the key was deleted. No value is written twice to one key. */
export interface Change {
  readonly key: string;
  readonly value: string | null;
}

/** A write whose client was told its revision, with all that happened there. */
export interface AcknowledgedWrite {
  readonly revision: number;
  readonly changes: readonly Change[];
}

/** What clients were told of their writes, to compare with what watches are told. */
export class WriteLog {
  readonly #writes: AcknowledgedWrite[] = [];
  #lastRevision = 0;

  get writes(): readonly AcknowledgedWrite[] {
    return this.#writes;
  }

  /** The highest that any client was told of. */
  get lastRevision(): number {
    return this.#lastRevision;
  }

  sawRevision(revision: number): void {
    this.#lastRevision = Math.max(this.#lastRevision, revision);
  }

  /** A write that has changed nothing has no revision of its own. */
  add(write: AcknowledgedWrite): void {
    this.sawRevision(write.revision);
    if (write.changes.length > 0) {
      this.#writes.push(write);
    }
  }
}
