/** Makes single HTTP requests. Nothing here retries a request or follows a redirect. */
import {
  type ClientRequest,
  request as httpRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
} from "node:http";
import { request as httpsRequest } from "node:https";
import { MIB } from "../../utils/byte-units.ts";
import { ProblemError, temporary } from "../buckets/bucket-problems.ts";
import type { BucketAgents } from "../buckets/bucket-store.ts";

/** A page of 1,000 objects fits into this limit even if each has the longest possible name. */
const RESULT_BYTES_MAX = 8 * MIB;
const ERROR_BYTES_MAX = 64 * 1024;

export interface HttpRequest {
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string>>;
  /** The pieces of the body. They are sent one after the other, so that no part is copied. */
  readonly body?: readonly Buffer[];
  readonly signal?: AbortSignal;
}

/** A response whose body has not been read. */
export interface Exchange {
  readonly request: ClientRequest;
  readonly response: IncomingMessage;
}

export interface HttpReply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export function sendRequest(agents: BucketAgents, outgoing: HttpRequest): Promise<Exchange> {
  const { method, url, headers = {}, body = [], signal } = outgoing;
  const bytes = body.reduce((sum, piece) => sum + piece.length, 0);
  const options = {
    method,
    headers: method === "GET" ? headers : { ...headers, "content-length": String(bytes) },
    ...(signal === undefined ? {} : { signal }),
  };
  return new Promise((resolve, reject) => {
    const request =
      url.protocol === "https:"
        ? httpsRequest(url, { ...options, agent: agents.https })
        : httpRequest(url, { ...options, agent: agents.http });
    request.on("error", reject).once("response", (response) => resolve({ request, response }));
    body.forEach((piece) => request.write(piece));
    request.end();
  });
}

/** Reads a response into memory. The text of an error is cut off if it is too long. */
export async function readReply({ request, response }: Exchange): Promise<HttpReply> {
  const { statusCode: status = 0, headers } = response;
  const bytesMax = isSuccess(status) ? RESULT_BYTES_MAX : ERROR_BYTES_MAX;
  const body: AsyncIterable<Buffer> = response;
  const pieces: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const piece of body) {
      pieces.push(piece);
      bytes += piece.length;
      if (bytes > bytesMax) {
        break;
      }
    }
  } finally {
    // A server may respond before it has read the body, whose memory the caller is about to reuse.
    if (!request.writableFinished) {
      request.destroy();
    }
  }
  if (bytes > bytesMax && isSuccess(status)) {
    throw unexpectedReply(`has more than ${bytesMax / MIB} MiB`);
  }
  return { status, headers, text: Buffer.concat(pieces).toString("utf8", 0, bytesMax) };
}

export function isSuccess(status: number): boolean {
  return status >= 200 && status < 300;
}

/** Reports a successful response that Google would not send, such as the login page of a proxy. */
export function unexpectedReply(fault: string): ProblemError {
  return new ProblemError(
    temporary(({ location }) => `the response for ${location} ${fault}: check the endpoint`),
  );
}

/** Removes the secrets of a request from a server's message, which may repeat them in any form. */
export function hideSecrets(message: string, secrets: readonly string[]): string {
  return secrets
    .filter((secret) => secret !== "")
    .flatMap((secret) => [secret, encodeURIComponent(secret)])
    .reduce((text, secret) => text.replaceAll(secret, "..."), message);
}
