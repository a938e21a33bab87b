import { createHistogram } from "node:perf_hooks";
import { collectDefaultMetrics, Gauge, type Registry } from "prom-client";
import { type Clock, TIMER_MS_MAX } from "../utils/clock.ts";
import { BEAT_MS } from "./beat-clock.ts";

/**
 * Registers prom-client's metrics of Node.js. Its sampler of the event loop's delay would wake the
 * process every 10 ms, and a slower one would report its own interval as delay. So those gauges
 * report how late the beats of the clock have been since the last scrape.
 */
export function registerRuntimeMetrics(registry: Registry, clock: Clock): Disposable {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: TIMER_MS_MAX });
  const delaysUs = createHistogram();
  const statistics = Object.entries({
    min: () => delaysUs.min,
    max: () => delaysUs.max,
    mean: () => delaysUs.mean,
    stddev: () => delaysUs.stddev,
    p50: () => delaysUs.percentile(50),
    p90: () => delaysUs.percentile(90),
    p99: () => delaysUs.percentile(99),
  });
  let isScraped = false;
  for (const [statistic, read] of statistics) {
    const name = `nodejs_eventloop_lag_${statistic}_seconds`;
    registry.removeSingleMetric(name);
    const gauge: Gauge = new Gauge({
      name,
      help: `The event loop's delay since the last scrape (${statistic})`,
      registers: [registry],
      collect: () => {
        isScraped = true;
        gauge.set(delaysUs.count === 0 ? 0 : read() / 1e6);
      },
    });
  }
  let lastMs: number | null = null;
  return clock.every(BEAT_MS, () => {
    if (isScraped) {
      isScraped = false;
      delaysUs.reset();
    }
    const nowMs = clock.now();
    delaysUs.record(Math.max(1, Math.round((nowMs - (lastMs ?? nowMs) - BEAT_MS) * 1000)));
    lastMs = nowMs;
  });
}
