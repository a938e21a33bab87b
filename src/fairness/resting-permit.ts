import type { Clock } from "../utils/clock.ts";
import type { Reservation } from "./reservations.ts";

/**
 * Turns a reservation into a permit for work that begins now. Disposing of the permit releases the
 * reservation only after a rest as long as the work, so that such work takes at most half of the
 * time. A rest is cut to `maxMs`, and skipped if it is shorter than `minMs`.
 */
export function restingPermit(
  reservation: Reservation,
  clock: Pick<Clock, "now" | "after">,
  rest: { readonly minMs: number; readonly maxMs: number } = { minMs: 0, maxMs: Infinity },
): Disposable {
  const startMs = clock.now();
  return {
    [Symbol.dispose]: () => {
      const restMs = Math.min(clock.now() - startMs, rest.maxMs);
      if (restMs < rest.minMs) {
        reservation.release();
      } else {
        clock.after(restMs, () => reservation.release());
      }
    },
  };
}
