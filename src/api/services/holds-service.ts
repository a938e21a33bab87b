import { HOLDS } from "../../gen/methods.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { HOLDS_MAX } from "../../model/history-holds.ts";
import { PERMISSION_DENIED } from "../../state-machine/kv/auth/auth-texts.ts";
import { checkRoot, knownCaller } from "../auth/key-rights.ts";
import { checkHoldName, toHold, toHoldMessage } from "../holds/hold-messages.ts";
import { type HoldsPort, type NodeAccess, runningHolds, runningKv } from "../node-access.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toEtcdStatus } from "../status.ts";

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: createHoldsService,
};

/** Creates `raft.v1.Holds`, through which archivers and mirrors make compaction wait for them. */
function createHoldsService({ access }: { readonly access: NodeAccess }): RpcService {
  return {
    name: HOLDS.name,
    toStatus: toEtcdStatus,
    methods: [
      unaryMethod(HOLDS.Hold, async (request, context) => {
        const holds = await holdsFor(context, access);
        if (!(await holds.hold(toHold(request)))) {
          throw new RpcError(
            RPC_CODE.RESOURCE_EXHAUSTED,
            `the history is already held for ${HOLDS_MAX} readers: release one with raftctl kv holds`,
          );
        }
        return {};
      }),
      unaryMethod(HOLDS.Release, async ({ name }, context) => {
        const holds = await holdsFor(context, access);
        return { wasHeld: await holds.release(checkHoldName(name, "name")) };
      }),
      unaryMethod(HOLDS.List, async (_request, context) => {
        const holds = await holdsFor(context, access);
        await holds.exchange();
        const { machine } = runningKv(access);
        const compaction = machine.compaction();
        return {
          holds: holds.inForce().map(toHoldMessage),
          revision: machine.revision(),
          compactedRevision: Math.max(0, compaction.revision),
          unsweptRevisions: compaction.revision - compaction.sweptRevision,
        };
      }),
    ],
  };
}

/**
 * Returns the holds if the caller is an administrator. The mode Allow admits anonymous clients to
 * root's other methods, but a hold uses up the space of all clients.
 */
async function holdsFor(context: RpcContext, access: NodeAccess): Promise<HoldsPort> {
  const { node, machine } = runningKv(access);
  await node.read({ deadlineMs: context.deadlineMs });
  checkRoot(context, machine);
  const { auth } = machine;
  if (auth.state.mode !== "Off" && knownCaller(context, auth).kind === "anonymous") {
    const message = `${PERMISSION_DENIED.message}: log in as root for this call`;
    throw new RpcError(RPC_CODE.PERMISSION_DENIED, message);
  }
  return runningHolds(access);
}
