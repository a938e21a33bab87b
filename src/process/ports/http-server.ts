import { type Server, type Socket, createServer } from "node:net";
import type { Registry } from "prom-client";
import { type Checks, type HealthAccess } from "../../api/gateway/health.ts";
import { type Page, TEXT_FIELDS, findHealthPage, urlOf } from "../../api/gateway/health-pages.ts";
import { Http1Server } from "../../grpc/http/http1-server.ts";
import type { HttpExchange } from "../../grpc/http/http-exchange.ts";
import { RequestMemory } from "../../grpc/request-memory.ts";
import type { Clock } from "../../utils/clock.ts";
import { limitConnections } from "../../utils/connection-limit.ts";
import type { HostPort } from "../../utils/host-port.ts";
import { listen } from "../../utils/listen.ts";
import type { Logger } from "../../utils/logger.ts";
import type { OpenFilesWatch } from "../../utils/open-files.ts";

/**
 * The time in which a client of the HTTP port must send its request headers. It is short, because
 * that port serves only health probes and metrics scrapes.
 */
const HEADERS_TIMEOUT_MS = 5000;
const IDLE_TIMEOUT_MS = 5000;
const REQUESTS_MAX = 10;
const REQUESTS_BYTES_MAX = 16 * 1024 * 1024;

export interface HttpServerOptions {
  readonly address: HostPort;
  readonly connectionsMax: number;
}

export interface HttpServerDependencies {
  readonly registry: Registry;
  /** The node's metrics plus those with etcd's names, as the client port serves them. */
  readonly etcdRegistry: Registry;
  readonly health: HealthAccess;
  /** The health checks that `/livez` and `/readyz` run. */
  readonly checks: Checks;
  readonly version: () => Readonly<Record<string, unknown>>;
  /** Returns the part of the member's status that needs no login. */
  readonly status: () => object;
  readonly openFiles?: OpenFilesWatch | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Serves `/metrics`, `/status`, `/version`, and etcd's `/health`, `/livez` and `/readyz`. */
export class HttpServer {
  readonly #options: HttpServerOptions;
  readonly #dependencies: HttpServerDependencies;
  readonly #listener: Server;
  readonly #http1: Http1Server;
  /** The open connections, starting with the one that has gone longest without a request. */
  readonly #sockets = new Set<Socket>();

  constructor(options: HttpServerOptions, dependencies: HttpServerDependencies) {
    const { clock, logger } = dependencies;
    this.#options = options;
    this.#dependencies = dependencies;
    this.#http1 = new Http1Server(
      {
        headersTimeoutMs: HEADERS_TIMEOUT_MS,
        idleTimeoutMs: IDLE_TIMEOUT_MS,
        requestsMax: REQUESTS_MAX,
      },
      {
        clock,
        memory: new RequestMemory({ bytesMax: REQUESTS_BYTES_MAX }),
        serve: (exchange, socket) => {
          if (this.#sockets.delete(socket)) {
            this.#sockets.add(socket);
          }
          this.#serve(exchange).catch((error: unknown) => {
            logger.warn("http request failed", { url: exchange.target, error });
            exchange.destroyConnection();
          });
        },
        onClosed: () => undefined,
      },
    );
    this.#listener = createServer((socket) => this.#accept(socket));
    const { connectionsMax } = options;
    limitConnections(this.#listener, { port: "http", connectionsMax }, dependencies);
  }

  /**
   * Starts listening and returns the actual address.
   *
   * @throws ListenError
   */
  async start(): Promise<HostPort> {
    return await listen(this.#listener, { purpose: "http", address: this.#options.address });
  }

  /** Stops listening and closes all open connections. It may be called more than once. */
  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      // The error that the listener may pass to this callback is ignored, because it can only mean
      // that the server was already closed.
      this.#listener.close(() => resolve());
      this.#http1.close();
    });
  }

  /**
   * Keeps the port's last place free by closing the idlest connection. If idle connections could
   * fill the port, the liveness probe would fail, and Kubernetes would restart a healthy member.
   */
  #accept(socket: Socket): void {
    const [idlest] = this.#sockets;
    this.#sockets.add(socket);
    socket.once("close", () => this.#sockets.delete(socket));
    if (idlest !== undefined && this.#sockets.size >= this.#options.connectionsMax) {
      this.#sockets.delete(idlest);
      idlest.destroy();
    }
    this.#http1.accept(socket);
  }

  async #serve(exchange: HttpExchange): Promise<void> {
    const isRead = exchange.method === "GET" || exchange.method === "HEAD";
    const { head, body } = isRead
      ? await this.#page(urlOf(exchange.target))
      : textPage(405, "Method Not Allowed", { allow: "GET, HEAD" });
    exchange.answer({ ...head, fields: { ...head.fields, "cache-control": "no-store" } }, body);
  }

  async #page(url: URL): Promise<Page> {
    const { etcdRegistry, version, status } = this.#dependencies;
    const healthPage = findHealthPage(url, this.#dependencies);
    if (healthPage !== null) {
      return await healthPage();
    }
    switch (url.pathname) {
      case "/version":
        return jsonPage(version());
      case "/status":
        return jsonPage(status());
      case "/metrics": {
        // A scraper asks for the metrics under etcd's names with `?names=etcd`.
        const isForEtcd = url.searchParams.get("names") === "etcd";
        const registry = isForEtcd ? etcdRegistry : this.#dependencies.registry;
        return {
          head: { status: 200, fields: { "content-type": registry.contentType } },
          body: await registry.metrics(),
        };
      }
      default:
        return textPage(
          404,
          "not found: this port serves /metrics, /health, /livez, /readyz, /status and /version",
        );
    }
  }
}

function jsonPage(value: object): Page {
  const head = { status: 200, fields: { "content-type": "application/json" } };
  return { head, body: `${JSON.stringify(value)}\n` };
}

function textPage(
  status: number,
  sentence: string,
  fields: Readonly<Record<string, string>> = {},
): Page {
  return { head: { status, fields: { ...TEXT_FIELDS, ...fields } }, body: `${sentence}\n` };
}
