import { experimental, status } from "@grpc/grpc-js";
import { PEER_NAMES } from "../transport/peer-names.ts";
import { assert } from "../utils/assert.ts";
import { type HostPort, parseHostPort } from "../utils/host-port.ts";

/** A channel with this scheme finds its host through `PeerResolver`. */
export const PEER_SCHEME = "raft-peer";

/**
 * Lets a channel share the transport's lookups. The resolver of grpc-js starts a lookup for each
 * channel, so repeated calls to one silent name would take every thread that lookups may use.
 */
class PeerResolver implements experimental.Resolver {
  readonly #endpoint: HostPort;
  readonly #listener: experimental.ResolverListener;
  /** Only the latest request gets its result. grpc-js may use a resolver again after `destroy`. */
  #request: symbol | null = null;

  constructor({ path }: experimental.GrpcUri, listener: experimental.ResolverListener) {
    const endpoint = parseHostPort(path);
    assert(endpoint !== null, "the address was parsed before its channel was opened");
    this.#endpoint = endpoint;
    this.#listener = listener;
  }

  static getDefaultAuthority({ path }: experimental.GrpcUri): string {
    return path;
  }

  updateResolution(): void {
    const { host, port } = this.#endpoint;
    const request = Symbol(host);
    this.#request = request;
    PEER_NAMES.find(host, {
      isWanted: () => this.#request === request,
      done: (error, found) => {
        const endpoints = found.map(({ address }) => ({ addresses: [{ host: address, port }] }));
        const result =
          error === null
            ? experimental.statusOrFromValue(endpoints)
            : experimental.statusOrFromError<typeof endpoints>({
                code: status.UNAVAILABLE,
                details: `the name ${host} was not resolved: ${error.message}`,
              });
        this.#listener(result, {}, null, "");
      },
    });
  }

  destroy(): void {
    this.#request = null;
  }
}

experimental.registerResolver(PEER_SCHEME, PeerResolver);
