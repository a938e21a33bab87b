import { Buffer } from "node:buffer";
import { asBuffer } from "../state-machine/bytes.ts";
import { MemoryStateBatch, MemoryStateStore } from "../state-machine/memory-state-store.ts";
import type { RowInspection } from "../state-machine/row-inspection.ts";
import { isApplicationKey, keyOfRow } from "../state-machine/rows/row-layout.ts";
import type { QueryMemory } from "../state-machine/rows/query-memory.ts";
import { rowMachineWith } from "../state-machine/rows/row-state-machine.ts";
import type { StampedRowRules } from "../state-machine/rows/types.ts";
import type { CommandResult, Stamp, StateMachine } from "../state-machine/types.ts";
import { assert } from "../utils/assert.ts";
import { crc32 } from "../utils/crc32.ts";
import type { Logger } from "../utils/logger.ts";

const CHARACTERS_SHOWN = 300;
/** A module cannot be unloaded, so after this many commands it is loaded less and less often. */
const ALWAYS_FRESH = 100;
const FRESH_GROWTH = 1.05;

/** A command had different effects on two copies of a state machine. Members would then differ. */
export class NondeterminismError extends Error {
  override readonly name = "NondeterminismError";
}

interface Copy {
  readonly store: MemoryStateStore;
  readonly machine: StateMachine;
}

/** Two copies of a row machine in memory, which get the same commands and must agree. */
export class TwinMachines {
  /** The copy that answers queries. */
  readonly rows: RowInspection;
  readonly #logger: Logger;
  readonly #loadAfresh: (() => Promise<StampedRowRules>) | undefined;
  readonly #rules: StampedRowRules;
  readonly #memory: QueryMemory;
  #copies: readonly [Copy, Copy];
  /** True while the second copy runs the previous module. */
  #isMixed: boolean;
  #index = 0;
  #nextFreshIndex = 0;

  /**
   * With `previous`, the second copy runs that module until `endUpgrade`. With `loadAfresh`, it
   * otherwise behaves like a member that restarts between commands.
   */
  constructor(
    rules: StampedRowRules,
    dependencies: {
      readonly logger: Logger;
      readonly memory: QueryMemory;
      readonly previous?: StampedRowRules | undefined;
      readonly loadAfresh?: (() => Promise<StampedRowRules>) | undefined;
    },
  ) {
    this.#logger = dependencies.logger;
    this.#loadAfresh = dependencies.loadAfresh;
    this.#rules = rules;
    this.#memory = dependencies.memory;
    this.#isMixed = dependencies.previous !== undefined;
    const first = this.#start(rules, new MemoryStateStore());
    assert(first.machine.rowInspection !== undefined, "a row machine can be inspected");
    this.#copies = [first, this.#start(dependencies.previous ?? rules, new MemoryStateStore())];
    this.rows = first.machine.rowInspection;
  }

  /** Restarts the copy of the previous module with the new one. */
  endUpgrade(): void {
    const [first, { store }] = this.#copies;
    this.#copies = [first, this.#start(this.#rules, store)];
    this.#isMixed = false;
  }

  /**
   * Applies a command to both copies. Calls must not overlap.
   *
   * @throws NondeterminismError; neither copy has changed then.
   */
  async apply(data: Uint8Array, stamp: Stamp): Promise<CommandResult> {
    this.#index += 1;
    const index = this.#index;
    // The first entry only sets the version, and nobody waits for it who could get an error.
    if (
      this.#loadAfresh !== undefined &&
      !this.#isMixed &&
      index > 1 &&
      index >= this.#nextFreshIndex
    ) {
      const [first, { store }] = this.#copies;
      this.#copies = [first, this.#start(await this.#loadAfresh(), store)];
      this.#nextFreshIndex = index < ALWAYS_FRESH ? 0 : index * FRESH_GROWTH;
    }
    const runs = [];
    for (const copy of this.#copies) {
      const batch = new MemoryStateBatch();
      const [result] = await copy.machine.apply([{ index, term: 1, data, stamp }], batch);
      assert(result !== undefined, "a state machine applies at least one command");
      runs.push({ ...copy, batch, result, effects: effectsOf(batch, result) });
    }
    const [one, other] = runs;
    assert(one !== undefined && other !== undefined, "there are two copies");
    for (const name of new Set([...one.effects.keys(), ...other.effects.keys()])) {
      const values = [one, other].map(({ effects }) => effects.get(name) ?? "unchanged");
      if (values[0] !== values[1]) {
        const [first, second] = values.map((value) => value.slice(0, CHARACTERS_SHOWN));
        const call = asBuffer(data).toString().replace("\0", "").slice(0, CHARACTERS_SHOWN);
        throw new NondeterminismError(
          this.#isMixed
            ? `after ${call}, ${name} is ${first} with the new module and ${second} with the previous one: the code of a version that is in force must not change, so raise the version and pass the unchanged definition as previous`
            : `after ${call}, ${name} is ${first} on one member and ${second} on another: a command may depend only on its input, its context and the rows`,
        );
      }
    }
    for (const { store, machine, batch } of runs) {
      store.commit(batch, index);
      machine.applied(index);
    }
    return one.result;
  }

  #start(rules: StampedRowRules, store: MemoryStateStore): Copy {
    const create = rowMachineWith(rules, { memory: this.#memory });
    return { store, machine: create({}, { store, logger: this.#logger }) };
  }
}

/** Returns all that a command has done, by a name for messages. The rows come first. */
function effectsOf({ writes }: MemoryStateBatch, result: CommandResult): Map<string, string> {
  const effects = new Map<string, string>();
  const own: Uint8Array[] = [];
  for (const write of writes) {
    if (isApplicationKey(write.key)) {
      const value = write.op === "put" ? asBuffer(write.value).toString() : "deleted";
      effects.set(`the row ${JSON.stringify(keyOfRow(write.key))}`, value);
    } else {
      own.push(write.key, write.op === "put" ? write.value : new Uint8Array(0));
    }
  }
  const answer =
    result.kind === "applied"
      ? asBuffer(result.result).toString()
      : `${result.code}: ${result.message}`;
  return effects
    .set("the result", answer)
    .set("the checksum of its timers and writes", String(crc32(Buffer.concat(own))));
}
