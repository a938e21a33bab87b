import type { RpcContext } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type MemberAuth, needOf } from "../auth/member-auth.ts";
import { ruleOf } from "../auth/method-rules.ts";
import { TENANT_HEADER, withoutTenants } from "../auth/named-tenant.ts";
import { relay } from "../../utils/relay.ts";
import type { CallStep, Messages, Visit } from "./call-step.ts";

/** Takes the place of `authenticate` in a member that runs a custom state machine. */
export function admitCaller(auth: MemberAuth): CallStep {
  return {
    before: (method) => {
      if (ruleOf(method.service, method.name) === "open") {
        return null;
      }
      const name = `${method.service}/${method.name}`;
      const need = needOf(method.service, method.name);
      const whyNot = (context: RpcContext): RpcError | null => {
        const { caller, refusal } = auth.admit(context, name, need);
        context.caller = caller;
        return refusal ?? (context.header(TENANT_HEADER) === null ? null : withoutTenants());
      };
      return (context) => {
        const refusal = whyNot(context);
        if (refusal !== null) {
          throw refusal;
        }
        return method.kind === "stream" ? followMode(auth, () => whyNot(context)) : null;
      };
    },
  };
}

/**
 * Checks a stream's caller again after a change of the mode, before another message passes in
 * either direction. The stream ends with UNAVAILABLE, since UNAUTHENTICATED would tell the client
 * that its unanswered commands had no effect.
 */
function followMode({ setting }: MemberAuth, whyNot: () => RpcError | null): Visit {
  let checked = setting.mode;
  const check = <Message>(message: Message): Message => {
    if (setting.mode !== checked) {
      const refusal = whyNot();
      if (refusal !== null) {
        const sentence = `the authentication mode has changed, and ${refusal.message}`;
        throw new RpcError(RPC_CODE.UNAVAILABLE, sentence, { mayHaveWritten: true });
      }
      checked = setting.mode;
    }
    return message;
  };
  const guarded = (messages: Messages): Messages => relay(() => messages, { map: check });
  return { around: (requests, next) => guarded(next(guarded(requests))) };
}
