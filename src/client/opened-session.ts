import { CLIENT } from "../gen/methods.ts";
import type { raft } from "../gen/proto.js";
import { createDeferred } from "../utils/deferred.ts";
import type { CallLimits } from "./call-limits.ts";
import type { Members } from "./members.ts";
import { send } from "./requests.ts";

/**
 * The most command results that the cluster keeps for one client session, to answer retries, until
 * the client acknowledges them.
 */
const RESULTS_MAX = 1024;

/**
 * One client session that is registered in the cluster, so that retried commands are deduplicated.
 * It is usable until the cluster ends it.
 */
export class OpenedSession {
  readonly #clientId: number;
  readonly #clusterId: string;
  readonly #members: Members;
  #next = 1;
  /**
   * The pending commands by sequence number, oldest first. Each promise resolves when its command
   * has received a response or has been given up.
   */
  readonly #pending = new Map<number, Promise<void>>();

  private constructor(clientId: number, dependencies: { readonly members: Members }) {
    this.#clientId = clientId;
    this.#members = dependencies.members;
    this.#clusterId = dependencies.members.clusterId;
  }

  /**
   * Registers a new session in the cluster.
   *
   * @throws RaftClientError
   */
  static async open(limits: CallLimits, members: Members): Promise<OpenedSession> {
    // Opening a session can be retried like a query: a duplicate only leaves an unused session.
    const { clientId } = await send(
      { method: CLIENT.OpenSession, request: {}, kind: "query" },
      { limits, members },
    );
    return new OpenedSession(clientId, { members });
  }

  /**
   * Proposes a command with the next sequence number of this session.
   *
   * @throws RaftClientError; SessionEndedError if the command must be sent again in a new session.
   */
  async propose(data: Uint8Array, limits: CallLimits): Promise<raft.v1.ProposeResponse> {
    for (let oldest = this.#oldest(); oldest !== null; oldest = this.#oldest()) {
      if (this.#next - oldest.sequence < RESULTS_MAX) {
        break;
      }
      await limits.within(oldest.end);
    }
    const sequence = this.#next;
    this.#next += 1;
    const end = createDeferred<void>();
    this.#pending.set(sequence, end.promise);
    const acknowledged = (this.#oldest()?.sequence ?? sequence) - 1;
    const request = { clientId: this.#clientId, sequence, acknowledged, data };
    try {
      return await send(
        { method: CLIENT.Propose, request, kind: "sessionCommand", clusterId: this.#clusterId },
        { limits, members: this.#members },
      );
    } finally {
      this.#pending.delete(sequence);
      end.resolve();
    }
  }

  #oldest(): { readonly sequence: number; readonly end: Promise<void> } | null {
    for (const [sequence, end] of this.#pending) {
      return { sequence, end };
    }
    return null;
  }
}
