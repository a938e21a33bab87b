import { isDeepStrictEqual } from "node:util";
import { Counter, type LabelValues } from "prom-client";

interface Tally<Label extends string> {
  readonly labels: LabelValues<Label>;
  count: number;
}

/**
 * A Prometheus counter for events that happen on every request. prom-client builds a string of the
 * labels on each increment, which can cost more than the request itself. So the counts are added up
 * here, and passed on when the metrics are read.
 */
export class TalliedCounter<Label extends string> extends Counter<Label> {
  #tallies: Tally<Label>[] = [];

  /**
   * Returns a function that increments the counter with these labels. Call this once and keep the
   * function, instead of calling it for each request.
   */
  tally(labels: LabelValues<Label>): (amount?: number) => void {
    const tally = { labels, count: 0 };
    this.#tallies.push(tally);
    return (amount = 1) => {
      tally.count += amount;
    };
  }

  /**
   * Like `tally`, for a counter with a single label: the returned function takes the label's value.
   */
  tallyBy(label: Label): (value: string) => void {
    const tallies = new Map<string, () => void>();
    return (value) => {
      let count = tallies.get(value);
      if (count === undefined) {
        const labels: LabelValues<Label> = {};
        labels[label] = value;
        count = this.tally(labels);
        tallies.set(value, count);
      }
      count();
    };
  }

  /** Removes the series with these labels, and ignores later calls of its tally functions. */
  forget(labels: LabelValues<Label>): void {
    this.#tallies = this.#tallies.filter((tally) => !isDeepStrictEqual(tally.labels, labels));
    this.remove(labels);
  }

  override async get(): ReturnType<Counter<Label>["get"]> {
    for (const tally of this.#tallies) {
      if (tally.count > 0) {
        this.inc(tally.labels, tally.count);
        tally.count = 0;
      }
    }
    return await super.get();
  }
}
