import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { listen } from "../../../utils/listen.ts";
import { closePageServer, refuseGarbage } from "../../../utils/page-server.ts";
import type { Reply } from "./live-state.ts";
import type { PageFile } from "./page-files.ts";
import { isOwnRequest, pathBehind } from "./request-guard.ts";

const HEADERS_TIMEOUT_MS = 10_000;
/**
 * The size limit for the HTTP request headers of `raftctl ui`. It is large because the URL contains
 * the stored key that the user views, which can be long.
 */
const HEADER_BYTES_MAX = 64 * 1024;

/**
 * Response headers that keep the web page from loading anything from other origins, and from
 * running any text stored in the cluster as a script.
 */
const SECURITY_FIELDS = {
  "content-security-policy": [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join("; "),
  "x-content-type-options": "nosniff",
  "referrer-policy": "no-referrer",
  "cross-origin-resource-policy": "same-origin",
  "cross-origin-opener-policy": "same-origin",
  "cache-control": "no-store",
} as const;

/** Replies to a question of the page. Returns null if the path is unknown. */
export type Questions = (path: string, query: URLSearchParams) => Promise<Reply<unknown> | null>;

export interface LiveServerOptions {
  /** The port to listen on. 0 picks any free port. */
  readonly port: number;
  /**
   * The secret part of the URL of the `raftctl ui` web page. Whoever knows it can read everything.
   */
  readonly token: string;
}

/** Serves the web page of `raftctl ui` on loopback. It has no request that changes anything. */
export class LiveServer {
  readonly #options: LiveServerOptions;
  readonly #files: ReadonlyMap<string, PageFile>;
  readonly #questions: Questions;
  readonly #failed: (error: unknown) => void;
  readonly #server: Server;

  constructor(
    options: LiveServerOptions,
    dependencies: {
      readonly files: ReadonlyMap<string, PageFile>;
      readonly questions: Questions;
      /** Called with any unexpected error, which means a bug. */
      readonly failed: (error: unknown) => void;
    },
  ) {
    this.#options = options;
    this.#files = dependencies.files;
    this.#questions = dependencies.questions;
    this.#failed = dependencies.failed;
    this.#server = createServer(
      { maxHeaderSize: HEADER_BYTES_MAX, headersTimeout: HEADERS_TIMEOUT_MS },
      (request, response) => {
        this.#answer(request, response).catch((error: unknown) => {
          response.destroy();
          this.#failed(error);
        });
      },
    );
    this.#server.on("clientError", refuseGarbage);
  }

  /** Starts listening and returns the URL of the `raftctl ui` web page. @throws ListenError */
  async start(): Promise<string> {
    const address = { host: "127.0.0.1", port: this.#options.port };
    const { port } = await listen(this.#server, { purpose: "the dashboard", address });
    return `http://127.0.0.1:${port}/${this.#options.token}/`;
  }

  /** Stops listening and closes all open connections. */
  async close(): Promise<void> {
    await closePageServer(this.#server);
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const target = request.url ?? "/";
    const url = URL.canParse(target, "http://page") ? new URL(target, "http://page") : null;
    const path = url === null ? null : pathBehind(this.#options.token, url.pathname);
    // The page's own files say nothing about the cluster, and need no token. That lets the page
    // remove the token from the address bar, and still be reloaded.
    const file = url === null ? undefined : this.#files.get(path ?? url.pathname.slice(1));
    if (url === null || (path === null && !file) || !isOwnRequest(request.headers)) {
      // A request with an invalid URL, a wrong secret token or a foreign origin always gets the
      // same empty 404, so that the response reveals neither the reason nor which paths exist.
      response.writeHead(404, { ...SECURITY_FIELDS, "content-length": 0 }).end();
      return;
    }
    if (request.method !== "GET") {
      const fields = { ...SECURITY_FIELDS, allow: "GET", "content-length": 0, connection: "close" };
      response.writeHead(405, fields).end();
      return;
    }
    if (file !== undefined) {
      send(response, { status: 200, ...file });
      return;
    }
    const reply = await this.#questions(path ?? "", url.searchParams);
    send(response, {
      status: reply === null ? 404 : 200,
      contentType: "application/json; charset=utf-8",
      body: Buffer.from(JSON.stringify(reply)),
    });
  }
}

function send(response: ServerResponse, page: PageFile & { readonly status: number }): void {
  response.writeHead(page.status, {
    ...SECURITY_FIELDS,
    "content-type": page.contentType,
    "content-length": page.body.length,
  });
  response.end(page.body);
}
