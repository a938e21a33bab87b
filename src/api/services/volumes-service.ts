import { VOLUMES } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import type { ProcessControl } from "../process-control.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

export const registration: ServiceRegistration = {
  port: "peer",
  create: createVolumesService,
};

/**
 * Creates `raft.v1.Volumes`, which reports the id of this node's data volume and the cluster that
 * the volume belongs to. Members that start without a Kubernetes operator call it.
 */
export function createVolumesService({
  control,
}: {
  readonly control: Pick<ProcessControl, "status">;
}): RpcService {
  return {
    name: VOLUMES.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(
        VOLUMES.Describe,
        async (): Promise<raft.v1.DescribeVolumeResponse.$Properties> => {
          const { identity, node } = control.status();
          const { storeId } = identity;
          if (identity.kind === "unassigned") {
            return { storeId };
          }
          if (node === null) {
            throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is starting");
          }
          const { members, highestNodeId, configurationIndex } = node.memberBook;
          const { clusterId } = identity;
          return { storeId, clusterId, members: [...members], highestNodeId, configurationIndex };
        },
      ),
    ],
  };
}
