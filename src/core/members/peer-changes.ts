import type { LogIndex, NodeId } from "../../raft/index.ts";
import type { MemberAddress, MemberBook } from "../../storage/types.ts";
import type { PeerIdentity, Transport } from "../../transport/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { errorText } from "../../utils/thrown.ts";
import { pause } from "../../utils/pause.ts";
import { RaftError } from "../errors.ts";
import type { MembershipCall, RequestOptions } from "../requests/node-requests.ts";
import type { MembershipRequest } from "./membership.ts";

/** The refusals of a membership change that end by themselves. */
const PASSING: readonly string[] = ["configurationChanged", "confChangeRefused", "learnerBehind"];

export interface PeerChangesDependencies {
  readonly transport: Pick<Transport, "identify">;
  readonly clock: Clock;
  readonly memberBook: () => MemberBook;
  readonly isLeader: () => boolean;
  readonly read: (options: RequestOptions) => Promise<LogIndex>;
  readonly change: (request: MembershipRequest, call: MembershipCall) => Promise<LogIndex>;
}

/**
 * Makes whole membership changes for callers that do not plan them step by step. Each step passes
 * the leader's usual checks, and may be repeated after a failure.
 */
export class PeerChanges {
  readonly #clusterId: string;
  readonly #retryMs: number;
  readonly #dependencies: PeerChangesDependencies;

  constructor(
    options: { readonly clusterId: string; readonly tickMs: number },
    dependencies: PeerChangesDependencies,
  ) {
    this.#clusterId = options.clusterId;
    this.#retryMs = options.tickMs;
    this.#dependencies = dependencies;
  }

  /** Asks the peer who it is, adds it as a learner, and promotes it once it has caught up. */
  async add(peer: Omit<MemberAddress, "storeId">, call: RequestOptions): Promise<LogIndex> {
    const { nodeId, address } = peer;
    checkNodeId(nodeId);
    if (typeof address !== "string" || address === "") {
      throw invalid(
        `the address of node ${nodeId} must be host:port, found ${JSON.stringify(address)}`,
      );
    }
    await this.#awaitElection(call);
    // Adding a member again would change its address, which a second name for it must not do.
    const known = this.#dependencies.memberBook().members.find((one) => one.nodeId === nodeId);
    if (known !== undefined && known.address !== address) {
      throw invalid(`node ${nodeId} has the address ${known.address}, not ${address}`);
    }
    const member = { nodeId, address, storeId: await this.#storeIdOf(peer, call) };
    await this.#change({ kind: "addLearner", member }, call);
    return await this.#change({ kind: "addPeer", nodeId, replacesNodeId: null }, call);
  }

  async remove(nodeId: NodeId, call: RequestOptions): Promise<LogIndex> {
    checkNodeId(nodeId);
    await this.#awaitElection(call);
    return await this.#change({ kind: "removePeer", nodeId }, call);
  }

  /** Waits for an election that is under way, as at the start of a cluster. */
  async #awaitElection(call: RequestOptions): Promise<void> {
    if (!this.#dependencies.isLeader()) {
      await this.#dependencies.read(call);
    }
  }

  async #storeIdOf(
    { nodeId, address }: Omit<MemberAddress, "storeId">,
    call: RequestOptions,
  ): Promise<string> {
    const found = await this.#identify(address, call);
    if (found.clusterId !== undefined && found.clusterId !== this.#clusterId) {
      throw invalid(`${address} belongs to cluster ${found.clusterId}, not to ${this.#clusterId}`);
    }
    if (found.nodeId !== nodeId) {
      throw invalid(`${address} is node ${found.nodeId}, not node ${nodeId}`);
    }
    return found.storeId;
  }

  /** Asks again until the deadline, because the peer may still be starting. */
  async #identify(address: string, call: RequestOptions): Promise<PeerIdentity> {
    const { transport, read } = this.#dependencies;
    if (transport.identify === undefined) {
      throw new RaftError(
        `this transport has no method identify to ask ${address} who it is: call addLearner with the peer's storeId`,
        { code: "TRANSPORT" },
      );
    }
    for (;;) {
      try {
        return await transport.identify(address, { signal: call.signal });
      } catch (cause) {
        if (!(await this.#mayRetry(call))) {
          throw new RaftError(
            `nothing was changed, because ${address} did not say who it is: ${errorText(cause)}`,
            { code: "PROPOSAL_DROPPED", reason: call.signal?.aborted ? "cancelled" : "expired" },
            { cause },
          );
        }
      }
      // This read fails once the node has stopped, which ends the wait for the peer.
      await read({ ...call, deadlineMs: call.deadlineMs + this.#retryMs });
    }
  }

  async #change(request: MembershipRequest, call: RequestOptions): Promise<LogIndex> {
    const { change, memberBook } = this.#dependencies;
    for (;;) {
      try {
        const { configurationIndex } = memberBook();
        return await change(request, { ...call, configurationIndex });
      } catch (error) {
        if (!isPassingRefusal(error) || !(await this.#mayRetry(call))) {
          throw error;
        }
      }
    }
  }

  /** Pauses, and returns whether the caller still waits long enough for another attempt. */
  async #mayRetry({ deadlineMs, signal }: RequestOptions): Promise<boolean> {
    const { clock } = this.#dependencies;
    await pause(this.#retryMs, null, clock);
    return signal?.aborted !== true && clock.now() < deadlineMs;
  }
}

/** True if a membership change was refused for a reason that a later attempt may not meet. */
export function isPassingRefusal(error: unknown): boolean {
  return (
    error instanceof RaftError &&
    error.detail.code === "RAFT" &&
    PASSING.includes(error.detail.reason)
  );
}

export function checkNodeId(nodeId: NodeId): void {
  if (!Number.isSafeInteger(nodeId) || nodeId < 1) {
    throw invalid(`a node id must be an integer from 1, found ${String(nodeId)}`);
  }
}

function invalid(message: string): RaftError {
  return new RaftError(message, { code: "RAFT", reason: "invalidMember" });
}
