/**
 * What each thing that a client keeps open costs in the heap. The figures were measured on Node.js
 * 24, after a full garbage collection. `npm run soak` fails if they have become too low.
 */
import { KIB } from "../utils/byte-units.ts";

export const CLIENT_PRICES = {
  connection: 13 * KIB,
  /** A TLS connection has 17 KiB in the heap, and OpenSSL keeps 60 KiB for it outside. */
  tlsConnection: { heap: 18 * KIB, whole: 78 * KIB },
  call: 6 * KIB,
  stream: 11.5 * KIB,
  /** A request in JSON costs this much on top of the gRPC call that it becomes. */
  httpRequest: 9 * KIB,
  watch: KIB,
  /** A call that waits in the queue of a lock or election costs this much on top of the call. */
  queueWaiter: 10 * KIB,
  lease: KIB / 2,
} as const;

export interface CallPrice {
  /**
   * This decides how much of the budget the call may use. Only a `call` ends by itself soon. A
   * `waiter` is a unary call that may wait for ever, and a `renewal` is a stream that keeps leases.
   */
  readonly kind: "call" | "waiter" | "stream" | "renewal";
  readonly bytes: number;
}

/** The prices of the methods that have none of their own. */
export const USUAL_PRICES: Readonly<Record<"unary" | "stream", CallPrice>> = {
  unary: { kind: "call", bytes: CLIENT_PRICES.call },
  stream: { kind: "stream", bytes: CLIENT_PRICES.stream },
};
