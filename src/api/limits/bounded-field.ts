import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";

/**
 * Checks that a numeric request field is from `min` to `max`, or else 0, which has a special
 * meaning. A missing value counts as 0.
 *
 * @throws RpcError INVALID_ARGUMENT.
 */
export function checkBound(
  field: string,
  value: number | null | undefined,
  { min, max }: { readonly min: number; readonly max: number },
): number {
  const found = value ?? 0;
  if (found !== 0 && !(found >= min && found <= max)) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `${field} must be 0 or an integer from ${min} to ${max}, found ${found}`,
    );
  }
  return found;
}
