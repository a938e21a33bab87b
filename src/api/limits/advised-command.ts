import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";

const LENGTH_MAX = 1000;

/**
 * Validates a command line that error messages will show to clients unchanged, as advice on what to
 * run.
 *
 * @throws RpcError INVALID_ARGUMENT that names the field.
 */
export function checkAdvisedCommand(field: string, command: string): string {
  if (command.length > LENGTH_MAX || /\p{Cc}/u.test(command)) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `${field} must be one line of at most ${LENGTH_MAX} characters, found ${JSON.stringify(command.slice(0, 100))}`,
    );
  }
  return command;
}
