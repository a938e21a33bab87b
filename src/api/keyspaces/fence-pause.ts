import type { RpcError } from "../../grpc/rpc-error.ts";
import { CLOSED_KEYSPACE_HEADER } from "../../model/keyspaces.ts";
import type { ClosedKeyspaces } from "../../state-machine/kv/auth/closed-keyspaces.ts";
import type { Clock } from "../../utils/clock.ts";
import { pause } from "../../utils/pause.ts";

const PAUSE_MS = 100;
/** A promotion opens its target or lifts its fence within this time. */
const FRESH_MS = 5000;

const FIRST_REFUSAL_MS = new WeakMap<ClosedKeyspaces, number>();

/**
 * Delays the refusals of a keyspace that has just been fenced. Until the target opens, both copies
 * refuse every call. etcd's Go client gives up after 100 attempts, which it would otherwise use up
 * in about a second.
 */
export async function pauseAtFreshFence(
  { trailers }: RpcError,
  closed: ClosedKeyspaces | null,
  clock: Pick<Clock, "now" | "after">,
): Promise<void> {
  if (closed === null || trailers[CLOSED_KEYSPACE_HEADER] !== "fenced") {
    return;
  }
  const firstMs = FIRST_REFUSAL_MS.get(closed) ?? clock.now();
  FIRST_REFUSAL_MS.set(closed, firstMs);
  if (clock.now() - firstMs < FRESH_MS) {
    await pause(PAUSE_MS, null, clock);
  }
}
