import { RaftError } from "../errors.ts";
import type { CallOptions, RequestOptions } from "./node-requests.ts";

const TIMEOUT_MS_DEFAULT = 10_000;

/**
 * Returns a request's options with a deadline: the given one, or else the end of its timeout.
 *
 * @throws RaftError PROPOSAL_DROPPED (expired) if the deadline has passed, so that the caller knows
 * that nothing was done. RangeError if the deadline or the timeout is not a number.
 */
export function withDeadline(
  options: CallOptions,
  nowMs: number,
  timeoutMsDefault: number = TIMEOUT_MS_DEFAULT,
): RequestOptions {
  const { timeoutMs } = options;
  const deadlineMs =
    timeoutMs === undefined
      ? (options.deadlineMs ?? nowMs + timeoutMsDefault)
      : Math.min(options.deadlineMs ?? Infinity, nowMs + checked("timeoutMs", timeoutMs));
  if (checked("deadlineMs", deadlineMs) <= nowMs) {
    throw new RaftError(
      `nothing was done, because the deadline passed ${Math.round(nowMs - deadlineMs)} ms before the request began: deadlineMs is a time on the node's clock, and timeoutMs is a duration`,
      { code: "PROPOSAL_DROPPED", reason: "expired" },
    );
  }
  // Services pass a deadline with every request, and their options are not copied.
  return hasDeadline(options, deadlineMs) ? options : { ...options, deadlineMs };
}

function hasDeadline(options: CallOptions, deadlineMs: number): options is RequestOptions {
  return options.deadlineMs === deadlineMs;
}

function checked(name: string, value: number): number {
  if (typeof value !== "number" || Number.isNaN(value)) {
    throw new RangeError(`${name} must be a number of milliseconds, found ${String(value)}`);
  }
  return value;
}
