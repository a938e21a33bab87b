import { VOLUMES } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { isPassingRefusal } from "../../core/members/peer-changes.ts";
import { enrolMember } from "../admin/enrol-member.ts";
import type { ProcessControl } from "../process-control.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

const ENROL_MS_MAX = 5000;

export const registration: ServiceRegistration = {
  port: "peer",
  create: createVolumesService,
};

/**
 * Creates `raft.v1.Volumes`, which reports the id of this node's data volume and the cluster that
 * the volume belongs to. Members that start without a Kubernetes operator call it, and a new
 * embedded member gets its node id from it.
 */
export function createVolumesService({
  control,
  clock,
  access,
  isEmbedded,
}: Pick<ServiceEnvironment, "clock" | "isEmbedded"> & {
  readonly control: Pick<ProcessControl, "status">;
  readonly access: Pick<ServiceEnvironment, "running">;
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
          const { clusterId, nodeId } = identity;
          const book = { members: [...members], highestNodeId, configurationIndex };
          return { storeId, clusterId, nodeId, ...book };
        },
      ),
      unaryMethod(VOLUMES.Enrol, async (request) => {
        if (isEmbedded !== true) {
          throw new RpcError(RPC_CODE.UNIMPLEMENTED, "only embedded members add their own peers");
        }
        try {
          const deadlineMs = clock.now() + ENROL_MS_MAX;
          return { nodeId: await enrolMember(access.running().node, request, deadlineMs) };
        } catch (cause) {
          throw isPassingRefusal(cause)
            ? new RpcError(RPC_CODE.ABORTED, "another membership change came first", { cause })
            : cause;
        }
      }),
    ],
  };
}
