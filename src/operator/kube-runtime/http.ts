import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Registry } from "prom-client";
import type { HostPort } from "../../utils/host-port.ts";
import { listen } from "../../utils/listen.ts";
import type { Logger } from "../../utils/logger.ts";
import { type Page, closePageServer, createPageServer, textPage } from "../../utils/page-server.ts";
import type { MetricsAccess } from "./metrics-access.ts";

const CONNECTIONS_MAX = 64;
/** The kubelet sends no token with its probes. */
const PROBES: ReadonlySet<string> = new Set(["/healthz", "/livez", "/readyz"]);
const REFUSALS = {
  401: "a bearer token is needed that the API server accepts",
  403: "the token's user may not get /metrics",
  503: "the token cannot be checked now",
} as const;

/** For `/readyz`: one sentence for each problem; empty if there is none. */
export type ReadinessProbe = () => readonly string[];

/**
 * `/healthz` answers while the event loop runs. It ignores the API server, because a restart would
 * not bring that back. `/readyz` is 200 once every kind is listed and watched, also on standbys.
 * `/metrics` has Prometheus' text format.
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
      /** Null: everybody can read the metrics. */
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
   * Pages see no headers, so the token is checked before they get the request. Every path except
   * those of probes needs it, so no other spelling of `/metrics` gets around it.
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
