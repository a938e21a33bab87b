import type { RpcContext, RpcMethod, RpcService } from "../../grpc/rpc.ts";
import { openLater, relay } from "../../utils/relay.ts";
import type { CallStep, Enter, Messages, StepMethod, Visit } from "./call-step.ts";

type Entered = ReturnType<Enter>;
type UnaryCall = Extract<RpcMethod, { kind: "unary" }>["call"];
type StreamCall = Extract<RpcMethod, { kind: "stream" }>["call"];

/** Returns a service whose calls pass `steps` in order before they reach their method. */
export function applySteps(
  service: RpcService,
  steps: readonly CallStep[],
  { isEtcd = false }: { readonly isEtcd?: boolean } = {},
): RpcService {
  const describe = (method: RpcMethod): StepMethod => {
    const shape = method.kind === "unary" ? "unary" : (method.shape ?? "bidi_stream");
    return { service: service.name, name: method.name, kind: method.kind, shape, isEtcd };
  };
  const tracerOf = steps.find((step) => step.tracerOf !== undefined)?.tracerOf;
  const checks = steps.flatMap((step) => step.checkHeaders ?? []);
  const admit: RpcService["admit"] = (call) => {
    for (const check of checks) {
      check(call, service.name);
    }
  };
  return {
    ...service,
    ...(tracerOf === undefined ? {} : { tracerOf: (method) => tracerOf(describe(method)) }),
    ...(checks.length === 0 ? {} : { admit }),
    methods: service.methods.map((method): RpcMethod => {
      const enters = steps.flatMap((step) => step.before?.(describe(method)) ?? []);
      return method.kind === "unary"
        ? { ...method, call: enters.reduceRight(beforeUnary, method.call.bind(method)) }
        : { ...method, call: enters.reduceRight(beforeStream, method.call.bind(method)) };
    }),
  };
}

/** Puts a step before `next`. A step that just passes the call on costs no promise. */
function beforeUnary(next: UnaryCall, enter: Enter): UnaryCall {
  async function run(entered: Entered, request: Uint8Array, context: RpcContext) {
    const visit = entered instanceof Promise ? await entered : entered;
    try {
      if (context.isClosed === true) {
        context.signal.throwIfAborted();
      }
      const response = await next(request, context);
      visit?.response?.(response.byteLength);
      return response;
    } catch (error) {
      visit?.failed?.(error);
      throw error;
    } finally {
      visit?.leave?.();
    }
  }
  return (request, context) => {
    const entered = enter(context, request.byteLength, request);
    return entered === null ? next(request, context) : run(entered, request, context);
  };
}

function beforeStream(next: StreamCall, enter: Enter): StreamCall {
  function run(visit: Visit | null, requests: Messages, context: RpcContext): Messages {
    if (visit === null) {
      return next(requests, context);
    }
    const stream = (inner: Messages): Messages => next(inner, visit.context ?? context);
    return relay(() => visit.around?.(requests, stream) ?? stream(requests), {
      map: (response) => {
        visit.response?.(response.byteLength);
        return response;
      },
      failed: (error) => {
        visit.failed?.(error);
        return error;
      },
      ended: () => visit.leave?.(),
    });
  }
  return (requests, context) => {
    const entered = enter(context, 0);
    return entered instanceof Promise
      ? openLater(async () => run(await entered, requests, context))
      : run(entered, requests, context);
  };
}
