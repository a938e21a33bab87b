import { VOLUMES } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcMethod, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { isPassingRefusal } from "../../core/members/peer-changes.ts";
import type { MemberBook, StoreIdentity } from "../../storage/types.ts";
import { changeMember, enrolMember } from "../admin/enrol-member.ts";
import type { ProcessControl } from "../process-control.ts";
import type { ServedNode } from "../served-node.ts";
import type {
  FounderPort,
  ServiceEnvironment,
  ServiceRegistration,
} from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

const CHANGE_MS_MAX = 5000;

interface Volume {
  readonly identity: StoreIdentity;
  /** It is null while the node is starting. */
  readonly book: MemberBook | null;
}

export const registration: ServiceRegistration = {
  port: "peer",
  create: createVolumesService,
};

/**
 * Creates `raft.v1.Volumes`, which reports the id of this node's data volume and the cluster that
 * the volume belongs to. Members that start without a Kubernetes operator call it, and embedded
 * members ask their leader for membership changes through it.
 */
export function createVolumesService({
  control,
  clock,
  access,
  founder,
}: Pick<ServiceEnvironment, "clock" | "founder"> & {
  readonly control: Pick<ProcessControl, "status">;
  readonly access: Pick<ServiceEnvironment, "running">;
}): RpcService {
  const change = async <Answer>(
    make: (node: ServedNode, deadlineMs: number) => Promise<Answer>,
  ): Promise<Answer> => {
    if (founder === undefined) {
      throw new RpcError(RPC_CODE.UNIMPLEMENTED, "only embedded members change their own peers");
    }
    try {
      return await make(access.running().node, clock.now() + CHANGE_MS_MAX);
    } catch (cause) {
      throw isPassingRefusal(cause)
        ? new RpcError(RPC_CODE.ABORTED, "the membership cannot be changed yet", { cause })
        : cause;
    }
  };
  const changeOne =
    (kind: "promote" | "remove") =>
    ({ clusterId, nodeId }: raft.v1.ChangeMemberRequest) =>
      change((node, deadlineMs) => changeMember(node, { kind, clusterId, nodeId }, deadlineMs));
  return {
    name: VOLUMES.name,
    toStatus: toRaftStatus,
    methods: [
      describeMethod(founder, () => {
        const { identity, node } = control.status();
        return { identity, book: node?.memberBook ?? null };
      }),
      unaryMethod(VOLUMES.Enrol, async (request) => ({
        nodeId: await change((node, deadlineMs) => enrolMember(node, request, deadlineMs)),
      })),
      unaryMethod(VOLUMES.Promote, changeOne("promote")),
      unaryMethod(VOLUMES.Remove, changeOne("remove")),
    ],
  };
}

/** Creates `raft.v1.Volumes` for a plain node, which only describes its volume. */
export function createDescribingService(founder: FounderPort, volume: () => Volume): RpcService {
  return { name: VOLUMES.name, toStatus: toRaftStatus, methods: [describeMethod(founder, volume)] };
}

function describeMethod(founder: FounderPort | undefined, volume: () => Volume): RpcMethod {
  return unaryMethod(
    VOLUMES.Describe,
    async ({ knowsRestored }): Promise<raft.v1.DescribeVolumeResponse.$Properties> => {
      const { identity, book } = volume();
      const own = {
        storeId: identity.storeId,
        founders: [...(founder?.founders ?? [])],
        wantedClusterId: founder?.clusterId ?? "",
      };
      if (identity.kind === "unassigned") {
        const isRestored = founder?.isRestored === true;
        if (isRestored && !knowsRestored) {
          throw new RpcError(
            RPC_CODE.UNAVAILABLE,
            "this member has a restored backup, and begins its cluster alone",
          );
        }
        return { ...own, isRestored };
      }
      if (book === null) {
        throw new RpcError(RPC_CODE.UNAVAILABLE, "this node is starting");
      }
      const { members, highestNodeId, configurationIndex } = book;
      const { clusterId, nodeId } = identity;
      const known = { members: [...members], highestNodeId, configurationIndex };
      return { ...own, clusterId, nodeId, ...known };
    },
  );
}
