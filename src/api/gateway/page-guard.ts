import { isIP } from "node:net";
import type { HttpExchange } from "../../grpc/http/http-exchange.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";

/**
 * Protects the client port from requests made by foreign web pages. A page can send requests to any
 * address that the browser's machine reaches, including this port, which may require no password.
 * Browsers send the page's origin with such requests. An origin that matches the `Host` header is
 * not enough, because anyone can point their own DNS name at 127.0.0.1 (DNS rebinding). So the
 * origin's host must also be an IP address, or a name of this machine or this cluster.
 *
 * @returns why the request is refused, or null.
 */
export function whyNotOwnPage(
  exchange: Pick<HttpExchange, "header">,
  isOwnName: (name: string) => boolean,
): RpcError | null {
  const origin = exchange.header("origin");
  if (origin === null) {
    return null;
  }
  const page = URL.canParse(origin) ? new URL(origin) : null;
  const name = page?.hostname.replaceAll(/^\[|\]$/g, "") ?? "";
  const isOwn =
    page !== null &&
    page.host === exchange.header("host")?.toLowerCase() &&
    (name === "localhost" || isIP(name) !== 0 || isOwnName(name));
  return isOwn
    ? null
    : new RpcError(
        RPC_CODE.PERMISSION_DENIED,
        `web pages of ${origin} may not use this port: send their requests through a server of your own, without the header Origin`,
      );
}
