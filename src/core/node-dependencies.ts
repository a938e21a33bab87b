import type { ProposalRefusal, StateMachine } from "../state-machine/types.ts";
import type { Storage } from "../storage/types.ts";
import type { Transport } from "../transport/types.ts";
import type { Clock } from "../utils/clock.ts";
import type { CrashPointHook } from "../utils/crash-point.ts";
import type { Logger } from "../utils/logger.ts";
import type { ApplyWatch } from "./apply-watch.ts";
import type { NodeMetrics } from "./node-metrics.ts";
import type { NodeCrashPoint } from "./crash-points.ts";
import type { RequestOptions } from "./requests/node-requests.ts";

export interface RaftNodeDependencies {
  readonly storage: Storage;
  readonly stateMachine: StateMachine;
  readonly transport: Transport;
  readonly clock: Clock;
  /** Returns a uniformly random integer in [0, bound). */
  readonly random: (bound: number) => number;
  /** Returns the wall-clock time in milliseconds since 1970. The default is `Date.now`. */
  readonly unixMs?: () => number;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
  readonly crashPoint?: CrashPointHook<NodeCrashPoint>;
  /**
   * The run loop awaits this function between two turns, to let I/O proceed. A simulation uses it
   * to decide which node runs next.
   */
  readonly yieldToIo?: () => Promise<void>;
  /**
   * Called after the state machine has applied commands and before their results are written to
   * disk. If it returns an error, the results cannot be trusted: they are discarded, and the node
   * stops with that error.
   */
  readonly whyUntrusted?: () => Error | null;
  readonly applyWatch?: ApplyWatch | undefined;
  /**
   * @internal Returns the entry for a command that is passed to `propose`, or why it must not enter
   * the log. A member gives commands their time and their trial run here.
   */
  readonly prepareProposal?: (
    data: Uint8Array,
    call: RequestOptions,
  ) => Promise<Uint8Array | ProposalRefusal>;
}
