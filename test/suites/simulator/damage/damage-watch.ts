import type { ComparisonReport } from "../../../../src/api/integrity/integrity-port.ts";
import type { LogIndex, NodeId } from "../../../../src/raft/types.ts";
import type { DamagedValue } from "../../../../src/storage/store-checks.ts";
import type { Life } from "../life.ts";
import type { Simulation } from "../simulation.ts";
import { holdsEntry, holdsValue } from "./volume-damage.ts";

/**
 * Judges what the members conclude about damage.
 * - `gives-up-rightly`: a member gives up only a value that no other member has.
 * - `healthy-members-agree`: a comparison finds a difference only in the deviant member.
 * - `outvoted-rightly`: no other member is outvoted.
 */
export class DamageWatch {
  /** The member that reports a wrong hash, as if its state had silently diverged. */
  readonly deviantId: NodeId | null;
  /** The members that have given up, and wait for their replacement. */
  readonly stuckLives: Set<Life> = new Set();
  readonly #simulation: Simulation;
  readonly #hashes = new Map<LogIndex, { readonly nodeId: NodeId | null; readonly hash: string }>();
  #lastReport: ComparisonReport | null = null;

  constructor(dependencies: { readonly simulation: Simulation }) {
    this.#simulation = dependencies.simulation;
    this.deviantId = dependencies.simulation.options.damage?.deviantId ?? null;
  }

  get lastReport(): ComparisonReport | null {
    return this.#lastReport;
  }

  stuck(life: Life, blocking: DamagedValue | null): void {
    const { world, processes } = this.#simulation;
    this.stuckLives.add(life);
    if (blocking === null) {
      world.violate("gives-up-rightly", `node ${life.nodeId} gives up, but waits for no value`);
      return;
    }
    const { row, entry } = life.storage.checks.flipOf(blocking);
    const holder = processes.find(({ volume: { written }, nodeId }) => {
      if (written === null || nodeId === life.nodeId) {
        return false;
      }
      return blocking.owner.kind === "row"
        ? row !== null && holdsValue(written, row.tail)
        : entry !== null && holdsEntry(written, entry);
    });
    if (holder !== undefined) {
      world.violate(
        "gives-up-rightly",
        `node ${life.nodeId} gives up value ${blocking.id}, which node ${holder.nodeId} still has`,
      );
    }
  }

  /** Hashes are also checked if their comparison is interrupted, which happens to most of them. */
  hashed({ nodeId }: Life, { index, hash }: { index: LogIndex; hash: string }): void {
    const first = this.#hashes.get(index) ?? { nodeId, hash };
    this.#hashes.set(index, first);
    if (first.hash !== hash) {
      this.#simulation.world.violate(
        "healthy-members-agree",
        `nodes ${first.nodeId} and ${nodeId} have computed different hashes for index ${index}`,
      );
    }
  }

  compared(report: ComparisonReport): void {
    const { world, coverage } = this.#simulation;
    const { index, members, outcome } = report.comparison;
    if (report !== this.#lastReport && outcome !== "incomplete") {
      coverage.add("comparisons");
    }
    this.#lastReport = report;
    const healthy = members.filter(({ nodeId, hash }) => nodeId !== this.deviantId && hash !== "");
    const other = healthy.find(({ hash }) => hash !== healthy[0]?.hash);
    if (other !== undefined) {
      world.violate(
        "healthy-members-agree",
        `nodes ${healthy[0]?.nodeId} and ${other.nodeId} have different hashes at index ${index}`,
      );
    }
    const wronged = report.outvotedNodeIds.find((nodeId) => nodeId !== this.deviantId);
    if (wronged !== undefined) {
      world.violate(
        "outvoted-rightly",
        `the healthy node ${wronged} is outvoted at index ${index}`,
      );
    }
  }
}
