import { AdminToken, type AdminTokens, bearer, type TokenSet } from "../../api/admin-token.ts";
import type { Clock } from "../../utils/clock.ts";
import { isLoopback, parseHostPort } from "../../utils/host-port.ts";
import type { Logger } from "../../utils/logger.ts";

/**
 * The admin token that members use if no token file is configured. It is fixed and public, so such
 * members may communicate only over loopback.
 */
const LOCAL_TOKENS: TokenSet = { current: "members-on-one-machine", others: [], retired: [] };

/** @throws AdminTokenError if the file holds no token. */
export function memberToken(
  path: string | null,
  dependencies: { readonly clock: Clock; readonly logger: Logger },
): AdminTokens {
  const local = bearer(LOCAL_TOKENS.current);
  return path === null
    ? {
        accepts: (authorization) => authorization === local,
        authorization: () => local,
        tokens: () => LOCAL_TOKENS,
      }
    : new AdminToken({ path }, dependencies);
}

/**
 * Returns what is wrong with the addresses of a member and its peers. `missingToken` is the name of
 * the option for the token file if that is not set, and otherwise null.
 */
export function peerProblems(
  { address, peers }: { readonly address: string; readonly peers: readonly string[] },
  missingToken: string | null,
): string[] {
  if (!Array.isArray(peers)) {
    return [`peers must be a list of host:port, found ${JSON.stringify(peers)}`];
  }
  return [...new Set<unknown>([address, ...peers])].flatMap((one) => {
    const parsed = typeof one === "string" ? parseHostPort(one) : null;
    if (parsed === null || parsed.port === 0) {
      return [`an address must be host:port, found ${JSON.stringify(one)}`];
    }
    return missingToken === null || isLoopback(parsed.host)
      ? []
      : [`${String(one)} is not on this machine: set ${missingToken} on every member`];
  });
}
