import { LEASES } from "../../gen/methods.ts";
import { type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { toLeftMs, toQuestions } from "../lease/lease-questions.ts";
import { checkMeant } from "./meant-member.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

export const registration: ServiceRegistration = {
  port: "peer",
  create: createLeaseTimesService,
};

/**
 * Creates `raft.v1.Leases`, through which other members renew and query leases at the leader for
 * their clients.
 */
export function createLeaseTimesService({ access }: { readonly access: NodeAccess }): RpcService {
  return {
    name: LEASES.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(LEASES.Times, async (request, { deadlineMs }) => {
        const { node, leases } = runningKv(access);
        checkMeant(request, node.position());
        const times = await leases.lessor.answer(toQuestions(request), { deadlineMs });
        return { leftMs: toLeftMs(times) };
      }),
    ],
  };
}
