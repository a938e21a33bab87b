import { CHECKS } from "../../gen/methods.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcMethod, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import type { IntegrityPort } from "../integrity/integrity-port.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

const ID_LENGTH_MAX = 128;

export const registration: ServiceRegistration = {
  port: "admin",
  create: (environment) => createChecksService(environment.integrity),
};

/**
 * Creates `raft.v1.Checks`, which starts a scrub (a full check of this member's stored data) or a
 * comparison of all members' state hashes.
 */
function createChecksService(integrity: IntegrityPort): RpcService {
  return {
    name: CHECKS.name,
    toStatus: toRaftStatus,
    methods: [
      startMethod(CHECKS.StartScrub, (id) => integrity.startScrub(id)),
      startMethod(CHECKS.StartComparison, (id) => integrity.startComparison(id)),
    ],
  };
}

function startMethod(method: typeof CHECKS.StartScrub, start: (id: string) => void): RpcMethod {
  return unaryMethod(method, async ({ id }) => {
    if (id.length === 0 || id.length > ID_LENGTH_MAX) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `id must have 1 to ${ID_LENGTH_MAX} characters, found ${id.length}`,
      );
    }
    start(id);
    return {};
  });
}
