import type { Hold } from "../../fairness/holds.ts";
import type { DividedAnswer, RpcContext, RpcMethod, RpcService } from "../../grpc/rpc.ts";
import { StorageLimitError } from "./storage-limit.ts";
import type { UserMeter, UserMeters } from "./user-meters.ts";

interface MeteredCall {
  readonly context: RpcContext;
  readonly meter: UserMeter;
}

/**
 * Wraps a service so that it sets each call's party, charges users for their work, and enforces
 * their limits on calls and streams. `context.caller` must already be set when the wrapper runs.
 */
export function meterService(
  service: RpcService,
  meters: Pick<UserMeters, "of" | "partyOf">,
): RpcService {
  const meterOf = (context: RpcContext, isRenewal = false): UserMeter | null => {
    const meter = meters.of(context.caller);
    context.party = meter?.party ?? meters.partyOf(context.caller) ?? context.party;
    const isExempt = isRenewal && meter?.renewals.exempts(context) === true;
    context.chargeParty?.(isExempt ? { isExempt } : undefined);
    return meter;
  };
  const metered = (method: RpcMethod): RpcMethod =>
    method.kind === "unary"
      ? {
          kind: "unary",
          name: method.name,
          call: (request, context) => {
            const meter = meterOf(context);
            return meter === null
              ? method.call(request, context)
              : callOnce(method, request, { context, meter });
          },
        }
      : {
          ...method,
          kind: "stream",
          call: (requests, context) => {
            const isRenewal = method.name === "LeaseKeepAlive";
            const meter = meterOf(context, isRenewal);
            if (meter === null) {
              return method.call(requests, context);
            }
            const paced = pace(requests, { context, meter, isRenewal }, meters);
            return charge(() => method.call(paced, context), meter);
          },
        };
  return { ...service, methods: service.methods.map(metered) };
}

async function callOnce(
  method: Extract<RpcMethod, { kind: "unary" }>,
  request: Uint8Array,
  { context, meter }: MeteredCall,
): Promise<Uint8Array | DividedAnswer> {
  const turn = meter.calls.enter(request.byteLength, context);
  if (turn !== null) {
    await turn;
  }
  let place: Hold | null = null;
  try {
    const entering = meter.work.enter(request.byteLength, context);
    place = entering instanceof Promise ? await entering : entering;
    if (context.isClosed === true) {
      context.signal.throwIfAborted();
    }
    const answer = await method.call(request, context);
    meter.calls.charge(answer.byteLength);
    meter.work.chargeBytes(answer.byteLength);
    return answer;
  } catch (error) {
    throw counted(error, meter);
  } finally {
    place?.release();
    meter.calls.leave();
  }
}

async function* pace(
  requests: AsyncIterable<Uint8Array>,
  { context, meter, isRenewal }: MeteredCall & { readonly isRenewal: boolean },
  meters: Pick<UserMeters, "of">,
): AsyncIterable<Uint8Array> {
  for await (const request of requests) {
    // The user's rate limiter is looked up for each request, because the limits may change while
    // the stream is open.
    const { calls, work, renewals } = meters.of(context.caller) ?? meter;
    work.chargeRequest(request.byteLength);
    if (isRenewal && renewals.isNeeded(request)) {
      calls.chargeRequest(request.byteLength);
    } else {
      await calls.pass(request.byteLength, context);
    }
    yield request;
  }
}

/**
 * Counts a stream against the user's stream limit, and its response bytes against the user's rate
 * limit. Responses are never delayed, because they would hold memory that all clients share.
 */
async function* charge(
  call: () => AsyncIterable<Uint8Array>,
  meter: UserMeter,
): AsyncIterable<Uint8Array> {
  using _stream = meter.openStream();
  try {
    for await (const answer of call()) {
      meter.calls.charge(answer.byteLength);
      meter.work.chargeBytes(answer.byteLength);
      yield answer;
    }
  } catch (error) {
    throw counted(error, meter);
  }
}

function counted(error: unknown, meter: UserMeter): unknown {
  if (error instanceof StorageLimitError) {
    meter.refusals.storage += 1;
  }
  return error;
}
