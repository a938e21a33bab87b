import { Buffer } from "node:buffer";
import { createParty, type Party } from "../../fairness/party.ts";
import { FORMAT_VERSION_GUARDS } from "../../model/format-versions.ts";
import type { RaftNode } from "../../node.ts";
import { ADMINISTRATOR, type DueTimer } from "../../state-machine/row-inspection.ts";
import { encodeFailure } from "../../state-machine/rows/row-entry.ts";
import { encodeStamped, stampOf } from "../../state-machine/sessions/session-envelope.ts";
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
/** A failed timer needs an administrator, so one slow moment of the leader must not fail it. */
const TRIALS_MAX = 3;
/** Timers have their own share of the trial runs, so that a client's command can pass them. */
const TIMERS: Party = createParty("cluster", "the timers");

/** The earliest timer, after it has failed a trial run at this member. */
interface Suspect {
  readonly timer: DueTimer;
  readonly trials: number;
  readonly message: string;
}

export interface TimerFiringDependencies {
  readonly node: Pick<RaftNode, "isLeader" | "propose">;
  readonly application: Pick<
    Application,
    "rows" | "nowMs" | "needsBeginning" | "begin" | "prepare"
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
 *
 * A timer that fails its trial run is tried again after a pause, and the later ones wait, so that
 * all keep their order. In the end, the leader proposes its failure instead of its firing.
 */
export class TimerFiring implements Disposable {
  readonly #dependencies: TimerFiringDependencies;
  readonly #chore: LeaderChore;
  #roundSize = 1;
  #suspect: Suspect | null = null;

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
    const { node, application } = this.#dependencies;
    for (let mayBeMore = true; mayBeMore && node.isLeader();) {
      const nowMs = application.nowMs();
      if (nowMs === null) {
        return;
      }
      const limit = this.#roundSize;
      // A round that fails, perhaps because its timers are too slow, is followed by a single timer.
      this.#roundSize = 1;
      const due = application.rows?.dueTimers({ nowMs, limit }) ?? [];
      const suspect = this.#suspect;
      if (suspect !== null && suspect.trials >= TRIALS_MAX && isSameTimer(suspect.timer, due[0])) {
        await this.#fail(suspect, nowMs);
        continue;
      }
      const ticks = due.length === 0 ? 0 : await this.#fire(due);
      const fitting = Math.floor(due.length / Math.max(ticks, 1 / GROWTH_MAX));
      this.#roundSize = Math.max(1, Math.min(fitting, IN_FLIGHT_MAX));
      mayBeMore = due.length === limit;
    }
  }

  /** Returns the ticks that applying the timers has taken. */
  async #fire(due: readonly DueTimer[]): Promise<number> {
    const { node, clock } = this.#dependencies;
    const { entries, failure } = await this.#try(due);
    let ticks = 0;
    const onApplied = (each: number): void => {
      ticks += each;
    };
    const deadlineMs = clock.now() + ROUND_TIMEOUT_MS;
    const call = { deadlineMs, client: "timers", onApplied, isPrepared: true };
    const outcomes = await Promise.allSettled(entries.map((entry) => node.propose(entry, call)));
    const failed = outcomes.find((outcome) => outcome.status === "rejected") ?? failure;
    if (failed !== null) {
      throw failed.reason;
    }
    return ticks;
  }

  /** Returns the entries of the timers before the first one that has not passed its trial run. */
  async #try(due: readonly DueTimer[]): Promise<{
    readonly entries: readonly Uint8Array[];
    readonly failure: { readonly reason: unknown } | null;
  }> {
    const { application, clock } = this.#dependencies;
    const ending = new AbortController();
    const deadlineMs = clock.now() + ROUND_TIMEOUT_MS;
    const call = { deadlineMs, caller: null, party: TIMERS, signal: ending.signal };
    const outcomes = await Promise.allSettled(
      due.map(async (timer) => {
        const prepared = await application.prepare(timer.firing, call);
        if (!("code" in prepared)) {
          return prepared;
        }
        if (!ending.signal.aborted) {
          // The later timers may be endless too, and each would stall the member in vain.
          ending.abort();
          const before = isSameTimer(timer, this.#suspect?.timer) ? this.#suspect : null;
          this.#suspect = { timer, trials: 1 + (before?.trials ?? 0), message: prepared.message };
        }
        throw new Error(prepared.message);
      }),
    );
    const entries: Uint8Array[] = [];
    for (const outcome of outcomes) {
      if (outcome.status === "rejected") {
        return { entries, failure: outcome };
      }
      entries.push(outcome.value);
    }
    return { entries, failure: null };
  }

  /** The entry needs format version 20, so this throws while the cluster cannot use that. */
  async #fail({ timer, message }: Suspect, nowMs: number): Promise<void> {
    const { node, clock } = this.#dependencies;
    const stamp = stampOf(FORMAT_VERSION_GUARDS, nowMs, ADMINISTRATOR);
    const call = { deadlineMs: clock.now() + ROUND_TIMEOUT_MS, client: "timers", isPrepared: true };
    await node.propose(encodeStamped(stamp, encodeFailure(timer, message)), call);
    this.#suspect = null;
  }
}

function isSameTimer(one: DueTimer, other: DueTimer | undefined): boolean {
  return one.atMs === other?.atMs && Buffer.compare(one.firing, other.firing) === 0;
}
