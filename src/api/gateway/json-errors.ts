import { STATUS_CODES } from "node:http";
import type { HttpExchange, HttpHead } from "../../grpc/http/http-exchange.ts";
import { RPC_CODE, type RpcCode, type RpcError } from "../../grpc/rpc-error.ts";

/**
 * The HTTP status for each gRPC code, as in etcd's gateway. The nonstandard status 499 means that
 * the client closed the request.
 */
const HTTP_STATUSES: Readonly<Record<RpcCode, number>> = {
  [RPC_CODE.OK]: 200,
  [RPC_CODE.CANCELLED]: 499,
  [RPC_CODE.UNKNOWN]: 500,
  [RPC_CODE.INVALID_ARGUMENT]: 400,
  [RPC_CODE.DEADLINE_EXCEEDED]: 504,
  [RPC_CODE.NOT_FOUND]: 404,
  [RPC_CODE.ALREADY_EXISTS]: 409,
  [RPC_CODE.PERMISSION_DENIED]: 403,
  [RPC_CODE.RESOURCE_EXHAUSTED]: 429,
  [RPC_CODE.FAILED_PRECONDITION]: 400,
  [RPC_CODE.ABORTED]: 409,
  [RPC_CODE.OUT_OF_RANGE]: 400,
  [RPC_CODE.UNIMPLEMENTED]: 501,
  [RPC_CODE.INTERNAL]: 500,
  [RPC_CODE.UNAVAILABLE]: 503,
  [RPC_CODE.DATA_LOSS]: 500,
  [RPC_CODE.UNAUTHENTICATED]: 401,
};

export const JSON_FIELDS: Readonly<Record<string, string>> = { "content-type": "application/json" };

/** Returns the head of a JSON response. RFC 9110 requires that a 401 says how to authenticate. */
export function jsonHead(status: number): HttpHead {
  const fields = status === 401 ? { ...JSON_FIELDS, "www-authenticate": "Bearer" } : JSON_FIELDS;
  return { status, fields };
}

export function httpStatusOf({ code }: RpcError): number {
  return HTTP_STATUSES[code];
}

/**
 * Sends an error as a JSON response. The text is in both `error` and `message`, because clients of
 * etcd 3.5 read the first field and clients of etcd 3.6 read the second.
 */
export function answerError(exchange: HttpExchange, error: RpcError): void {
  const { code, message } = error;
  exchange.answer(jsonHead(httpStatusOf(error)), JSON.stringify({ error: message, code, message }));
}

/** Returns the last JSON line of a failed stream, with the field names of both etcd 3.5 and 3.6. */
export function errorLine(error: RpcError): string {
  const { code, message } = error;
  const status = httpStatusOf(error);
  const detail = {
    grpc_code: code,
    http_code: status,
    message,
    http_status: STATUS_CODES[status] ?? "",
    code,
  };
  return `${JSON.stringify({ error: detail })}\n`;
}
