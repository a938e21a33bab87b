import { askToEnrol } from "../../api/admin/describe-volume.ts";
import type { MemberAccess } from "../../api/member-channel.ts";
import type { Enrolment } from "../../api/admin/enrol-member.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { isCallError } from "../../grpc/unary-client.ts";
import type { Logger } from "../../utils/logger.ts";
import { ConfigurationError } from "../process-outcome.ts";
import type { EnrolPlan } from "./begin-cluster.ts";

/**
 * Asks the members in turn to add this one as a learner, which only the leader does. Returns the
 * new node id, or null if no leader has agreed yet.
 *
 * @throws ConfigurationError if the cluster refuses this member.
 */
export async function enrol(
  { address, storeId, wantsVote }: Omit<Enrolment, "clusterId">,
  { addresses, clusterId }: EnrolPlan,
  { logger, ...call }: MemberAccess & { readonly logger: Logger },
): Promise<number | null> {
  for (const peer of addresses) {
    try {
      return await askToEnrol(peer, { address, storeId, clusterId, wantsVote }, call);
    } catch (err) {
      call.signal.throwIfAborted();
      if (!isCallError(err)) {
        throw err;
      }
      if (err.code === RPC_CODE.ALREADY_EXISTS || err.code === RPC_CODE.OUT_OF_RANGE) {
        throw new ConfigurationError(`${address} cannot join: ${err.details}`, { cause: err });
      }
      logger.info("a peer has not added this member", { peer, err });
    }
  }
  return null;
}
