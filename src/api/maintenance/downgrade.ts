import { etcdserverpb } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { ETCD_3_7 } from "../etcd-version.ts";

const { DowngradeAction } = etcdserverpb.DowngradeRequest;
const VERSION = /^\d+\.\d+(?:\.\d+(?:[-+][0-9A-Za-z.+-]+)?)?$/;

/**
 * Handles etcd's Downgrade request. The API version does not depend on which of our releases runs,
 * so no other version is a valid target. The format versions in `raft.v1.Admin/Status` say to which
 * of our releases a downgrade is possible.
 *
 * @returns the cluster's version.
 * @throws RpcError with etcd's texts.
 */
export function answerDowngrade(request: {
  readonly action: etcdserverpb.DowngradeRequest.DowngradeAction;
  readonly version: string;
}): string {
  switch (request.action) {
    case DowngradeAction.CANCEL:
      return ETCD_3_7.cluster;
    case DowngradeAction.VALIDATE:
    case DowngradeAction.ENABLE:
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        VERSION.test(request.version)
          ? "etcdserver: invalid downgrade target version"
          : "etcdserver: wrong downgrade target version format",
      );
    default:
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `action must be VALIDATE, ENABLE or CANCEL, found ${String(request.action)}`,
      );
  }
}
