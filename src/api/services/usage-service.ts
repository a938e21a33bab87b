import { USAGE } from "../../gen/methods.ts";
import { longUnaryMethod, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { runningKv } from "../node-access.ts";
import { checkServedState } from "../served-state.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";
import { PrefixCensus } from "../usage/prefix-census.ts";
import { chosenPrefix } from "../usage/prefix-table.ts";

const SECONDS_MAX = 60;

export const registration: ServiceRegistration = { port: "admin", create: createUsageService };

/** Creates `raft.v1.Usage`. It needs no leader, so it also works during an outage. */
function createUsageService(environment: ServiceEnvironment): RpcService {
  const census = new PrefixCensus(environment);
  return {
    name: USAGE.name,
    toStatus: toRaftStatus,
    methods: [
      longUnaryMethod(USAGE.MeasureActivity, async ({ seconds, tenant }, { signal }) => {
        if (seconds < 1 || seconds > SECONDS_MAX) {
          const sentence = `seconds must be from 1 to ${SECONDS_MAX}, found ${seconds}`;
          throw new RpcError(RPC_CODE.INVALID_ARGUMENT, sentence);
        }
        const { node, machine } = runningKv(environment);
        checkServedState(node.appliedState());
        const tenantPrefix = chosenPrefix(tenant, machine.auth.state);
        const measured = await environment.activity.measure(machine, {
          seconds,
          tenantPrefix,
          signal,
        });
        return { ...measured, members: node.status().memberBook.members.length };
      }),
      unaryMethod(USAGE.CountPrefixes, async ({ tenant }) => {
        const { node, machine } = runningKv(environment);
        checkServedState(node.appliedState());
        return census.read(machine, chosenPrefix(tenant, machine.auth.state));
      }),
    ],
  };
}
