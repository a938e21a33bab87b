import { isIP } from "node:net";
import type { HttpExchange } from "../../grpc/http/http-exchange.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";

/**
 * A web page can send requests to any address that its reader's machine reaches, also to this port,
 * which requires no password. Browsers name the origin of the page in such requests. That it is
 * this host is not enough: anyone can lead a name of theirs to 127.0.0.1. So the name must be one
 * that only this machine or this cluster has.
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
