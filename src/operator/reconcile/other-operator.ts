import type { RaftCluster } from "../crd/api-types.ts";

/**
 * An operator that has not refreshed its heartbeat in the status for this long is considered to
 * have stopped.
 */
export const OPERATOR_GONE_MS = 180_000;

/**
 * Returns the name of another operator that currently manages this resource, or null if there is
 * none.
 */
export function otherOperator(
  { status }: RaftCluster,
  own: string | null,
  nowMs: number,
): string | null {
  const { operator } = status ?? {};
  return own === null ||
    operator === undefined ||
    operator.name === own ||
    isGone(operator.seenAt, nowMs)
    ? null
    : operator.name;
}

/** Whether an operator whose last heartbeat was at `seenAt` is considered to have stopped. */
export function isGone(seenAt: string, nowMs: number): boolean {
  return nowMs - Date.parse(seenAt) >= OPERATOR_GONE_MS;
}
