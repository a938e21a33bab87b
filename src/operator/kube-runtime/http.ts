import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Registry } from "prom-client";
import type { HostPort } from "../../utils/host-port.ts";
import { listen } from "../../utils/listen.ts";
import type { Logger } from "../../utils/logger.ts";
import { type Page, closePageServer, createPageServer, textPage } from "../../utils/page-server.ts";
import type { MetricsAccess } from "./metrics-access.ts";

const CONNECTIONS_MAX = 64;
/**
 * The paths of the health probes. They need no authentication, because the kubelet sends no token.
 */
const PROBES: ReadonlySet<string> = new Set(["/healthz", "/livez", "/readyz"]);
const REFUSALS = {
  401: "a bearer token is needed that the API server accepts",
  403: "the token's user may not get /metrics",
  503: "the token cannot be checked now",
} as const;

/**
 * Returns why the operator is not ready, for `/readyz`: one sentence for each problem, or an empty
 * list.
 */
export type ReadinessProbe = () => readonly string[];

/**
 * The operator's HTTP server for probes and metrics.
 *
 * - `/healthz` succeeds while the event loop runs. It ignores the API server, because restarting
 *   the operator would not bring that back.
 * - `/readyz` returns 200 once every kind is listed and watched, also on standby replicas.
 * - `/metrics` serves Prometheus' text format.
 */
export class HealthServer {
  readonly #address: HostPort;
  readonly #registry: Registry;
  readonly #readiness: ReadinessProbe;
  readonly #logger: Logger;
  readonly #server: Server;

  constructor(
    address: HostPort,
    dependencies: {
      readonly registry: Registry;
      readonly readiness: ReadinessProbe;
      readonly logger: Logger;
      /** Authorizes requests for the metrics. If it is null, everybody can read them. */
      readonly access: Pick<MetricsAccess, "statusFor"> | null;
    },
  ) {
    this.#address = address;
    this.#registry = dependencies.registry;
    this.#readiness = dependencies.readiness;
    this.#logger = dependencies.logger;
    this.#server = createPageServer(
      (path) => this.#page(path),
      (error, url) => this.#reportFailure(error, url),
    );
    this.#server.maxConnections = CONNECTIONS_MAX;
    if (dependencies.access !== null) {
      this.#protect(dependencies.access);
    }
  }

  /** Returns the port. @throws ListenError */
  async listen(): Promise<number> {
    const { port } = await listen(this.#server, {
      purpose: "health and metrics",
      address: this.#address,
    });
    return port;
  }

  /** Idempotent; closes open connections. */
  async close(): Promise<void> {
    await closePageServer(this.#server);
  }

  /**
   * Wraps the server's request handlers in a check of the bearer token, since the handlers
   * themselves see no headers. Every path except the probes needs the token, so that no other
   * spelling of `/metrics` bypasses the check.
   */
  #protect(access: Pick<MetricsAccess, "statusFor">): void {
    const server = this.#server;
    const pages = server.listeners("request");
    const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      const isProbe = PROBES.has(request.url?.split("?")[0] ?? "");
      const status = isProbe ? 200 : await access.statusFor(request.headers.authorization);
      if (status === 200) {
        pages.forEach((page) => void Reflect.apply(page, server, [request, response]));
        return;
      }
      response.writeHead(status, {
        "content-type": "text/plain; charset=utf-8",
        connection: "close",
        ...(status === 401 ? { "www-authenticate": "Bearer" } : {}),
      });
      response.end(`${REFUSALS[status]}\n`);
    };
    server.removeAllListeners("request");
    server.on("request", (request: IncomingMessage, response: ServerResponse) => {
      answer(request, response).catch((error: unknown) => {
        this.#reportFailure(error, request.url);
        response.destroy();
      });
    });
  }

  #reportFailure(error: unknown, url: string | undefined): void {
    this.#logger.warn("http request failed", { url, error });
  }

  async #page(path: string): Promise<Page> {
    switch (path) {
      case "/healthz":
      case "/livez":
        return textPage(200, "ok");
      case "/readyz": {
        const causes = this.#readiness();
        return causes.length === 0 ? textPage(200, "ok") : textPage(503, causes.join("\n"));
      }
      case "/metrics":
        return {
          status: 200,
          contentType: this.#registry.contentType,
          body: await this.#registry.metrics(),
        };
      default:
        return textPage(404, "known paths: /healthz /readyz /metrics");
    }
  }
}
