/**
 * The size of the revision history is tracked in about this many buckets of revisions, so that a
 * long history takes little memory.
 */
const GRAINS = 256;

interface Part {
  readonly from: number;
  through: number;
  bytes: number;
  records: number;
}

/**
 * Tracks the bytes of overwritten or deleted records, by the revision whose compaction frees them.
 */
export class HistoryBytes {
  /**
   * The byte counts of overwritten and deleted records, in buckets of consecutive revisions, oldest
   * first.
   */
  readonly #parts: Part[] = [];
  #bytes = 0;
  #records = 0;

  /**
   * Adds the size of an overwritten or deleted record, which a compaction at `revision` will free.
   * Sizes are summed in buckets of consecutive revisions. If `revision` is older than the newest
   * bucket, the bytes are added to that bucket and freed with it.
   */
  add(bytes: number, at: { readonly revision: number; readonly compacted: number }): void {
    const { revision, compacted } = at;
    this.#release(compacted);
    const last = this.#parts.at(-1);
    if (last !== undefined && this.#hasRoom(last, at)) {
      last.through = Math.max(last.through, revision);
      last.bytes += bytes;
      last.records += 1;
    } else if (revision > compacted) {
      this.#parts.push({ from: revision, through: revision, bytes, records: 1 });
    } else {
      return;
    }
    this.#bytes += bytes;
    this.#records += 1;
  }

  /**
   * Limits a bucket to its share of the revisions and of the records. After a jump of the revision,
   * the first limit alone would put all later records into one bucket, which is then freed late.
   */
  #hasRoom(part: Part, at: { readonly revision: number; readonly compacted: number }): boolean {
    const isNear = at.revision - part.from <= (at.revision - at.compacted) / GRAINS;
    return at.revision <= part.through || (isNear && part.records <= this.#records / GRAINS);
  }

  /**
   * Returns how many bytes of overwritten or deleted records remain after a compaction at the
   * revision `compacted`.
   */
  after(compacted: number): number {
    this.#release(compacted);
    return this.#bytes;
  }

  /** Returns how many bytes a compaction at `revision` would free. */
  upTo(revision: number): number {
    return this.#parts.reduce((sum, part) => sum + (part.through <= revision ? part.bytes : 0), 0);
  }

  #release(compacted: number): void {
    while (this.#parts[0] !== undefined && this.#parts[0].through <= compacted) {
      this.#bytes -= this.#parts[0].bytes;
      this.#records -= this.#parts[0].records;
      this.#parts.shift();
    }
  }
}
