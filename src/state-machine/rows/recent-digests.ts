import type { WriteDigest } from "../row-inspection.ts";

/** At least this many digests are kept, which is several seconds of the highest rate of writes. */
const KEPT_MIN = 32_768;

/** The digests of the last commands, so that members can compare them at the same index. */
export class RecentDigests {
  #indexes: number[] = [];
  #digests: number[] = [];

  /** Forgets all digests but `latest`, because the whole state was replaced. */
  reset(latest: WriteDigest | null): void {
    [this.#indexes, this.#digests] = [[], []];
    this.add(latest === null ? [] : [latest]);
  }

  add(digests: readonly WriteDigest[]): void {
    for (const { index, digest } of digests) {
      this.#indexes.push(index);
      this.#digests.push(digest);
    }
    if (this.#indexes.length > 2 * KEPT_MIN) {
      this.#indexes = this.#indexes.slice(-KEPT_MIN);
      this.#digests = this.#digests.slice(-KEPT_MIN);
    }
  }

  /** Returns the digest of the last write at or before `index`, or null if that is forgotten. */
  at(index: number): number | null {
    return this.#digests[this.#indexes.findLastIndex((known) => known <= index)] ?? null;
  }
}
