import {
  hasQuorum,
  type Message,
  type MessageOf,
  type NodeId,
  type ReadStanding,
} from "../../raft/index.ts";
import type { Storage } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Pending } from "../../utils/pending.ts";
import { SpareHeartbeats } from "./spare-heartbeats.ts";
import type { RaftCore } from "../raft-core.ts";
import { isEarlyContext, type Reads } from "./reads.ts";

/** A round that has lasted this many ticks may be lost, so ordinary rounds take over. */
const OVERDUE_TICKS = 2;

export interface EarlyReadsOptions {
  readonly nodeId: NodeId;
  /** Without this, the node treats early messages as ordinary ones, as older releases do. */
  readonly isEnabled: boolean;
  readonly electionMs: number;
  /** The ticks after which an unanswered round is given up. */
  readonly retryTicks: number;
}

export interface EarlyReadsDependencies {
  readonly core: Pick<RaftCore, "readStanding" | "agreesUpTo">;
  readonly reads: Reads;
  readonly storage: Pick<Storage, "appliedIndex">;
  /** Sends the messages at once. */
  readonly send: (messages: readonly Message[]) => void;
  /** Lets concurrent reads arrive, so that they share a round. */
  readonly gather: () => Pending;
  /** Wakes the run loop, whose ordinary rounds must confirm the waiting reads. */
  readonly wake: () => void;
  readonly clock: Clock;
}

type Leading = ReadStanding & { readonly role: "leader" };

interface Round {
  readonly number: number;
  /** The node's standing when the round began, which was after all its reads had begun. */
  readonly standing: ReadStanding;
  /** The members that have confirmed the leader. */
  readonly confirmers: Set<NodeId>;
  /** The followers' requests that this round of a leader answers. */
  readonly requests: readonly MessageOf<"readIndex">[];
  ageTicks: number;
}

/**
 * Confirms linearizable reads beside the run loop, which stands still during each sync. The rounds
 * use the messages of ReadIndex with a context of their own, and members answer them on arrival.
 * Early messages never reach the algorithm, so they reset no election timer and are no sign of
 * life. `docs/decisions/reads.md` has the safety argument.
 */
export class EarlyReads {
  readonly #options: EarlyReadsOptions;
  readonly #dependencies: EarlyReadsDependencies;
  readonly #spare: SpareHeartbeats;
  /** The newest request of each follower that needs a round. It stands for the earlier ones. */
  readonly #requests = new Map<NodeId, MessageOf<"readIndex">>();
  #round: Round | null = null;
  /** The members that confirmed the last round. The others are asked a moment later. */
  #quick: ReadonlySet<NodeId> = new Set();
  #isGathering = false;
  #turnAtMs = Number.NEGATIVE_INFINITY;
  #idleTicks = Number.POSITIVE_INFINITY;

  constructor(options: EarlyReadsOptions, dependencies: EarlyReadsDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#spare = new SpareHeartbeats({
      clock: dependencies.clock,
      send: (message) => dependencies.send([message]),
      hasUnconfirmedReads: () => this.#round !== null,
    });
  }

  /** True if the waiting reads need no ordinary round. */
  get takesReads(): boolean {
    return (this.#round?.ageTicks ?? 0) < OVERDUE_TICKS && this.#standing() !== null;
  }

  /** True if reads have been confirmed here within the last tick or two. */
  get isInUse(): boolean {
    return this.#idleTicks < 2;
  }

  /** Must be called after the inputs of each turn are stepped, and with null when the loop ends. */
  turned(atMs: number | null): void {
    this.#turnAtMs = atMs ?? Number.NEGATIVE_INFINITY;
  }

  tick(): void {
    this.#idleTicks += 1;
    if (this.#round !== null && ++this.#round.ageTicks >= this.#options.retryTicks) {
      this.#round = null;
    }
  }

  /** Gives up the round, because the leader that it concerns is gone. */
  abandonRound(): void {
    this.#round = null;
  }

  /** Begins a round if reads are waiting and none is in progress. */
  advance(): void {
    if (this.#isGathering || !this.#isRoundDue()) {
      return;
    }
    const gathering = this.#dependencies.gather();
    if (gathering === null) {
      this.#begin();
      return;
    }
    this.#isGathering = true;
    void gathering.then(() => {
      this.#isGathering = false;
      return this.#isRoundDue() && this.#begin();
    });
  }

  /** Returns true if the message has been dealt with, and must not be passed to the algorithm. */
  receive(message: Message): boolean {
    if (!this.#options.isEnabled || !("context" in message) || !isEarlyContext(message.context)) {
      return false;
    }
    switch (message.type) {
      case "heartbeat":
        this.#confirmLeader(message);
        return true;
      case "heartbeatResponse":
        this.#countConfirmation(message);
        return true;
      case "readIndex":
        return this.#takeRequest(message);
      case "readIndexResponse":
        return this.#takeResponse(message);
      default:
        return false;
    }
  }

  /**
   * A node whose loop has stood still for an election timeout takes no part. Members of older
   * releases take early heartbeats for ordinary ones, and would never replace a leader with a hung
   * disk. After a long pause, the election guard must also get its turn first.
   */
  #standing(): ReadStanding | null {
    const { core, clock } = this.#dependencies;
    const { isEnabled, electionMs } = this.#options;
    return isEnabled && clock.now() - this.#turnAtMs < electionMs ? core.readStanding() : null;
  }

  #isRoundDue(): boolean {
    return (
      this.#round === null && (this.#dependencies.reads.hasUnconfirmed || this.#requests.size > 0)
    );
  }

  #begin(): void {
    const { reads, send, wake } = this.#dependencies;
    const { nodeId: from } = this.#options;
    const standing = this.#standing();
    // Requests that cannot be answered are dropped, and their followers then ask in the usual way.
    const requests = this.#requests.size === 0 ? [] : [...this.#requests.values()];
    this.#requests.clear();
    if (standing === null) {
      wake();
      return;
    }
    const { number, context } = reads.beginEarlyRound();
    const round = { number, standing, confirmers: new Set([from]), requests, ageTicks: 0 };
    this.#round = round;
    this.#idleTicks = 0;
    if (standing.role === "follower") {
      send([{ type: "readIndex", from, to: standing.leader, term: 0, context }]);
    } else if (!this.#finishIfConfirmed(round, standing)) {
      send(this.#heartbeats(standing, context).filter((one) => !this.#spare.holdBack(one)));
    }
  }

  #heartbeats({ term, confState }: Leading, context: Uint8Array): readonly Message[] {
    const { nodeId: from } = this.#options;
    const { voters, votersOutgoing } = confState;
    const hasQuickQuorum = hasQuorum(confState, (id) => this.#quick.has(id));
    const peers = votersOutgoing.length === 0 ? voters : new Set([...voters, ...votersOutgoing]);
    return [...peers]
      .filter((to) => to !== from)
      .map((to) => {
        const isSpare = hasQuickQuorum && !this.#quick.has(to);
        return { type: "heartbeat", from, to, term, commit: 0, context, isSpare };
      });
  }

  #confirmLeader({ from, to, term, context }: MessageOf<"heartbeat">): void {
    if (this.#standing()?.term === term) {
      this.#dependencies.send([{ type: "heartbeatResponse", from: to, to: from, term, context }]);
    }
  }

  #countConfirmation({ from, term, context }: MessageOf<"heartbeatResponse">): void {
    const round = this.#round;
    if (
      round?.standing.role === "leader" &&
      round.standing.term === term &&
      round.number === this.#dependencies.reads.earlyRoundOf(context)
    ) {
      round.confirmers.add(from);
      this.#finishIfConfirmed(round, round.standing);
    }
  }

  #finishIfConfirmed({ number, confirmers, requests }: Round, standing: Leading): boolean {
    if (!hasQuorum(standing.confState, (id) => confirmers.has(id))) {
      return false;
    }
    this.#quick = confirmers;
    if (requests.length > 0) {
      this.#dependencies.send(requests.map((request) => responseTo(request, standing)));
    }
    this.#round = null;
    this.#confirm(number, standing.commit);
    return true;
  }

  #takeRequest(request: MessageOf<"readIndex">): boolean {
    const standing = this.#standing();
    if (standing?.role !== "leader") {
      return false;
    }
    this.#idleTicks = 0;
    // The follower accepts the response only in this term, so it confirms the leader itself.
    if (hasQuorum(standing.confState, (id) => id === request.from || id === request.to)) {
      this.#dependencies.send([responseTo(request, standing)]);
    } else {
      this.#requests.set(request.from, request);
      this.advance();
    }
    return true;
  }

  #takeResponse({ term, index, context }: MessageOf<"readIndexResponse">): boolean {
    const { core, reads } = this.#dependencies;
    const number = reads.earlyRoundOf(context);
    const round = this.#round?.number === number ? this.#round : null;
    if (number === null || this.#standing()?.term !== term || !core.agreesUpTo(index)) {
      if (round !== null) {
        round.ageTicks = Math.max(round.ageTicks, OVERDUE_TICKS);
      }
      return false;
    }
    this.#round = round === null ? this.#round : null;
    this.#confirm(number, index);
    return true;
  }

  #confirm(round: number, index: number): void {
    const { reads, storage } = this.#dependencies;
    reads.confirmedEarly({ round, index }, storage.appliedIndex());
    this.advance();
  }
}

function responseTo(
  { from, to, context }: MessageOf<"readIndex">,
  { term, commit }: Leading,
): Message {
  return { type: "readIndexResponse", from: to, to: from, term, index: commit, context };
}
