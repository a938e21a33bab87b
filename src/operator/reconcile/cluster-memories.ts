import type { RaftCluster } from "../crd/api-types.ts";
import { keyText, type ClusterKey } from "../crd/names.ts";
import { Transients } from "../verdicts/transients.ts";
import { ClusterMemory } from "./cluster-memory.ts";

/**
 * Keeps one `ClusterMemory`, the in-process state between reconciles, for each existing
 * RaftCluster.
 */
export class ClusterMemories {
  readonly #transientMs: number;
  readonly #memories = new Map<string, ClusterMemory>();

  constructor(options: { readonly transientMs: number }) {
    this.#transientMs = options.transientMs;
  }

  /**
   * Returns the in-process state that the operator keeps for this resource between reconciles. A
   * resource that was deleted and created again starts with fresh state.
   */
  of(cluster: RaftCluster): ClusterMemory {
    const known = this.find(cluster.metadata);
    if (known?.isOf(cluster) === true) {
      return known;
    }
    const memory = new ClusterMemory(cluster, new Transients(this.#transientMs));
    this.#memories.set(keyText(cluster.metadata), memory);
    return memory;
  }

  find(key: ClusterKey): ClusterMemory | null {
    return this.#memories.get(keyText(key)) ?? null;
  }

  forget(key: ClusterKey): void {
    this.#memories.delete(keyText(key));
  }

  /** How many resources this operator leaves alone because another operator manages them. */
  get leftToOthers(): number {
    return [...this.#memories.values()].filter(({ otherOperator }) => otherOperator !== null)
      .length;
  }
}
