import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { assertNever } from "../../src/utils/assert.ts";
import type { Random } from "./random.ts";

export const FAULTS = [
  "failed request",
  "failed response",
  "lost response",
  "broken body",
  "short body",
  "empty body",
  "empty response",
  "login page",
  "delay",
] as const;
export type Fault = (typeof FAULTS)[number];

const STATUSES = [404, 408, 429, 500, 502, 503, 504];
const HTML = { "content-type": "text/html" };

/** Decides which requests go wrong. Faults often come in runs, as during an outage. */
export class Weather {
  /** The chance that a fault, or a run of them, begins with a request. */
  percent = 0;
  readonly seen: Set<Fault> = new Set();
  readonly random: Random;
  #run: Fault[] = [];

  constructor(random: Random) {
    this.random = random;
  }

  next(): Fault | null {
    if (this.percent === 0) {
      return null;
    }
    if (this.#run.length === 0 && this.random.chance(this.percent)) {
      const fault = this.random.pick(FAULTS);
      this.#run = Array.from({ length: this.random.pick([1, 1, 2, 3]) }, () => fault);
    }
    const fault = this.#run.pop() ?? null;
    if (fault !== null) {
      this.seen.add(fault);
    }
    return fault;
  }
}

interface Options {
  readonly upstream: string;
  readonly weather: Weather;
  /** The gateway's own certificate. It is needed if the upstream server speaks TLS. */
  readonly tls?: https.ServerOptions;
  /** May change a request before it is passed on. */
  readonly adapt?: (url: URL, headers: http.IncomingHttpHeaders) => void;
}

/** A reverse proxy on loopback that cuts, empties, delays and fails the responses of a server. */
export class UnreliableGateway implements AsyncDisposable {
  url = "";
  readonly #options: Options;
  readonly #server: http.Server;

  private constructor(options: Options) {
    this.#options = options;
    const listener: http.RequestListener = (request, response) => {
      this.#serve(request, response).catch(() => response.destroy());
    };
    const { tls } = options;
    this.#server = tls ? https.createServer(tls, listener) : http.createServer(listener);
  }

  static async start(options: Options): Promise<UnreliableGateway> {
    const gateway = new UnreliableGateway(options);
    await once(gateway.#server.listen(0, "127.0.0.1"), "listening");
    const { port } = gateway.#server.address() as AddressInfo;
    gateway.url = `${new URL(options.upstream).protocol}//127.0.0.1:${port}`;
    return gateway;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), "close");
  }

  async #serve(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
    const { weather } = this.#options;
    const content = await buffer(request);
    const fault = weather.next();
    const [errorStatus, share] = [weather.random.pick(STATUSES), weather.random.unit()];
    if (fault === "failed request" || fault === "login page") {
      const status = fault === "login page" ? 200 : errorStatus;
      response.writeHead(status, HTML).end("<html><body><hr>Sorry</body></html>");
      return;
    }
    const answer = await this.#forward(request, content);
    const body = await buffer(answer);
    const status = answer.statusCode ?? 502;
    const { connection: _, "transfer-encoding": __, ...headers } = answer.headers;
    const { "content-length": ___, ...unsized } = headers;
    const start = body.subarray(0, Math.floor(body.length * share));
    switch (fault) {
      case "failed response":
        response.writeHead(errorStatus).end();
        return;
      case "lost response":
        response.destroy();
        return;
      case "broken body":
        response.writeHead(status, headers).write(start, () => response.destroy());
        return;
      case "short body":
        response.writeHead(status, unsized).end(start);
        return;
      case "empty body":
        response.writeHead(status, body.length > 0 ? { ...headers, "content-length": 0 } : headers);
        response.end();
        return;
      case "empty response":
        response.writeHead(200, { "content-length": 0 }).end();
        return;
      case "delay":
      case null:
        await sleep(fault === null ? 0 : share * 100);
        response.writeHead(status, headers).end(body);
        return;
      default:
        assertNever(fault);
    }
  }

  #forward(request: http.IncomingMessage, content: Buffer): Promise<http.IncomingMessage> {
    const { upstream, adapt, tls } = this.#options;
    const url = new URL(request.url ?? "", upstream);
    const { expect: _, ...headers } = request.headers;
    adapt?.(url, headers);
    return new Promise((resolve, reject) => {
      const options = { method: request.method, headers, agent: false };
      (tls ? https : http).request(url, options, resolve).on("error", reject).end(content);
    });
  }
}
