import { Buffer } from "node:buffer";
import { MEMBER_CHECKS } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { checkInteger, longUnaryMethod, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import {
  fromComparisonMessage,
  fromWantedMessage,
  toCopyMessage,
} from "../integrity/integrity-messages.ts";
import { FETCHED_VALUES_MAX } from "../integrity/integrity-port.ts";
import { ASKED_DIGESTS_MAX } from "../integrity/machine-port.ts";
import { checkMeant } from "./meant-member.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

export const registration: ServiceRegistration = {
  port: "peer",
  create: createMemberChecksService,
};

/**
 * Creates `raft.v1.MemberChecks`, which gives other members intact copies of stored values to
 * repair their corrupt ones, and hashes of this member's state to compare with theirs.
 */
function createMemberChecksService(
  environment: Pick<ServiceEnvironment, "control" | "integrity" | "customMachine" | "running">,
): RpcService {
  const { control, integrity } = environment;
  // Check only that the request is addressed to this member. A member that has stopped serving
  // clients, for example because its data differs from the majority's, must still answer its peers,
  // because it may have the only intact copy of a value that they need to repair.
  const checkReceiver = (meant: Parameters<typeof checkMeant>[0]): void => {
    const { identity } = control.status();
    if (identity.kind === "unassigned") {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "this node belongs to no cluster yet");
    }
    checkMeant(meant, identity);
  };
  return {
    name: MEMBER_CHECKS.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(MEMBER_CHECKS.FetchValues, async (request, context) => {
        checkReceiver(request);
        if (request.values.length > FETCHED_VALUES_MAX) {
          throw new RpcError(
            RPC_CODE.INVALID_ARGUMENT,
            `values must be at most ${FETCHED_VALUES_MAX}, found ${request.values.length}`,
          );
        }
        const copies = await integrity.fetchValues(request.values.map(fromWantedMessage), context);
        return { copies: copies.map(toCopyMessage) };
      }),
      longUnaryMethod(
        MEMBER_CHECKS.HashAt,
        async (request, context): Promise<raft.v1.HashAtResponse.$Shape> => {
          checkReceiver(request);
          const answer = await integrity.hashAt(checkInteger(request.index, "index"), context);
          return answer.kind === "hash"
            ? { hash: Buffer.from(answer.hash, "hex") }
            : { appliedIndex: answer.appliedIndex };
        },
      ),
      unaryMethod(MEMBER_CHECKS.ReportComparison, async (request, context) => {
        checkReceiver(request);
        const comparison = fromComparisonMessage(request.comparison ?? {});
        await integrity.report({ comparison, outvotedNodeIds: request.outvotedNodeIds }, context);
        return {};
      }),
      unaryMethod(MEMBER_CHECKS.Exchange, async (request) => {
        checkReceiver(request);
        // A withdrawn member must not answer. Its log may differ from the majority's, which the
        // others would mistake for a state machine that is not deterministic.
        environment.running();
        const machine = environment.customMachine();
        if (machine === null) {
          throw new RpcError(RPC_CODE.UNIMPLEMENTED, "this node runs the key-value store");
        }
        if (request.indexes.length > ASKED_DIGESTS_MAX) {
          throw new RpcError(
            RPC_CODE.INVALID_ARGUMENT,
            `indexes must be at most ${ASKED_DIGESTS_MAX}, found ${request.indexes.length}`,
          );
        }
        const answer = machine.answer(request.indexes.map((one) => checkInteger(one, "indexes")));
        return { ...answer, agreedMs: answer.agreedMs ?? 0, asked: [...answer.asked] };
      }),
    ],
  };
}
