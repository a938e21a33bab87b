import { type IncomingMessage, type Server, type ServerResponse, createServer } from "node:http";
import type { Socket } from "node:net";
import type { Clock } from "../../utils/clock.ts";
import { refuseGarbage } from "../../utils/page-server.ts";
import type { CallCharge } from "../client-memory.ts";
import { CLIENT_PRICES } from "../client-prices.ts";
import { CALL_BYTES, type RequestMemory } from "../request-memory.ts";
import { RpcError } from "../rpc-error.ts";
import { HEADER_LIST_BYTES_MAX } from "../limits.ts";
import { Http1Exchange } from "./http1-exchange.ts";
import type { HttpExchange } from "./http-exchange.ts";

/**
 * How long the rest of a body may still come in after its request was answered. Closing a socket
 * with unread data would discard the answer.
 */
const LINGER_MS = 1000;
/** Finds clients that are gone without closing their connection, as PING does with HTTP/2. */
const KEEPALIVE_MS = 60_000;

export interface Http1ServerOptions {
  /** How long a request's headers may take to arrive, from its first byte on. */
  readonly headersTimeoutMs: number;
  /** How long a connection may stay idle between two requests. By default there is no limit. */
  readonly idleTimeoutMs?: number;
  /** The most requests that a client may pipeline on one connection without having responses. */
  readonly requestsMax: number;
}

export interface Http1ServerDependencies {
  readonly clock: Clock;
  /**
   * The memory budget that all requests on this listening port share. Pipelined requests also count
   * against it while they wait.
   */
  readonly memory: RequestMemory;
  /** Serves one request. It must not throw. */
  readonly serve: (exchange: HttpExchange, socket: Socket) => void;
  /** Returns true while each response should make its client reconnect. */
  readonly isDismissing?: () => boolean;
  /** Called when a connection is closed. */
  readonly onClosed: () => void;
}

/** The unanswered requests of a connection, oldest first, with the release of their memory. */
type Waiting = Map<Http1Exchange, () => void>;

/**
 * Serves HTTP/1.1 on connections that another server has accepted. The requests of a connection are
 * served one after another, even if the client does not wait for the answers.
 */
export class Http1Server {
  readonly #options: Http1ServerOptions;
  readonly #dependencies: Http1ServerDependencies;
  readonly #server: Server;
  readonly #connections = new Map<Socket, Waiting>();
  readonly #dismissed = new WeakSet<Socket>();
  #isDraining = false;

  constructor(options: Http1ServerOptions, dependencies: Http1ServerDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#server = createServer({
      maxHeaderSize: HEADER_LIST_BYTES_MAX,
      headersTimeout: options.headersTimeoutMs,
      // Node.js's timeout for receiving a whole request is turned off, because the body of a
      // streaming call may keep arriving for as long as its client wants.
      requestTimeout: 0,
      connectionsCheckingInterval: 1000,
      keepAliveTimeout: options.idleTimeoutMs ?? 0,
    });
    this.#server.on("request", (request, response) => this.#receive(request, response, false));
    this.#server.on("checkContinue", (request, response) => this.#receive(request, response, true));
    this.#server.on("clientError", refuseGarbage);
    // This HTTP server never listens itself, because it is handed sockets that another server has
    // accepted. Node.js only starts checking timeouts on the "listening" event, so that event is
    // emitted by hand.
    this.#server.emit("listening");
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** Takes over a connection. The socket must not have emitted its first bytes yet. */
  accept(socket: Socket): void {
    const waiting: Waiting = new Map();
    this.#connections.set(socket, waiting);
    socket.setKeepAlive(true, KEEPALIVE_MS);
    socket.once("close", () => {
      this.#connections.delete(socket);
      // Node.js 20 emits no "close" for a response that is queued behind another one.
      for (const exchange of waiting.keys()) {
        this.#release(exchange, waiting);
      }
      this.#dependencies.onClosed();
    });
    this.#server.emit("connection", socket);
  }

  /** Closes idle connections now, and the others after their next answer. */
  drain(): void {
    this.#isDraining = true;
    this.#server.closeIdleConnections();
  }

  /** Closes one connection after its next response. */
  dismiss(socket: Socket): void {
    this.#dismissed.add(socket);
  }

  /** Closes every connection at once. Idempotent. */
  close(): void {
    // Closing the server stops Node.js's periodic check of the timeouts.
    this.#server.close();
    for (const socket of this.#connections.keys()) {
      socket.destroy();
    }
  }

  #receive(request: IncomingMessage, response: ServerResponse, isContinueDue: boolean): void {
    const { socket } = request;
    const waiting = this.#connections.get(socket);
    if (waiting === undefined || waiting.size >= this.#options.requestsMax) {
      socket.destroy();
      return;
    }
    const isBehindOthers = waiting.size > 0;
    const release = this.#reserve(request, isBehindOthers);
    // A refusal would have to wait behind the other responses, and there is no memory for that. The
    // first request needs none to be refused, which happens as soon as its body is read.
    if (release === null && isBehindOthers) {
      socket.destroy();
      return;
    }
    const exchange = new Http1Exchange(
      {
        isContinueDue,
        isLast: () =>
          this.#isDraining ||
          this.#dismissed.has(socket) ||
          this.#dependencies.isDismissing?.() === true,
      },
      { request, response },
    );
    response.once("finish", () => this.#limitRest(request));
    response.once("close", () => {
      this.#release(exchange, waiting);
      const [next] = waiting.keys();
      // After the last response of a connection, a request must not run, as it cannot be answered.
      if (next !== undefined && socket.writable) {
        this.#dependencies.serve(next, socket);
      } else if (this.#isDraining) {
        this.#server.closeIdleConnections();
      } else if (this.#dismissed.has(socket)) {
        socket.destroySoon();
      }
    });
    waiting.set(exchange, release ?? (() => undefined));
    if (waiting.size === 1 && socket.writable) {
      this.#dependencies.serve(exchange, socket);
    }
  }

  /** Returns the function that releases the request's memory, or null if there is none for it. */
  #reserve(request: IncomingMessage, isBehindOthers: boolean): (() => void) | null {
    const { memory } = this.#dependencies;
    const bytes = waitingBytes(request, isBehindOthers);
    let charge: CallCharge | null = null;
    try {
      charge = isBehindOthers ? memory.admit("call", CLIENT_PRICES.call) : null;
      memory.take(bytes);
    } catch (error) {
      charge?.release();
      if (!(error instanceof RpcError)) {
        throw error;
      }
      return null;
    }
    return () => {
      charge?.release();
      memory.take(-bytes);
    };
  }

  /** Frees the memory of a request and ends its work, unless that has been done before. */
  #release(exchange: Http1Exchange, waiting: Waiting): void {
    const release = waiting.get(exchange);
    if (release !== undefined) {
      waiting.delete(exchange);
      release();
      exchange.closed();
    }
  }

  /**
   * Discards the rest of the body of an answered request, and closes the connection if that takes
   * too long.
   */
  #limitRest(request: IncomingMessage): void {
    if (!request.complete) {
      const { socket } = request;
      const timer = this.#dependencies.clock.after(LINGER_MS, () => socket.destroy());
      const stop = (): void => {
        timer[Symbol.dispose]();
        socket.off("close", stop);
      };
      request.once("end", stop);
      socket.once("close", stop);
    }
    request.resume();
  }
}

/**
 * Estimates the memory that an HTTP/1.1 request takes while it waits to be served. `isBehindOthers`
 * is true if earlier requests on the connection are still being served; Node.js buffers a part of
 * the body even then.
 */
function waitingBytes(request: IncomingMessage, isBehindOthers: boolean): number {
  const { headers, rawHeaders, readableHighWaterMark } = request;
  const hasBody = "content-length" in headers || "transfer-encoding" in headers;
  const headerBytes = rawHeaders.reduce((sum, { length }) => sum + length, 0);
  return CALL_BYTES + headerBytes + (hasBody && isBehindOthers ? readableHighWaterMark : 0);
}
