import { CLIENT, ELECTION, KV, LEASE, LOCK } from "../../gen/methods.ts";
import { type CallPrice, USUAL_PRICES } from "../../grpc/client-prices.ts";
import { KIB } from "../../utils/byte-units.ts";

const { unary, stream } = USUAL_PRICES;

/** The methods whose calls cost more than the usual price, or stay open for another time. */
export const METHOD_PRICES: ReadonlyMap<string, CallPrice> = new Map<string, CallPrice>([
  [LEASE.LeaseKeepAlive.path, { ...stream, kind: "renewal" }],
  [LOCK.Lock.path, { ...unary, kind: "waiter" }],
  [ELECTION.Campaign.path, { ...unary, kind: "waiter" }],
  [KV.RangeStream.path, { ...stream, kind: "call" }],
  [ELECTION.Observe.path, { ...stream, bytes: 18.5 * KIB }],
  [CLIENT.LiveQuery.path, { ...stream, bytes: 14.5 * KIB }],
  [CLIENT.ProposeStream.path, { ...stream, bytes: 13.5 * KIB }],
]);
