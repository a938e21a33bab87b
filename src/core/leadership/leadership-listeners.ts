import type { NodeId, Term } from "../../raft/index.ts";

/** Who leads the cluster, as far as one member knows. */
export interface Leadership {
  /** True if this member leads. */
  readonly isLeader: boolean;
  /** The leader's node id, or null if this member knows none or has stopped. */
  readonly leader: NodeId | null;
  /** The leader's term, which is higher for every later leader. */
  readonly term: Term;
}

export type LeadershipListener = (leadership: Leadership) => void;

/** Tells the program that embeds a node about every change of the leader. */
export class LeadershipListeners {
  readonly #nodeId: NodeId;
  readonly #subscriptions = new Set<{ readonly listener: LeadershipListener }>();
  #current: Leadership;

  constructor({ nodeId, term }: { readonly nodeId: NodeId; readonly term: Term }) {
    this.#nodeId = nodeId;
    this.#current = { isLeader: false, leader: null, term };
  }

  /** Reports the current leadership and every change. Returns a function that ends the reports. */
  add(listener: LeadershipListener): () => void {
    const subscription = { listener };
    this.#subscriptions.add(subscription);
    this.#tell(subscription);
    return () => {
      this.#subscriptions.delete(subscription);
    };
  }

  /** A new term without a leader is no change, but the same leader in a new term is one. */
  observe(leader: NodeId | null, term: Term): void {
    if (leader === this.#current.leader && (leader === null || term === this.#current.term)) {
      return;
    }
    this.#current = { isLeader: leader === this.#nodeId, leader, term };
    for (const subscription of this.#subscriptions) {
      this.#tell(subscription);
    }
  }

  #tell(subscription: { readonly listener: LeadershipListener }): void {
    const leadership = this.#current;
    // The listener is called outside the run loop's stack, so that its errors cannot stop the node.
    queueMicrotask(() => {
      if (this.#subscriptions.has(subscription)) {
        subscription.listener(leadership);
      }
    });
  }
}
