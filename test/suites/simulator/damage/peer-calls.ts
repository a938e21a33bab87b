import type { MemberChecks } from "../../../../src/api/integrity/integrity-port.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { NodeId } from "../../../../src/raft/types.ts";
import { createDeferred } from "../../../../src/utils/deferred.ts";
import { onAbort } from "../../../../src/utils/on-abort.ts";
import { toError } from "../../../../src/utils/thrown.ts";
import type { Random } from "../../../support/random.ts";
import type { Life } from "../life.ts";
import type { Simulation } from "../simulation.ts";

/** These are the time limits of `remoteChecks`. */
const SHORT_CALL_MS = 5000;
const SILENCE_MAX_MS = 60_000;
/** How often a caller learns at once that its request or the response was lost. */
const NOTICED_PERCENT = 70;

interface Route {
  readonly from: Life;
  readonly to: NodeId;
  readonly simulation: Simulation;
  readonly random: Random;
}

/** Calls another member over the simulated network, where calls are lost and delayed. */
export function simulatedPeer(route: Route): MemberChecks {
  return {
    fetchValues: (wanted, { signal }) =>
      call(route, { signal, timeoutMs: SHORT_CALL_MS }, (peer, served) =>
        peer.fetchValues(wanted, served),
      ),
    hashAt: (index, { signal }) =>
      call(route, { signal, timeoutMs: SILENCE_MAX_MS }, (peer, served) =>
        peer.hashAt(index, served),
      ),
    report: (report, { signal }) =>
      call(route, { signal, timeoutMs: SHORT_CALL_MS }, (peer, served) =>
        peer.report(report, served),
      ),
  };
}

async function call<Response>(
  { from, to, simulation, random }: Route,
  { signal, timeoutMs }: { readonly signal: AbortSignal; readonly timeoutMs: number },
  serve: (peer: MemberChecks, served: { readonly signal: AbortSignal }) => Promise<Response>,
): Promise<Response> {
  signal.throwIfAborted();
  const { promise, resolve, reject } = createDeferred<Response>();
  const breakOff = (): void => {
    const error = new RpcError(RPC_CODE.UNAVAILABLE, "the connection has failed");
    from.schedule(1000, () => reject(error));
  };
  const carry = (sender: Life, receiver: Life, arrive: () => void): void => {
    const delayUs = simulation.network.drawDelayUs(sender.process.place, receiver.process.place);
    if (Number.isFinite(delayUs)) {
      receiver.schedule(delayUs, arrive);
    } else if (random.chance(NOTICED_PERCENT)) {
      breakOff();
    }
  };
  const peer = simulation.processOf(to)?.assignedLife ?? null;
  const checks = peer?.integrity ?? null;
  const ending = new AbortController();
  if (peer === null || checks === null) {
    breakOff();
  } else {
    carry(from, peer, () => {
      serve(checks, ending).then(
        (response) => carry(peer, from, () => resolve(response)),
        (error: unknown) => carry(peer, from, () => reject(toError(error))),
      );
    });
  }
  using _death = peer?.onDeath(breakOff);
  using _abort = onAbort(signal, () => reject(toError(signal.reason)));
  using _timer = from.clock.after(timeoutMs, () =>
    reject(new RpcError(RPC_CODE.FAILED_PRECONDITION, "the deadline has passed")),
  );
  try {
    return await promise;
  } catch (error) {
    peer?.schedule(0, () => ending.abort(error));
    throw error;
  }
}
