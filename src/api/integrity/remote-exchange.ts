import { MEMBER_CHECKS } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import type { LogIndex, NodeId } from "../../raft/types.ts";
import { MemberChannels, type MemberChannelsDependencies } from "../member-channel.ts";
import type { ExchangeAnswer, ExchangePeers, WriteDigest } from "./machine-port.ts";

const CALL_MS = 5000;

/** Asks other members for their clocks and digests. */
export class RemoteExchange extends MemberChannels implements ExchangePeers {
  readonly #clusterId: string;

  constructor(options: { readonly clusterId: string }, dependencies: MemberChannelsDependencies) {
    super(dependencies);
    this.#clusterId = options.clusterId;
  }

  async ask(nodeId: NodeId, indexes: readonly LogIndex[]): Promise<ExchangeAnswer> {
    const response = await this.call(nodeId, {
      method: MEMBER_CHECKS.Exchange,
      request: { clusterId: this.#clusterId, toNodeId: nodeId, indexes: [...indexes] },
      timeoutMs: CALL_MS,
    });
    return {
      wallMs: response.wallMs,
      agreedMs: response.agreedMs === 0 ? null : response.agreedMs,
      latest: response.latest ? digestOf(response.latest) : null,
      asked: response.asked.map(digestOf),
    };
  }
}

function digestOf({ index, digest }: raft.v1.WriteDigest.$Properties): WriteDigest {
  return { index: index ?? 0, digest: digest ?? 0 };
}
