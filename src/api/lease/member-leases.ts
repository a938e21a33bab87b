import { LEASES } from "../../gen/methods.ts";
import type { NodeId } from "../../raft/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { MemberChannels, type MemberChannelsDependencies } from "../member-channel.ts";
import { fromAnswer, toTimesRequest } from "./lease-questions.ts";
import type { LeaseSource } from "./lease-times.ts";

/**
 * Asks other members for the remaining time of leases. Only the leader knows it, so only the
 * connection to the member that was asked last is kept.
 */
export class MemberLeases extends MemberChannels {
  readonly #clusterId: string;
  readonly #clock: Pick<Clock, "now">;
  #lastAsked: NodeId | null = null;

  constructor(
    options: { readonly clusterId: string },
    dependencies: MemberChannelsDependencies & { readonly clock: Pick<Clock, "now"> },
  ) {
    super(dependencies);
    this.#clusterId = options.clusterId;
    this.#clock = dependencies.clock;
  }

  of(nodeId: NodeId): LeaseSource {
    return {
      answer: async (questions, { deadlineMs }) => {
        if (this.#lastAsked !== null && this.#lastAsked !== nodeId) {
          this.forget(this.#lastAsked);
        }
        this.#lastAsked = nodeId;
        const { leftMs } = await this.call(nodeId, {
          method: LEASES.Times,
          request: toTimesRequest(questions, { clusterId: this.#clusterId, toNodeId: nodeId }),
          timeoutMs: Math.max(0, deadlineMs - this.#clock.now()),
        });
        return fromAnswer(questions, leftMs);
      },
    };
  }
}
