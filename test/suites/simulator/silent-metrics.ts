import { Registry } from "prom-client";
import { NodeMetrics } from "../../../src/core/node-metrics.ts";
import { BusyTime } from "../../../src/utils/busy-time.ts";

const NAMES: readonly string[] = Object.keys(new NodeMetrics({ registry: new Registry() }));

/** Metrics that nobody reads cost a tenth of a simulation; these count nothing. */
export function createSilentMetrics(): NodeMetrics {
  const ignore = (): void => undefined;
  const tallyBy = (): (() => void) => ignore;
  const silent = {
    inc: ignore,
    set: ignore,
    observe: ignore,
    dec: ignore,
    tally: tallyBy,
    observer: tallyBy,
    tallyBy,
  };
  return {
    ...Object.fromEntries(NAMES.map((name) => [name, silent])),
    observeWith: ignore,
    diskTime: new BusyTime(),
  } as unknown as NodeMetrics;
}
