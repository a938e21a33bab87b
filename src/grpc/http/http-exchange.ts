import type { LocalCall, LocalCallOptions } from "../local-call.ts";
import type { MessagePacer } from "../message-pacer.ts";
import type { RequestMemory } from "../request-memory.ts";
import type { RpcError } from "../rpc-error.ts";

export interface HttpHead {
  readonly status: number;
  /** Names in lower case. */
  readonly fields: Readonly<Record<string, string>>;
}

/** One HTTP request that is not gRPC, and its answer, by whatever version of HTTP it came. */
export interface HttpExchange {
  readonly method: string;
  /** Path and query, as the client sent them. */
  readonly target: string;
  /** The client's address, for logs. */
  readonly peerName: string;
  /** The first value of a field; `name` is in lower case. */
  header(name: string): string | null;
  /**
   * The body, piece by piece. A client can send only little more before the next piece is asked
   * for.
   *
   * @throws RpcError CANCELLED if the client leaves before the end.
   */
  readBody(): AsyncIterable<Uint8Array>;
  /** The rest of the body is not wanted: whoever reads it gets this error. */
  stopBody(error: RpcError): void;
  /** Sends a whole answer. */
  answer(head: HttpHead, body: string): void;
  /** Begins an answer in pieces. */
  begin(head: HttpHead): void;
  /**
   * Returns null if the client takes the piece at once, else a promise that resolves when it takes
   * more, or never will.
   */
  write(piece: string): Promise<void> | null;
  end(): void;
  /** Calls back once nothing more can be sent: the answer is complete, or the client is gone. */
  onClosed(callback: () => void): void;
  /** Closes the whole connection. */
  destroyConnection(): void;
}

/** The services of the port, called in the process. */
export interface LocalCalls {
  /** The largest protobuf message that a call takes. */
  readonly messageBytesMax: number;
  /** The memory for all requests, shared with gRPC. */
  readonly requestMemory: RequestMemory;
  readonly messageTurns: MessagePacer;
  /** Begins a call with the same limits and metrics as one by gRPC. */
  open(options: Omit<LocalCallOptions, "peerName" | "destroyConnection">): LocalCall;
}

/**
 * Answers requests that are not gRPC. Resolves when nothing is done for the request any more; a
 * rejection is a bug, and closes the connection.
 */
export type HttpService = (exchange: HttpExchange, calls: LocalCalls) => Promise<void>;
