import { Metadata } from "@grpc/grpc-js";
import type { NodeAccess } from "../../api/node-access.ts";
import { createClientService } from "../../api/services/client-service.ts";
import { toRaftStatus } from "../../api/status.ts";
import { checkConnectOptions, type ConnectOptions } from "../../client/connect.ts";
import { callsOf } from "../../client/create-client.ts";
import { createEnvironment, type MemberChannel } from "../../client/environment.ts";
import { MemberClient } from "../../client/member-client.ts";
import { type StateMachineClient, typedClient } from "../../client/typed-client.ts";
import { CLUSTER_PARTY } from "../../fairness/party.ts";
import type { RpcContext, RpcService } from "../../grpc/rpc.ts";
import type { CallError } from "../../grpc/unary-client.ts";
import type { Caller } from "../../model/caller.ts";
import type { StateMachineDefinition } from "../../state-machine/definition/types.ts";
import { assert } from "../../utils/assert.ts";
import { SystemClock } from "../../utils/clock.ts";
import { onSharedAbort } from "../../utils/on-abort.ts";
import { consume } from "../../utils/relay.ts";

/** How long one attempt may take, as on the client port. The client then tries again. */
const ATTEMPT_MS_MAX = 10_000;
/** The client needs an address, but never connects to it. */
const OWN_ADDRESS = "embedded:1";

export interface EmbeddedClientOptions extends Omit<ConnectOptions, "tls" | "token"> {
  /** The name that commands and queries see. By default, the caller is anonymous. */
  readonly caller?: string | undefined;
}

/**
 * Connects the client of remote clusters directly to the member's own service, so that both have
 * the same retries, timeouts and errors.
 */
export function createEmbeddedClient<Definition extends StateMachineDefinition>(
  options: EmbeddedClientOptions,
  member: { readonly access: NodeAccess; readonly ended: AbortSignal },
): StateMachineClient<Definition> {
  const { caller: name } = options;
  if (name !== undefined && (typeof name !== "string" || name === "")) {
    throw new TypeError(`caller must be a name, found ${JSON.stringify(name)}`);
  }
  const service = createClientService(
    { requestTimeoutMs: ATTEMPT_MS_MAX, streamProposalsMax: 1 },
    { access: member.access, clock: new SystemClock(), queryBudget: null },
  );
  const caller: Caller | null = name === undefined ? null : { kind: "user", name, revision: 0 };
  const channel = directChannel(service, { caller, stopping: member.ended });
  const client = new MemberClient(checkConnectOptions([OWN_ADDRESS], options), {
    ...createEnvironment({ security: null }),
    // Every address leads to this member, which forwards commands to the leader.
    open: () => channel,
  });
  const ending = onSharedAbort(member.ended, () => client.close());
  if (member.ended.aborted) {
    client.close();
  }
  const close = (): void => {
    ending[Symbol.dispose]();
    client.close();
  };
  return typedClient({ ...callsOf(client), close });
}

function directChannel(
  service: RpcService,
  origin: Pick<RpcContext, "caller" | "stopping">,
): MemberChannel {
  const methods = new Map(service.methods.map((method) => [method.name, method]));
  const contextOf = (call: Pick<RpcContext, "deadlineMs" | "signal">): RpcContext => ({
    ...origin,
    ...call,
    peer: OWN_ADDRESS,
    identity: null,
    party: CLUSTER_PARTY,
    header: () => null,
    setTrailer: () => {},
    onEnd: () => {},
    endUnread: () => {},
  });
  return {
    isReady: true,
    call: async ({ method, request, deadlineMs, signal }) => {
      const served = methods.get(method.name);
      assert(served?.kind === "unary", "the client calls only methods of the service");
      signal.throwIfAborted();
      const endMs = Math.min(deadlineMs, performance.now() + ATTEMPT_MS_MAX);
      const bytes = method.request.encode(request).finish();
      const answer = await new Promise<unknown>((resolve, reject) => {
        const listening = onSharedAbort(signal, () => reject(signal.reason));
        served
          .call(bytes, contextOf({ deadlineMs: endMs, signal }))
          .then(resolve, (error: unknown) => reject(toCallError(error)))
          .finally(() => listening[Symbol.dispose]());
      });
      assert(answer instanceof Uint8Array, "the service answers in one piece");
      return method.response.decode(answer);
    },
    listen: async ({ method, request, signal, onResponse }) => {
      const served = methods.get(method.name);
      assert(served?.kind === "stream", "the client calls only methods of the service");
      async function* requests(): AsyncIterable<Uint8Array> {
        yield method.request.encode(request).finish();
      }
      try {
        const context = contextOf({ deadlineMs: Infinity, signal });
        await consume(served.call(requests(), context), (answer) => {
          onResponse(method.response.decode(answer));
        });
      } catch (error) {
        throw toCallError(error);
      }
    },
    close: () => {},
  };
}

function toCallError(error: unknown): CallError {
  const { code, message, trailers, cause } = toRaftStatus(error);
  const metadata = new Metadata();
  for (const [name, value] of Object.entries(trailers)) {
    metadata.set(name, value);
  }
  return Object.assign(new Error(message, { cause }), { code, details: message, metadata });
}
