import type { Check } from "../checks/check.ts";
import type { Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import { Journal } from "./journal.ts";
import { WallClocks } from "./wall-clocks.ts";

/** A live query that a client keeps open. */
export interface OpenQuery {
  /** Returns a sentence unless the client has the newest result. */
  findOutdated(): string | null;
  close(): void;
}

/** What the members and clients of a run with a definition share. It checks `digests-equal`. */
export class DefinitionWatch implements Check {
  readonly clocks: WallClocks;
  readonly journal: Journal;
  readonly queries: Set<OpenQuery> = new Set();
  /** The highest index of a command whose result a client has received. */
  acknowledgedIndex = 0;
  readonly #simulation: Simulation;
  readonly #digests = new Map<number, number>();
  readonly #comparedIndexes = new WeakMap<Life, number>();

  constructor({ simulation }: { readonly simulation: Simulation }) {
    this.#simulation = simulation;
    this.clocks = new WallClocks({ simulation });
    this.journal = new Journal({ simulation, clocks: this.clocks });
  }

  /** True once some member has applied the cluster's first stamped entry. */
  get hasBegun(): boolean {
    return this.#digests.size > 0;
  }

  applied(life: Life): void {
    this.journal.read(life);
  }

  /** Members divide the log into different batches, so every index is compared. */
  stepped(life: Life): void {
    const rows = life.parts?.application?.rows ?? null;
    // A member that has deleted its state to make room for a snapshot has no digests either.
    if (life.parts === null || rows === null || life.storage.isStateMissing()) {
      return;
    }
    const applied = life.parts.machine.appliedIndex();
    for (let index = (this.#comparedIndexes.get(life) ?? 0) + 1; index <= applied; index += 1) {
      const [digest, first] = [rows.digestAt(index), this.#digests.get(index)];
      if (digest !== null && first === undefined) {
        this.#digests.set(index, digest);
      } else if (digest !== null && digest !== first) {
        const sentence = `node ${life.nodeId} has the digest ${digest} at index ${index}, where another had ${first}`;
        this.#simulation.world.violate("digests-equal", sentence);
      } else if (digest === null && index === applied && first !== undefined) {
        const sentence = `node ${life.nodeId} has no digest at index ${index}, which it has just applied`;
        this.#simulation.world.violate("digests-equal", sentence);
      }
    }
    this.#comparedIndexes.set(life, applied);
  }

  findUnfired(): string | null {
    const [name] = this.journal.pendingAlarms;
    if (name !== undefined) {
      return `the alarm ${name} has not rung`;
    }
    // The journal does not show the alarms that throw.
    const pending = this.#simulation.leader?.parts?.application?.rows?.timers().pending;
    return pending === 0 ? null : `the leader counts ${pending} pending timers`;
  }

  findOutdatedQuery(): string | null {
    return [...this.queries].flatMap((query) => query.findOutdated() ?? [])[0] ?? null;
  }

  /** Is called once all members agree. */
  end(): void {
    const { leader, coverage } = this.#simulation;
    coverage.add("rulesSwitches", (leader?.parts?.rules?.used() ?? 1) - 1);
    for (const query of this.queries) {
      query.close();
    }
  }
}
