import { RPC_CODE, type RpcCode, RpcError } from "../../grpc/rpc-error.ts";
import { toEtcdStatus } from "../status.ts";

const REFUSALS: ReadonlySet<RpcCode> = new Set([
  RPC_CODE.INVALID_ARGUMENT,
  RPC_CODE.NOT_FOUND,
  RPC_CODE.OUT_OF_RANGE,
]);

/**
 * Converts an error of the Lock or Election service to a gRPC status. etcd builds these services on
 * its own client, so a refused request keeps its text, which clients match, but gets the code
 * UNKNOWN. This function does the same.
 */
export function toClientStatus(error: unknown): RpcError {
  const converted = toEtcdStatus(error);
  const { code, message, cause } = converted;
  return REFUSALS.has(code) ? new RpcError(RPC_CODE.UNKNOWN, message, { cause }) : converted;
}
