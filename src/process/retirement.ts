import type { RaftNode } from "../node.ts";

export interface RetirementCause {
  readonly code: "REMOVED" | "ABANDONED" | "WITHDRAWN";
  readonly sentence: string;
}

/** Records why a member will never serve again although its process goes on. */
export class Retirement {
  #cause: RetirementCause | null = null;
  #listener: (cause: RetirementCause) => void = () => undefined;

  /** The first cause that was noted, or null. */
  get cause(): RetirementCause | null {
    return this.#cause;
  }

  /** Sets the one listener, which is called as soon as there is a cause. That may be at once. */
  listen(listener: (cause: RetirementCause) => void): void {
    this.#listener = listener;
    if (this.#cause !== null) {
      listener(this.#cause);
    }
  }

  note(cause: RetirementCause): void {
    if (this.#cause === null) {
      this.#cause = cause;
      this.#listener(cause);
    }
  }

  noteIfRemoved(node: Pick<RaftNode, "isRemoved" | "position"> | undefined): void {
    if (node?.isRemoved() === true) {
      const { nodeId, clusterId } = node.position();
      const sentence = `node ${nodeId} was removed from cluster ${clusterId}, and its id is never used again: to join again, start with an empty folder`;
      this.note({ code: "REMOVED", sentence });
    }
  }
}
