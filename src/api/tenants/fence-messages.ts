import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { checkInteger } from "../../grpc/rpc.ts";
import type { FenceRecord } from "../../model/closure.ts";
import { checkPrefix } from "./user-messages.ts";

const NAME_LENGTH_MAX = 512;

/** @throws RpcError INVALID_ARGUMENT that names the field. */
export function checkFence(message: raft.v1.TenantFence.$Properties): FenceRecord {
  const name = message.name ?? "";
  if (name.length > NAME_LENGTH_MAX) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `fence.name must have at most ${NAME_LENGTH_MAX} characters, found ${name.length}`,
    );
  }
  const clusterId = checkInteger(message.targetClusterId ?? 0, "fence.target_cluster_id");
  const prefix = message.targetKeyPrefix ?? "";
  const space = prefix && checkPrefix(prefix, "fence.target_key_prefix");
  return {
    name,
    mark: checkInteger(message.mark ?? 0, "fence.mark"),
    fence: checkInteger(message.number ?? 0, "fence.number"),
    ...(clusterId > 0 && { target: { clusterId, space } }),
  };
}

export function toFenceMessage({
  name,
  mark,
  fence,
  target,
}: FenceRecord): raft.v1.TenantFence.$Shape {
  const { clusterId: targetClusterId = 0, space: targetKeyPrefix = "" } = target ?? {};
  return { name, mark, number: fence, targetClusterId, targetKeyPrefix };
}
