import { askToEnrol, type VolumeCall } from "../../api/admin/describe-volume.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { isCallError } from "../../grpc/unary-client.ts";
import type { Logger } from "../../utils/logger.ts";
import { ConfigurationError } from "../process-outcome.ts";
import type { FoundingPlan } from "./founding-plan.ts";

/**
 * Asks the members in turn to add this one as a learner, which only the leader does. Returns the
 * new node id, or null if no leader has agreed yet.
 *
 * @throws ConfigurationError if the cluster refuses this member.
 */
export async function enrol(
  { address, storeId }: { readonly address: string; readonly storeId: string },
  plan: Extract<FoundingPlan, { readonly kind: "enrol" }>,
  { logger, ...call }: VolumeCall & { readonly logger: Logger },
): Promise<number | null> {
  let hasOlderMember = false;
  let isLeaderBusy = false;
  for (const peer of plan.addresses) {
    try {
      return await askToEnrol(peer, { address, storeId }, call);
    } catch (err) {
      call.signal.throwIfAborted();
      if (!isCallError(err)) {
        throw err;
      }
      if (err.code === RPC_CODE.ALREADY_EXISTS || err.code === RPC_CODE.OUT_OF_RANGE) {
        throw new ConfigurationError(`${address} cannot join: ${err.details}`, { cause: err });
      }
      hasOlderMember ||= err.code === RPC_CODE.UNIMPLEMENTED;
      isLeaderBusy ||= MAY_BE_LEADER.includes(err.code);
      logger.info("a peer has not added this member", { peer, err });
    }
  }
  // A leader of an earlier release hands out no ids, so this member takes the next one and waits.
  return hasOlderMember && !isLeaderBusy ? plan.nextNodeId : null;
}

/** After these responses, a leader may have added this member already or may do so next time. */
const MAY_BE_LEADER: readonly number[] = [
  RPC_CODE.ABORTED,
  RPC_CODE.RESOURCE_EXHAUSTED,
  RPC_CODE.UNKNOWN,
  RPC_CODE.DEADLINE_EXCEEDED,
];
