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
  /** Path and query. */
  readonly url: string;
  readonly body?: string;
  readonly contentType?: string;
}

export interface KubeResponse {
  readonly status: number;
  /** With names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  text(): Promise<string>;
  /** The body as it arrives; null if there is none. */
  chunks(): AsyncIterable<Uint8Array> | null;
}

/**
 * Sends one request with the cluster's credentials. Every status code is a response; only a broken
 * connection throws.
 */
export interface KubeTransport {
  send(request: KubeRequest, signal: AbortSignal): Promise<KubeResponse>;
}

type Dispatcher = NonNullable<ReturnType<RequestContext["getDispatcher"]>>;

interface KeptDispatcher {
  readonly value: Dispatcher;
  readonly sinceMs: number;
}

/** Certificates may be renewed on disk, so they are read again after this time. */
const DISPATCHER_AGE_MAX_MS = 600_000;

/**
 * Uses the credentials, TLS and proxies of client-node, without its typed clients. client-node
 * creates a connection pool for each request (2.0.1, `KubeConfig.createDispatcher`), which costs a
 * TLS handshake for every call. So one pool is kept here instead.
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
    // A connection may have been opened with the old certificate.
    this.#forgetDispatcher(this.#dispatcher);
    await response.text();
    // The API server does nothing for a user that it does not know, so this is no repetition.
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
   * A request without an answer may have gone into a dead connection, and others in the pool may be
   * as dead, for example after a firewall has forgotten them all. So the next request opens a new
   * one.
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
    // The old pool closes after its last request; watches end by their own timeout. If closing
    // fails, there is nothing to be done.
    kept?.value.close().catch(() => undefined);
  }
}

function isTimeout({ aborted, reason }: AbortSignal): boolean {
  return aborted && reason instanceof DOMException && reason.name === "TimeoutError";
}
