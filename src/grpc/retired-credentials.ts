import type { Socket } from "node:net";
import type { Entrance } from "../tls/entrance.ts";
import type { Clock } from "../utils/clock.ts";
import type { RpcContext } from "./rpc.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";
import type { StreamCall } from "./stream-call.ts";

const CHECK_INTERVAL_MS = 1000;
/** The most connections that one check closes, because each comes back with a TLS handshake. */
const CLOSED_AT_ONCE_MAX = 100;
/**
 * Expiring certificates are not urgent. A kube-apiserver has a hundred connections, and its
 * requests would stall if they all reconnected together.
 */
const RELEASED_AT_ONCE_MAX = 1;
const OLD_TOKEN = "the admin token was rotated: open the stream again with a new token";
const EXPIRED = "the client's certificate has expired: connect again with a new one";
const OLD_CA =
  "the CA of the client's certificate was rotated: connect again with a new certificate";
const OLD_CERTIFICATE = "the client's certificate expires soon: connect again with the current one";

/** Tells a port which tokens the latest rotation of the admin token has made invalid. */
export interface RetiredTokens {
  /** Returns the same value until another rotation ends. */
  readonly version: () => unknown;
  readonly isUsedBy: (call: Pick<RpcContext, "header">) => boolean;
}

interface Dependencies {
  readonly clock: Clock;
  readonly entrance?: Pick<Entrance, "takeDistrusted" | "takeExpiring" | "takeExpired">;
  readonly retiredTokens?: RetiredTokens;
  readonly streams: Iterable<StreamCall>;
  /** Tells a client to reconnect, and closes its connection when its calls have had their time. */
  readonly dismiss: (socket: Socket, sentence: string) => void;
  /** Does the same as `dismiss`, once the connection's long calls have finished. */
  readonly release: (socket: Socket, sentence: string) => void;
}

/**
 * Ends the streams and connections whose credentials are retired or expired, until the result is
 * disposed of. Tokens are only checked when a call begins, and certificates when a connection
 * begins, so whoever holds a leaked credential could otherwise stay for ever. A connection whose
 * certificate comes close to its expiry is ended too, which shows whether its client has a new one.
 */
export function expelRetired(dependencies: Dependencies): Disposable {
  const { clock, entrance, retiredTokens, streams, dismiss, release } = dependencies;
  let checked = retiredTokens?.version();
  return clock.every(CHECK_INTERVAL_MS, () => {
    for (const socket of entrance?.takeDistrusted(CLOSED_AT_ONCE_MAX) ?? []) {
      dismiss(socket, OLD_CA);
    }
    for (const socket of entrance?.takeExpired(CLOSED_AT_ONCE_MAX) ?? []) {
      dismiss(socket, EXPIRED);
    }
    for (const socket of entrance?.takeExpiring(RELEASED_AT_ONCE_MAX) ?? []) {
      release(socket, OLD_CERTIFICATE);
    }
    const version = retiredTokens?.version();
    if (retiredTokens === undefined || version === checked) {
      return;
    }
    checked = version;
    for (const stream of [...streams].filter(retiredTokens.isUsedBy)) {
      // etcd's clients resume a watch after UNAVAILABLE, and give it up after other codes.
      stream.giveUp(new RpcError(RPC_CODE.UNAVAILABLE, OLD_TOKEN));
    }
  });
}
