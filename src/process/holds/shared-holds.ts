import { toSharedHold } from "../../api/holds/hold-messages.ts";
import type { HoldsPort } from "../../api/node-access.ts";
import type { HistoryHold, SharedHold } from "../../model/history-holds.ts";
import type { NodeId } from "../../raft/types.ts";
import type { Clock } from "../../utils/clock.ts";
import { integerAt, listAt, textAt } from "../../utils/json.ts";
import type { Logger } from "../../utils/logger.ts";
import { HoldTable, type HoldTableDependencies } from "./hold-table.ts";
import { readAged, type SideFile, writeAged } from "./side-file.ts";

/** Members that were down or are new learn the hold of a dead reader within this time. */
const EXCHANGE_MS = 30_000;
/**
 * A new leader may compact after its first exchange, so a short pause of the one member that knows
 * a hold must not hide it. Later exchanges ask once, because that member may be down for long.
 */
const FIRST_CONTACT_ATTEMPTS = 3;

export type HoldPlace = Omit<SideFile, "name">;

export interface SharedHoldsDependencies extends HoldTableDependencies {
  readonly clock: Pick<Clock, "now" | "every">;
  readonly logger: Pick<Logger, "warn">;
  readonly peers: () => readonly NodeId[];
  /** Sends holds to a member. Returns its holds, or null if it does not respond. */
  readonly ask: (
    nodeId: NodeId,
    holds: readonly SharedHold[],
    signal: AbortSignal,
  ) => Promise<readonly SharedHold[] | null>;
}

/**
 * Keeps the holds on history at every member and on its volume, so that they outlast elections and
 * restarts. They are not in the log, because a new kind of entry would end downgrades, and because
 * backups and mirrors must not copy them. A lost hold only means that compaction does not wait.
 */
export class SharedHolds implements HoldsPort, Disposable {
  readonly #file: SideFile;
  readonly #dependencies: SharedHoldsDependencies;
  readonly #table: HoldTable;
  readonly #closing = new AbortController();
  readonly #timer: Disposable;
  readonly #store = this.#oneAtATime("stored", () => this.#write());
  /** Merges the holds of this member and of all others that respond. It never rejects. */
  readonly exchange: () => Promise<void> = this.#oneAtATime("exchanged", () => this.#askAll());
  readonly #askedBefore = new Set<NodeId>();
  #exchangedAtMs = Number.NEGATIVE_INFINITY;

  constructor(place: HoldPlace, dependencies: SharedHoldsDependencies) {
    this.#file = { ...place, name: "holds" };
    this.#dependencies = dependencies;
    this.#table = new HoldTable(dependencies);
    try {
      this.#table.merge(readAged(this.#file, dependencies.wallMs()).map(holdOf));
    } catch (err) {
      dependencies.logger.warn("the stored holds on the history cannot be read", { err });
    }
    this.#timer = dependencies.clock.every(EXCHANGE_MS, () => {
      if (this.inForce().length > 0) {
        void this.exchange();
      }
    });
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]();
    this.#closing.abort();
  }

  /** False if the other members may know a hold that this member has missed. */
  get isCurrent(): boolean {
    const { clock, peers } = this.#dependencies;
    return clock.now() - this.#exchangedAtMs < 2 * EXCHANGE_MS || peers().length === 0;
  }

  inForce(): readonly SharedHold[] {
    return this.#table.inForce();
  }

  async hold(hold: HistoryHold): Promise<boolean> {
    if (!this.#table.put(hold)) {
      return false;
    }
    void this.exchange();
    await this.#store();
    return true;
  }

  async release(name: string): Promise<boolean> {
    await this.exchange();
    const hold = this.inForce().find((one) => one.name === name);
    if (hold !== undefined) {
      this.#table.put({ name, host: hold.host, revisions: [] });
      await Promise.all([this.exchange(), this.#store()]);
    }
    return hold !== undefined;
  }

  async merge(holds: readonly SharedHold[]): Promise<readonly SharedHold[]> {
    if (this.#table.merge(holds)) {
      await this.#store();
    }
    return this.#table.all();
  }

  async #askAll(): Promise<void> {
    const { peers, ask, clock } = this.#dependencies;
    const askOne = async (nodeId: NodeId): Promise<void> => {
      const attempts = this.#askedBefore.has(nodeId) ? 1 : FIRST_CONTACT_ATTEMPTS;
      this.#askedBefore.add(nodeId);
      let holds: readonly SharedHold[] | null = null;
      for (let attempt = 0; attempt < attempts && holds === null; attempt += 1) {
        holds = await ask(nodeId, this.#table.all(), this.#closing.signal);
      }
      // A slow disk must not delay the compaction that waits for this exchange.
      void this.merge(holds ?? []);
    };
    try {
      await Promise.all(peers().map(askOne));
    } finally {
      this.#exchangedAtMs = clock.now();
    }
  }

  async #write(): Promise<void> {
    await writeAged(this.#file, this.#table.all(), this.#dependencies.wallMs());
  }

  /**
   * Returns a function that resolves after a run of `work` that began after its call. Calls during
   * a run share the next one. A failure is only logged, because the holds in memory stay in force.
   */
  #oneAtATime(done: string, work: () => Promise<void>): () => Promise<void> {
    let running = Promise.resolve();
    let isQueued = false;
    let hasFailed = false;
    const runAfter = async (before: Promise<void>): Promise<void> => {
      await before;
      isQueued = false;
      try {
        await (this.#closing.signal.aborted ? undefined : work());
        hasFailed = false;
      } catch (err) {
        if (!hasFailed) {
          this.#dependencies.logger.warn(`the holds on the history cannot be ${done}`, { err });
        }
        hasFailed = true;
      }
    };
    return () => {
      if (!isQueued) {
        isQueued = true;
        running = runAfter(running);
      }
      return running;
    };
  }
}

function holdOf({ item, ageMs }: { readonly item: unknown; readonly ageMs: number }): SharedHold {
  return toSharedHold({
    name: textAt(item, "name"),
    host: textAt(item, "host"),
    revisions: listAt(item, "revisions").map(Number),
    version: integerAt(item, "version"),
    ageMs,
  });
}
