import type { IncomingMessage, ServerResponse } from "node:http";
import { announceReceived } from "../../utils/received-traffic.ts";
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
  readonly #closedCallbacks = new Set<() => void>();
  #bodyFault: RpcError | null = null;
  #isClosed = false;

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
    // In `headers`, Node.js joins the values of a repeated header with commas.
    return this.#request.headersDistinct[name]?.[0] ?? null;
  }

  async *readBody(): AsyncIterable<Uint8Array> {
    if (this.#options.isContinueDue) {
      this.#response.writeContinue();
    }
    const request = this.#request;
    const { socket } = request;
    const ring = (): void => this.#bodyChanged.ring();
    const events = ["readable", "end", "close", "error"] as const;
    for (const event of events) {
      request.on(event, ring);
    }
    // Node.js does not tell an answered request that its connection has closed.
    socket.on("close", ring);
    try {
      while (!request.readableEnded) {
        if (this.#bodyFault !== null) {
          throw this.#bodyFault;
        }
        const piece: unknown = request.read();
        if (piece instanceof Uint8Array) {
          announceReceived(piece.length);
          yield piece;
        } else if (request.destroyed || socket.destroyed) {
          // A destroyed request never emits "end", even if all of its body has arrived.
          throw new RpcError(RPC_CODE.CANCELLED, "the client ended the request before its end");
        } else {
          await this.#bodyChanged.wait();
        }
      }
    } finally {
      for (const event of events) {
        request.off(event, ring);
      }
      socket.off("close", ring);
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
    return this.#isClosed || this.#response.write(piece) ? null : this.#untilTaken();
  }

  end(): void {
    this.#response.end();
  }

  onClosed(callback: () => void): void {
    if (this.#isClosed) {
      callback();
    } else {
      this.#closedCallbacks.add(callback);
    }
  }

  /** The server calls this when the response is complete or the connection has closed. */
  closed(): void {
    this.#isClosed = true;
    for (const callback of this.#closedCallbacks) {
      this.#closedCallbacks.delete(callback);
      callback();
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
        this.#closedCallbacks.delete(taken);
        resolve();
      };
      response.on("drain", taken);
      this.onClosed(taken);
    });
  }
}
