import { lastingBytesOf } from "../../grpc/client-memory.ts";
import { CLIENT_PRICES } from "../../grpc/client-prices.ts";
import { KIB, MIB } from "../../utils/byte-units.ts";

/**
 * Connections may take this share of what lasts, so that a crowd that only connects leaves room for
 * watches. With --connections-max, they may take up to the second share.
 */
const CONNECTIONS_SHARE = { usual: 0.46, configured: 0.75 };
/**
 * Most of a TLS connection is outside the heap, so their number follows from the memory limit. With
 * its streams and their garbage, one takes `bytes`: 4,800 such connections took 570 MiB.
 */
const TLS = { bytes: 120 * KIB, share: 0.75, besideBytes: 128 * MIB };
/** The headers of a stream of etcd's Go client, with a token. */
const HEADER_BYTES = 256;
const STREAM_BYTES: number = CLIENT_PRICES.stream + HEADER_BYTES;
/** What a typical client keeps open besides its connection: a watch, a lease and its renewals. */
const WATCH_AND_LEASE_BYTES: number = 2 * STREAM_BYTES + CLIENT_PRICES.watch + CLIENT_PRICES.lease;
/** Some room is left beside the TLS clients, for long keys and the like. */
const TLS_CLIENTS_SHARE = 0.97;

/** How many clients a member accepts. */
export interface ClientPlan {
  /** The size of the budget for everything that clients keep open. */
  readonly bytesMax: number;
  readonly connectionsMax: number;
  /** The most connections that --connections-max can ask for. */
  readonly configuredConnectionsMax: number;
  readonly tlsConnectionsMax: number;
  /** What a TLS connection takes of the budget. */
  readonly tlsConnectionBytes: number;
}

export function planClients(facts: {
  readonly limitBytes: number;
  readonly clientBytes: number;
}): ClientPlan {
  const lastingBytes = lastingBytesOf(facts.clientBytes);
  const { connection, tlsConnection } = CLIENT_PRICES;
  const fitting = (share: number, bytes: number): number =>
    Math.floor((share * lastingBytes) / bytes);
  const tlsConnectionsMax = Math.min(
    Math.floor((TLS.share * (facts.limitBytes - TLS.besideBytes)) / TLS.bytes),
    fitting(CONNECTIONS_SHARE.usual, tlsConnection.heap),
  );
  // TLS also pays for as much of its memory outside the heap as typical clients can afford. Other
  // clients could otherwise fill the heap beside it, and both together would exceed the limit.
  const affordedBytes = fitting(TLS_CLIENTS_SHARE, tlsConnectionsMax) - WATCH_AND_LEASE_BYTES;
  return {
    bytesMax: facts.clientBytes,
    connectionsMax: fitting(CONNECTIONS_SHARE.usual, connection),
    configuredConnectionsMax: fitting(CONNECTIONS_SHARE.configured, connection),
    tlsConnectionsMax,
    tlsConnectionBytes: Math.min(tlsConnection.whole, Math.max(tlsConnection.heap, affordedBytes)),
  };
}

/** Returns how many of each kind fit if a member has nothing else, for the manual and for tests. */
export function capacityOf(plan: ClientPlan): {
  /** Each of these has a connection, a watch and a lease that it keeps alive. */
  readonly clients: number;
  readonly tlsClients: number;
  /** These have ten watches on each stream, and ten streams on each connection. */
  readonly watches: number;
} {
  const fitting = (bytes: number): number => Math.floor(lastingBytesOf(plan.bytesMax) / bytes);
  const { connection, watch } = CLIENT_PRICES;
  const tlsClients = fitting(plan.tlsConnectionBytes + WATCH_AND_LEASE_BYTES);
  return {
    clients: Math.min(plan.connectionsMax, fitting(connection + WATCH_AND_LEASE_BYTES)),
    tlsClients: Math.min(plan.tlsConnectionsMax, tlsClients),
    watches: fitting(watch + STREAM_BYTES / 10 + connection / 100),
  };
}
