import { ADMIN } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { checkInteger, type RpcMethod, unaryMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { NodeAccess } from "../node-access.ts";

/** `Snapshot` of `raft.v1.Admin`, which compacts this member's log. */
export function compactLogMethod({ access }: { readonly access: NodeAccess }): RpcMethod {
  const compactLog = async (
    request: raft.v1.SnapshotRequest,
  ): Promise<raft.v1.SnapshotResponse.$Shape> => {
    const planned = checkInteger(request.configurationIndex, "configuration_index");
    const { node } = access.running();
    const { configurationIndex } = node.status().memberBook;
    if (planned !== 0 && planned !== configurationIndex) {
      throw new RpcError(
        RPC_CODE.FAILED_PRECONDITION,
        `the compaction of the log was planned on the configuration of index ${planned}, but the one in force has index ${configurationIndex}: read it again, or leave configuration_index out`,
      );
    }
    return await node.compactLog();
  };
  return unaryMethod(ADMIN.Snapshot, compactLog);
}
