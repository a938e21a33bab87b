import { connect, constants, type IncomingHttpHeaders } from "node:http2";

const PREFIX_BYTES = 5;
/**
 * How much a member may send ahead. With HTTP/2's default of 64 KiB, every reader would be slow on
 * a busy machine.
 */
const WINDOW_BYTES = 1024 * 1024;

/** A stream has ended without success. The code is null if the connection broke or was left. */
export class StreamError extends Error {
  override readonly name = "StreamError";
  readonly code: number | null;

  constructor(code: number | null, message: string) {
    super(code === null ? message : `${code} ${message}`);
    this.code = code;
  }
}

export interface StreamOptions {
  readonly address: string;
  readonly token: string;
  /** When it is aborted, the client leaves. */
  readonly signal?: AbortSignal;
  /** Called after each piece that has arrived. Nothing more is read until it resolves. */
  readonly throttle?: (bytes: number) => Promise<void>;
}

/**
 * Sends one request on a connection of its own, and yields the messages of the response. A gRPC
 * library reads ahead, but this reads only on demand, so the member really feels a slow client.
 *
 * @throws StreamError
 */
export async function* serverStream(
  call: { readonly path: string; readonly request: Uint8Array; readonly staysOpen?: boolean },
  { address, token, signal, throttle }: StreamOptions,
): AsyncGenerator<Buffer, void, void> {
  const session = connect(`http://${address}`, { settings: { initialWindowSize: WINDOW_BYTES } });
  session.once("connect", () => {
    // Node.js emits this event even if the session has ended meanwhile.
    if (!session.destroyed) {
      session.setLocalWindowSize(WINDOW_BYTES);
    }
  });
  // The stream below fails with the same error.
  session.on("error", () => session.destroy());
  const leave = (): void => session.destroy();
  signal?.addEventListener("abort", leave, { once: true });
  try {
    const stream = session.request({
      [constants.HTTP2_HEADER_METHOD]: "POST",
      [constants.HTTP2_HEADER_PATH]: call.path,
      "content-type": "application/grpc",
      te: "trailers",
      authorization: `Bearer ${token}`,
    });
    let status: IncomingHttpHeaders = {};
    for (const event of ["response", "trailers"]) {
      stream.on(event, (headers: IncomingHttpHeaders) => {
        status = { ...status, ...headers };
      });
    }
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeUInt32BE(call.request.length, 1);
    stream.write(Buffer.concat([prefix, call.request]));
    if (call.staysOpen !== true) {
      stream.end();
    }
    if (signal?.aborted === true) {
      leave();
    }
    const messages = new MessageSplitter();
    for await (const piece of untilBroken(stream)) {
      await throttle?.(piece.length);
      yield* messages.add(piece);
    }
    const code = status["grpc-status"];
    if (code === undefined) {
      throw new StreamError(null, "the connection was lost");
    }
    if (code !== "0") {
      throw new StreamError(Number(code), decodeURIComponent(String(status["grpc-message"])));
    }
  } finally {
    signal?.removeEventListener("abort", leave);
    leave();
  }
}

/** A broken connection ends the pieces. The caller notices that from the missing status. */
async function* untilBroken(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void, void> {
  try {
    yield* pieces;
  } catch (error) {
    if (!(error instanceof Error && "code" in error)) {
      throw error;
    }
  }
}

class MessageSplitter {
  #pieces: Buffer[] = [];
  #bytes = 0;
  /** Pieces are only joined once there are so many bytes, so that each is copied once. */
  #neededBytes = PREFIX_BYTES;

  *add(piece: Buffer): Generator<Buffer, void, void> {
    this.#pieces.push(piece);
    this.#bytes += piece.length;
    if (this.#bytes < this.#neededBytes) {
      return;
    }
    let rest = Buffer.concat(this.#pieces);
    for (;;) {
      this.#neededBytes = PREFIX_BYTES + (rest.length < PREFIX_BYTES ? 0 : rest.readUInt32BE(1));
      if (rest.length < this.#neededBytes) {
        break;
      }
      yield rest.subarray(PREFIX_BYTES, this.#neededBytes);
      rest = rest.subarray(this.#neededBytes);
    }
    this.#pieces = [rest];
    this.#bytes = rest.length;
  }
}
