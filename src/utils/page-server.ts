import { type IncomingMessage, type Server, type ServerResponse, createServer } from "node:http";
import type { Duplex } from "node:stream";

/**
 * The limits for HTTP requests. The port serves only health probes and metrics scrapes, so slower
 * or larger requests are cut off.
 */
const HEADERS_TIMEOUT_MS = 5000;
const REQUEST_TIMEOUT_MS = 10_000;
const HEADER_BYTES_MAX = 8192;
const CONNECTION_REQUESTS_MAX = 1000;

export interface Page {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

export function textPage(status: number, body: string): Page {
  return { status, contentType: "text/plain; charset=utf-8", body: `${body}\n` };
}

/**
 * Creates an HTTP server for a program's health, metrics and version endpoints. `pageOf` is called
 * with the request's path, without the query string, and returns the response. If it throws or
 * rejects, `failed` is called and the connection is closed.
 */
export function createPageServer(
  pageOf: (path: string) => Page | Promise<Page>,
  failed: (error: unknown, url: string | undefined) => void,
): Server {
  const server = createServer(
    {
      maxHeaderSize: HEADER_BYTES_MAX,
      headersTimeout: HEADERS_TIMEOUT_MS,
      requestTimeout: REQUEST_TIMEOUT_MS,
      connectionsCheckingInterval: 1000,
      keepAliveTimeout: 5000,
    },
    (request, response) => {
      respond(request, response, pageOf).catch((error: unknown) => {
        failed(error, request.url);
        response.destroy();
      });
    },
  );
  server.maxRequestsPerSocket = CONNECTION_REQUESTS_MAX;
  server.on("clientError", refuseGarbage);
  return server;
}

/** Closes the server and its open connections. It may be called more than once. */
export async function closePageServer(server: Server): Promise<void> {
  await new Promise<void>((resolve) => {
    // The only possible error is that the server was closed before.
    server.close(() => resolve());
    server.closeAllConnections();
  });
}

async function respond(
  request: IncomingMessage,
  response: ServerResponse,
  pageOf: (path: string) => Page | Promise<Page>,
): Promise<void> {
  const page =
    request.method === "GET" || request.method === "HEAD"
      ? await pageOf(pathOf(request.url ?? "/"))
      : textPage(405, "only GET and HEAD are answered here");
  response.writeHead(page.status, {
    "content-type": page.contentType,
    "content-length": Buffer.byteLength(page.body),
    "cache-control": "no-store",
    ...(page.status === 405 ? { allow: "GET, HEAD" } : {}),
    // This server never reads request bodies. If the request has one, close the connection after
    // the response instead of reusing it.
    ...(request.headers["content-length"] === undefined &&
    request.headers["transfer-encoding"] === undefined
      ? {}
      : { connection: "close" }),
  });
  response.end(request.method === "HEAD" ? undefined : page.body);
}

/**
 * Returns the path of a request target. If the target is not a valid URL, the path is empty, which
 * matches no page.
 */
function pathOf(target: string): string {
  const base = "http://node";
  return URL.canParse(target, base) ? new URL(target, base).pathname : "";
}

/**
 * Sends an HTTP error response to a malformed, oversized or slow request, and closes the
 * connection.
 */
export function refuseGarbage(error: NodeJS.ErrnoException, socket: Duplex): void {
  if (error.code === "ECONNRESET" || !socket.writable) {
    socket.destroy();
    return;
  }
  const status =
    error.code === "HPE_HEADER_OVERFLOW"
      ? "431 Request Header Fields Too Large"
      : error.code === "ERR_HTTP_REQUEST_TIMEOUT"
        ? "408 Request Timeout"
        : "400 Bad Request";
  socket.end(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`);
}
