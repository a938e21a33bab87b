import { Buffer } from "node:buffer";
import { rangeOf } from "../../../../src/state-machine/rows/row-layout.ts";
import { assertNever } from "../../../../src/utils/assert.ts";
import type { Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import {
  type Alarm,
  JOURNAL_PREFIX,
  type JournalEntry,
  journalKey,
  type Look,
  type Slots,
} from "./alarm-machine.ts";
import type { WallClocks } from "./wall-clocks.ts";

interface SetAlarm {
  readonly setAt: number;
  readonly dueMs: number;
}

/** The slots after the log entry at `index`. */
interface State {
  readonly index: number;
  readonly slots: ReadonlyMap<string, number>;
}

/**
 * Replays the state machine's journal on a model that shares no code with the product. It checks
 * `time-never-goes-back`, `time-from-a-clock`, `timer-fires-once` and `timer-not-early`.
 */
export class Journal {
  readonly #simulation: Simulation;
  readonly #clocks: WallClocks;
  readonly #entries = new Map<number, JournalEntry>();
  readonly #alarms = new Map<string, SetAlarm>();
  #newest: State = { index: 0, slots: new Map() };
  readonly #states: State[] = [this.#newest];
  #readIndex = 0;
  #nowMs = 0;

  constructor(dependencies: { readonly simulation: Simulation; readonly clocks: WallClocks }) {
    this.#simulation = dependencies.simulation;
    this.#clocks = dependencies.clocks;
  }

  /** The names of the alarms that have yet to ring. */
  get pendingAlarms(): readonly string[] {
    return [...this.#alarms.keys()];
  }

  entryAt(index: number): JournalEntry | null {
    this.#readAll();
    return this.#entries.get(index) ?? null;
  }

  /** Returns the results that a query has had, from the one after the entry at `index` on. */
  resultsSince(index: number, look: Look): readonly { index: number; slots: Slots }[] {
    this.#readAll();
    return this.#states
      .slice(this.#states.findLastIndex((state) => state.index <= index))
      .map((state) => ({ index: state.index, slots: lookAt(state, look) }));
  }

  /** Replays whatever this member has applied before all others. */
  read({ storage }: Life): void {
    if (storage.appliedIndex() <= this.#readIndex) {
      return;
    }
    const view = storage.stateView();
    try {
      const range = rangeOf({ prefix: JOURNAL_PREFIX, start: journalKey(this.#readIndex + 1) });
      this.#readIndex = view.appliedIndex;
      for (const { value } of view.scan({ ...range, limit: Number.MAX_SAFE_INTEGER })) {
        this.#replay(JSON.parse(Buffer.from(value).toString()) as JournalEntry);
      }
    } finally {
      view.close();
    }
  }

  #readAll(): void {
    for (const life of this.#simulation.lives) {
      this.read(life);
    }
  }

  #replay(entry: JournalEntry): void {
    const { index, event } = entry;
    this.#entries.set(index, entry);
    this.#checkTime(entry);
    if (event === null) {
      return;
    }
    switch (event.kind) {
      case "set":
        this.#set(event.alarm, entry);
        break;
      case "cancel":
        this.#remove(event.name);
        break;
      case "fill":
      case "empty":
        this.#changeSlot(event.name, { index, isFilled: event.kind === "fill" });
        break;
      case "ring":
        this.#ring(event, entry);
        break;
      default:
        assertNever(event);
    }
  }

  #checkTime({ index, now }: JournalEntry): void {
    const { world } = this.#simulation;
    const { earliestMs, latestMs } = this.#clocks;
    if (now < this.#nowMs) {
      const sentence = `entry ${index} has the time ${now}, after an entry with ${this.#nowMs}`;
      world.violate("time-never-goes-back", sentence);
    }
    if (now < earliestMs || now > latestMs) {
      const sentence = `entry ${index} has the time ${now}, but all clocks were between ${earliestMs} and ${latestMs}`;
      world.violate("time-from-a-clock", sentence);
    }
    this.#nowMs = now;
  }

  #set({ name, afterMs, throws }: Alarm, { index, now }: JournalEntry): void {
    this.#remove(name);
    if (!throws) {
      this.#alarms.set(name, { setAt: index, dueMs: now + afterMs });
    }
  }

  #remove(name: string): void {
    if (this.#alarms.delete(name)) {
      this.#simulation.coverage.add("timersWithdrawn");
    }
  }

  #ring(
    { alarm, setAt }: { readonly alarm: Alarm; readonly setAt: number },
    entry: JournalEntry,
  ): void {
    const { world, coverage } = this.#simulation;
    const { index, now } = entry;
    const set = this.#alarms.get(alarm.name);
    const rings = `the alarm ${alarm.name} of entry ${setAt} rings at entry ${index}`;
    if (set?.setAt !== setAt) {
      const sentence = `${rings}, although it has rung, thrown, or been moved or cancelled`;
      world.violate("timer-fires-once", sentence);
    } else if (now < set.dueMs) {
      world.violate("timer-not-early", `${rings}, ${set.dueMs - now} ms before its time`);
    }
    coverage.add("timersFired");
    this.#alarms.delete(alarm.name);
    this.#changeSlot(alarm.name, { index, isFilled: true });
    if (alarm.repeats > 0) {
      this.#set(alarm, entry);
    }
  }

  #changeSlot(name: string, change: { readonly index: number; readonly isFilled: boolean }): void {
    const { index, isFilled } = change;
    const slots = new Map(this.#newest.slots);
    if (isFilled) {
      slots.set(name, index);
    } else {
      slots.delete(name);
    }
    this.#newest = { index, slots };
    this.#states.push(this.#newest);
  }
}

function lookAt({ slots }: State, look: Look): Slots {
  const sorted = [...slots].sort(([left], [right]) => (left < right ? -1 : 1));
  return look.kind === "one"
    ? sorted.filter(([name]) => name === look.name)
    : (look.reverse ? sorted.toReversed() : sorted).slice(0, look.count);
}
