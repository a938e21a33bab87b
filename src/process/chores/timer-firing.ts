import type { RaftNode } from "../../node.ts";
import { encodeStamped } from "../../state-machine/sessions/session-envelope.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import type { Application } from "../hosting/application.ts";
import { type ChoreProposal, LeaderChore } from "./leader-chore.ts";

const POLL_INTERVAL_MS = 50;
const PAUSE_MS = 1000;
/** The most timers that are proposed at once, so that clients' commands get their share. */
const IN_FLIGHT_MAX = 128;
/** A round has at most this many times as many timers as the last one. */
const GROWTH_MAX = 2;
const ROUND_TIMEOUT_MS = 10_000;

export interface TimerFiringDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose">;
  readonly application: Pick<
    Application,
    "rows" | "nowMs" | "needsBeginning" | "begin" | "stampAt"
  >;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Lets the leader propose one entry for each timer of a row machine that is due. It also proposes
 * the first stamped entry, so that an idle cluster does not leave that to a client's command.
 *
 * Clients' commands wait behind each round of timers. So the first round has one timer, and rounds
 * grow only while applying them takes less than a tick. The time of the disk and the network does
 * not count, because smaller rounds would only add to it.
 */
export class TimerFiring implements Disposable {
  readonly #dependencies: TimerFiringDependencies;
  readonly #chore: LeaderChore;
  #roundSize = 1;

  constructor(dependencies: TimerFiringDependencies) {
    this.#dependencies = dependencies;
    this.#chore = new LeaderChore(
      {
        pollIntervalMs: POLL_INTERVAL_MS,
        pauseMs: PAUSE_MS,
        poll: () => this.#poll(),
        logFailure: (err) => dependencies.logger.warn("timers are delayed", { err }),
      },
      dependencies,
    );
  }

  [Symbol.dispose](): void {
    this.#chore[Symbol.dispose]();
  }

  #poll(): ChoreProposal {
    const { application } = this.#dependencies;
    // Followers look at the time too, so that it has advanced when one of them becomes the leader.
    application.nowMs();
    return application.needsBeginning ? (call) => application.begin(call) : () => this.#fireAll();
  }

  async #fireAll(): Promise<void> {
    const { node, application, clock } = this.#dependencies;
    for (let mayBeMore = true; mayBeMore && node.isLeader();) {
      const nowMs = application.nowMs();
      if (nowMs === null) {
        return;
      }
      const limit = this.#roundSize;
      // A round that fails, perhaps because its timers are too slow, is followed by a single timer.
      this.#roundSize = 1;
      const due = application.rows?.dueTimers({ nowMs, limit }) ?? [];
      let ticks = 0;
      const onApplied = (each: number): void => {
        ticks += each;
      };
      const call = { deadlineMs: clock.now() + ROUND_TIMEOUT_MS, client: "timers", onApplied };
      const stamp = application.stampAt(nowMs, null);
      const outcomes = await Promise.allSettled(
        due.map(({ firing }) => node.propose(encodeStamped(stamp, firing), call)),
      );
      const failed = outcomes.find((outcome) => outcome.status === "rejected");
      if (failed !== undefined) {
        throw failed.reason;
      }
      const fitting = Math.floor(due.length / Math.max(ticks, 1 / GROWTH_MAX));
      this.#roundSize = Math.max(1, Math.min(fitting, IN_FLIGHT_MAX));
      mayBeMore = due.length === limit;
    }
  }
}
