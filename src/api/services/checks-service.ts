import { CHECKS } from "../../gen/methods.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcMethod, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import type { Clock } from "../../utils/clock.ts";
import { waitAtMost } from "../../utils/pause.ts";
import type { IntegrityPort } from "../integrity/integrity-port.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

const ID_LENGTH_MAX = 128;
/**
 * StartScrub waits this long for the end of the scrub, so that the operator can scale a small
 * cluster in without waiting for its next poll. It is well below the deadline of that call.
 */
const SCRUB_WAIT_MS = 500;

export const registration: ServiceRegistration = {
  port: "admin",
  create: (environment) => createChecksService(environment),
};

/**
 * Creates `raft.v1.Checks`, which starts a scrub (a full check of this member's stored data) or a
 * comparison of all members' state hashes.
 */
export function createChecksService(dependencies: {
  readonly integrity: Pick<IntegrityPort, "startScrub" | "whenScrubEnds" | "startComparison">;
  readonly clock: Clock;
}): RpcService {
  const { integrity, clock } = dependencies;
  const startScrub = async (id: string): Promise<void> => {
    integrity.startScrub(id);
    await waitAtMost(SCRUB_WAIT_MS, integrity.whenScrubEnds(), clock);
  };
  return {
    name: CHECKS.name,
    toStatus: toRaftStatus,
    methods: [
      startMethod(CHECKS.StartScrub, startScrub),
      startMethod(CHECKS.StartComparison, (id) => integrity.startComparison(id)),
    ],
  };
}

function startMethod(
  method: typeof CHECKS.StartScrub,
  start: (id: string) => Promise<void> | void,
): RpcMethod {
  return unaryMethod(method, async ({ id }) => {
    if (id.length === 0 || id.length > ID_LENGTH_MAX) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `id must have 1 to ${ID_LENGTH_MAX} characters, found ${id.length}`,
      );
    }
    await start(id);
    return {};
  });
}
