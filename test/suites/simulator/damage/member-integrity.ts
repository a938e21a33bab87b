import type {
  ComparisonReport,
  HashAnswer,
  MemberChecks,
  Scrub,
  ValueCopy,
  WantedValue,
} from "../../../../src/api/integrity/integrity-port.ts";
import type { RaftNode } from "../../../../src/node.ts";
import { Comparer } from "../../../../src/process/integrity/comparer.ts";
import { Scrubber } from "../../../../src/process/integrity/scrubber.ts";
import { type HashCall, StateHasher } from "../../../../src/process/integrity/state-hasher.ts";
import { readCopies } from "../../../../src/process/integrity/value-copies.ts";
import { ValueRepair } from "../../../../src/process/integrity/value-repair.ts";
import type { LogIndex, NodeId } from "../../../../src/raft/types.ts";
import type { KvStateMachine } from "../../../../src/state-machine/kv/kv-state-machine.ts";
import { assert } from "../../../../src/utils/assert.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import type { Life } from "../life.ts";
import type { Simulation } from "../simulation.ts";
import { createTraceLogger } from "../trace-logger.ts";
import { simulatedPeer } from "./peer-calls.ts";

const BYTES_PER_SECOND: number = 1024 * 1024;

/** A member's real repair, scrub and comparison. It takes the place of the class `Integrity`. */
export class MemberIntegrity implements MemberChecks {
  readonly repair: ValueRepair;
  readonly comparer: Comparer;
  readonly #scrubber: Scrubber;
  readonly #hasher: StateHasher;
  readonly #life: Life;
  readonly #simulation: Simulation;
  #repairedCount = 0;
  #waitingReads = 0;
  /** The number of the last flip before the running scrub began. */
  #scrubbedFlips = 0;
  #hasPassedScrub = false;

  constructor(life: Life, { simulation }: { readonly simulation: Simulation }) {
    const { world, coverage, damage: watch } = simulation;
    const { storage, clock, volume } = life;
    this.#life = life;
    this.#simulation = simulation;
    const random = world.random(`calls-${life.process.place}-${life.number}`);
    const common = {
      clock,
      checks: storage.checks,
      logger: world.trace.isRead ? createTraceLogger(life, world.trace) : SILENT_LOGGER,
      unixSeconds: () => Math.floor(world.nowUs / 1e6),
      bytesPerSecond: () => BYTES_PER_SECOND,
      peers: (): ReadonlyMap<NodeId, MemberChecks> =>
        new Map(
          storage
            .memberBook()
            .members.filter(({ nodeId }) => nodeId !== life.nodeId)
            .map(({ nodeId: to }) => [to, simulatedPeer({ from: life, to, simulation, random })]),
        ),
      failed: (error: unknown) =>
        world.violate("checks-run", `a check of node ${life.nodeId} failed: ${String(error)}`),
    };
    this.repair = new ValueRepair(
      { suspectFiles: volume.damage.suspectFiles },
      {
        ...common,
        appliedIndex: () => storage.appliedIndex(),
        compactLog: async () => await this.#parts.node.compactLog(),
        changed: (repairedCount) => {
          volume.damage.suspectFiles = this.repair.damagedFiles;
          this.#repairedCount += repairedCount;
          coverage.add("valuesRepaired", repairedCount);
        },
        stuck: () => watch.stuck(life, this.repair.blocking?.value ?? null),
      },
    );
    this.#scrubber = new Scrubber({
      ...common,
      repair: this.repair,
      repairedCount: () => this.#repairedCount,
      storedBytes: () => 0,
      read: () => undefined,
      finished: (scrub) => this.#scrubFinished(scrub),
    });
    this.#hasher = new StateHasher(common);
    this.comparer = new Comparer({
      ...common,
      status: () => this.#parts.node.status(),
      hashAt: (index, call) => this.hashAt(index, call),
      report: (report) => this.report(report),
      whenScrubEnds: () => this.#scrubber.whenScrubEnds(),
    });
  }

  /** The number of failed reads that have not been told the outcome of their value's repair. */
  get waitingReads(): number {
    return this.#waitingReads;
  }

  /** Whether the last scrub of this process has passed. */
  get hasPassedScrub(): boolean {
    return this.#hasPassedScrub;
  }

  /** A client's read has failed with this error of a damaged value. */
  readFailed(error: unknown): void {
    this.#simulation.coverage.add("damagedReads");
    this.#waitingReads += 1;
    const waiting = this.repair.observe(error, () => {
      waiting[Symbol.dispose]();
      this.#waitingReads -= 1;
    });
  }

  scrub(): void {
    if (this.#scrubber.running === null) {
      this.#scrubbedFlips = this.#life.volume.damage.count;
      this.#scrubber.start(null);
    }
  }

  async fetchValues(wanted: readonly WantedValue[]): Promise<readonly ValueCopy[]> {
    try {
      return readCopies(wanted, { storage: this.#life.storage, kv: this.#parts.kv });
    } catch (error) {
      const sentence = `node ${this.#life.nodeId} could not look for a copy: ${String(error)}`;
      this.#simulation.world.violate("checks-run", sentence);
      throw error;
    }
  }

  async hashAt(index: LogIndex, call: HashCall): Promise<HashAnswer> {
    const { signal, hashed } = call;
    const { node } = this.#parts;
    const answer = await this.#hasher.hashAt(index, { node, signal, ...(hashed && { hashed }) });
    if (answer.kind === "hash") {
      this.#simulation.damage.hashed(this.#life, { index, hash: answer.hash });
    }
    return answer.kind === "hash" && this.#life.nodeId === this.#simulation.damage.deviantId
      ? { kind: "hash", hash: `not-${answer.hash}` }
      : answer;
  }

  async report(report: ComparisonReport): Promise<void> {
    this.#simulation.damage.compared(report);
  }

  get #parts(): { readonly node: RaftNode; readonly kv: KvStateMachine } {
    const { parts } = this.#life;
    assert(parts !== null && parts.kv !== null, "checks need a node of the default state machine");
    return { node: parts.node, kv: parts.kv };
  }

  #scrubFinished({ passed }: Scrub): void {
    const { volume, nodeId } = this.#life;
    const flips = volume.damage.flipsIn(volume.written);
    const missed = flips.find(({ number }) => number <= this.#scrubbedFlips);
    this.#hasPassedScrub = passed;
    if (passed && missed !== undefined) {
      this.#simulation.world.violate(
        "scrub-finds-damage",
        `the scrub of node ${nodeId} has passed, although the earlier flip ${missed.number} is not repaired`,
      );
    }
  }
}
