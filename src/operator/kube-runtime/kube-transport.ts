import type { Clock } from "../../utils/clock.ts";
import {
  type HttpMethod,
  IsomorphicFetchHttpLibrary,
  type KubeConfig,
  RequestContext,
  type ResponseContext,
} from "./client-node.ts";
import { UserConfig } from "./kubeconfig/user-config.ts";

export interface KubeRequest {
  readonly method: HttpMethod;
  /** The path and query of the request, without the server's address. */
  readonly url: string;
  readonly body?: string;
  readonly contentType?: string;
}

export interface KubeResponse {
  readonly status: number;
  /** The response headers, with names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  text(): Promise<string>;
  /** The body as it arrives; null if there is none. */
  chunks(): AsyncIterable<Uint8Array> | null;
}

/**
 * Sends one HTTP request to the Kubernetes API server, with credentials. A response is returned
 * whatever its status code is, and only a broken connection throws.
 */
export interface KubeTransport {
  send(request: KubeRequest, signal: AbortSignal): Promise<KubeResponse>;
}

type Dispatcher = NonNullable<ReturnType<RequestContext["getDispatcher"]>>;

interface KeptDispatcher {
  readonly value: Dispatcher;
  readonly sinceMs: number;
}

/**
 * The connection pool is replaced after this time, so that certificates that were renewed on disk
 * are read again.
 */
const DISPATCHER_AGE_MAX_MS = 600_000;

/**
 * Sends requests with the credentials, TLS settings and proxies of the library
 * `@kubernetes/client-node`, without its typed clients. The library creates a connection pool for
 * each request (2.0.1, `KubeConfig.createDispatcher`), which costs a TLS handshake for every call.
 * So one pool is kept here instead.
 */
export class ClientNodeTransport implements KubeTransport {
  readonly #server: string;
  readonly #config: KubeConfig;
  readonly #clock: Clock;
  readonly #library = new IsomorphicFetchHttpLibrary();
  #dispatcher: KeptDispatcher | null = null;

  /** @throws Error if the configuration names no cluster. */
  constructor(dependencies: { readonly config: KubeConfig; readonly clock: Clock }) {
    const cluster = dependencies.config.getCurrentCluster();
    if (cluster === null) {
      throw new Error(
        `the kubeconfig's current context "${dependencies.config.getCurrentContext()}" names no cluster that the file holds`,
      );
    }
    this.#server = cluster.server.replace(/\/+$/, "");
    this.#config = dependencies.config;
    this.#clock = dependencies.clock;
  }

  get server(): string {
    return this.#server;
  }

  async send(request: KubeRequest, signal: AbortSignal): Promise<KubeResponse> {
    const { response, credential } = await this.#sendOnce(request, signal);
    if (response.status !== 401 || credential === null || !(this.#config instanceof UserConfig)) {
      return response;
    }
    this.#config.renewCredential(credential);
    // The API server has refused the credential with status 401. Drop the connection pool too,
    // because its connections may have been opened with the refused client certificate.
    this.#forgetDispatcher(this.#dispatcher);
    await response.text();
    // Sending the request again is safe, because the API server does not execute a request that
    // fails authentication.
    return (await this.#sendOnce(request, signal)).response;
  }

  async #sendOnce(
    request: KubeRequest,
    signal: AbortSignal,
  ): Promise<{ readonly response: KubeResponse; readonly credential: object | null }> {
    const context = new RequestContext(`${this.#server}${request.url}`, request.method);
    await this.#config.applySecurityAuthentication(context);
    const credential = this.#config instanceof UserConfig ? this.#config.credential : null;
    this.#keepDispatcher(context);
    context.setHeaderParam("Accept", "application/json");
    context.setHeaderParam("User-Agent", "raft-operator");
    context.setSignal(signal);
    if (request.body !== undefined) {
      context.setBody(request.body);
      context.setHeaderParam("Content-Type", request.contentType ?? "application/json");
    }
    const response = await this.#sendOrRenew(context, signal);
    return {
      response: {
        status: response.httpStatusCode,
        headers: response.headers,
        text: () => response.body.text(),
        chunks: () => response.body.stream(),
      },
      credential,
    };
  }

  /** Closes idle connections; those in use close when their requests end. */
  async close(): Promise<void> {
    const old = this.#dispatcher;
    this.#dispatcher = null;
    await old?.value.close();
  }

  /**
   * Sends a request, and drops the connection pool if the request times out. The request's
   * connection may be dead, and so may the others in the pool, for example after a firewall has
   * dropped its state for all of them.
   */
  async #sendOrRenew(context: RequestContext, signal: AbortSignal): Promise<ResponseContext> {
    const used = this.#dispatcher;
    try {
      return await this.#library.send(context).toPromise();
    } catch (error) {
      if (isTimeout(signal) && this.#dispatcher === used) {
        this.#forgetDispatcher(used);
      }
      throw error;
    }
  }

  #forgetDispatcher(used: KeptDispatcher | null): void {
    this.#dispatcher = null;
    used?.value.close().catch(() => undefined);
  }

  #keepDispatcher(context: RequestContext): void {
    const nowMs = this.#clock.now();
    const kept = this.#dispatcher;
    if (kept !== null && nowMs - kept.sinceMs < DISPATCHER_AGE_MAX_MS) {
      context.setDispatcher(kept.value);
      return;
    }
    const fresh = context.getDispatcher();
    this.#dispatcher = fresh === undefined ? null : { value: fresh, sinceMs: nowMs };
    // A new connection pool has replaced the old one, which now closes after its last request has
    // ended. Watches do not keep it open for long, because they have a timeout. A failure to close
    // it is ignored, since nothing could be done about it.
    kept?.value.close().catch(() => undefined);
  }
}

function isTimeout({ aborted, reason }: AbortSignal): boolean {
  return aborted && reason instanceof DOMException && reason.name === "TimeoutError";
}
