import type { FairBudget, WaitLimit } from "../../fairness/fair-budget.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { isLimited } from "../../fairness/party.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { evictIfUnread, giveWayIfPaused } from "../../grpc/unread-limit.ts";
import type { Clock } from "../../utils/clock.ts";

/** Smaller responses are not worth a timer each, and are left to the timeout of the gRPC server. */
const EVICTED_BYTES_MIN = 16 * 1024;

/**
 * Reserves memory for a call's response until the call ends. The reservation is made before the
 * read, for the largest possible response, and should be resized afterwards.
 *
 * @throws BudgetError, or the signal's abort reason.
 */
export async function reserveResponse(
  budget: FairBudget,
  bytes: number,
  { context, limit }: { readonly context: RpcContext; readonly limit: WaitLimit },
): Promise<Reservation> {
  context.trace?.enter("queue");
  const reservation = await budget.take(context.party, bytes, limit);
  context.trace?.enter("reading");
  context.onEnd(() => reservation.release());
  return reservation;
}

/**
 * Sets a reservation to the size of the finished response. If the client then leaves the response
 * unread while others wait for its memory, the call may be ended.
 */
export function reserveUntilRead(
  reservation: Reservation,
  bytes: number,
  { context, clock }: { readonly context: RpcContext; readonly clock: Pick<Clock, "after"> },
): void {
  reservation.resize(bytes);
  if (bytes < EVICTED_BYTES_MIN) {
    return;
  }
  limitPauses(reservation, { context, clock });
  if (isLimited(reservation.party)) {
    const unread = evictIfUnread(context, reservation, clock);
    context.onEnd(() => unread[Symbol.dispose]());
  }
}

/** Makes a paused call give way to those that wait for its memory, unless it is the cluster's. */
export function limitPauses(
  reservation: Reservation,
  { context, clock }: { readonly context: RpcContext; readonly clock: Pick<Clock, "after"> },
): void {
  if (reservation.party.kind !== "cluster") {
    const limit = giveWayIfPaused(context, reservation, clock);
    context.onEnd(() => limit[Symbol.dispose]());
  }
}
