import { Histogram, type HistogramConfiguration, type LabelValues } from "prom-client";

const BATCH_VALUES = 128;

/**
 * A Prometheus histogram for durations that are measured on every request. Between two requests,
 * prom-client's code drops out of the processor's caches, which makes a single observation slow.
 * So values are collected here, and passed on in batches and whenever the metrics are read.
 */
export class BatchedHistogram<Label extends string = string> extends Histogram<Label> {
  readonly #flushes: (() => void)[];

  constructor(configuration: Omit<HistogramConfiguration<Label>, "collect">) {
    const flushes: (() => void)[] = [];
    const collect = (): void => {
      for (const flush of flushes) {
        flush();
      }
    };
    super({ ...configuration, collect });
    this.#flushes = flushes;
  }

  /** Returns a function that observes a value with these labels. Call this once and keep it. */
  observer(labels: LabelValues<Label> = {}): (value: number) => void {
    const series = this.labels(labels);
    const values = new Float64Array(BATCH_VALUES);
    let count = 0;
    const flush = (): void => {
      for (; count > 0; count -= 1) {
        series.observe(values[count - 1] ?? 0);
      }
    };
    this.#flushes.push(flush);
    return (value) => {
      values[count] = value;
      count += 1;
      if (count === BATCH_VALUES) {
        flush();
      }
    };
  }
}
