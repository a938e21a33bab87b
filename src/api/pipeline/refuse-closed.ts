import type { RpcContext } from "../../grpc/rpc.ts";
import type { RpcError } from "../../grpc/rpc-error.ts";
import { ruleOf } from "../auth/method-rules.ts";
import { kindOfCall, servesKeyspaces, whyNotEnter } from "../keyspaces/closed-calls.ts";
import { pauseAtFreshFence } from "../keyspaces/fence-pause.ts";
import { type AuthDependencies, catchUp, identify } from "./authenticate.ts";
import type { CallStep } from "./call-step.ts";

/**
 * Refuses calls to a closed keyspace. It refuses only after a linearizable read, because this
 * member may not yet have applied the entry that opens the keyspace.
 */
export function refuseClosed(dependencies: AuthDependencies): CallStep {
  return {
    before: (method) => {
      const kind = kindOfCall(method);
      const whyNot = (context: RpcContext): RpcError | null => {
        const auth = dependencies.running().kv?.auth.state;
        return auth === undefined ? null : whyNotEnter(context, auth, kind);
      };
      const checkAgain = async (context: RpcContext): Promise<null> => {
        await catchUp(context, method, dependencies);
        // The member may also have learned that the caller has changed or lost its permission.
        const refusal =
          identify(context, ruleOf(method.service, method.name), dependencies) ?? whyNot(context);
        if (refusal === null) {
          return null;
        }
        const closed = dependencies.running().kv?.auth.state.closed ?? null;
        await pauseAtFreshFence(refusal, closed, dependencies.clock);
        throw refusal;
      };
      return servesKeyspaces(method.service, method.name)
        ? (context) => (whyNot(context) === null ? null : checkAgain(context))
        : null;
    },
  };
}
