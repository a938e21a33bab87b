import type { StateMachine } from "../../state-machine/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { pause } from "../../utils/pause.ts";
import type { ClusterSpace, SpaceRefusal } from "./cluster-space.ts";
import { RaftError } from "../errors.ts";
import type { RequestOptions } from "../requests/node-requests.ts";
import { SMALL_BYTES_MAX, SmallWrites } from "./small-writes.ts";
import type { SpaceUse } from "./volume-space.ts";

/** A proposal may spend this share of the time until its deadline waiting for disk space. */
const WAIT_SHARE = 0.5;
const CHECK_MS = 100;
const IDLE_CHECKS_MAX = 8;
/**
 * The most proposals of each kind (ordinary writes, deletions, compactions) that may wait for disk
 * space. It is small because waiting proposals stay in memory.
 */
const WAITERS_MAX = 16;

interface SpaceGateDependencies {
  readonly space: Pick<ClusterSpace, "whyNotWrite" | "tightest">;
  readonly stateMachine: Pick<StateMachine, "freesSpace" | "compacts">;
  /** The proposals that were accepted and have not been answered yet. */
  readonly proposals: { readonly pendingBytes: number };
  readonly clock: Pick<Clock, "now" | "after">;
}

/**
 * Lets a proposal pass once all members have disk space for it. When writes arrive faster than
 * RocksDB merges its files, they become slow instead of failing.
 */
export class SpaceGate {
  readonly #dependencies: SpaceGateDependencies;
  readonly #smallWrites = new SmallWrites();
  readonly #waiting: Record<SpaceUse, number> = { grow: 0, growSlightly: 0, delete: 0, compact: 0 };

  constructor(dependencies: SpaceGateDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Returns true if all members have disk space for the proposal, even assuming that it makes the
   * stored data larger. Such a proposal need not wait for space.
   */
  isOpen(data: Uint8Array): boolean {
    return this.#whyNotPass(data, "grow") === null;
  }

  /**
   * Waits until all members have disk space for a proposal.
   *
   * @throws RaftError PROPOSAL_DROPPED: `noSpace`, or `queueFull` if there is space but too many
   * proposals use it at the same time; what `checkRunning` throws.
   */
  async pass(
    data: Uint8Array,
    options: RequestOptions & { readonly checkRunning: () => void },
  ): Promise<void> {
    const { clock } = this.#dependencies;
    const untilMs = clock.now() + (options.deadlineMs - clock.now()) * WAIT_SHARE;
    const use = this.#useOf(data);
    const small = { client: options.client ?? "" };
    const hasPlace =
      use === "growSlightly" ? this.#smallWrites.enter(small) : this.#waiting[use] < WAITERS_MAX;
    this.#waiting[use] += 1;
    try {
      for (let idle = 0; ;) {
        const refusal = this.#whyNotPass(data, use);
        const isOtherClientNext =
          refusal === null && use === "growSlightly" && !this.#take(small, data);
        if (refusal === null && !isOtherClientNext) {
          return;
        }
        // The proposal is waiting for disk space. Count the consecutive checks at which no space
        // was about to be freed. A few of them are tolerated before the proposal fails, because
        // there can be a short pause between two merges of RocksDB's files.
        idle = isOtherClientNext || refusal?.isSettling === true ? 0 : idle + 1;
        if (
          !hasPlace ||
          idle > IDLE_CHECKS_MAX ||
          clock.now() >= untilMs ||
          options.signal?.aborted === true
        ) {
          throw toError(refusal ?? this.#whyNotPass(data, "grow"));
        }
        await pause(CHECK_MS, null, clock);
        options.checkRunning();
      }
    } finally {
      this.#waiting[use] -= 1;
      this.#smallWrites.leave(small);
    }
  }

  /**
   * Classifies what a command does to the disk space. This decodes the command, so it is called
   * only when space is tight.
   */
  #useOf(data: Uint8Array): SpaceUse {
    const { stateMachine } = this.#dependencies;
    if (stateMachine.freesSpace?.(data) === true) {
      return stateMachine.compacts?.(data) === true ? "compact" : "delete";
    }
    return data.length <= SMALL_BYTES_MAX ? "growSlightly" : "grow";
  }

  #whyNotPass(data: Uint8Array, use: SpaceUse): SpaceRefusal | null {
    const { space, proposals } = this.#dependencies;
    return space.whyNotWrite({ bytes: data.length, waitingBytes: proposals.pendingBytes, use });
  }

  /**
   * Returns true if a small write may be proposed now. Small writes are rate-limited only while a
   * volume is so full that it has no space for ordinary writes.
   */
  #take(write: { readonly client: string }, data: Uint8Array): boolean {
    const { space, clock } = this.#dependencies;
    const volume = space.tightest();
    return (
      volume === null ||
      this.isOpen(data) ||
      this.#smallWrites.take(write, volume, { nowMs: clock.now() })
    );
  }
}

function toError(refusal: SpaceRefusal | null): RaftError {
  return refusal === null || refusal.isCrowded
    ? new RaftError("too many proposals use the space that is left: try again", {
        code: "PROPOSAL_DROPPED",
        reason: "queueFull",
      })
    : new RaftError(refusal.reason, { code: "PROPOSAL_DROPPED", reason: "noSpace" });
}
