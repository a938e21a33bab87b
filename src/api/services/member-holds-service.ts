import { MEMBER_HOLDS } from "../../gen/methods.ts";
import { type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { toHoldMessage, toSharedHold } from "../holds/hold-messages.ts";
import { type NodeAccess, runningHolds } from "../node-access.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";
import { checkMeant } from "./meant-member.ts";

export const registration: ServiceRegistration = {
  port: "peer",
  create: createMemberHoldsService,
};

/** Creates `raft.v1.MemberHolds`, through which members tell each other the holds on history. */
function createMemberHoldsService({ access }: { readonly access: NodeAccess }): RpcService {
  return {
    name: MEMBER_HOLDS.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(MEMBER_HOLDS.Exchange, async (request) => {
        checkMeant(request, access.running().node.position());
        const merged = await runningHolds(access).merge(request.holds.map(toSharedHold));
        return { holds: merged.map(toHoldMessage) };
      }),
    ],
  };
}
