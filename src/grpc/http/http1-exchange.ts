import type { IncomingMessage, ServerResponse } from "node:http";
import { WakeUp } from "../../utils/wake-up.ts";
import { RPC_CODE, RpcError } from "../rpc-error.ts";
import type { HttpExchange, HttpHead } from "./http-exchange.ts";

export interface Http1ExchangeOptions {
  /** True if the client waits for "100 Continue" before it sends the body. */
  readonly isContinueDue: boolean;
  /**
   * Returns true if a response that starts now is the last one on its connection, which is closed
   * afterwards.
   */
  readonly isLast: () => boolean;
}

/** An HTTP/1.1 request and its response. */
export class Http1Exchange implements HttpExchange {
  readonly method: string;
  readonly target: string;
  readonly peerName: string;
  readonly #options: Http1ExchangeOptions;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #bodyChanged = new WakeUp();
  #bodyFault: RpcError | null = null;

  constructor(
    options: Http1ExchangeOptions,
    dependencies: { readonly request: IncomingMessage; readonly response: ServerResponse },
  ) {
    const { request, response } = dependencies;
    this.#options = options;
    this.#request = request;
    this.#response = response;
    this.method = request.method ?? "";
    this.target = request.url ?? "";
    this.peerName = `${request.socket.remoteAddress}:${request.socket.remotePort}`;
  }

  get progress(): number {
    const { socket } = this.#request;
    return socket.bytesWritten - socket.writableLength;
  }

  header(name: string): string | null {
    const value = this.#request.headers[name];
    return (typeof value === "object" ? value[0] : value) ?? null;
  }

  async *readBody(): AsyncIterable<Uint8Array> {
    if (this.#options.isContinueDue) {
      this.#response.writeContinue();
    }
    const request = this.#request;
    const ring = (): void => this.#bodyChanged.ring();
    const events = ["readable", "end", "close", "error"] as const;
    for (const event of events) {
      request.on(event, ring);
    }
    try {
      while (!request.readableEnded) {
        if (this.#bodyFault !== null) {
          throw this.#bodyFault;
        }
        const piece: unknown = request.read();
        if (piece instanceof Uint8Array) {
          yield piece;
        } else if (request.destroyed && !request.complete) {
          throw new RpcError(RPC_CODE.CANCELLED, "the client ended the request before its end");
        } else {
          await this.#bodyChanged.wait();
        }
      }
    } finally {
      for (const event of events) {
        request.off(event, ring);
      }
    }
  }

  stopBody(error: RpcError): void {
    this.#bodyFault = error;
    this.#bodyChanged.ring();
  }

  answer(head: HttpHead, body: string): void {
    this.begin(head);
    // Node.js adds the Content-Length header, because no part of the body was sent yet.
    this.#response.end(body);
  }

  begin({ status, fields }: HttpHead): void {
    this.#response.statusCode = status;
    for (const [name, value] of Object.entries(fields)) {
      this.#response.setHeader(name, value);
    }
    if (this.#options.isLast()) {
      this.#response.setHeader("connection", "close");
    }
  }

  write(piece: string): Promise<void> | null {
    return this.#response.destroyed || this.#response.write(piece) ? null : this.#untilTaken();
  }

  end(): void {
    this.#response.end();
  }

  onClosed(callback: () => void): void {
    if (this.#response.destroyed) {
      callback();
    } else {
      this.#response.once("close", callback);
    }
  }

  destroyConnection(): void {
    this.#request.socket.destroy();
  }

  async #untilTaken(): Promise<void> {
    const response = this.#response;
    await new Promise<void>((resolve) => {
      const taken = (): void => {
        response.off("drain", taken);
        response.off("close", taken);
        resolve();
      };
      response.on("drain", taken);
      response.on("close", taken);
    });
  }
}
