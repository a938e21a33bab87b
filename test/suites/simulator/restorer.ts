import type { MemoryImage } from "../../../src/storage/memory/memory-disk.ts";
import type { Random } from "../../support/random.ts";
import { termIn } from "./checks/ledger.ts";
import type { History } from "./history.ts";
import type { SimProcess } from "./node.ts";
import type { Simulation } from "./simulation.ts";

/** Percent of the faults before which a copy of some volume is taken. */
const COPIES_PERCENT = 70;

/** There must be something to lose. */
const COMMITTED_MIN = 12;

/** After so many election timeouts at least. */
type RestartLater = (process: SimProcess, elections: number) => void;

/** Copies volumes while they are in use, and restores them later. */
export class Restorer {
  readonly #simulation: Simulation;
  readonly #history: History;
  readonly #random: Random;

  constructor(dependencies: { readonly simulation: Simulation; readonly history: History }) {
    this.#simulation = dependencies.simulation;
    this.#history = dependencies.history;
    this.#random = dependencies.simulation.world.random("copies");
  }

  /** Called before each fault. */
  keepCopies(): void {
    const { faultWeights } = this.#simulation.options;
    if (faultWeights.setBack + faultWeights.setBackOne > 0 && this.#random.chance(COPIES_PERCENT)) {
      this.#random.pick(this.#members).volume.keepCopy();
    }
  }

  /**
   * Stops all members and restores each volume to an older copy, or leaves it unchanged.
   * Acknowledged writes may be lost, so the clients begin a new history. Only once in a run: with
   * copies of several histories there might be no two members that agree, and then nobody may
   * serve.
   */
  setBackAll(random: Random, restartLater: RestartLater): string | null {
    const { coverage, restorations, committedIndex } = this.#simulation;
    if (restorations > 0 || committedIndex < COMMITTED_MIN) {
      return null;
    }
    const members = this.#members;
    for (const process of members) {
      process.crash("to be set back");
    }
    this.#simulation.beginAnew();
    this.#history.beginAnew();
    const texts = members.map((process) => {
      const { volume, nodeId } = process;
      const isOld = volume.copies.length > 0 && random.chance(60);
      if (isOld) {
        volume.putBack(random.pick(volume.copies));
        coverage.add("setBacks");
      }
      // Who is ahead would win the first election, and often all would be well.
      restartLater(process, isOld || random.chance(30) ? 0 : 3);
      return `node ${nodeId} ${isOld ? "to" : "stays at"} ${volume.durable?.state.log.lastIndex ?? 0}`;
    });
    return texts.join(", ");
  }

  /**
   * Restores one volume to an older copy while the others continue. Only if the others have
   * everything that it had, and it loses no vote. Otherwise acknowledged writes could be lost,
   * which no member could prevent.
   */
  setBackOne(random: Random, restartLater: RestartLater): string | null {
    const process = random.pick(this.#members);
    const now = this.#simulation.restorations > 0 ? null : process.volume.written;
    const copies = process.volume.copies.filter((copy) => now !== null && isSameVote(copy, now));
    if (now === null || copies.length === 0 || !this.#areOthersAhead(process, now)) {
      return null;
    }
    process.crash("to be set back");
    const copy = random.pick(copies);
    process.volume.putBack(copy);
    this.#simulation.coverage.add("setBacks");
    restartLater(process, 0);
    return `node ${process.nodeId} from ${now.state.log.lastIndex} to ${copy.state.log.lastIndex}`;
  }

  get #members(): readonly SimProcess[] {
    return this.#simulation.processes.filter(({ nodeId }) => nodeId !== null);
  }

  #areOthersAhead(process: SimProcess, { state }: MemoryImage): boolean {
    const { lastIndex } = state.log;
    const { written } = process.volume;
    const term = written === null ? null : termIn(written, lastIndex);
    return this.#members.every(({ volume }) => {
      const found = volume.durable === null ? null : termIn(volume.durable, lastIndex);
      return found === "cut" || found === term;
    });
  }
}

function isSameVote(left: MemoryImage, right: MemoryImage): boolean {
  const [one, other] = [left.state.hardState, right.state.hardState];
  return one.term === other.term && one.vote === other.vote;
}
