import { LEASES } from "../../gen/methods.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { callUnary, tokenMetadata } from "../../grpc/unary-client.ts";
import type { NodeId } from "../../raft/types.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import type { Clock } from "../../utils/clock.ts";
import { openMemberChannel } from "../member-channel.ts";
import { fromAnswer, toTimesRequest } from "./lease-questions.ts";
import type { LeaseSource } from "./lease-times.ts";
import type { LeaseQuestion, LeaseTime } from "./lessor.ts";

export interface MemberLeasesDependencies {
  /** `host:port` of a member's peer port; null if there is no such member. */
  readonly addressOf: (nodeId: NodeId) => string | null;
  /** The `authorization` header for calls to peers. */
  readonly authorization: () => string;
  /** Whether calls to peers use TLS. */
  readonly security: () => OutgoingSecurity;
  readonly clock: Pick<Clock, "now">;
}

/**
 * Asks other members for the remaining time of leases. It keeps one connection, to the member that
 * was asked last.
 */
export class MemberLeases implements Disposable {
  readonly #options: { readonly clusterId: string };
  readonly #dependencies: MemberLeasesDependencies;
  readonly #closing = new AbortController();
  #open: {
    readonly address: string;
    readonly channel: ReturnType<typeof openMemberChannel>;
  } | null = null;

  constructor(options: { readonly clusterId: string }, dependencies: MemberLeasesDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  [Symbol.dispose](): void {
    this.#closing.abort(new RpcError(RPC_CODE.UNAVAILABLE, "this node is stopping"));
    this.#disconnect();
  }

  of(nodeId: NodeId): LeaseSource {
    return {
      answer: async (questions, { deadlineMs }) => await this.#ask(nodeId, questions, deadlineMs),
    };
  }

  async #ask(
    nodeId: NodeId,
    questions: readonly LeaseQuestion[],
    deadlineMs: number,
  ): Promise<readonly LeaseTime[]> {
    const { addressOf, authorization, security, clock } = this.#dependencies;
    const address = addressOf(nodeId);
    if (address === null) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, `the address of node ${nodeId} is not known yet`);
    }
    if (this.#open?.address !== address) {
      this.#disconnect();
    }
    const open = (this.#open ??= {
      address,
      channel: openMemberChannel(address, security()),
    });
    try {
      const { leftMs } = await callUnary(open.channel, {
        method: LEASES.Times,
        request: toTimesRequest(questions, {
          clusterId: this.#options.clusterId,
          toNodeId: nodeId,
        }),
        deadline: Date.now() + Math.max(0, deadlineMs - clock.now()),
        signal: this.#closing.signal,
        metadata: tokenMetadata(authorization().replace(/^Bearer /, "")),
      });
      return fromAnswer(questions, leftMs);
    } catch (error) {
      // The call to the leader failed. Close its gRPC channel, so that the next attempt opens a new
      // one instead of waiting for a growing reconnect backoff. Skip this if a channel to another
      // member has already replaced it.
      if (this.#open === open) {
        this.#disconnect();
      }
      throw error;
    }
  }

  #disconnect(): void {
    this.#open?.channel.close();
    this.#open = null;
  }
}
