import type { Clock } from "../../utils/clock.ts";
import { AdminError } from "../admin/admin-client.ts";
import type { AdminConnection, AdminTarget, AssignedNodeStatus } from "../admin/admin-client.ts";
import { type ClusterKey, keyText } from "../crd/names.ts";
import { pause } from "../../utils/pause.ts";

export interface LeaderWatchOptions {
  /** The interval between two rounds of polling all leaders. */
  readonly everyMs: number;
  /**
   * The timeout of a status call. If a leader takes longer to respond, its cluster is reconciled.
   */
  readonly deadlineMs: number;
  /** How many leaders are asked concurrently. */
  readonly concurrencyMax: number;
}

export const LEADER_WATCH_DEFAULTS: LeaderWatchOptions = {
  everyMs: 2000,
  deadlineMs: 1000,
  concurrencyMax: 16,
};

/**
 * When the operator polls a cluster's leader, a changed status only triggers a reconcile once the
 * leader has reported a change this many times, with pauses in between. One report may be a false
 * alarm: at the end of each election timeout, a leader forgets which members were active until they
 * respond to its next heartbeat.
 */
const ANSWERS_MIN = 3;
const AGAIN_MS = 300;
/**
 * The operator polls the leaders of all clusters in rounds, and with many clusters a round takes
 * long. The pause after a round is at least this multiple of the round's duration.
 */
const PAUSE_FACTOR = 4;

interface Followed {
  readonly key: ClusterKey;
  /** A digest of the leader's status at the time when its cluster was last reconciled. */
  readonly answer: string;
}

interface Connected {
  readonly target: AdminTarget;
  readonly connection: AdminConnection;
}

/**
 * Polls the leader of each cluster that has no change in progress for its status every few seconds.
 * This is needed because no Kubernetes event reports that a leader is lost, or that one of its
 * members does not keep up. The polling sends no request to the API server.
 */
export class LeaderWatch {
  readonly #options: LeaderWatchOptions;
  readonly #connect: (target: AdminTarget) => AdminConnection;
  readonly #clock: Clock;
  readonly #followed = new Map<string, Followed>();
  /** The connections to the leaders, by cluster. They stay open from one reconcile to the next. */
  readonly #connections = new Map<string, Connected>();

  constructor(
    options: LeaderWatchOptions,
    dependencies: {
      readonly connect: (target: AdminTarget) => AdminConnection;
      readonly clock: Clock;
    },
  ) {
    this.#options = options;
    this.#connect = dependencies.connect;
    this.#clock = dependencies.clock;
  }

  /**
   * Starts polling a cluster's leader. `answering` has the ids of the nodes that have just
   * responded to the operator, which the leader is expected to report as active.
   */
  follow(
    key: ClusterKey,
    target: AdminTarget,
    leader: { readonly status: AssignedNodeStatus; readonly answering: ReadonlySet<number> },
  ): void {
    const { status, answering } = leader;
    const members = status.members.map((member) => ({
      ...member,
      recentlyActive: member.recentlyActive || answering.has(member.nodeId),
    }));
    const name = keyText(key);
    this.#followed.set(name, { key, answer: digestOf({ ...status, members }) });
    const { address, token, security } = this.#connections.get(name)?.target ?? {};
    // The open connection to a cluster's leader is kept when the TLS certificates change. Of the
    // TLS settings, only a switch between TLS and plaintext requires a new connection.
    const isSecuredAlike = ((security ?? null) === null) === ((target.security ?? null) === null);
    if (address !== target.address || token !== target.token || !isSecuredAlike) {
      this.#disconnect(name);
      this.#connections.set(name, { target, connection: this.#connect(target) });
    }
  }

  forget(key: ClusterKey): void {
    this.#followed.delete(keyText(key));
  }

  /**
   * Polls the leaders until the signal aborts. If a leader's status changes or the leader does not
   * respond, `onNews` is called once for its cluster, and that cluster is no longer polled.
   */
  async run(signal: AbortSignal, onNews: (key: ClusterKey) => void): Promise<void> {
    while (!signal.aborted) {
      for (const name of this.#connections.keys()) {
        if (!this.#followed.has(name)) {
          this.#disconnect(name);
        }
      }
      const startMs = this.#clock.now();
      const waiting = [...this.#followed.values()];
      const ask = async (): Promise<void> => {
        for (let one = waiting.shift(); one !== undefined; one = waiting.shift()) {
          const isNews = await this.#hasNews(one, signal);
          // While its leader was being polled, the cluster may have been reconciled, which replaces
          // or removes the cluster's entry in the list of polled leaders. The result of the poll is
          // then outdated and is ignored.
          if (isNews && !signal.aborted && this.#followed.get(keyText(one.key)) === one) {
            this.forget(one.key);
            this.#disconnect(keyText(one.key));
            onNews(one.key);
          }
        }
      };
      await Promise.all(Array.from({ length: this.#options.concurrencyMax }, ask));
      const tookMs = this.#clock.now() - startMs;
      const pauseMs = Math.max(this.#options.everyMs - tookMs, PAUSE_FACTOR * tookMs);
      await pause(pauseMs, signal, this.#clock);
    }
    this.#followed.clear();
    for (const name of this.#connections.keys()) {
      this.#disconnect(name);
    }
  }

  #disconnect(name: string): void {
    this.#connections.get(name)?.connection[Symbol.dispose]();
    this.#connections.delete(name);
  }

  async #hasNews(one: Followed, signal: AbortSignal): Promise<boolean> {
    for (let answers = 1; ; answers += 1) {
      const answer = await this.#ask(one, signal);
      if (answer === null || answer === one.answer || answers >= ANSWERS_MIN) {
        return answer !== one.answer;
      }
      await pause(AGAIN_MS, signal, this.#clock);
    }
  }

  /**
   * Returns a digest of the leader's current status, or null if the node does not respond as a
   * member.
   */
  async #ask({ key }: Followed, signal: AbortSignal): Promise<string | null> {
    const { deadlineMs } = this.#options;
    const connection = this.#connections.get(keyText(key))?.connection;
    try {
      const status = await connection?.status({ deadlineMs, signal });
      return status?.state === "Assigned" ? digestOf(status) : null;
    } catch (error) {
      if (error instanceof AdminError || signal.aborted) {
        return null;
      }
      throw error;
    }
  }
}

/**
 * Returns the parts of a leader's status that the resource's status depends on, as a string to
 * compare. Values that grow with each write are left out.
 */
function digestOf(status: AssignedNodeStatus): string {
  const { clusterId, nodeId, leading, term, stopping, ready, spaceShortage, divergence } = status;
  return JSON.stringify([
    [clusterId, nodeId, leading, term, stopping, ready, spaceShortage, divergence],
    status.closedAs,
    status.configurationIndex,
    status.members.map((member) => [member.nodeId, member.recentlyActive, member.shortfall]),
  ]);
}
