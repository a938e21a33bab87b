import type { NodeId, Term } from "../../raft/index.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";

/**
 * How long a member uses only the election timeout after a false alarm. Every election restarts the
 * short leases, so a flapping proxy could otherwise keep a dead client's lease alive for ever.
 */
const SUSPENSION_MS = 600_000;

/** A leader that this member has forgotten, and that may only have seemed dead. */
interface Suspect {
  readonly term: Term;
  /** An election after this time is due to the election timeout, and not an early one. */
  readonly untilMs: number;
  isReplaced: boolean;
  hasReturned: boolean;
}

export interface FalseAlarmsDependencies {
  readonly clock: Pick<Clock, "now">;
  readonly logger: Logger;
}

/**
 * Suspends early elections once one has replaced a leader that returns without having restarted.
 * The election and the return may come in either order. A leader that has crashed never counts.
 */
export class FalseAlarms {
  readonly #dependencies: FalseAlarmsDependencies;
  readonly #suspects = new Map<NodeId, Suspect>();
  #suspendedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: FalseAlarmsDependencies) {
    this.#dependencies = dependencies;
  }

  get areElectionsSuspended(): boolean {
    return this.#dependencies.clock.now() < this.#suspendedUntilMs;
  }

  suspect(leader: NodeId, election: Pick<Suspect, "term" | "untilMs">): void {
    this.#suspects.set(leader, { ...election, isReplaced: false, hasReturned: false });
  }

  /** Drops the suspects that have left the cluster, and so will never return. */
  keepOnly(members: readonly NodeId[]): void {
    for (const nodeId of this.#suspects.keys()) {
      if (!members.includes(nodeId)) {
        this.#suspects.delete(nodeId);
      }
    }
  }

  /** A suspect that has returned and is gone again may really have crashed this time. */
  gone(nodeId: NodeId): void {
    const suspect = this.#suspects.get(nodeId);
    if (suspect !== undefined) {
      suspect.hasReturned = false;
    }
  }

  connected(nodeId: NodeId, { isSameRun }: { readonly isSameRun: boolean }): void {
    const suspect = this.#suspects.get(nodeId);
    if (suspect !== undefined && isSameRun) {
      suspect.hasReturned = true;
      this.#judge(nodeId, suspect);
    } else {
      this.#suspects.delete(nodeId);
    }
  }

  /** Must be called with the current term in every turn of the run loop. */
  observe(term: Term): void {
    if (this.#suspects.size === 0) {
      return;
    }
    for (const [nodeId, suspect] of this.#suspects) {
      if (suspect.isReplaced) {
        continue;
      }
      if (this.#dependencies.clock.now() > suspect.untilMs) {
        this.#suspects.delete(nodeId);
      } else if (term > suspect.term) {
        suspect.isReplaced = true;
        this.#judge(nodeId, suspect);
      }
    }
  }

  #judge(nodeId: NodeId, { isReplaced, hasReturned }: Suspect): void {
    const { clock, logger } = this.#dependencies;
    if (isReplaced && hasReturned) {
      this.#suspects.delete(nodeId);
      this.#suspendedUntilMs = clock.now() + SUSPENSION_MS;
      logger.warn(
        "an early election has replaced a leader that was still running, so this member uses only the election timeout for a while: check the proxies and the network between the members",
        { formerLeader: nodeId, forMs: SUSPENSION_MS },
      );
    }
  }
}
