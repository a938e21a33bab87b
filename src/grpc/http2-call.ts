import type { Buffer } from "node:buffer";
import type { Reservation } from "../fairness/reservations.ts";
import { isLimited, type Party } from "../fairness/party.ts";
import type { Identity } from "../tls/policy.ts";
import type { CallTrace } from "../model/call-trace.ts";
import type { Caller } from "../model/caller.ts";
import type { DeadlineTimers } from "../utils/deadline.ts";
import type { MessageTraffic } from "./call-metrics.ts";
import type { CallCharge } from "./client-memory.ts";
import type { CallerConnection } from "./connection-shares.ts";
import {
  ACCEPTED_ENCODINGS,
  decompress,
  encodeStatusMessage,
  messagePrefix,
  type WireMessage,
} from "./grpc-wire.ts";
import { HeaderBlock, type ResponseField } from "./http2/hpack-encoder.ts";
import { ERROR_CODE } from "./http2/protocol.ts";
import type { Http2StreamListener, ResponseStream } from "./http2/http2-stream.ts";
import type { RequestHeaders } from "./http2/request-headers.ts";
import type { InflateQueue } from "./inflate-queue.ts";
import { type Arriving, CALL_BYTES, type RequestMemory } from "./request-memory.ts";
import type { RpcContext } from "./rpc.ts";
import { RPC_CODE, RpcError } from "./rpc-error.ts";
import type { ReadCheck, ResponseReader, UnreadLimit, UnreadRule } from "./unread-limit.ts";

const HEAD_FIELDS: readonly ResponseField[] = [
  { name: ":status", value: "200" },
  { name: "content-type", value: "application/grpc", isRepeated: true },
  { name: "grpc-accept-encoding", value: ACCEPTED_ENCODINGS.join(","), isRepeated: true },
];
const HEAD = new HeaderBlock({ fields: HEAD_FIELDS, isShared: true });
const OK_FIELD: ResponseField = { name: "grpc-status", value: "0", isRepeated: true };
const OK_TRAILERS = new HeaderBlock({ fields: [OK_FIELD], isShared: true });

const NOTHING = new Uint8Array(0);

export interface Http2CallOptions {
  readonly path: string;
  readonly deadlineMs: number;
  readonly messageBytesMax: number;
}

export interface Http2CallDependencies {
  readonly connection: CallerConnection;
  readonly stream: ResponseStream;
  readonly headers: RequestHeaders;
  readonly timers: DeadlineTimers;
  readonly stopping: AbortSignal;
  readonly traffic: MessageTraffic;
  /**
   * The memory budget that all requests on this listening port share. It is null for a call that is
   * refused at once.
   */
  readonly memory: RequestMemory | null;
  /** What the call holds of the memory for clients. It is released once the call has left. */
  readonly charge?: CallCharge | null;
  readonly inflateQueue: InflateQueue;
  readonly unread: UnreadLimit;
  readonly identity: Identity | null;
}

/**
 * One gRPC call on an HTTP/2 stream. Its AbortSignal, timers and trailers are created only on
 * demand, as most calls need none of them.
 */
export class Http2Call implements RpcContext, Http2StreamListener, Arriving, ResponseReader {
  readonly path: string;
  deadlineMs: number;
  #clientDeadlineMs = Number.POSITIVE_INFINITY;
  readonly stopping: AbortSignal;
  readonly identity: Identity | null;
  caller: Caller | null = null;
  party: Party;
  trace: CallTrace | undefined = undefined;
  readonly connection: CallerConnection;
  readonly stream: ResponseStream;
  protected readonly messageBytesMax: number;
  readonly #headers: RequestHeaders;
  protected readonly timers: DeadlineTimers;
  protected readonly traffic: MessageTraffic;
  readonly #inflateQueue: InflateQueue;
  readonly #unread: UnreadLimit;
  /**
   * The memory budget that all requests on this listening port share. It becomes null once this
   * call has released its share.
   */
  #memory: RequestMemory | null;
  #heldBytes = 0;
  /** The same bytes in the share of the call's user. It is null without a user. */
  protected share: Reservation | null = null;
  protected readonly charge: CallCharge | null;
  older: Arriving | null = null;
  newer: Arriving | null = null;
  #abort: AbortController | null = null;
  #signalTimer: Disposable | null = null;
  #clientTimer: Disposable | null = null;
  #trailers: ResponseField[] | null = null;
  /** The callbacks that were passed to `onEnd`, or null if there never were any. */
  #endCallbacks: (() => void)[] | null = null;
  #hasBegun = false;
  #isStatusSent = false;
  #isAnswered = false;
  #isClosed = false;
  #hasLeft = false;

  /** @throws RpcError RESOURCE_EXHAUSTED if there is no memory for another call. */
  constructor(options: Http2CallOptions, dependencies: Http2CallDependencies) {
    this.path = options.path;
    this.deadlineMs = options.deadlineMs;
    this.messageBytesMax = options.messageBytesMax;
    this.stopping = dependencies.stopping;
    this.identity = dependencies.identity;
    this.connection = dependencies.connection;
    this.party = dependencies.connection.party;
    this.stream = dependencies.stream;
    this.#headers = dependencies.headers;
    this.timers = dependencies.timers;
    this.traffic = dependencies.traffic;
    this.#inflateQueue = dependencies.inflateQueue;
    this.#unread = dependencies.unread;
    this.#memory = dependencies.memory;
    this.charge = dependencies.charge ?? null;
    this.reserve(0);
    this.stream.listen(this);
  }

  get signal(): AbortSignal {
    if (this.#abort === null) {
      const abort = new AbortController();
      this.#abort = abort;
      this.#signalTimer = this.timers.add(this.deadlineMs, () => this.#expire());
      if (this.#isClosed) {
        this.#cancel();
      }
    }
    return this.#abort.signal;
  }

  chargeParty(options?: { readonly isExempt: boolean }): void {
    this.connection.assign(this.party);
    try {
      this.charge?.assign(this.party, options?.isExempt === true);
    } catch (error) {
      if (error instanceof RpcError && error.code === RPC_CODE.UNAVAILABLE) {
        this.connection.onStreamRefused?.(error.message);
      }
      throw error;
    }
    if (this.charge?.isLasting === true) {
      this.connection.onStreamRefused = undefined;
    }
    if (options?.isExempt === true) {
      return;
    }
    if (isLimited(this.party) && this.share === null && this.#memory !== null) {
      this.share = this.#memory.share(this.party, this.#heldBytes);
    }
  }

  header(name: string): string | null {
    return this.#headers.get(name);
  }

  setTrailer(name: string, value: string): void {
    this.#trailers ??= [];
    this.#trailers.push({ name, value });
  }

  onEnd(callback: () => void): void {
    this.#endCallbacks ??= [];
    this.#endCallbacks.push(callback);
    this.#settleEnd();
  }

  /**
   * True if the call's response is complete but not sent yet, and a callback is waiting (through
   * `onEnd`) for the response's memory to be released.
   */
  get isAnswerHeld(): boolean {
    return this.#endCallbacks !== null && this.#isAnswered && !this.#hasLeft;
  }

  get takesParts(): boolean {
    return this.stream.takesParts;
  }

  /** The client's address, for logs. */
  get peer(): string {
    return this.stream.peerName;
  }

  /** True once nothing can be sent any more. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /**
   * Cancels the call when the client's own deadline has passed. By then the client has ended the
   * call and ignores any answer, so the stream is reset, as the gRPC protocol asks of servers.
   */
  limitBy(clientDeadlineMs: number): void {
    if (clientDeadlineMs === Number.POSITIVE_INFINITY) {
      return;
    }
    this.#clientDeadlineMs = clientDeadlineMs;
    this.#clientTimer = this.timers.add(clientDeadlineMs, () => {
      this.#expire();
      this.stream.reset(ERROR_CODE.CANCEL);
    });
  }

  /** Replaces the server's own deadline. This must happen before the call's method begins. */
  restartTimeout(ownDeadlineMs: number): void {
    this.deadlineMs = Math.min(this.#clientDeadlineMs, ownDeadlineMs);
  }

  /** Sends the single answer of a unary call, with its status. */
  answer(message: Uint8Array): void {
    this.send(message);
    this.end();
  }

  /** Ends the call with status OK. */
  end(): void {
    this.#begin();
    this.#isStatusSent = true;
    this.stream.end(
      this.#trailers === null
        ? OK_TRAILERS
        : new HeaderBlock({ fields: [...this.#trailers, OK_FIELD], isShared: false }),
    );
  }

  /**
   * Sends an error status after the answers written so far. Does nothing if a status was already
   * sent.
   */
  fail(error: RpcError): void {
    if (!this.stream.isOpen) {
      return;
    }
    const fields = [
      ...(this.#trailers ?? []),
      ...Object.entries(error.trailers).map(([name, value]) => ({ name, value })),
      { name: "grpc-status", value: String(error.code) },
      { name: "grpc-message", value: encodeStatusMessage(error.message) },
    ];
    if (this.#hasBegun) {
      this.stream.end(new HeaderBlock({ fields, isShared: false }));
    } else {
      const block = new HeaderBlock({ fields: [...HEAD_FIELDS, ...fields], isShared: false });
      this.stream.respondAndEnd(block);
    }
  }

  /** Called when the gRPC method's handler has finished with the call. */
  close(): void {
    this.#signalTimer?.[Symbol.dispose]();
    this.#isAnswered = true;
    this.#releaseMemory();
    this.stream.release();
    this.#settleEnd();
  }

  giveUp(error: RpcError): void {
    this.#releaseMemory();
    this.fail(error);
  }

  get takenBytes(): number {
    return this.stream.sentBytes ?? 0;
  }

  get isPaused(): boolean {
    return this.stream.isPaused === true;
  }

  get peerName(): string {
    return this.stream.peerName;
  }

  get progress(): number {
    return this.stream.progress;
  }

  endUnread(rule: UnreadRule): void {
    this.#unread.disconnect(this, this.path, rule);
  }

  /**
   * Fails the call with UNAVAILABLE, after which clients resume their watches. The only reset that
   * maps to this status is REFUSED_STREAM, which would make them repeat a write that was done.
   */
  abortResponse(): ReadCheck | null {
    const sentence = "the call was ended because its client did not read the response in time";
    return this.stream.abortResponse(() => this.fail(new RpcError(RPC_CODE.UNAVAILABLE, sentence)));
  }

  destroyConnection(): void {
    this.stream.destroyConnection();
  }

  receiveData(bytes: Buffer): void {
    this.stream.consume(bytes.length);
  }

  receiveEnd(): void {
    return;
  }

  drained(): void {
    return;
  }

  closed(): void {
    this.#isClosed = true;
    this.#clientTimer?.[Symbol.dispose]();
    // Once the final gRPC status is being sent, the method's handler has no work left to cancel.
    if (!this.#isAnswered && !this.#isStatusSent) {
      this.#cancel();
    }
  }

  left(): void {
    this.#hasLeft = true;
    this.#settleEnd();
  }

  protected send(message: Uint8Array): void {
    this.#begin();
    this.#countSent(message.byteLength);
    this.stream.write({ head: messagePrefix(message), body: message });
  }

  /**
   * Writes the five-byte gRPC prefix of a response message that is sent in parts. The caller then
   * writes the parts to the stream.
   */
  protected beginMessage(message: { readonly byteLength: number }): void {
    this.#begin();
    this.#countSent(message.byteLength);
    this.stream.write({ head: messagePrefix(message), body: NOTHING });
  }

  /**
   * Reserves memory for this call, whose messages now take `messageBytes`, in the budget that all
   * requests on the listening port share.
   *
   * @throws RpcError RESOURCE_EXHAUSTED if all requests together exceed that budget.
   */
  protected reserve(messageBytes: number): void {
    if (this.#memory !== null) {
      const bytes = CALL_BYTES + this.#headers.bytes + messageBytes;
      this.#memory.take(bytes - this.#heldBytes, this);
      this.#heldBytes = bytes;
      if (this.share !== null) {
        this.#memory.resizeShare(this.share, bytes);
      }
    }
  }

  /** Marks the request as incomplete, so that it can be evicted when others need its memory. */
  protected arrive(): void {
    this.#memory?.enter(this);
  }

  protected arrived(): void {
    this.#memory?.leave(this);
  }

  /**
   * Decompresses a message. `reserve` is called to reserve memory for the result: first for the
   * largest possible size, and then for the actual one.
   */
  protected async decompress(
    message: WireMessage,
    reserve: (inflatedBytes: number) => void,
  ): Promise<Uint8Array> {
    const { messageBytesMax } = this;
    const encoding = this.header("grpc-encoding");
    using _permit = await this.#inflateQueue.begin();
    if (this.#isClosed) {
      throw new RpcError(RPC_CODE.CANCELLED, "the client ended the call");
    }
    reserve(messageBytesMax);
    const inflated = await decompress(message, { encoding, messageBytesMax });
    reserve(inflated.byteLength);
    return inflated;
  }

  #countSent(bytes: number): void {
    this.traffic.sentBytes += bytes;
    if (this.trace !== undefined) {
      this.trace.bytes += bytes;
    }
  }

  #releaseMemory(): void {
    this.arrived();
    this.#memory?.take(-this.#heldBytes);
    this.#memory = null;
    this.share?.release();
  }

  #begin(): void {
    if (!this.#hasBegun) {
      this.#hasBegun = true;
      this.stream.respond(HEAD);
    }
  }

  #expire(): void {
    this.#abort?.abort(
      new RpcError(RPC_CODE.DEADLINE_EXCEEDED, "the call was not answered before its deadline"),
    );
  }

  /**
   * Aborts the call's signal. The reason is an RpcError, so that a method that rethrows it fails
   * with a gRPC status and is not logged as a bug.
   */
  #cancel(): void {
    this.#abort?.abort(new RpcError(RPC_CODE.CANCELLED, "the client ended the call"));
  }

  #settleEnd(): void {
    if (!this.#isAnswered || !this.#hasLeft) {
      return;
    }
    this.charge?.release();
    if (this.#endCallbacks !== null) {
      for (const callback of this.#endCallbacks.splice(0)) {
        callback();
      }
    }
  }
}
