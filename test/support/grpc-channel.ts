import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
} from "node:http2";
import type { ConnectionOptions } from "node:tls";

export type GrpcAnswer =
  | { readonly kind: "answered"; readonly message: Buffer }
  | {
      readonly kind: "failed";
      readonly code: number;
      readonly message: string;
      readonly trailers: Readonly<IncomingHttpHeaders>;
    }
  /**
   * The connection ended, or no response came in time. If `mayBeSent` is false, the server has
   * certainly not seen the request.
   */
  | { readonly kind: "lost"; readonly mayBeSent: boolean };

export interface GrpcStream {
  /** Resolves with the reason when the stream has ended. */
  readonly ended: Promise<string>;
  cancel(): void;
}

type Headers = Readonly<Record<string, string>>;

/**
 * gRPC calls with their status, over Node.js's HTTP/2. For clients that make a few hundred
 * calls a second and must know why one failed.
 */
export class GrpcChannel {
  readonly #session: ClientHttp2Session;
  readonly #headers: Headers;
  #isConnected = false;

  private constructor(session: ClientHttp2Session, headers: Headers) {
    this.#session = session;
    this.#headers = headers;
    session.once("connect", () => {
      this.#isConnected = true;
    });
    // Every open call is informed by its own "close" event.
    session.on("error", () => session.destroy());
  }

  /** Connects in the background; calls that come before wait for it. */
  static open(
    address: string,
    options: {
      readonly bearer?: string;
      readonly headers?: Headers;
      readonly tls?: Pick<ConnectionOptions, "ca" | "cert" | "key" | "servername">;
    } = {},
  ): GrpcChannel {
    const { bearer, headers, tls } = options;
    const url = `${tls === undefined ? "http" : "https"}://${address}`;
    const session = connect(url, { ...tls, maxSessionMemory: SESSION_MEGABYTES });
    const login = bearer === undefined ? {} : { authorization: `Bearer ${bearer}` };
    return new GrpcChannel(session, { ...headers, ...login });
  }

  get isClosed(): boolean {
    return this.#session.destroyed || this.#session.closed;
  }

  unary(
    path: string,
    request: Uint8Array,
    options: { readonly timeoutMs: number },
  ): Promise<GrpcAnswer> {
    if (this.isClosed) {
      return Promise.resolve({ kind: "lost", mayBeSent: false });
    }
    return new Promise((resolve) => {
      const stream = this.#request(path, { "grpc-timeout": `${options.timeoutMs}m` });
      const parts: Buffer[] = [];
      let trailers: IncomingHttpHeaders = {};
      let isGivenUp = false;
      const timer = setTimeout(() => {
        isGivenUp = true;
        stream.close(constants.NGHTTP2_CANCEL);
      }, options.timeoutMs + LATE_ANSWER_MS);
      const note = (headers: IncomingHttpHeaders): void => {
        trailers = { ...trailers, ...headers };
      };
      stream.on("response", note);
      stream.on("trailers", note);
      stream.on("data", (part: Buffer) => parts.push(part));
      stream.on("error", () => stream.destroy());
      stream.on("close", () => {
        clearTimeout(timer);
        const isReset = !isGivenUp && stream.rstCode === constants.NGHTTP2_CANCEL;
        resolve(
          toAnswer(Buffer.concat(parts), trailers) ??
            (isReset ? EXPIRED : { kind: "lost", mayBeSent: this.#isConnected }),
        );
      });
      stream.end(framed(request));
    });
  }

  /**
   * Begins a call without a deadline. If `onMessage` is null, the responses are never read, so that
   * flow control stops the server.
   */
  stream(
    path: string,
    request: Uint8Array,
    options: {
      readonly isOnlyRequest: boolean;
      readonly onMessage: ((message: Buffer) => void) | null;
    },
  ): GrpcStream {
    const stream = this.#request(path, {});
    let trailers: IncomingHttpHeaders = {};
    const note = (headers: IncomingHttpHeaders): void => {
      trailers = { ...trailers, ...headers };
    };
    const cancel = (): void => stream.close(constants.NGHTTP2_CANCEL);
    stream.on("response", note).on("trailers", note).on("end", cancel);
    stream.on("error", () => stream.destroy());
    if (options.onMessage !== null) {
      stream.on("data", splitMessages(options.onMessage));
    }
    stream.write(framed(request));
    if (options.isOnlyRequest) {
      stream.end();
    }
    const ended = new Promise<string>((resolve) => {
      stream.on("close", () => {
        const answer = toAnswer(Buffer.alloc(0), trailers);
        resolve(answer?.kind === "failed" ? answer.message : "the stream was closed");
      });
    });
    return { ended, cancel };
  }

  close(): void {
    this.#session.destroy();
  }

  #request(path: string, headers: Headers): ClientHttp2Stream {
    return this.#session.request({
      [constants.HTTP2_HEADER_METHOD]: "POST",
      [constants.HTTP2_HEADER_PATH]: path,
      "content-type": "application/grpc",
      te: "trailers",
      ...this.#headers,
      ...headers,
    });
  }
}

/** With the default of 10, Node.js resets streams when hundreds of them have unread data. */
const SESSION_MEGABYTES = 1000;

function framed(message: Uint8Array): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** Returns a listener for the data of a stream, which calls `onMessage` for each whole message. */
function splitMessages(onMessage: (message: Buffer) => void): (part: Buffer) => void {
  let parts: Buffer[] = [];
  let length = 0;
  let needed = 5;
  return (part) => {
    parts.push(part);
    length += part.length;
    if (length < needed) {
      return;
    }
    let rest = Buffer.concat(parts);
    for (;;) {
      needed = rest.length < 5 ? 5 : 5 + rest.readUInt32BE(1);
      if (rest.length < needed) {
        break;
      }
      onMessage(rest.subarray(5, needed));
      rest = rest.subarray(needed);
    }
    // An empty view would keep the last message in memory.
    parts = rest.length === 0 ? [] : [rest];
    length = rest.length;
  };
}

/** How a server reports that a deadline has passed: it resets the stream. */
const EXPIRED: GrpcAnswer = { kind: "failed", code: 4, message: "deadline exceeded", trailers: {} };
/** A server responds at the deadline, so a response that comes slightly later still counts. */
const LATE_ANSWER_MS = 500;

function toAnswer(body: Buffer, trailers: IncomingHttpHeaders): GrpcAnswer | null {
  const status = trailers["grpc-status"];
  if (typeof status !== "string") {
    return null;
  }
  if (status === "0" && body.length >= 5) {
    return { kind: "answered", message: body.subarray(5, 5 + body.readUInt32BE(1)) };
  }
  const message = trailers["grpc-message"];
  return {
    kind: "failed",
    code: Number(status),
    message: typeof message === "string" ? decodeURIComponent(message) : "",
    trailers,
  };
}
