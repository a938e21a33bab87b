import { Counter, Gauge, Histogram, type LabelValues, type Metric, Registry } from "prom-client";
import { BatchedHistogram } from "./batched-histogram.ts";
import { TalliedCounter } from "./tallied-counter.ts";

/** A series with the value null or undefined is left out. */
type Reading = number | null | undefined;

type Sample<Label extends string> = readonly [LabelValues<Label>, Reading];

export interface Series<Label extends string> {
  readonly labels: readonly Label[];
  /** Returns all series that exist now. */
  readonly read: () => Iterable<Sample<Label>>;
}

interface Buckets<Label extends string> {
  readonly buckets: readonly number[];
  readonly labels?: readonly Label[];
}

/**
 * Declares metrics, each in one call. They belong to the given registry, and nothing is registered
 * globally. A class that declares its metrics as fields has no registry yet at that time, so it
 * passes none, and calls `addTo` in its constructor.
 */
export class MetricSet {
  readonly #registry: Registry;
  readonly #metrics: Metric[] = [];

  constructor(registry = new Registry()) {
    this.#registry = registry;
  }

  addTo(registry: Registry): void {
    for (const metric of this.#metrics) {
      registry.registerMetric(metric);
    }
  }

  counter<Label extends string = string>(
    name: string,
    help: string,
    labels?: readonly Label[],
  ): Counter<Label> {
    return this.#add(new Counter(configuration(name, help, labels)));
  }

  /** Declares a counter for events that happen on every request. */
  tallied<Label extends string = string>(
    name: string,
    help: string,
    labels?: readonly Label[],
  ): TalliedCounter<Label> {
    return this.#add(new TalliedCounter(configuration(name, help, labels)));
  }

  gauge<Label extends string = string>(
    name: string,
    help: string,
    labels?: readonly Label[],
  ): Gauge<Label> {
    return this.#add(new Gauge(configuration(name, help, labels)));
  }

  /** Declares a gauge that `refresh` sets before each scrape. */
  refreshedGauge(name: string, help: string, refresh: () => void): Gauge {
    return this.#add(new Gauge({ ...configuration(name, help), collect: refresh }));
  }

  histogram<Label extends string = string>(
    name: string,
    help: string,
    { buckets, labels }: Buckets<Label>,
  ): Histogram<Label> {
    return this.#add(
      new Histogram({ ...configuration(name, help, labels), buckets: [...buckets] }),
    );
  }

  /** Declares a histogram for durations that are measured on every request. */
  batched<Label extends string = string>(
    name: string,
    help: string,
    { buckets, labels }: Buckets<Label>,
  ): BatchedHistogram<Label> {
    return this.#add(
      new BatchedHistogram({ ...configuration(name, help, labels), buckets: [...buckets] }),
    );
  }

  /** Declares a gauge whose value, or whose series, are read at each scrape. */
  readGauge<Label extends string = string>(
    name: string,
    help: string,
    source: (() => Reading) | Series<Label>,
  ): Gauge<Label> {
    const { labels, read } = seriesOf(source);
    const gauge: Gauge<Label> = new Gauge({
      ...configuration(name, help, labels),
      collect: () => refill(gauge, read(), (series, value) => gauge.set(series, value)),
    });
    return this.#add(gauge);
  }

  /**
   * Declares a counter whose count, or whose series, are kept elsewhere and read at each scrape.
   */
  readCounter<Label extends string = string>(
    name: string,
    help: string,
    source: (() => Reading) | Series<Label>,
  ): Counter<Label> {
    const { labels, read } = seriesOf(source);
    const counter: Counter<Label> = new Counter({
      ...configuration(name, help, labels),
      collect: () => refill(counter, read(), (series, value) => counter.inc(series, value)),
    });
    return this.#add(counter);
  }

  #add<Declared extends Metric>(metric: Declared): Declared {
    this.#metrics.push(metric);
    this.#registry.registerMetric(metric);
    return metric;
  }
}

function configuration<Label extends string>(
  name: string,
  help: string,
  labels: readonly Label[] = [],
) {
  return { name, help, labelNames: labels, registers: [] };
}

function seriesOf<Label extends string>(source: (() => Reading) | Series<Label>): Series<Label> {
  return typeof source === "function" ? { labels: [], read: () => [[{}, source()]] } : source;
}

function refill<Label extends string>(
  metric: Gauge<Label> | Counter<Label>,
  samples: Iterable<Sample<Label>>,
  put: (labels: LabelValues<Label>, value: number) => void,
): void {
  metric.reset();
  // A reset leaves a metric without labels at 0, although it may have to be missing.
  metric.remove({});
  for (const [labels, value] of samples) {
    if (value !== null && value !== undefined) {
      put(labels, value);
    }
  }
}
