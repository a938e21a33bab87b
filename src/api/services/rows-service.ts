import { ROWS } from "../../gen/methods.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { checkServedState } from "../served-state.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

const LIMIT_MAX = 100;
const VALUE_LENGTH_MAX = 8192;

export const registration: ServiceRegistration = { port: "admin", create: createRowsService };

/** Creates `raft.v1.Rows`. It needs no leader, so it also works during an outage. */
function createRowsService(
  environment: Pick<ServiceEnvironment, "running" | "customMachine">,
): RpcService {
  return {
    name: ROWS.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(ROWS.Browse, async ({ prefix, start, limit }) => {
        if (limit < 1 || limit > LIMIT_MAX) {
          const sentence = `limit must be from 1 to ${LIMIT_MAX}, found ${limit}`;
          throw new RpcError(RPC_CODE.INVALID_ARGUMENT, sentence);
        }
        checkServedState(environment.running().node.appliedState());
        const page = environment.customMachine()?.browse({ prefix, start, limit }) ?? null;
        if (page === null) {
          const sentence = "this member's state machine does not keep its state in rows";
          throw new RpcError(RPC_CODE.FAILED_PRECONDITION, sentence);
        }
        return {
          rows: page.rows.map(({ key, value }) => ({
            key,
            // The cut must not leave half of a surrogate pair, which has no UTF-8 form.
            value: value.slice(0, VALUE_LENGTH_MAX).replace(/[\uD800-\uDBFF]$/, ""),
            isCut: value.length > VALUE_LENGTH_MAX,
          })),
          next: page.next ?? "",
        };
      }),
    ],
  };
}
