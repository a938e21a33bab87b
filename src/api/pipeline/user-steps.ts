/** The steps that charge a call to its user. `context.caller` must be set before they run. */
import { LEASE } from "../../gen/methods.ts";
import type { Reservation } from "../../fairness/reservations.ts";
import { CALLS_PER_ITERATION } from "../../grpc/limits.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { IterationAllowance } from "../../utils/iteration-allowance.ts";
import { relay } from "../../utils/relay.ts";
import { BYTES_A_CALL } from "../tenants/call-limit.ts";
import { translationOf } from "../tenants/key-translation.ts";
import type { OvertakingAllowance } from "../tenants/overtaking-allowance.ts";
import { kindOfCall } from "../tenants/small-calls.ts";
import { StorageLimitError } from "../tenants/storage-limit.ts";
import type { UserMeter, UserMeters } from "../tenants/user-meters.ts";
import type { CallStep, Enter, Messages, StepMethod, Visit } from "./call-step.ts";

type Meters = Pick<UserMeters, "of" | "partyOf">;

const EXEMPT = { isExempt: true };

export function isRenewal({ name }: StepMethod): boolean {
  return name === LEASE.LeaseKeepAlive.name;
}

/** Decides on whose account a call uses the shared budgets. */
export function chargeParty(meters: Meters): CallStep {
  return {
    before: (method) => (context) => {
      context.party = meters.partyOf(context.caller) ?? context.party;
      const isExempt = isRenewal(method) && meters.of(context.caller)?.renewals.exempts(context);
      context.chargeParty?.(isExempt === true ? EXEMPT : undefined);
      return null;
    },
  };
}

/** Counts a user's calls and bytes, and enforces the limits that are set for that user. */
export function limitUser(meters: Meters & Pick<UserMeters, "valueBytes">): CallStep {
  const unary =
    (path: string): Enter =>
    (context, bytes, request) => {
      const meter = meters.of(context.caller);
      if (meter === null) {
        return null;
      }
      const visit = new ChargedVisit(meter, null);
      if (meter.calls.tryEnter(bytes)) {
        return visit;
      }
      const valueBytes = (key: Uint8Array): number =>
        meters.valueBytes(translationOf(context).storedKey(key));
      const kind = request === undefined ? "large" : kindOfCall({ path, request }, valueBytes);
      const waiting = meter.calls.enter(bytes, { deadlineMs: context.deadlineMs, kind });
      if (waiting === null) {
        return visit;
      }
      context.trace?.enter("queue");
      return waiting.then((allowance) => {
        context.trace?.enter("other");
        return allowance === undefined ? visit : overtakingVisit(visit, allowance);
      });
    };
  const stream = (context: RpcContext, kind: { readonly isRenewal: boolean }): Visit | null => {
    const meter = meters.of(context.caller);
    if (meter === null) {
      return null;
    }
    // The meter is looked up for each request, because the user's limits may change while the
    // stream is open.
    const current = (): UserMeter => meters.of(context.caller) ?? meter;
    const around: Visit["around"] = (requests, next) =>
      kind.isRenewal ? renew(requests, next, current) : next(pace(requests, context, current));
    return Object.assign(new ChargedVisit(meter, meter.openStream(kind)), { around });
  };
  return {
    before: (method) =>
      method.kind === "unary"
        ? unary(`/${method.service}/${method.name}`)
        : (context) => stream(context, { isRenewal: isRenewal(method) }),
  };
}

/** Makes the unary calls of a user wait while it has exceeded its share of the member's work. */
export function shareFairly(meters: Meters): CallStep {
  const holding = (place: Reservation): Visit => ({ leave: () => place.release() });
  const enter: Enter = (context, bytes) => {
    const place = meters.of(context.caller)?.work.enter(bytes, context) ?? null;
    return place instanceof Promise ? place.then(holding) : place && holding(place);
  };
  return { before: ({ kind }) => (kind === "unary" ? enter : null) };
}

/** Charges responses, but never delays them, because they hold memory that all clients share. */
class ChargedVisit implements Visit {
  readonly #meter: UserMeter;
  /** The stream's place in the user's limit on streams, or null for a unary call. */
  readonly #stream: Disposable | null;

  constructor(meter: UserMeter, stream: Disposable | null) {
    this.#meter = meter;
    this.#stream = stream;
  }

  response(bytes: number): void {
    this.#meter.chargeResponse(bytes);
  }

  failed(error: unknown): void {
    if (error instanceof StorageLimitError) {
      this.#meter.refusals.storage += 1;
    }
  }

  leave(): void {
    if (this.#stream === null) {
      this.#meter.calls.leave();
    } else {
      this.#stream[Symbol.dispose]();
    }
  }
}

function overtakingVisit(visit: ChargedVisit, allowance: OvertakingAllowance): Visit {
  return {
    response: (bytes) => {
      allowance.charge(bytes / BYTES_A_CALL);
      visit.response(bytes);
    },
    failed: (error) => visit.failed(error),
    leave: () => {
      allowance.leave();
      visit.leave();
    },
  };
}

function pace(requests: Messages, context: RpcContext, current: () => UserMeter): Messages {
  return relay(() => requests, {
    map: async (request) => {
      const { calls, work } = current();
      work.chargeRequest(request.byteLength);
      await calls.pass(request.byteLength, context);
      return request;
    },
  });
}

/**
 * Runs a keep-alive stream. Its requests wait in no queue, because that would hold up the
 * renewals of all other leases on the stream. A client that repeats a renewal beyond its rate limit
 * gets a late response instead. The responses come in the order of the requests.
 */
function renew(
  requests: Messages,
  call: (requests: Messages) => Messages,
  current: () => UserMeter,
): Messages {
  const delays: (Promise<void> | null)[] = [];
  const excess = new IterationAllowance({ units: CALLS_PER_ITERATION });
  const paced = (request: Uint8Array): Uint8Array | Promise<Uint8Array> =>
    excess.take(1) ? request : excess.renewal().then(() => paced(request));
  const charged = relay(() => requests, {
    map: (request) => {
      const { calls, work, renewals } = current();
      const isWithinShare = work.chargeRequest(request.byteLength);
      const isWithinRate = calls.chargeRequest(request.byteLength);
      const isRepeated = !renewals.isNeeded(request);
      delays.push(isRepeated && !isWithinRate ? renewals.nextPeriod() : null);
      return isRepeated && !isWithinShare ? paced(request) : request;
    },
  });
  return relay(() => call(charged), {
    map: (response) => delays.shift()?.then(() => response) ?? response,
  });
}
