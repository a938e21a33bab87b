import { asBuffer } from "../../../../src/state-machine/bytes.ts";
import type { MemoryImage } from "../../../../src/storage/memory/memory-disk.ts";
import type { Random } from "../../../support/random.ts";
import type { MembershipDriver } from "../membership.ts";
import type { SimProcess } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import { type Flip, holdsValue, isSame, largeEntries } from "./volume-damage.ts";

/** Clients mostly need the newest values. */
const RECENT_VALUES = 4;
const CHECK_MEAN_TICKS = 3;

type Target = Pick<Flip, "row" | "entry">;

/**
 * Damages values, starts scrubs and comparisons, and replaces the members that give up. It never
 * damages so much that the cluster would need a backup.
 */
export class DamageDriver {
  readonly #simulation: Simulation;
  readonly #membership: MembershipDriver;
  readonly #random: Random;
  #isCalm = false;

  constructor(dependencies: {
    readonly simulation: Simulation;
    readonly membership: MembershipDriver;
  }) {
    this.#simulation = dependencies.simulation;
    this.#membership = dependencies.membership;
    this.#random = dependencies.simulation.world.random("damage");
  }

  start(): void {
    const { world, options } = this.#simulation;
    world.schedule(this.#random.exponential(options.tickMs * 1000 * CHECK_MEAN_TICKS), () => {
      this.#replaceStuck();
      if (!this.#isCalm) {
        this.#startSomeCheck();
      }
      this.start();
    });
  }

  /** Scrubs retry all repairs. They stop with the faults, so that they hide no forgotten repair. */
  calm(): void {
    this.#isCalm = true;
  }

  /** Flips one bit, and says where. Returns null if no value may be damaged now. */
  flip(random: Random): string | null {
    const { options, damage, coverage } = this.#simulation;
    const members = this.#members;
    const isSteady =
      damage.stuckLives.size === 0 &&
      this.#membership.findUnsettled() === null &&
      members.every(({ nodeId }) => this.#simulation.knowsConfiguration(nodeId ?? 0, "durable"));
    // Where values are soon removed, each damaged member may have to be replaced.
    const damaged = options.damage?.isOneAtATime === true ? members.filter(mayBeDamaged) : [];
    const process = random.pick(damaged.length > 0 ? damaged : members);
    const { volume, nodeId } = process;
    const image = volume.written;
    const target = isSteady && image !== null ? this.#pickTarget(process, image, random) : null;
    if (image === null || target === null || !this.#leavesGoodCopy(process, target)) {
      return null;
    }
    volume.damage.add({ ...target, generation: image.state.log.generation });
    coverage.add("valuesDamaged");
    const row = target.row === null ? "none" : asBuffer(target.row.key).toString("hex");
    return `flip ${volume.damage.count} of node ${nodeId}, in row ${row} and entry ${target.entry?.index ?? "none"}`;
  }

  /** Describes known damage that is not repaired. Returns null if there is none. */
  findUnrepaired(): string | null {
    for (const { integrity, nodeId } of this.#simulation.lives) {
      const [one] = integrity?.repair.pending.values() ?? [];
      if (one !== undefined) {
        return `node ${nodeId} has not repaired value ${one.value.id}: ${one.problem}`;
      }
      if (integrity !== null && integrity.waitingReads > 0) {
        return `a read at node ${nodeId} waits for a value that is not damaged any more`;
      }
    }
    return null;
  }

  /** Has every member scrubbed until it is intact. Returns null once all of them are. */
  findUnscrubbed(): string | null {
    const left = this.#members.filter(
      (process) => isDamaged(process) || process.life?.integrity?.hasPassedScrub !== true,
    );
    for (const { life } of left) {
      life?.schedule(0, () => life.integrity?.scrub());
    }
    return left[0] === undefined ? null : `no scrub of node ${left[0].nodeId} has passed`;
  }

  /** Has the members compared until the result is complete and right. Then it returns null. */
  findUncompared(): string | null {
    const { damage, leader } = this.#simulation;
    const report = damage.lastReport;
    const outvoted = this.#members.filter(({ nodeId }) => nodeId === damage.deviantId);
    if (
      report?.comparison.outcome === (outvoted.length === 0 ? "equal" : "different") &&
      report.comparison.ids.includes("last") &&
      report.outvotedNodeIds.length === outvoted.length
    ) {
      return null;
    }
    leader?.schedule(0, () => leader.integrity?.comparer.start("last"));
    return `the last comparison has the result ${JSON.stringify(report)}`;
  }

  get #members(): readonly SimProcess[] {
    const { voters, learners } = this.#simulation.configurations.latest.confState;
    return [...voters, ...learners].flatMap((id) => this.#simulation.processOf(id) ?? []);
  }

  #pickTarget({ volume }: SimProcess, image: MemoryImage, random: Random): Target | null {
    const pick = <Item>(items: readonly Item[]): Item | null =>
      items.length === 0
        ? null
        : random.pick(random.chance(80) ? items.slice(-RECENT_VALUES) : items);
    const entries = largeEntries(image);
    const row = random.chance(60) ? pick(volume.damage.largeRows(image)) : null;
    if (row !== null) {
      return {
        row,
        entry: entries.find((one) => isIn(one, row)) ?? null,
      };
    }
    const unapplied = entries.filter(({ index }) => index > image.state.applied.index);
    const entry = pick(unapplied.length > 0 ? unapplied : entries);
    return entry === null ? null : { row: null, entry };
  }

  /** Two members may have the same value damaged only if a third one has durably applied it. */
  #leavesGoodCopy(process: SimProcess, { row, entry }: Target): boolean {
    const isHit = ({ volume }: SimProcess): boolean =>
      [...volume.damage.flips].some(
        (flip) =>
          (row !== null && isSame(flip.row?.tail, row.tail)) ||
          (entry !== null && flip.entry?.index === entry.index) ||
          // One member may have the value only in its log, and another one only in its row.
          isIn(flip.entry, row) ||
          isIn(entry, flip.row),
      );
    const others = this.#members.filter((other) => other !== process);
    const hasGoodCopy = (other: SimProcess): boolean => {
      const { durable } = other.volume;
      return row !== null && durable !== null && !isHit(other) && holdsValue(durable, row.tail);
    };
    return !others.some(isHit) || others.some(hasGoodCopy);
  }

  #startSomeCheck(): void {
    const life = this.#random.pick(this.#members).assignedLife;
    const isScrub = this.#random.chance(15);
    life?.schedule(0, () =>
      isScrub ? life.integrity?.scrub() : life.integrity?.comparer.start(null),
    );
  }

  /** A stuck member may have the only good copy of another member's value, so that comes first. */
  #replaceStuck(): void {
    const { damage, coverage } = this.#simulation;
    for (const stuck of damage.stuckLives) {
      const { process } = stuck;
      const damaged = this.#members.filter((other) => other !== process && isDamaged(other));
      for (const { life } of damaged) {
        life?.schedule(0, () => life.integrity?.scrub());
      }
      if (stuck.isDead || stuck.integrity?.repair.blocking === null) {
        damage.stuckLives.delete(stuck);
      } else if (damaged.length === 0 && this.#membership.mayLoseVolume(process.place)) {
        process.crash("it has given up a damaged value");
        this.#membership.loseVolume(process.place);
        process.start();
        coverage.add("stuckReplaced");
      }
    }
  }
}

function isIn(entry: Flip["entry"], row: Flip["row"]): boolean {
  return entry !== null && row !== null && asBuffer(entry.data).includes(asBuffer(row.tail));
}

function isDamaged({ volume }: SimProcess): boolean {
  return volume.damage.flipsIn(volume.written).length > 0;
}

/** A crash may bring back a damaged value that was removed. */
function mayBeDamaged(process: SimProcess): boolean {
  const { damage, durable } = process.volume;
  return isDamaged(process) || damage.flipsIn(durable).length > 0;
}
