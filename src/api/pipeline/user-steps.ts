import type { Hold } from "../../fairness/holds.ts";
import { CALLS_A_TURN } from "../../grpc/call-turns.ts";
import type {
  DividedAnswer,
  RpcContext,
  RpcMethod,
  RpcService,
  WriteResponse,
} from "../../grpc/rpc.ts";
import { yieldToIo } from "../../utils/clock.ts";
import { StorageLimitError } from "../tenants/storage-limit.ts";
import type { UserMeter, UserMeters } from "../tenants/user-meters.ts";

type Messages = AsyncIterable<Uint8Array>;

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
            // The meter is looked up for each request, because the user's limits may change while
            // the stream is open.
            const current = (): UserMeter => meters.of(context.caller) ?? meter;
            const call = (paced: Messages): Messages => method.call(paced, context);
            return charge(
              () =>
                isRenewal ? renew(requests, call, current) : call(pace(requests, context, current)),
              { meter, isRenewal },
            );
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
    context.trace?.enter("queue");
    await turn;
    context.trace?.enter("other");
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

async function* pace(requests: Messages, context: RpcContext, current: () => UserMeter): Messages {
  for await (const request of requests) {
    const { calls, work } = current();
    work.chargeRequest(request.byteLength);
    await calls.pass(request.byteLength, context);
    yield request;
  }
}

/**
 * Runs a keep-alive stream. Its requests wait in no queue, because that would hold up the
 * renewals of all other leases on the stream. A client that repeats a renewal beyond its rate limit
 * gets a late response instead. The responses come in the order of the requests.
 */
async function* renew(
  requests: Messages,
  call: (requests: Messages) => Messages,
  current: () => UserMeter,
): Messages {
  const delays: (Promise<void> | null)[] = [];
  async function* charged(): Messages {
    // The repeats beyond the user's share since this stream last let other clients run.
    let excess = 0;
    for await (const request of requests) {
      const { calls, work, renewals } = current();
      const isWithinShare = work.chargeRequest(request.byteLength);
      const isWithinRate = calls.chargeRequest(request.byteLength);
      const isRepeated = !renewals.isNeeded(request);
      delays.push(isRepeated && !isWithinRate ? renewals.nextPeriod() : null);
      excess += isRepeated && !isWithinShare ? 1 : 0;
      if (excess === CALLS_A_TURN) {
        excess = 0;
        await yieldToIo();
      }
      yield request;
    }
  }
  for await (const response of call(charged())) {
    await delays.shift();
    yield response;
  }
}

/**
 * Counts a stream against the user's stream limit, and its response bytes against the user's rate
 * limit. Responses are never delayed, because they would hold memory that all clients share.
 */
async function* charge(
  call: () => Messages,
  { meter, isRenewal }: { readonly meter: UserMeter; readonly isRenewal: boolean },
): Messages {
  using _stream = meter.openStream({ isRenewal });
  try {
    for await (const answer of call()) {
      chargeResponse(answer, meter);
      yield answer;
    }
  } catch (error) {
    throw counted(error, meter);
  }
}

/** Charges the responses of a `writingMethod`, which do not pass through `meterService`. */
export function chargeWrites(write: WriteResponse, meter: UserMeter | null): WriteResponse {
  if (meter === null) {
    return write;
  }
  return (response) => {
    chargeResponse(response, meter);
    return write(response);
  };
}

function chargeResponse(
  { byteLength }: { readonly byteLength: number },
  { calls, work }: UserMeter,
): void {
  calls.charge(byteLength);
  work.chargeBytes(byteLength);
}

function counted(error: unknown, meter: UserMeter): unknown {
  if (error instanceof StorageLimitError) {
    meter.refusals.storage += 1;
  }
  return error;
}
