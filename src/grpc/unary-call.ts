import type { Buffer } from "node:buffer";
import { WakeUp } from "../utils/wake-up.ts";
import { MessageReader, wholeMessage, type WireMessage } from "./grpc-wire.ts";
import { Http2Call, type Http2CallDependencies, type Http2CallOptions } from "./http2-call.ts";
import { ERROR_CODE } from "./http2/protocol.ts";
import type { DividedAnswer } from "./rpc.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";

const NOTHING = new Uint8Array(0);

/** Receives the requests of a unary method. */
export interface UnaryListener {
  /** Called when the client has sent its one request and closed its side of the stream. */
  requested(call: UnaryCall, request: Uint8Array): void;
  /** Called if no valid request arrived. `error` says why. */
  failed(call: UnaryCall, error: unknown): void;
}

/** A call with one request. */
export class UnaryCall extends Http2Call {
  readonly #listener: UnaryListener;
  /** Reassembles a request that arrives in several pieces. It is null until that is needed. */
  #reader: MessageReader | null = null;
  #request: WireMessage | null = null;
  /**
   * True once this call's request is complete or has failed. The listener that runs the method is
   * told about that, and is then responsible for closing the call.
   */
  #isTold = false;
  readonly #taken = new WakeUp();

  constructor(
    options: Http2CallOptions,
    dependencies: Http2CallDependencies,
    listener: UnaryListener,
  ) {
    super(options, dependencies);
    this.#listener = listener;
    this.arrive();
  }

  /**
   * Sends the response part by part, as fast as the client reads it, and then the status.
   * `limitWait` is called for each part, and its result is disposed when the client has read it.
   * Resolves to false if the client has left before the end.
   *
   * @throws the error from producing a part. The stream is then reset, so the client knows that the
   * response is incomplete.
   */
  async answerInParts(answer: DividedAnswer, limitWait: () => Disposable): Promise<boolean> {
    this.beginMessage(answer);
    try {
      for await (const part of answer.parts) {
        this.stream.write({ head: part, body: NOTHING });
        using _limit = limitWait();
        await this.#sent();
        if (!this.stream.isOpen) {
          return false;
        }
      }
    } catch (error) {
      // Producing a part of the response failed after the length of the whole message was sent. A
      // gRPC status cannot follow an incomplete message, so the stream is reset instead.
      this.stream.reset(ERROR_CODE.INTERNAL_ERROR);
      throw error;
    }
    this.end();
    return true;
  }

  /** Waits until the socket no longer holds anything that was written, or the stream is closed. */
  async #sent(): Promise<void> {
    const { stream } = this;
    while (stream.isOpen && stream.queuedBytes > 0) {
      await this.#taken.wait();
    }
    const socket = { isDone: false };
    stream.afterWrite(() => {
      socket.isDone = true;
      this.#taken.ring();
    });
    while (stream.isOpen && !socket.isDone) {
      await this.#taken.wait();
    }
  }

  override giveUp(error: RpcError): void {
    this.#refuse(error);
  }

  override drained(): void {
    this.#taken.ring();
  }

  override receiveData(bytes: Buffer): void {
    this.stream.consume(bytes.length);
    if (this.#isTold) {
      return;
    }
    try {
      const whole = this.#reader === null ? wholeMessage(bytes, this.messageBytesMax) : null;
      if (whole !== null) {
        this.#take(whole);
        this.reserve(whole.bytes.byteLength);
        return;
      }
      this.#reader ??= new MessageReader({ messageBytesMax: this.messageBytesMax });
      for (const message of this.#reader.read(bytes)) {
        this.#take(message);
      }
      this.reserve(this.#reader.heldBytes + (this.#request?.bytes.byteLength ?? 0));
    } catch (error) {
      this.#refuse(error);
    }
  }

  override receiveEnd(): void {
    if (this.#isTold || !this.stream.isOpen) {
      return;
    }
    const request = this.#request;
    this.#request = null;
    if (request === null) {
      this.#refuse(
        new RpcError(
          RPC_CODE.UNIMPLEMENTED,
          `Received no request message for server streaming method ${this.path}`,
        ),
      );
      return;
    }
    this.#isTold = true;
    this.arrived();
    if (request.isCompressed) {
      const reserve = (inflatedBytes: number): void =>
        this.reserve(request.bytes.byteLength + inflatedBytes);
      this.decompress(request, reserve).then(
        (bytes) => {
          this.reserve(bytes.byteLength);
          this.#tell(bytes);
        },
        (error: unknown) => this.#refuse(error),
      );
    } else {
      this.#tell(request.bytes);
    }
  }

  override closed(): void {
    super.closed();
    this.#taken.ring();
    this.#reader = null;
    this.#request = null;
    if (!this.#isTold) {
      this.close();
    }
  }

  #take(message: WireMessage): void {
    if (this.#request !== null) {
      throw new RpcError(
        RPC_CODE.UNIMPLEMENTED,
        `Received a second request message for server streaming method ${this.path}`,
      );
    }
    this.#request = message;
  }

  #tell(request: Uint8Array): void {
    this.traffic.receivedBytes += request.byteLength;
    this.#listener.requested(this, request);
  }

  #refuse(error: unknown): void {
    this.#isTold = true;
    this.#reader = null;
    this.#request = null;
    this.#listener.failed(this, error);
  }
}
