import type { StateMachine } from "../state-machine/types.ts";
import type { Storage } from "../storage/types.ts";
import type { Transport } from "../transport/types.ts";
import type { Clock } from "../utils/clock.ts";
import type { CrashPointHook } from "../utils/crash-point.ts";
import type { Logger } from "../utils/logger.ts";
import type { NodeMetrics } from "./node-metrics.ts";
import type { NodeCrashPoint } from "./crash-points.ts";

export interface RaftNodeDependencies {
  readonly storage: Storage;
  readonly stateMachine: StateMachine;
  readonly transport: Transport;
  readonly clock: Clock;
  /** A uniform integer in [0, bound). */
  readonly random: (bound: number) => number;
  /** The time of day, in milliseconds since 1970; `Date.now` where it is left out. */
  readonly unixMs?: () => number;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
  readonly crashPoint?: CrashPointHook<NodeCrashPoint>;
  /**
   * The run loop awaits it between two turns. A simulation uses it to decide which node runs next.
   */
  readonly yieldToIo?: () => Promise<void>;
  /**
   * Asked before the results of the state machine are written. If it returns an error, the results
   * are dropped and the node stops with that error.
   */
  readonly whyUntrusted?: () => Error | null;
}
