import { onTestFinished, vi } from "vitest";
import type { RaftNode, Serving } from "../../../src/node.ts";
import { FOREVER, MemoryCluster } from "../../support/memory-cluster.ts";

/** With the default options, an election timeout is this many ticks. */
export const TIMEOUT = 10;

/** A cluster in fake time whose disks can be slow, and which records its members' verdicts. */
export class GrayCluster extends MemoryCluster {
  /** How many ticks each synced write of a member takes. A change also affects a running write. */
  readonly syncTicks: Map<number, number> = new Map();
  /** The verdicts that each member has had since the cluster was complete. */
  readonly verdicts: Map<number, Set<Serving["kind"]>> = new Map();
  /** The members that have led since the cluster was complete, in order. */
  readonly leaders: number[] = [1];
  #ticks = 0;
  #writes: (() => void)[] = [];

  static async of(size: number): Promise<GrayCluster> {
    const cluster = new GrayCluster();
    onTestFinished(async () => {
      cluster.syncTicks.clear();
      await cluster.tick();
      await cluster.close();
    });
    await cluster.startVoters(size);
    const ids = [...cluster.members.keys()];
    await cluster.pass(() => ids.every((id) => cluster.serving(id).kind === "serving"));
    for (const id of ids) {
      cluster.verdicts.set(id, new Set());
      cluster.#slowDown(id);
    }
    return cluster;
  }

  node(nodeId: number): RaftNode {
    return this.member(nodeId).node;
  }

  serving(nodeId: number): Serving {
    return this.node(nodeId).status().serving;
  }

  override async tick(): Promise<void> {
    this.#ticks += 1;
    for (const resume of this.#writes.splice(0)) {
      resume();
    }
    await super.tick();
    for (const [id, seen] of this.verdicts) {
      seen.add(this.serving(id).kind);
    }
    const [newest] = [...this.members.values()]
      .map(({ node }) => node.status())
      .filter(({ role }) => role === "leader")
      .toSorted((left, right) => right.term - left.term);
    if (newest !== undefined && newest.nodeId !== this.leaders.at(-1)) {
      this.leaders.push(newest.nodeId);
    }
  }

  /** Proposes a command in each tick, and returns how those ended that have ended. */
  async write(through: number, ticks: number): Promise<{ done: number; failed: number }> {
    const outcomes = { done: 0, failed: 0 };
    for (let tick = 0; tick < ticks; tick += 1) {
      this.node(through)
        .propose(Buffer.from("write"), { ...FOREVER, failsFast: true })
        .then(
          () => (outcomes.done += 1),
          () => (outcomes.failed += 1),
        );
      await this.tick();
    }
    return { ...outcomes };
  }

  /** Returns how many ticks pass until `condition` is true. */
  async ticksUntil(condition: () => boolean): Promise<number> {
    const before = this.#ticks;
    await this.pass(condition);
    return this.#ticks - before;
  }

  async idle(ticks: number): Promise<void> {
    const end = this.#ticks + ticks;
    await this.pass(() => this.#ticks >= end);
  }

  #slowDown(nodeId: number): void {
    const { storage } = this.member(nodeId);
    const writeBatch = storage.writeBatch.bind(storage);
    vi.spyOn(storage, "writeBatch").mockImplementation(async (operations) => {
      const start = this.#ticks;
      while (operations.mustSync && this.#ticks - start < (this.syncTicks.get(nodeId) ?? 0)) {
        await new Promise<void>((resolve) => void this.#writes.push(resolve));
      }
      await writeBatch(operations);
    });
  }
}
