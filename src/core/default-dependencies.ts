import { randomInt } from "node:crypto";
import { Registry } from "prom-client";
import { type Clock, SystemClock } from "../utils/clock.ts";
import { type Logger, SILENT_LOGGER } from "../utils/logger.ts";
import { NodeMetrics } from "./node-metrics.ts";

/** The dependencies of a node besides storage, state machine and transport. */
export interface DefaultNodeDependencies {
  readonly clock: Clock;
  readonly random: (bound: number) => number;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
}

/**
 * Creates dependencies with real time and randomness, no log output, and a new metrics registry.
 * Call it once for each node, because nodes must not share metrics.
 */
export function defaultNodeDependencies(): DefaultNodeDependencies {
  return {
    clock: new SystemClock(),
    random: (bound) => randomInt(bound),
    logger: SILENT_LOGGER,
    metrics: new NodeMetrics({ registry: new Registry() }),
  };
}
