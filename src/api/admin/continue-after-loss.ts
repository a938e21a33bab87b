import { ADMIN } from "../../gen/methods.ts";
import { isRefusal } from "../../grpc/rpc-error.ts";
import { checkInteger, type RpcMethod, unaryMethod } from "../../grpc/rpc.ts";
import { commandsAfterLoss } from "../../model/after-loss.ts";
import { CLUSTER } from "../../model/caller.ts";
import { COPIED_REVISION_MAX, WHOLE_KEYSPACE } from "../../model/keyspaces.ts";
import { LEASE_NOT_FOUND } from "../../state-machine/kv/commands/etcd-errors.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import { proposeCommand } from "../propose-command.ts";
import { ResponseHeaders } from "../response-header.ts";

/** Creates the method with which the operator applies `after-loss.ts` to a running cluster. */
export function continueAfterLossMethod({ access }: { readonly access: NodeAccess }): RpcMethod {
  const headers = new ResponseHeaders();
  return unaryMethod(ADMIN.ContinueAfterLoss, async (request, { deadlineMs, peer }) => {
    const loss = {
      highestKnown: checkInteger(request.highestKnown, "highest_known"),
      nowMs: checkInteger(request.noticedAtSeconds, "noticed_at_seconds") * 1000,
    };
    const { node, machine } = runningKv(access);
    await node.read({ deadlineMs });
    const gate = machine.auth.state.gateOf(WHOLE_KEYSPACE);
    const [unmark, mark, open] = commandsAfterLoss(gate, loss);
    const revision = Math.min(open.revision, COPIED_REVISION_MAX);
    // The revision is raised last, so it shows whether an earlier call has done everything.
    if (gate.state === "open" && machine.revision() < revision) {
      const call = { deadlineMs, caller: CLUSTER, peer };
      await proposeCommand(unmark, call, { node, headers }).catch((error: unknown) => {
        if (!isRefusal(error, LEASE_NOT_FOUND)) {
          throw error;
        }
      });
      await proposeCommand(mark, call, { node, headers });
      await proposeCommand({ ...open, revision }, call, { node, headers });
    }
    return { revision: machine.revision() };
  });
}
