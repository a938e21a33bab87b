import { RaftClientError } from "../client/client-error.ts";
import { PROPOSAL_BYTES_DEFAULT } from "../model/proposal-limits.ts";
import type { QueryLimits, TrialRuns } from "../state-machine/row-inspection.ts";
import {
  LIVE_REQUEST_BYTES_MAX,
  QUERY_SECONDS_DEFAULT,
  trialTimeoutMs,
} from "../state-machine/rows/checks.ts";
import { type QueryMemory, queryMemoryOfHeap } from "../state-machine/rows/query-memory.ts";
import { MIB } from "../utils/byte-units.ts";
import { mayBeDebugged } from "../utils/debugging.ts";
import { oldBytesFor } from "../utils/heap-plan.ts";

/** The limits that depend on a member's settings. The defaults are those of a `RaftCluster`. */
export interface TestLimits {
  /** The size of a command or a query: 1.5 MiB, as with `--request-bytes-max`. */
  readonly requestBytes?: number;
  /** How long a query may run: 2 seconds, as with `--query-timeout-seconds`. 0 means for ever. */
  readonly querySeconds?: number;
  /** The member's memory limit, which decides how much a query may read and return: 1,024 MiB. */
  readonly memoryMiB?: number;
}

const MEMORY_MIB_DEFAULT = 1024;
const ELECTION_TIMEOUT_MS_DEFAULT = 1000;

/** Refuses what a member refuses before a call reaches its state machine. */
export class MemberLimits {
  readonly memory: QueryMemory;
  readonly ofQueries: QueryLimits;
  readonly #requestBytes: number;

  constructor(limits: TestLimits) {
    const { requestBytes = PROPOSAL_BYTES_DEFAULT, memoryMiB = MEMORY_MIB_DEFAULT } = limits;
    const { querySeconds = QUERY_SECONDS_DEFAULT } = limits;
    const given = [
      ["requestBytes", requestBytes, 1024],
      ["querySeconds", querySeconds, 0],
      ["memoryMiB", memoryMiB, 256],
    ] as const;
    for (const [name, value, min] of given) {
      if (!Number.isFinite(value) || value < min) {
        throw new TypeError(`limits.${name} must be a number from ${min}, found ${String(value)}`);
      }
    }
    this.#requestBytes = requestBytes;
    this.memory = queryMemoryOfHeap(oldBytesFor(memoryMiB * MIB));
    const timeoutMs = mayBeDebugged() ? 0 : 1000 * querySeconds;
    this.ofQueries = { timeoutMs, roundMs: 0, clock: { now: () => 0 } };
  }

  ofTrials({ timeoutMs }: TrialRuns): QueryLimits {
    const limitMs = timeoutMs ?? trialTimeoutMs(ELECTION_TIMEOUT_MS_DEFAULT);
    return { ...this.ofQueries, timeoutMs: mayBeDebugged() ? 0 : limitMs, isPatient: true };
  }

  /** @throws RaftClientError if the request is too large. */
  check({ length }: Uint8Array, kind: "call" | "live query"): void {
    const bytesMax = kind === "call" ? this.#requestBytes : LIVE_REQUEST_BYTES_MAX;
    if (length > bytesMax) {
      const message = `the request of a ${kind} may have at most ${bytesMax} bytes, found ${length}`;
      throw new RaftClientError(message, { code: "INVALID_ARGUMENT", outcome: "notDone" });
    }
  }
}
