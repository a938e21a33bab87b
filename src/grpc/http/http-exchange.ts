import type { Identity } from "../../tls/policy.ts";
import type { IterationAllowance } from "../../utils/iteration-allowance.ts";
import type { LocalCall, LocalCallOptions } from "../local-call.ts";
import type { RequestMemory } from "../request-memory.ts";
import type { RpcError } from "../rpc-error.ts";
import type { ResponseReader } from "../unread-limit.ts";

export interface HttpHead {
  readonly status: number;
  /** The response's header fields, with their names in lower case. */
  readonly fields: Readonly<Record<string, string>>;
}

/** One HTTP request that is not gRPC, and its response. It hides the version of HTTP. */
export interface HttpExchange extends ResponseReader {
  readonly method: string;
  /** The path and query string, as the client sent them. */
  readonly target: string;
  /** Returns the first value of a request header. `name` must be in lower case. */
  header(name: string): string | null;
  /**
   * Yields the request body piece by piece. Backpressure keeps the client from sending much more
   * until the next piece is requested.
   *
   * @throws RpcError CANCELLED if the client disconnects before the end.
   */
  readBody(): AsyncIterable<Uint8Array>;
  /** Discards the rest of the request body. A pending `readBody` throws this error. */
  stopBody(error: RpcError): void;
  /** Sends a whole answer. */
  answer(head: HttpHead, body: string): void;
  /** Begins a streamed response, whose body follows through `write` and `end`. */
  begin(head: HttpHead): void;
  /**
   * Writes a piece of the response. Returns null if more can be written at once. Otherwise it
   * returns a promise that resolves when the client has read enough, or has disconnected.
   */
  write(piece: string): Promise<void> | null;
  end(): void;
  /** Calls back once nothing more can be sent: the answer is complete, or the client is gone. */
  onClosed(callback: () => void): void;
}

/** Lets an HTTP service call the gRPC services of its port within the process. */
export interface LocalCalls {
  /** If there is no memory for the request, the service must answer with this error at once. */
  readonly refusal: RpcError | null;
  /** Who the client's TLS certificate says it is, or null for a plaintext connection. */
  readonly identity: Identity | null;
  /** The size limit for the protobuf message of a call. */
  readonly messageBytesMax: number;
  /** The memory budget that all HTTP and gRPC requests on this listening port share. */
  readonly requestMemory: RequestMemory;
  readonly messageAllowance: IterationAllowance;
  /**
   * Starts a call to a gRPC method from within the process. It has the same limits and metrics as a
   * call that arrives over the network.
   */
  open(options: Omit<LocalCallOptions, "reader">): LocalCall;
}

/**
 * Answers requests that are not gRPC. Resolves when nothing is done for the request any more; a
 * rejection is a bug, and closes the connection.
 */
export type HttpService = (exchange: HttpExchange, calls: LocalCalls) => Promise<void>;
