/** The steps that all HTTP requests share which become calls of a gRPC method. */
import type { HttpExchange, LocalCalls } from "../../grpc/http/http-exchange.ts";
import type { LocalCall } from "../../grpc/local-call.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import { yieldToIo } from "../../utils/clock.ts";
import { JSON_FIELDS } from "./json-errors.ts";

/** Maps HTTP headers, named as in etcd's gateway, to the gRPC metadata that they become. */
const METADATA: Readonly<Record<string, string>> = {
  authorization: "authorization",
  "grpc-timeout": "grpc-timeout",
  "grpc-metadata-hasleader": "hasleader",
  "grpc-metadata-raft-tenant": "raft-tenant",
  "grpc-metadata-token": "token",
};

export function metadataOf(exchange: HttpExchange): Readonly<Record<string, string>> {
  const metadata = Object.entries(METADATA).flatMap(([field, name]) => {
    const value = exchange.header(field);
    return value === null ? [] : [[name, value] as const];
  });
  return Object.fromEntries(metadata);
}

export function openCall(requested: {
  readonly exchange: HttpExchange;
  readonly calls: LocalCalls;
  readonly path: string;
}): LocalCall {
  const { exchange, calls, path } = requested;
  const call = calls.open({ path, metadata: metadataOf(exchange) });
  exchange.onClosed(() => call.cancel());
  return call;
}

/**
 * Writes one chunk of a long response and then yields to the event loop, so that other calls are
 * not delayed.
 */
export async function writePiece(exchange: HttpExchange, piece: string): Promise<void> {
  await exchange.write(piece);
  await yieldToIo();
}

/**
 * Writes a JSON response that is given as chunks of text. A single chunk is sent at once with its
 * Content-Length, and several chunks are streamed.
 */
export async function writeAnswer(exchange: HttpExchange, pieces: Iterable<string>): Promise<void> {
  const head = { status: 200, fields: JSON_FIELDS };
  let last: string | null = null;
  let hasBegun = false;
  for (const piece of pieces) {
    if (last !== null) {
      if (!hasBegun) {
        exchange.begin(head);
        hasBegun = true;
      }
      await writePiece(exchange, last);
    }
    last = piece;
  }
  if (hasBegun) {
    await exchange.write(last ?? "");
    exchange.end();
  } else {
    exchange.answer(head, last ?? "");
  }
}

/**
 * Returns the error if it is an RpcError.
 *
 * @throws any other error, because that indicates a bug.
 */
export function asRpcError(error: unknown): RpcError {
  if (error instanceof RpcError) {
    return error;
  }
  throw error;
}
